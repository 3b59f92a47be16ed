package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The measured stages of a slow write.
class WriteTimesTest {
    private static final long SLOW_NANOS = 50_000_000;

    @TempDir private Path directory;

    @Test
    void theTimeOfASlowStateMachineIsNotThatOfTheLog() {
        try (Quorate node = Quorate.startSingle(directory, _ -> new SlowRegisters())) {
            AtomicReference<WriteTimes> times = new AtomicReference<>();
            long beganNanos = System.nanoTime();

            Outcome outcome =
                    node.shards()
                            .submit(
                                    KeySlot.vshardOf("k".getBytes(StandardCharsets.UTF_8)),
                                    Bytes.utf8("k=1"),
                                    Duration.ofMinutes(1),
                                    Reach.FORWARD,
                                    times::set)
                            .join();

            long tookNanos = System.nanoTime() - beganNanos;
            assertThat(outcome).isInstanceOf(Outcome.Applied.class);
            assertThat(times.get()).isNotNull();
            assertThat(times.get().applyNanos()).isBetween(SLOW_NANOS, tookNanos);
            assertThat(times.get().logNanos()).isBetween(0L, tookNanos - SLOW_NANOS);
        }
    }

    private static final class SlowRegisters extends Registers {
        @Override
        public List<Bytes> apply(List<Command> commands) {
            long untilNanos = System.nanoTime() + SLOW_NANOS;
            while (System.nanoTime() - untilNanos < 0) {
                LockSupport.parkNanos(SLOW_NANOS);
            }
            return super.apply(commands);
        }
    }
}
