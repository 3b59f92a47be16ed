package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.internal.types.Limits;
import dev.quorate.node.Founders;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.SafeEncoder;

/// `quorate import` and `quorate export`, with real servers.
@Tag("full")
class ImportExportTest {
    private static final String[] SMALL_KEYS = {
        "SET text héllo",
        "SET number -12345678",
        "SET packed " + "ab".repeat(500),
        "SET expiring x PXAT 4102444800123",
        "SET distant x PXAT 9000000000000000000",
        "PFADD visitors a b c",
        "RPUSH list a 1 -5000 70000 9000000000 a",
        "PEXPIREAT list 4102444800456",
        "SADD integers 1 -70000 9000000000",
        "SADD set a b",
        "HSET hash a 1 b two",
        "ZADD scores inf a -inf b 0.1 c 1e300 d 3 e 5e-324 f",
        "XADD stream 1-1 a 1",
        "XADD stream 1-2 a 2 b 3 a 4",
        "XADD stream 2-0 a 5",
        "XADD stream 3-0 a 6",
        "XADD stream 18446744073709551615-7 a " + "x".repeat(200),
        "XGROUP CREATE stream readers 0",
        "XGROUP CREATE stream late 2-0",
        "XREADGROUP GROUP readers one COUNT 3 STREAMS stream >",
        "XREADGROUP GROUP readers two COUNT 1 STREAMS stream >",
        "XCLAIM stream readers two 0 1-2 TIME 1000 RETRYCOUNT 7",
        "XGROUP CREATECONSUMER stream readers idle",
        "XTRIM stream MAXLEN 4",
        "XDEL stream 2-0",
        "XGROUP CREATE empty readers $ MKSTREAM",
        "XADD trimmed 5-0 a 1",
        "XGROUP CREATE trimmed readers 0",
        "XREADGROUP GROUP readers one STREAMS trimmed >",
        "XTRIM trimmed MAXLEN 0",
    };

    private static final String LARGE_KEYS =
            """
            for i = 1, 2500 do
                redis.call('RPUSH', 'long list', 'item ' .. i)
                redis.call('SADD', 'long set', 'member ' .. i)
                redis.call('HSET', 'long hash', 'field ' .. i, i)
                redis.call('ZADD', 'long scores', i / 7, 'member ' .. i)
            end
            for i = 1, 1100 do
                redis.call('XADD', 'long stream', i .. '-0', 'name', i)
            end
            redis.call('XGROUP', 'CREATE', 'long stream', 'readers', 0)
            redis.call('XREADGROUP', 'GROUP', 'readers', 'one', 'STREAMS', 'long stream', '>')
            for i = 1, 600 do
                redis.call('RPUSH', 'one of many ' .. i, i)
            end
            redis.call('SET', '\\0\\255\\r\\n', '')
            """;

    @TempDir private Path directory;
    private final FreePorts ports = new FreePorts(new Random());
    private LocalRedis source;
    private LocalRedis target;
    private StringWriter output;

    @BeforeEach
    void startServers() throws IOException {
        source = new LocalRedis(directory.resolve("source"), "--databases", "32");
        target = new LocalRedis(directory.resolve("target"));
        output = new StringWriter();
    }

    @AfterEach
    void stopServers() {
        source.close();
        target.close();
    }

    private int quorate(Object... words) {
        String[] arguments = Arrays.stream(words).map(Object::toString).toArray(String[]::new);
        output.getBuffer().setLength(0);
        PrintWriter writer = new PrintWriter(output);
        return Main.commandLine(arguments).setOut(writer).setErr(writer).execute(arguments);
    }

    private void expect(int code, Object... words) {
        int actual = quorate(words);
        assertThat(actual).as(output.toString()).isEqualTo(code);
    }

    private void useSource(String program) throws IOException {
        source.close();
        source = new LocalRedis(program, directory.resolve("other source"));
    }

    @ParameterizedTest
    @MethodSource("dev.quorate.app.LocalRedis#programs")
    void elementsAtTheBordersOfEncodingsGoThereAndBack(String program) throws IOException {
        useSource(program);
        source.run("CONFIG SET list-max-listpack-size -5 hash-max-listpack-value 3000000");
        List<String> elements = new ArrayList<>();
        for (int step = -1; step <= 1; step++) {
            for (int bits : List.of(0, 7, 12, 15, 23, 31, 63)) {
                elements.add(Long.toString(step + (1L << bits)));
                elements.add(Long.toString(step - (1L << bits)));
            }
            for (int length : List.of(1, 63, 125, 4_095, 16_378, 2_097_146)) {
                elements.add("x".repeat(length + step));
            }
        }
        for (int i = 0; i < elements.size(); i++) {
            String element = elements.get(i);
            source.run(
                    "RPUSH list " + element,
                    "HSET hash " + i + " " + element,
                    "XADD stream * f " + element + " g b");
        }
        Path file = Files.createDirectory(directory.resolve("back")).resolve("dump.rdb");

        expect(0, "import", source.url(), "--to", target.url());
        assertThat(target.digest()).isEqualTo(source.digest());
        expect(3, "export", file, "--from", target.url());
        assertThat(output.toString())
                .contains("\"stream\" has a field or value", "--listpacks old");
        expect(
                0,
                "export",
                file,
                "--from",
                target.url(),
                "--replace",
                "--listpacks",
                layoutOf(source));
        try (LocalRedis back = new LocalRedis(program, file.getParent())) {
            assertThat(back.digest()).isEqualTo(source.digest());
        }
    }

    private static String layoutOf(LocalRedis redis) {
        redis.run("CONFIG SET rdbcompression no", "XADD probe * f " + "x".repeat(16_378));
        String dump = HexFormat.of().formatHex(redis.client().dump("probe"));
        redis.run("DEL probe");
        return dump.contains("787800ffff") ? "old" : "current";
    }

    @ParameterizedTest
    @MethodSource("dev.quorate.app.LocalRedis#programs")
    void newerTypesAreNamedAndEndNoImport(String program) throws IOException {
        useSource(program);
        source.run("XADD fits * a 1", "HSET HSET " + "f".repeat(Limits.KEY_BYTES_MAX + 1) + " 1");
        List<String> unfit = new ArrayList<>(List.of("key \"HSET\""));
        Map.of(
                        "HEXPIRE",
                        "HSET @ a 1;HEXPIRE @ 1000 FIELDS 1 a",
                        "ARSET",
                        "ARSET @ 0 a 1 2.5 a-longer-element;ARINSERT @ b",
                        "VADD",
                        "VADD @ VALUES 2 1 2 a",
                        "XNACK",
                        "XADD @ 1-1 a 1;XGROUP CREATE @ g 0;XREADGROUP GROUP g c STREAMS @ >;XNACK"
                                + " @ g FAIL IDS 1 1-1")
                .forEach((command, lines) -> {
                    if (source.has(command)) {
                        source.run(lines.replace("@", command).split(";", -1));
                        unfit.add("key \"" + command + "\"");
                    }
                });
        if (source.has("XCFGSET")) {
            source.run("XADD fits IDMP producer request * a 2");
        }

        expect(3, "import", source.save(), "--dry-run");
        assertThat(output.toString()).contains(unfit);
        expect(0, "import", source.url(), "--to", target.url(), "--skip-unfit");
        assertThat(output.toString()).contains(unfit);
        assertThat(target.client().keys("*")).containsExactly("fits");
        assertThat(target.call("DEBUG DIGEST-VALUE fits"))
                .usingRecursiveComparison()
                .isEqualTo(source.call("DEBUG DIGEST-VALUE fits"));
    }

    @ParameterizedTest
    @MethodSource("dev.quorate.app.LocalRedis#programs")
    void keysOfAllTypesGoToANodeAndBack(String program) throws IOException {
        useSource(program);
        source.run(SMALL_KEYS);
        source.client().eval(LARGE_KEYS);
        int port = ports.any();
        String plain = "127.0.0.1:" + port;
        Path file = Files.createDirectory(directory.resolve("back")).resolve("dump.rdb");

        try (RunningNode _ = startNode(port)) {
            expect(0, "import", source.url(), "--to", plain);
            assertThat(output.toString())
                    .contains("Compared " + source.client().dbSize() + " keys", "all are equal");
            assertThat(commandsOf(port))
                    .contains("cmdstat_mrestore", "cmdstat_mdump")
                    .doesNotContain("cmdstat_set:", "cmdstat_get:");
            restoreSmallKeys(port);
            expect(0, "export", file, "--from", plain);
            expect(1, "export", file, "--from", plain);
        }

        try (LocalRedis back = new LocalRedis(program, file.getParent())) {
            assertThat(back.digest()).isEqualTo(source.digest());
            assertThat(back.call("PEXPIRETIME expiring")).isEqualTo(4102444800123L);
            assertThat(back.call("PEXPIRETIME list")).isEqualTo(4102444800456L);
            assertThat(back.call("PFCOUNT visitors")).isEqualTo(3L);
            for (String stream : List.of("stream", "empty", "trimmed")) {
                assertThat(describe(back, stream)).isEqualTo(describe(source, stream));
            }
            assertThat(back.client().xpending("long stream", "readers").getTotal()).isEqualTo(1100);
            assertThat(back.client().xrevrange("long stream", "+", "-")).hasSize(1100);
        }
    }

    private static String commandsOf(int port) {
        try (Jedis node = new Jedis("127.0.0.1", port)) {
            return node.info("commandstats");
        }
    }

    @Test
    void keysThatABatchDoesNotConfirmAreLeftToOrdinaryCommands() throws IOException {
        source.run("SET a right");
        int port = ports.any();
        try (RunningNode _ = startNode(port);
                FaultyProxy proxy = new FaultyProxy(port);
                Jedis node = new Jedis("127.0.0.1", port, 60_000)) {
            proxy.replace("*1\r\n+OK", "*1\r\n-UNKNOWN the leader has changed");
            proxy.replace(":-1", ":4102444800123");
            expect(0, "import", source.save(), "--to", proxy.url());
            assertThat(proxy.hasFaultsLeft()).isFalse();
            assertThat(commandsOf(port))
                    .contains("cmdstat_mrestore:calls=2", "cmdstat_get:calls=1");

            source.run("SET a later");
            node.aclSetUser("mover", "on", ">secret", "~*", "+@all", "-@dangerous");
            expect(
                    0,
                    "import",
                    source.save(),
                    "--replace",
                    "--to",
                    "redis://mover:secret@127.0.0.1:" + port);
            assertThat(node.get("a")).isEqualTo("later");
        }
    }

    private RunningNode startNode(int port) throws IOException {
        Path home = directory.resolve("node");
        Map<String, String> settings =
                Map.of("engine.kind", "memory", "redis.plain", "127.0.0.1:" + port);
        Founders.Founder founder =
                new Founders.Founder(home, "127.0.0.1:" + ports.any(), "", "", settings);
        Founders.prepare(new Founders.Plan(List.of(founder), 2, 1, directory.resolve("ca")));
        RunningNode node = RunningNode.start(home);
        await().atMost(Clusters.READY).ignoreExceptions().until(() -> isEmpty(port));
        return node;
    }

    private static boolean isEmpty(int port) {
        try (Jedis node = new Jedis("127.0.0.1", port)) {
            return node.dbSize() == 0;
        }
    }

    /// Replaces imported keys with the payloads of Redis, so that the export checks `RESTORE`, too.
    private void restoreSmallKeys(int port) {
        try (Jedis node = new Jedis("127.0.0.1", port, 60_000)) {
            for (String key : List.of("packed", "integers", "hash", "scores", "stream", "empty")) {
                node.del(key);
                assertThat(node.restore(key, 0, source.client().dump(key))).isEqualTo("OK");
            }
        }
    }

    private static String describe(LocalRedis redis, String stream) {
        return SafeEncoder.encodeObject(redis.call("XINFO STREAM " + stream + " FULL COUNT 0"))
                .toString()
                .replaceAll("(seen-time|active-time|radix-tree-[a-z]+), -?[0-9]+", "$1");
    }

    @Test
    void databasesStayApart() throws IOException {
        source.run("SET a 0", "SELECT 1", "SET a 1", "SELECT 15", "RPUSH a 15");
        Path packed = directory.resolve("dump.rdb.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            Files.copy(source.save(), out);
        }

        expect(0, "import", packed, "--to", target.url());
        assertThat(target.digest()).isEqualTo(source.digest());

        Path file = Files.createDirectory(directory.resolve("back")).resolve("dump.rdb");
        expect(0, "export", file, "--from", target.url());
        try (LocalRedis back = new LocalRedis(file.getParent());
                LocalRedis single = new LocalRedis(directory.resolve("one"), "--databases", "1")) {
            assertThat(back.digest()).isEqualTo(source.digest());
            expect(1, "import", packed, "--to", single.url());
            assertThat(output.toString()).contains("refuses database 1");
            assertThat(single.client().dbSize()).isZero();
        }
    }

    @Test
    void targetWithKeysNeedsReplace() {
        source.run("RPUSH a new");
        target.run("RPUSH a old", "SET b other");

        expect(1, "import", source.url(), "--to", target.url());
        assertThat(output.toString()).contains("already has 2 keys", "--replace");
        expect(1, "import", source.url(), "--to", source.url(), "--replace");
        assertThat(output.toString()).contains("same server");

        expect(0, "import", source.url(), "--to", target.url(), "--replace");
        assertThat(target.client().lrange("a", 0, -1)).containsExactly("new");
        assertThat(target.client().get("b")).isEqualTo("other");
    }

    @Test
    void whatDoesNotFitIsListedBeforeAnyWrite() {
        source.run("SET fits 1", "SETRANGE huge " + Limits.VALUE_BYTES_MAX + " x");
        source.client().set("k".repeat(Limits.KEY_BYTES_MAX + 1), "1");
        source.client()
                .functionLoad("#!lua name=own\nredis.register_function('f', function() end)");
        source.run("SELECT 16", "SET far 1");
        Path file = source.save();

        expect(3, "import", file, "--dry-run");
        assertThat(output.toString())
                .contains("Would not fit (4)", "\"huge\" has a value of", "has a name of")
                .contains("name=own", "\"far\" is in a database above 15");
        expect(1, "import", file, "--to", target.url());
        assertThat(target.client().dbSize()).isZero();

        expect(0, "import", file, "--to", target.url(), "--skip-unfit");
        assertThat(target.client().keys("*")).containsExactly("fits");
    }

    @Test
    void badFilesAreNamedBeforeAnyWrite() throws IOException {
        source.run(SMALL_KEYS);
        byte[] whole = Files.readAllBytes(source.save());
        Path file = directory.resolve("bad.rdb");
        byte[] damaged = whole.clone();
        damaged[whole.length - 1] ^= 1;

        expectRefused(Files.write(file, Arrays.copyOf(whole, whole.length - 20)), "is truncated");
        expectRefused(Files.write(file, new byte[0]), "is truncated");
        expectRefused(Files.write(file, damaged), "is damaged");
        expectRefused(Files.writeString(file, "*2\r\n$6\r\nSELECT\r\n"), "append-only file");
        expectRefused(Files.writeString(file, "name,value\n"), "is not an RDB file");
        expectRefused(directory, "is a directory");
        expectRefused(directory.resolve("none"), "does not exist");
    }

    private void expectRefused(Path file, String reason) {
        expect(1, "import", file, "--to", target.url());
        assertThat(output.toString()).contains(file.toString(), reason);
        assertThat(target.client().dbSize()).isZero();
    }

    @Test
    void unknownOutcomesAndLostConnectionsDuplicateNothing() throws IOException {
        source.client().eval("for i = 1, 3500 do redis.call('RPUSH', 'queue', i) end");
        try (FaultyProxy proxy = new FaultyProxy(target.port())) {
            proxy.replace(":2000", "-UNKNOWN the leader has changed");
            proxy.cutAt(":3000");
            proxy.replace(":1000", "-TRYAGAIN no leader");

            expect(0, "import", source.save(), "--to", proxy.url());

            assertThat(proxy.hasFaultsLeft()).isFalse();
        }
        assertThat(target.digest()).isEqualTo(source.digest());
    }

    @Test
    void readsOfARefusedTransactionAreSentSingly() throws IOException {
        source.run("MSET a 1 b 2 c 3 d 4 e 5 f 6 g 7 h 8");
        try (FaultyProxy proxy = new FaultyProxy(target.port())) {
            proxy.replace("*2\r\n:-1\r\n:-1", "-EXECABORT the reply is too large");

            expect(0, "import", source.save(), "--to", proxy.url());

            assertThat(proxy.hasFaultsLeft()).isFalse();
        }
    }

    @Test
    void comparisonFindsOtherContent() throws IOException {
        source.run("SET a right");
        try (FaultyProxy proxy = new FaultyProxy(target.port())) {
            proxy.replace("right", "wrong");
            proxy.replace("right", "wrong");

            expect(3, "import", source.save(), "--to", proxy.url());
        }
        assertThat(output.toString()).contains("database 0, key \"a\" has other content");
    }

    @ParameterizedTest
    @MethodSource("dev.quorate.app.LocalRedis#programs")
    void changesAreFollowedUntilTheCutOver(String program) throws IOException {
        useSource(program);
        target.close();
        target = new LocalRedis(program, directory.resolve("other target"));
        source.run(SMALL_KEYS);
        source.run("SELECT 3", "SET flushed 1", "SELECT 4", "SET swapped 1", "SELECT 0");
        Path signal = directory.resolve("cut-over");
        CompletableFuture<Integer> code =
                CompletableFuture.supplyAsync(
                        () ->
                                quorate(
                                        "import",
                                        source.url(),
                                        "--to",
                                        target.url(),
                                        "--follow",
                                        "--cut-over-file",
                                        signal),
                        Thread::startVirtualThread);
        await().atMost(Clusters.READY)
                .until(() -> code.isDone() || output.toString().contains("Following Redis"));

        source.run("INCR number", "LPOP list", "RENAME set other", "DEL hash", "PERSIST expiring");
        source.run("MOVE text 1", "COPY scores copied DB 2", "ZUNIONSTORE sum 1 scores");
        source.run("XGROUP CREATE stream new 0", "SORT integers ALPHA STORE sorted", "PUBLISH a b");
        source.run("CLIENT KILL TYPE replica", "MSET a 1 b 2", "SWAPDB 4 5", "SELECT 3", "FLUSHDB");
        source.client().eval("redis.call('INCR', 'undeclared')");
        source.run("SELECT 0");
        Files.createFile(signal);

        assertThat(code.join()).as(output.toString()).isZero();
        assertThat(target.digest()).isEqualTo(source.digest());
        assertThat(describe(target, "stream")).isEqualTo(describe(source, "stream"));
    }

    @Test
    void passwordsAreUsedAndNeverPrinted() throws IOException {
        source.run("SET a 1", "CONFIG SET repl-diskless-sync no requirepass s3cret@/");
        target.run("ACL SETUSER mover on >s3cret2 ~* +@all", "CONFIG SET requirepass other");
        Path password = Files.writeString(directory.resolve("password"), "s3cret2\n");
        String from = "redis://:s3cret%40%2F@127.0.0.1:" + source.port();
        String to = "redis://mover@127.0.0.1:" + target.port();

        expect(1, "import", source.url(), "--dry-run");
        assertThat(output.toString()).contains("needs a password");
        expect(1, "import", from.replace("%2F", ""), "--dry-run");
        assertThat(output.toString()).contains("refuses the login").doesNotContain("s3cret");
        expect(2, "import", from, from);
        assertThat(output.toString()).contains("Unmatched").doesNotContain("s3cret");
        expect(1, "import", from + "x", "--dry-run");
        assertThat(output.toString()).contains("invalid").doesNotContain("s3cret");

        expect(0, "import", from, "--to", to, "--to-password-file", password);
        assertThat(output.toString()).doesNotContain("s3cret");
        assertThat(target.client().get("a")).isEqualTo("1");
    }
}
