package dev.quorate.bench;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// What each client of the plain Redis port sends, as inline commands.
enum PlainLoad {
    SET,
    GET,
    UNIFORM,
    OF_100,
    HOT,
    MGET,
    LMOVE_10,
    LMOVE_1M,
    INCR,
    EVALSHA,
    EVALSHA_40K;

    /// A rate limiter.
    static final String SHORT_SCRIPT =
            "local n = redis.call('incr', KEYS[1]) if n == 1 then redis.call('pexpire', KEYS[1],"
                    + " ARGV[1]) end return n";

    /// The rate limiter, after 40 kB of functions that it does not call.
    static final String LONG_SCRIPT =
            ("local function unused(n) "
                                    + "n = n + redis.call('incr', KEYS[1]) ".repeat(28)
                                    + "end ")
                            .repeat(39)
                    + SHORT_SCRIPT;

    private static final String SHORT_NAME = sha1(SHORT_SCRIPT);
    private static final String LONG_NAME = sha1(LONG_SCRIPT);
    private static final int KEYS = 100_000;

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    List<String> next(RandomGenerator random) {
        return switch (this) {
            case SET -> List.of("SET account:" + random.nextInt(KEYS) + " 1000");
            case GET -> List.of("GET account:" + random.nextInt(KEYS));
            case INCR -> List.of("INCR account:" + random.nextInt(KEYS));
            case EVALSHA, EVALSHA_40K ->
                    List.of(
                            "EVALSHA "
                                    + (this == EVALSHA ? SHORT_NAME : LONG_NAME)
                                    + " 1 limit:"
                                    + random.nextInt(KEYS)
                                    + " 3600000");
            case UNIFORM -> transfer(random, KEYS);
            case OF_100 -> transfer(random, 100);
            case HOT -> transfer(random, 2);
            case MGET ->
                    List.of(
                            random.ints(10, 0, KEYS)
                                    .mapToObj(key -> " account:" + key)
                                    .collect(Collectors.joining("", "MGET", "")));
            case LMOVE_10, LMOVE_1M ->
                    List.of(
                            "LMOVE " + list(0) + " " + list(1) + " LEFT RIGHT",
                            "LMOVE " + list(1) + " " + list(0) + " LEFT RIGHT");
        };
    }

    String list(int number) {
        return label() + ":" + number;
    }

    private static List<String> transfer(RandomGenerator random, int accounts) {
        int from = random.nextInt(accounts);
        int to = (from + random.nextInt(1, accounts)) % accounts;
        return List.of("MULTI", "DECR account:" + from, "INCR account:" + to, "EXEC");
    }

    private static String sha1(String script) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-1")
                                    .digest(script.getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }
}
