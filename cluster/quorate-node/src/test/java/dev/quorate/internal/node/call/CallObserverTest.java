package dev.quorate.internal.node.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.observation.ObservedCall;
import dev.quorate.internal.observation.TraceText;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.message.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallObserverTest {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    @Test
    void nothingCarriesAContextWhileANodeMightNotReadIt() {
        assertThat(
                        new CallObserver(Duration.ZERO, 1, () -> ClusterVersion.V7)
                                .sent("order", "Ship", TRACE))
                .isEmpty();
        assertThat(
                        new CallObserver(Duration.ZERO, 1, () -> ClusterVersion.V8)
                                .sent("order", "Ship", TRACE))
                .isEqualTo(TRACE);
    }

    @Test
    void anInvalidContextIsIgnoredAndALongStateIsDropped() {
        assertThat(TraceText.checked(TRACE + " vendor=1")).isEqualTo(TRACE + " vendor=1");
        assertThat(TraceText.checked(TRACE + " vendor=" + "1".repeat(600))).isEqualTo(TRACE);
        assertThat(
                        Stream.of("", "x", TRACE + "0", TRACE + " \u001b[2J", "-".repeat(9_000))
                                .map(TraceText::checked))
                .containsOnly("");
    }

    @Test
    void theSlowLogKeepsTheLatestRunsAlsoIfTheyFail() {
        CallObserver observer = new CallObserver(Duration.ZERO, 2, () -> ClusterVersion.V8);
        for (String key : List.of("a", "b", "c")) {
            var subject =
                    new CallObserver.Subject(
                            ObservedCall.Work.HANDLER, "order", "Ship", () -> key, TRACE);
            assertThatThrownBy(() ->
                            observer.run(
                                    subject,
                                    observer.begin(subject),
                                    5,
                                    () -> {
                                        throw new Refusal("no");
                                    }))
                    .isInstanceOf(Refusal.class);
        }

        assertThat(observer.slowRuns())
                .extracting(run ->
                        run.key() + " " + run.waitedNanos() + " " + run.traceId().substring(0, 4))
                .containsExactly("c 5 0af7", "b 5 0af7");
    }
}
