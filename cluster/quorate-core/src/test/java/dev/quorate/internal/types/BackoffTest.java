package dev.quorate.internal.types;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    @Test
    void ceilingsDoubleUpToTheLimitUntilASuccess() {
        Backoff backoff = new Backoff(100, 500);

        assertThat(LongStream.generate(backoff::nextCeilingNanos).limit(5))
                .containsExactly(100L, 200L, 400L, 500L, 500L);
        backoff.reset();
        assertThat(backoff.nextCeilingNanos()).isEqualTo(100);
    }

    @Test
    void callersWithNeighbouringClocksSpreadOverHalfOfTheCeiling() {
        assertThat(LongStream.range(-500, 500).map(now -> new Backoff(20, 99).nextNanos(now)))
                .hasSameElementsAs(LongStream.rangeClosed(10, 20).boxed().toList());
    }

    @Test
    void theCeilingDoesNotOverflow() {
        Backoff backoff = new Backoff(3, Long.MAX_VALUE);

        assertThat(LongStream.range(0, 100).map(backoff::nextNanos)).allMatch(pause -> pause > 0);
    }
}
