package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.SharedLoop;
import dev.quorate.internal.transport.link.EventLoops;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The reactor takes a turn for each input and each deadline, on a thread of its own or on a loop.
class TurnThreadTest {
    private static final long FOR_EVER = TimeUnit.HOURS.toNanos(1);

    private final EventLoops loops =
            EventLoops.start(1, new DefaultThreadFactory("quorate-test", true));
    private final TurnThread turns = new TurnThread();
    private final AtomicInteger taken = new AtomicInteger();

    @AfterEach
    void endLoop() {
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private @Nullable SharedLoop on(boolean shared) {
        return shared ? loops.loop() : null;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachInputGetsATurn(boolean shared) {
        BlockingQueue<Integer> inputs = new LinkedBlockingQueue<>();
        Set<Integer> seen = ConcurrentHashMap.newKeySet();
        inputs.add(-1);
        turns.wake();
        turns.start(
                on(shared),
                () -> {
                    taken.incrementAndGet();
                    for (Integer next = inputs.poll(); next != null; next = inputs.poll()) {
                        seen.add(next);
                    }
                    return seen.size() > 1000 ? TurnThread.END : FOR_EVER;
                });

        for (int i = 0; i < 1000; i++) {
            inputs.add(i);
            turns.wake();
        }

        assertThat(turns.join()).isTrue();
        assertThat(seen).hasSize(1001);
        assertThat(taken.get()).isLessThanOrEqualTo(1002);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nextTurnComesWhenItIsDue(boolean shared) {
        long begunNanos = System.nanoTime();
        long[] waits = {FOR_EVER, TimeUnit.MILLISECONDS.toNanos(20), 0, 0, TurnThread.END};
        turns.start(on(shared), () -> waits[taken.getAndIncrement()]);
        await().until(() -> taken.get() == 1);
        turns.wake();

        assertThat(turns.join()).isTrue();
        assertThat(taken).hasValue(waits.length);
        assertThat(System.nanoTime() - begunNanos).isGreaterThanOrEqualTo(waits[1]);
    }

    @Test
    void loopThatEndsEarlyIsReported() {
        turns.start(loops.loop(), () -> FOR_EVER);
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        turns.wake();

        assertThat(turns.join()).isFalse();
    }
}
