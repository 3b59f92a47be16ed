package dev.quorate.internal.backups.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.node.Scheduler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Checks rule B4, in virtual time.
class RequestRetriesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private long nanos;
    private int sent;
    private final Scheduler scheduler =
            (Scheduler)
                    Proxy.newProxyInstance(
                            Scheduler.class.getClassLoader(),
                            new Class<?>[] {Scheduler.class},
                            (_, method, arguments) ->
                                    nanos +=
                                            method.getName().equals("sleep")
                                                    ? (long) arguments[0]
                                                    : 0);
    private final RequestRetries retries = new RequestRetries(scheduler, PATIENCE);

    private String send(Duration outage, IOException failure) throws IOException {
        long endNanos = nanos + outage.toNanos();
        return retries.repeat(() -> {
            sent++;
            if (nanos < endNanos) {
                throw failure;
            }
            return "reply";
        });
    }

    @Test
    void aJobOutlastsAnOutageOfMinutes() throws IOException {
        IOException down = new IOException("503");
        send(Duration.ZERO, down);
        assertThat(send(PATIENCE.minusSeconds(10), down)).isEqualTo("reply");
        assertThat(sent).isLessThan(200);
        assertThatThrownBy(() -> send(PATIENCE.plusSeconds(10), down)).isSameAs(down);
    }

    @Test
    void aWrongAddressARefusalAndACancellationEndItAtOnce() throws IOException {
        assertThatThrownBy(() -> send(PATIENCE, new IOException("no route")));
        send(Duration.ZERO, new IOException("unused"));
        assertThatThrownBy(() -> send(PATIENCE, new ObjectStore.Refused("403")));
        retries.cancel();
        assertThatThrownBy(() -> send(PATIENCE, new IOException("503")));
        assertThat(nanos).isZero();
    }

    @Test
    void aCancellationInterruptsTheRequestInFlightButNotTheCleanUp() {
        assertThatThrownBy(() ->
                        retries.repeat(() -> {
                            retries.cancel();
                            assertThat(Thread.currentThread().isInterrupted()).isTrue();
                            throw new InterruptedIOException();
                        }))
                .isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isFalse();
    }
}
