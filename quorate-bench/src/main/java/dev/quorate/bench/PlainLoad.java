package dev.quorate.bench;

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
    LMOVE_1M;

    private static final int KEYS = 100_000;

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    List<String> next(RandomGenerator random) {
        return switch (this) {
            case SET -> List.of("SET account:" + random.nextInt(KEYS) + " 1000");
            case GET -> List.of("GET account:" + random.nextInt(KEYS));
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
}
