package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// State after `kill -9` (rules R3, R4, R25): data, saved results and applied index are consistent,
/// all flushed data exists, a restore has either completed or had no effect, and destroyed data
/// does not reappear.
@Tag("full")
@Tag("always")
class CrashTest {
    private static final int ROUNDS = 4;

    @TempDir Path directory;

    @ParameterizedTest
    @EnumSource
    @Timeout(240)
    void appliedIndexMatchesTheDataAfterAKill(CrashingChild.Kind kind) throws Exception {
        Random random = new Random(20_26);
        Map<String, Long> reported = new TreeMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            // given a process that applies, restores and destroys in a loop
            // when it is killed, in every other round during a restore
            reported.putAll(runUntilKilled(kind, round % 2 == 0, 3 + random.nextInt(20)));

            // then
            String description = kind + ", round " + round;
            try (KvStateMachines machines = kind.open(directory)) {
                verifyApplied(machines, reported, description);
                verifyRestored(machines, reported, description);
                verifyDestroyed(machines, reported, description);
            }
        }
    }

    private static void verifyApplied(
            KvStateMachines machines, Map<String, Long> reported, String description)
            throws Exception {
        try (StateMachine machine = machines.open(CrashingChild.APPLIED)) {
            long applied = machine.durableApplied();
            assertThat(applied)
                    .as(description)
                    .isGreaterThanOrEqualTo(reported.getOrDefault("applied", 0L));
            assertThat(counter(machine)).as(description).isEqualTo(applied);
            assertThat(machine.remembered())
                    .as("remembered, %s", description)
                    .hasSize(applied > CrashingChild.PADDING_ROWS ? CrashingChild.REMEMBERED : 0)
                    .allSatisfy(result -> assertResult(result, applied));
        }
    }

    private static void assertResult(Remembered result, long applied) {
        long index = Long.parseLong(result.name().toUtf8());
        assertThat(index).isBetween(applied - CrashingChild.REMEMBERED + 1, applied);
        assertThat(ReplyCodec.decode(result.result())).isEqualTo(new Reply.Int(index));
    }

    private static void verifyRestored(
            KvStateMachines machines, Map<String, Long> reported, String description)
            throws Exception {
        try (StateMachine machine = machines.open(CrashingChild.RESTORED)) {
            long restored = machine.durableApplied();
            assertThat(restored)
                    .as(description)
                    .isGreaterThanOrEqualTo(reported.getOrDefault("restored", 0L));
            assertThat(counter(machine)).as(description).isEqualTo(restored);
            assertThat(machine.remembered())
                    .as("remembered, %s", description)
                    .hasSize(restored == 0 ? 0 : CrashingChild.REMEMBERED);
        }
    }

    private static void verifyDestroyed(
            KvStateMachines machines, Map<String, Long> reported, String description)
            throws Exception {
        try (StateMachine machine = machines.open(CrashingChild.DESTROYED)) {
            long counted = counter(machine);
            assertThat(counted == 0).as(description).isEqualTo(machine.durableApplied() == 0);
            if (counted > 0) {
                // the step of the counter is the number of the iteration
                assertThat(counted / machine.durableApplied())
                        .as(description)
                        .isGreaterThan(reported.getOrDefault("destroyed", 0L));
            }
        }
    }

    /// Runs a child process until it has reported a number of steps, and kills it.
    ///
    /// @return the last reported number of each kind of step
    private Map<String, Long> runUntilKilled(
            CrashingChild.Kind kind, boolean whileRestoring, int lines)
            throws IOException, InterruptedException {
        Process child =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx256m",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                CrashingChild.class.getName(),
                                kind.name(),
                                directory.toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        Map<String, Long> reported = new TreeMap<>();
        try (BufferedReader reader =
                new BufferedReader(
                        new InputStreamReader(child.getInputStream(), StandardCharsets.UTF_8))) {
            boolean restoring = false;
            for (int i = 0; i < lines || restoring != whileRestoring; i++) {
                String line = reader.readLine();
                assertThat(line).as("line %s of the child", i).isNotNull();
                restoring = line.startsWith("restoring");
                int space = line.indexOf(' ');
                reported.put(line.substring(0, space), Long.parseLong(line.substring(space + 1)));
            }
        } finally {
            child.destroyForcibly().waitFor(30, TimeUnit.SECONDS);
        }
        return reported;
    }

    private static long counter(StateMachine machine) {
        Bytes answer =
                machine.query(
                        QueryCodec.encode(new KvQuery.Get(CrashingChild.COUNTER)),
                        new QueryContext(machine.durableApplied(), 0, 0, Long.MAX_VALUE));
        return ReplyCodec.decode(answer) instanceof Reply.Bulk(Bytes value)
                ? Long.parseLong(value.toUtf8())
                : 0;
    }
}
