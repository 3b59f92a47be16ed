package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends random commands to this store and to a Redis server, and compares the answers. For other
/// commands than the usual ones, set `-Dredis.seed` and `-Dredis.commands`.
@Tag("full")
class RedisComparisonTest {
    private static final int COMMANDS = Integer.getInteger("redis.commands", 4_000);

    /// Commands that are sent together.
    private static final int PIPELINE = 50;

    private static final Pattern ALTERNATIVES = Pattern.compile("\\{([^}]+)}");

    /// Replaces an argument now and then.
    private static final String[] WRONG_WORDS = {
        "",
        "x",
        "-1",
        "0",
        "1.5",
        "nan",
        "1234567890123456",
        "99999999999999999999x",
        "(x",
        "LIMIT",
    };

    /// Has an argument that Redis refuses only if the key exists.
    private static final String WRONG_FORM = "GETEX [^ ]+ EX 0";

    /// Redis refuses a count for which it has not enough memory.
    private static final String LARGE_COUNT = "XAUTOCLAIM .* COUNT 1234567890123456( JUSTID)?";

    private static final String DUMPED_LIST =
            "12010211110000000300816102f178ec03816102ff0a00daa0130c601b3a30";

    @TempDir private static Path directory;
    private static RedisServer redis;
    private static RedisServer standalone;
    private static Map<String, List<String>> forms;

    @BeforeAll
    static void start() throws IOException {
        forms = forms();
        redis = RedisServer.start(directory);
        standalone =
                RedisServer.start(
                        Files.createDirectory(directory.resolve("standalone")),
                        /* isCluster= */ false);
    }

    @AfterAll
    static void stop() {
        if (redis != null) {
            redis.close();
        }
        if (standalone != null) {
            standalone.close();
        }
    }

    /// The forms of commands, by type.
    private static Map<String, List<String>> forms() throws IOException {
        Map<String, List<String>> forms = new LinkedHashMap<>();
        List<String> type = new ArrayList<>();
        try (InputStream in =
                RedisComparisonTest.class.getResourceAsStream("/redis-comparison.txt")) {
            for (String line :
                    new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                if (line.startsWith("[")) {
                    type = new ArrayList<>();
                    forms.put(line.substring(1, line.length() - 1), type);
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    type.add(line);
                }
            }
        }
        return forms;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "strings",
                "long strings",
                "hashes",
                "lists",
                "sets",
                "sorted sets",
                "sorted sets by name",
                "streams",
                "transactions",
                "all",
            })
    void answersAreThoseOfRedis(String type) throws Exception {
        compare(type, ListenerRole.CLUSTER);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "strings",
                "long strings",
                "hashes",
                "lists",
                "sets",
                "sorted sets",
                "streams",
                "hyperloglogs",
                "transactions",
                "across slots",
                "all"
            })
    void answersForKeysInSeveralSlotsAreThoseOfAStandaloneRedis(String type) throws Exception {
        compare(type, ListenerRole.PLAIN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "strings",
                "long strings",
                "hashes",
                "lists",
                "sets",
                "sorted sets",
                "sorted sets by name",
                "streams",
                "hyperloglogs"
            })
    void watchNoticesTheSameCommandsAsInRedis(String type) throws Exception {
        List<String> wanted = new ArrayList<>(forms.get("keys"));
        wanted.removeIf(form -> form.contains(" DB "));
        wanted.addAll(forms.get("watched keys"));
        for (int i = 0; i < 3; i++) {
            wanted.addAll(forms.get(type));
            wanted.addAll(forms.getOrDefault("watched " + type, List.of()));
        }
        // Redis counts an update of its cached estimate as a change; here PFCOUNT only reads
        wanted.removeIf(form -> form.equals("PFCOUNT K"));
        long seed = Long.getLong("redis.seed", 1);
        Random random = new Random(seed);
        Map<String, String> differences = new TreeMap<>();
        try (FakeCluster cluster = new FakeCluster();
                KvServer server =
                        KvServer.start(
                                cluster,
                                ListenerOptions.of(
                                        new ListenerOptions.Listener(
                                                ListenerRole.PLAIN, "127.0.0.1", 0)));
                Client own = new Client(server.address());
                Client other = new Client(standalone.address())) {
            other.call("FLUSHALL");
            for (int i = 0; i < COMMANDS / 2; i++) {
                Request request = request(wanted, /* mayBeWrong= */ false, random, i / 8);
                // the first half runs in single entries, the second also in transactions
                if (i >= COMMANDS / 4) {
                    request =
                            spread(
                                    request,
                                    /* mayWrap= */ !request.words()
                                            .getFirst()
                                            .matches("FLUSH.*|MOVE|RESTORE"),
                                    random);
                }
                List<String> keys =
                        request.words().stream()
                                .filter(word -> word.matches("(k|\\{t})[0-3]"))
                                .toList();
                String key = keys.isEmpty() ? "k0" : keys.get(random.nextInt(keys.size()));
                String length = other.call("STRLEN " + key);
                boolean expected =
                        isNoticed(request, key, other)
                                || isNoticedOnlyHere(request, length, other.call("STRLEN " + key));
                if (isNoticed(request, key, own) != expected) {
                    differences.putIfAbsent(
                            request.words().getFirst()
                                    + (expected ? " is missed" : " aborts")
                                    + (request.isInScript() ? " in a script" : ""),
                            "WATCH " + key + ", " + request);
                }
            }
        }

        assertThat(differences).as("seed " + seed).isEmpty();
    }

    /// Redis overlooks that a failing `BITFIELD` extends its string. Here, a `RESTORE` with a past
    /// expiry creates its key and removes it.
    private static boolean isNoticedOnlyHere(
            Request request, String lengthBefore, String lengthAfter) {
        return request.words().contains("ABSTTL")
                || (request.words().contains("FAIL") && !lengthBefore.equals(lengthAfter));
    }

    private static boolean isNoticed(Request request, String key, Client client)
            throws IOException {
        client.raw(
                Client.encode("WATCH", key)
                        + request.encode()
                        + Client.encode("MULTI")
                        + Client.encode("EXISTS", key)
                        + Client.encode("EXEC"));
        assertThat(client.read()).isEqualTo("+OK");
        for (int i = 0; i < 3; i++) {
            client.read();
        }
        return !client.read().startsWith("[");
    }

    @Test
    void everyWriteCommandHasAForm() {
        List<String> names =
                forms.values().stream()
                        .flatMap(List::stream)
                        .flatMap(form -> Stream.of(form.split(" ", -1)[0].split("[{|}]", -1)))
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList();

        assertThat(
                        DataRequests.COMMANDS.stream()
                                .filter(spec -> spec.has(CommandFlag.WRITE))
                                .map(spec -> spec.name())
                                .filter(name -> !names.contains(name)))
                .as("only commands that Redis 7.0 lacks")
                .containsExactly("delex");
    }

    /// Gives each key its own slot. Some commands run in a script that declares other keys, so that
    /// those with one key use fetched rows, too.
    private static Request spread(Request request, boolean mayWrap, Random random) {
        List<String> words =
                request.words().stream().map(word -> word.replace("{t}", "k")).toList();
        boolean isWrapped =
                mayWrap
                        && !request.isWrong()
                        && !words.getFirst().matches("B[LRZ].*|XREAD.*|EVAL.*|XINFO")
                        && random.nextInt(3) == 0;
        return new Request(words, request.isWrong(), isWrapped);
    }

    /// Lets a key expire in both stores.
    private static void expire(String key, FakeCluster cluster, Client own, Client other)
            throws IOException {
        for (Client client : List.of(own, other)) {
            client.call("EVAL return(redis.call('pexpire',KEYS[1],1)) 2 " + key + " other");
        }
        cluster.tickAfter(Duration.ofMillis(2));
        Awaitility.await()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> other.call("EXISTS " + key).equals(":0"));
    }

    private static void compare(String type, ListenerRole role) throws Exception {
        boolean isPlain = role == ListenerRole.PLAIN;
        boolean isQueued = type.equals("transactions");
        List<String> wanted = new ArrayList<>(forms.get("keys"));
        forms.forEach((name, some) -> {
            boolean isWanted =
                    switch (type) {
                        case "all" ->
                                !name.matches(
                                        "hyperloglogs|transactions|across slots|long strings|.* by"
                                                + " name|watched .*");
                        case "transactions" -> name.matches("transactions|hashes|lists|sets");
                        default -> name.equals(type);
                    };
            wanted.addAll(isWanted ? some : List.of());
        });
        if (isPlain) {
            wanted.removeIf(form -> form.contains(" DB "));
        }
        long seed = Long.getLong("redis.seed", 1);
        Random random = new Random(seed);
        List<String> differences = new ArrayList<>();
        try (FakeCluster cluster = new FakeCluster();
                KvServer server =
                        KvServer.start(
                                cluster,
                                ListenerOptions.of(
                                        new ListenerOptions.Listener(role, "127.0.0.1", 0)));
                Client own = new Client(server.address());
                Client other = new Client((isPlain ? standalone : redis).address())) {
            other.call("FLUSHALL");
            if (isPlain && type.matches("all|across slots|streams")) {
                assertThat(own.call("SELECT 3")).isEqualTo(other.call("SELECT 3"));
            }
            List<Request> sent = new ArrayList<>();
            while (sent.size() < COMMANDS && differences.isEmpty()) {
                if (isPlain && !isQueued) {
                    expire("k" + random.nextInt(4), cluster, own, other);
                }
                StringBuilder bytes = new StringBuilder();
                for (int i = 0; i < PIPELINE; i++) {
                    boolean mayBeWrong =
                            !type.matches("transactions|across slots|long strings|.* by name");
                    Request next = request(wanted, mayBeWrong, random, sent.size() / 8);
                    sent.add(isPlain ? spread(next, !isQueued, random) : next);
                    bytes.append(sent.getLast().encode());
                }
                other.raw(bytes.toString());
                own.raw(bytes.toString());
                for (int i = sent.size() - PIPELINE; i < sent.size(); i++) {
                    String expected = normalized(sent.get(i), other.read());
                    String answer = normalized(sent.get(i), own.read());
                    if (!answer.equals(expected) && !isKnown(sent.get(i), expected, answer)) {
                        differences.add(
                                "%s%n  Redis: %s%n  here:  %s%n  after: %s"
                                        .formatted(
                                                sent.get(i),
                                                expected,
                                                answer,
                                                sent.subList(Math.max(0, i - 6), i)));
                    }
                }
            }
        }
        assertThat(differences).as("seed " + seed).isEmpty();
    }

    /// @param isWrong whether an argument was replaced, added or removed
    private record Request(List<String> words, boolean isWrong, boolean isInScript) {
        String encode() {
            Stream<String> start =
                    isInScript
                            ? Stream.of(
                                    "EVAL", "return redis.pcall(unpack(ARGV))", "2", "one", "other")
                            : Stream.of();
            return Client.encode(Stream.concat(start, words.stream()).toArray(String[]::new));
        }

        @Override
        public String toString() {
            return String.join(" ", words);
        }
    }

    /// @param mayBeWrong false in transactions, which refuse such commands earlier than Redis
    /// @param time for ids of streams
    private static Request request(
            List<String> forms, boolean mayBeWrong, Random random, int time) {
        String form = forms.get(random.nextInt(forms.size()));
        Matcher choice = ALTERNATIVES.matcher(form);
        String chosen =
                choice.replaceAll(found -> {
                    String[] options = found.group(1).split("\\|", -1);
                    return Matcher.quoteReplacement(options[random.nextInt(options.length)]);
                });
        String[] words = chosen.split(" ", -1);
        for (int i = 1; i < words.length; i++) {
            String bound = words[i].startsWith("(") ? "(" : "";
            String name = words[i].substring(bound.length());
            words[i] = bound + word(name, random, time);
        }
        boolean isReplaced =
                mayBeWrong
                        && random.nextInt(20) == 0
                        && !words[0].matches("B.*|XREAD.*|.*(SCAN|RAND.*|POP)");
        if (isReplaced) {
            words[random.nextInt(words.length)] = WRONG_WORDS[random.nextInt(WRONG_WORDS.length)];
        }
        boolean isCut =
                mayBeWrong && random.nextInt(80) == 0 && !words[0].matches(".*(RAND.*|POP)");
        return new Request(
                List.of(isCut ? Arrays.copyOf(words, words.length - 1) : words),
                isReplaced || isCut,
                /* isInScript= */ false);
    }

    private static String word(String name, Random random, int time) {
        return switch (name) {
            case "K" -> "{t}" + random.nextInt(4);
            case "M" -> "m" + random.nextInt(8);
            case "V" -> "v".repeat(1 + random.nextInt(5)) + random.nextInt(10);
            case "I" -> Integer.toString(random.nextInt(12) - 4);
            case "S" -> Double.toString((random.nextInt(21) - 10) / 2.0);
            case "F" -> Double.toString((random.nextInt(4001) - 2000) / 8.0);
            case "N" -> (time + 1) + "-" + random.nextInt(3);
            case "D" -> Math.max(0, time - random.nextInt(12)) + "-" + random.nextInt(3);
            case "DUMPED" ->
                    new String(HexFormat.of().parseHex(DUMPED_LIST), StandardCharsets.ISO_8859_1);
            case "G" -> "g" + random.nextInt(2);
            case "C" -> "c" + random.nextInt(3);
            case "L" -> random.nextInt(5) == 0 ? "+" : "[(".charAt(random.nextInt(2)) + "m4";
            default -> name;
        };
    }

    /// Whether two answers differ only in the order of checks: a command may be wrong in several
    /// ways, and Redis does not check all arguments if there is no such key.
    private static boolean isKnown(Request request, String expected, String answer) {
        boolean isType = expected.startsWith("-WRONGTYPE") || answer.startsWith("-WRONGTYPE");
        boolean isWrong = request.isWrong() || request.toString().matches(WRONG_FORM);
        if (request.toString().matches(LARGE_COUNT)) {
            return expected.startsWith("-");
        }
        return answer.startsWith("-")
                && (expected.startsWith("-")
                        ? isWrong || isType
                        : isWrong && expected.matches(":0|:-1|\\(n[a-z]+\\)|\\[(, 0)?]"));
    }

    /// Answers about streams: the sentences of errors are others here, and so are times and the
    /// numbers of a tree that only Redis has.
    private static String withoutTimes(String answer) {
        return answer.replaceFirst("^(-[A-Z]+) .*", "$1")
                .replaceAll("(radix-tree-[a-z]+|idle|seen-time), :[0-9]+", "$1")
                .replaceAll(", (inactive|active-time), :-?[0-9]+", "")
                .replaceAll("(-[0-9]+(, [^,\\]]*)?), :[0-9]+, (:[0-9]+])", "$1, $3");
    }

    /// Sets and hashes have no order, and the clocks differ.
    private static String normalized(Request request, String answer) {
        String command = request.words().getFirst();
        if (command.matches("TTL|EXPIRETIME") && answer.matches(":[0-9]+")) {
            return "a time";
        }
        if (command.startsWith("Z") || command.startsWith("BZ")) {
            // written in more than one way
            answer =
                    answer.replaceAll("[0-9.]+e\\+[0-9]+|[0-9]{18,}", "large")
                            .replaceAll("-0(?=[],]|$)", "0");
        }
        if (command.startsWith("X")) {
            return withoutTimes(answer);
        }
        if (command.equals("EXEC")) {
            answer = answer.replaceAll(":[0-9]{2,}", "a time");
        }
        boolean isSorted = command.equals("SORT") && !request.toString().contains("BY x");
        boolean hasOrder =
                isSorted
                        || !command.matches(
                                "S[A-Z]+|EXEC|H(GETALL|RANDFIELD|KEYS|VALS|SCAN)|ZSCAN|ZRANDMEMBER")
                        || !answer.startsWith("[");
        if (hasOrder) {
            return answer;
        }
        return List.of(answer.replaceAll("[\\[\\] ]", "").split(",", -1)).stream()
                .sorted()
                .toList()
                .toString();
    }
}
