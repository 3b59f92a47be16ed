package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.client.QuorateClient;
import dev.quorate.client.RemoteLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// `quorate lock`, and the manual's programs for Python and Node.js, take one lock of a real
/// cluster in turn.
@Tag("full")
class FencedLocksIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Path EXAMPLES = Path.of("../examples/src/main").toAbsolutePath();

    @TempDir static Path directory;
    private static DevProcess dev;
    private static QuorateClient client;
    private final List<Process> started = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        dev = DevProcess.start(directory.resolve("dev"), LIMIT, "--groups", "2");
        client = QuorateClient.builder(plain()).deadline(LIMIT).connect();
    }

    @AfterEach
    void kill() {
        started.forEach(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
        started.forEach(Process::destroyForcibly);
    }

    @AfterAll
    static void stop() {
        try (DevProcess _ = dev) {
            client.close();
        }
    }

    private static String plain() {
        return dev.ready().nodes().getFirst().plain();
    }

    private Process run(Path home, List<String> command) throws IOException {
        started.add(
                new ProcessBuilder(command)
                        .directory(home.toFile())
                        .redirectErrorStream(true)
                        .start());
        return started.getLast();
    }

    private Process lock(String name, String server, String... rest) throws IOException {
        List<String> command = new ArrayList<>(JavaCommand.of("lock", name, "--server", server));
        command.addAll(List.of(rest));
        return run(directory, command);
    }

    private static List<String> output(Process process, int exitCode) throws Exception {
        assertThat(process.waitFor(LIMIT)).isTrue();
        List<String> lines = process.inputReader().lines().toList();
        assertThat(process.exitValue()).as("%s", lines).isEqualTo(exitCode);
        return lines;
    }

    private static void awaitClaims(String name, int count) {
        try (Jedis redis = new Jedis(HostAndPort.from(plain()))) {
            await().atMost(LIMIT)
                    .until(() -> {
                        List<?> reply =
                                (List<?>)
                                        redis.sendCommand(
                                                () -> "Q.MEMBERS".getBytes(UTF_8), "LOCK", name);
                        return ((List<?>) reply.get(1)).size() == count;
                    });
        }
    }

    @Test
    void programsOfFourKindsGetOneLockInTheirOrderWithRisingTokens() throws Exception {
        String port = plain().substring(plain().lastIndexOf(':') + 1);
        String python =
                """
                import redis, sys
                from fenced_lock import fenced_lock
                with fenced_lock(redis.Redis("127.0.0.1", int(sys.argv[1])), "report") as (token, is_held):
                    print(token, is_held())
                print(is_held())
                """;
        String node =
                """
                import Redis from "ioredis";
                const { withLock } = await import(process.argv[2]);
                const redis = new Redis(Number(process.argv[1]), "127.0.0.1");
                const isHeld = await withLock(redis, "report", async (token, isHeld) => {
                  console.log(`${token} ${isHeld()}`);
                  return isHeld;
                });
                console.log(`${isHeld()}`);
                redis.disconnect();
                """;
        Path packages = NodePackages.installed();
        List<Long> tokens = new ArrayList<>();
        try (RemoteLock first = client.lock("report")) {
            tokens.add(first.token());
            run(EXAMPLES.resolve("python"), List.of("/usr/bin/python3", "-B", "-c", python, port));
            awaitClaims("report", 2);
            String script = EXAMPLES.resolve("node/fenced-lock.mjs").toUri().toString();
            run(packages, List.of("node", "--input-type=module", "-e", node, port, script));
            awaitClaims("report", 3);
            lock("report", plain(), "--", "sh", "-c", "echo $QUORATE_LOCK_TOKEN true; echo false");
            awaitClaims("report", 4);
        }
        for (Process process : started) {
            List<String> lines =
                    output(process, 0).stream().map(line -> line.toLowerCase(Locale.ROOT)).toList();
            assertThat(lines).hasSize(2).endsWith("false");
            assertThat(lines.getFirst()).matches("[0-9]+ true");
            tokens.add(Long.valueOf(lines.getFirst().replace(" true", "")));
        }
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        awaitClaims("report", 0);
    }

    @Test
    void thoseProgramsHaveAtMostThirtyLines() throws IOException {
        for (String file : List.of("python/fenced_lock.py", "node/fenced-lock.mjs")) {
            String program = Files.readString(EXAMPLES.resolve(file));
            assertThat(program.lines()).hasSizeLessThanOrEqualTo(30);
        }
    }

    @Test
    void theCommandGetsItsArgumentsAsTheyAreAndGivesItsExitCode() throws Exception {
        Files.writeString(directory.resolve("file"), "expanded");
        assertThat(
                        output(
                                lock(
                                        "code",
                                        plain(),
                                        "--",
                                        "sh",
                                        "-c",
                                        "echo \"$@\"; exit 7",
                                        "sh",
                                        "@file",
                                        "--help"),
                                7))
                .containsExactly("@file --help");
        assertThat(output(lock("code", plain(), "--", "/no/program"), 1).getFirst())
                .contains("/no/program");
        try (RemoteLock _ = client.tryLock("code", Duration.ZERO).orElseThrow()) {
            assertThat(output(lock("code", plain(), "--wait", "0s", "--", "true"), 75).getFirst())
                    .contains("others hold");
        }
    }

    @Test
    void aLostLockStopsTheCommandAndItsChildrenEvenIfTheyIgnoreTheSignal() throws Exception {
        Process holder =
                lock(
                        "lost",
                        plain(),
                        "--session",
                        "5s",
                        "--",
                        "sh",
                        "-c",
                        "trap '' TERM; tail -f /dev/null >/dev/null 2>&1 & echo $!; wait");
        ProcessHandle child =
                ProcessHandle.of(Long.parseLong(holder.inputReader().readLine())).orElseThrow();
        output(run(directory, List.of("kill", "-STOP", Long.toString(holder.pid()))), 0);
        try (RemoteLock _ = client.tryLock("lost", LIMIT).orElseThrow()) {
            output(run(directory, List.of("kill", "-CONT", Long.toString(holder.pid()))), 0);
            assertThat(output(holder, 76).getLast()).contains("was lost");
            // a process that has ended has no command, even before its new parent collects it
            await().atMost(LIMIT).until(() -> child.info().command().isEmpty());
        }
    }

    @Test
    void theCommandAndItsChildrenEndWhenTheHolderIsKilled() throws Exception {
        String script = "trap '' TERM; tail -f /dev/null >/dev/null 2>&1 & echo $$ $!; wait";
        Process holder = lock("killed", plain(), "--", "sh", "-c", script);
        List<ProcessHandle> tree =
                Stream.of(holder.inputReader().readLine().split(" ", -1))
                        .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
                        .toList();
        try {
            holder.destroyForcibly();

            try (RemoteLock _ = client.tryLock("killed", LIMIT).orElseThrow()) {
                assertThat(tree).allMatch(one -> one.info().command().isEmpty());
            }
        } finally {
            tree.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void aPasswordFileMayHaveAByteOrderMarkAndAWrongOneIsNamed() throws Exception {
        try (Jedis redis = new Jedis(HostAndPort.from(plain()))) {
            redis.aclSetUser("cron", "on", ">sésame", "+@quorate", "~lock:cron");
        }
        String server = "redis://cron@" + plain();
        Files.writeString(directory.resolve("password"), "\uFEFFsésame\r\n");
        output(lock("cron", server, "--password-file", "password", "--", "true"), 0);
        assertThat(
                        output(
                                        lock(
                                                "other",
                                                server,
                                                "--password-file",
                                                "password",
                                                "--",
                                                "true"),
                                        1)
                                .toString())
                .contains("NOPERM", "lock:other");
        Files.writeString(directory.resolve("password"), "wrong");
        assertThat(
                        output(lock("cron", server, "--password-file", "password", "--", "true"), 1)
                                .toString())
                .contains("password of the user cron is wrong");
    }

    @Test
    void aSignalStopsTheCommandAndFreesTheLock() throws Exception {
        Process holder =
                lock(
                        "signal",
                        plain(),
                        "--session",
                        "5m",
                        "--",
                        "sh",
                        "-c",
                        "echo $$; exec tail -f /dev/null");
        ProcessHandle child =
                ProcessHandle.of(Long.parseLong(holder.inputReader().readLine())).orElseThrow();
        holder.toHandle().destroy();
        try (RemoteLock _ = client.tryLock("signal", LIMIT).orElseThrow()) {
            assertThat(child.isAlive()).isFalse();
        }
    }
}
