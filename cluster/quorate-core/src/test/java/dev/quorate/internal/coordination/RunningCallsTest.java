package dev.quorate.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RunningCallsTest {
    private final CoordinationContext context =
            new CoordinationContext(new NodeBoot(new NodeId(1), 0), new Random(1), _ -> {});
    private final RunningCalls calls = new RunningCalls(context);
    private final List<Long> advanced = new ArrayList<>();

    private static RegistryKey queueOf(long id) {
        return new RegistryKey("lock", "name" + id, "");
    }

    /// Call `n` waits in its own queue for `n` nanoseconds.
    @BeforeEach
    void park() {
        for (long id = 1; id <= 1_000; id++) {
            PendingCall call = new PendingCall(context, id, CoordinationCall.Scope.SESSION, id);
            calls.add(
                    call,
                    new PendingCall.Steps() {
                        @Override
                        public boolean advance() {
                            advanced.add(call.id);
                            return call.expire();
                        }

                        @Override
                        public RegistryKey awaitedQueue() {
                            return queueOf(call.id);
                        }
                    });
        }
        calls.advance();
        advanced.clear();
    }

    @Test
    void aChangeAdvancesOnlyTheCallsInItsQueue() {
        calls.queueChanged(queueOf(500));
        calls.advance();
        calls.advance();
        assertThat(advanced).containsExactly(500L);
    }

    @Test
    void aParkedCallEndsAtItsLimitAndTheTimerIsSetToTheNextOne() {
        context.observe(2, 0, 0, 0, MetadataView.EMPTY);
        context.wakeNanos = Long.MAX_VALUE;
        calls.advance();
        assertThat(advanced).containsExactly(1L, 2L);
        assertThat(context.wakeNanos).isEqualTo(3);
    }

    @Test
    void aParkedCallThatIsCancelledCleansUp() {
        calls.fail(7, PendingCall.TIMED_OUT);
        calls.advance();
        assertThat(advanced).containsExactly(7L);
    }
}
