package dev.quorate.internal.node.boundary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.boundary.DamagedData;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeBoundaryTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private long nanos;
    private final NodeBoundary boundary = new NodeBoundary(() -> nanos, Duration.ZERO);

    @Test
    void failuresAreCountedByKindAndExpire() {
        Throwable cause = new IOException("bug");
        boundary.code().failed("service s1: entry 7 in g1", cause);
        boundary.code().failed("service s2: entry 8 in g1", cause);
        nanos++;
        boundary.code().failed("service s1: entry 9 in g2", cause);
        assertThat(boundary.failures()).hasSize(2);
        nanos = RecentFailures.LISTED_NANOS;
        assertThat(boundary.failures()).singleElement().asString().contains("entry 9", "2 reports");
        nanos++;
        assertThat(boundary.failures()).isEmpty();
    }

    @Test
    void aCallbackThatNeverReturnsIsInterruptedAtTheLimit() {
        CallbackLoop loop = new CallbackLoop(boundary, "a test");
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Throwable> blocked = new CompletableFuture<>();
        loop.start(
                "test",
                () ->
                        loop.call(() -> {
                            entered.complete(true);
                            blocked.complete(catchThrowable(new CountDownLatch(1)::await));
                        }),
                _ -> {});
        entered.join();
        loop.close();
        assertThat(blocked).succeedsWithin(LIMIT).isInstanceOf(InterruptedException.class);
    }

    @Test
    void aCallbackMayCloseItsOwnLoop() {
        CallbackLoop loop = new CallbackLoop(boundary, "a test");
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        loop.start(
                "test",
                () ->
                        loop.call(() -> {
                            loop.close();
                            interrupted.complete(Thread.interrupted());
                        }),
                _ -> {});
        assertThat(interrupted).succeedsWithin(LIMIT).isEqualTo(false);
    }

    @Test
    void aFullDiskIsNoFailureOfTheApplication() {
        boundary.code().failed("a scan", new StorageFull("data/g1 is full", null));

        assertThat(boundary.failures()).isEmpty();
    }

    @Test
    void aFailureIsListedInOneLine() {
        boundary.code().failed("a task", new IOException("first\nsecond"));

        assertThat(boundary.failures())
                .singleElement()
                .asString()
                .contains("second")
                .hasLineCount(1);
    }

    @Test
    void damageStaysListedAsDamage() {
        AtomicLong now = new AtomicLong();
        NodeBoundary node = new NodeBoundary(now::get);

        node.code()
                .failed(
                        "a query",
                        new IllegalStateException(new DamagedData("7.blob", new IOException())));
        now.set(2 * RecentFailures.LISTED_NANOS);

        assertThat(node.failures()).containsExactly("damaged data: 7.blob");
    }
}
