package dev.quorate.internal.node.call.body;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BodyProfileTest {
    private static final long MILLI = 1_000_000;
    private final BodyProfile profile = new BodyProfile();

    /// The part of ten seconds for which such bodies occupy a lane, if one is always waiting.
    private double laneShare(long runNanos, boolean isDiscarded) {
        long usedNanos = 0;
        for (long now = 0; now < 10_000 * MILLI; now += runNanos) {
            if (profile.begin(now)) {
                profile.ended(now, now + runNanos, isDiscarded);
                usedNanos += runNanos;
            }
        }
        return usedNanos / (10_000.0 * MILLI);
    }

    @Test
    void quickBodiesAlwaysRunOnTheLane() {
        assertThat(laneShare(MILLI / 2, false)).isEqualTo(1);
    }

    @Test
    void slowBodiesTakeLittleOfItsTime() {
        assertThat(laneShare(10 * MILLI, false)).isBetween(0.01, 0.1);
    }

    @Test
    void bodiesThatNeedLocksAreSeldomTried() {
        assertThat(laneShare(MILLI / 10, true)).isBetween(0.001, 0.01);
    }

    @Test
    void noBodyFollowsOneThatHangs() {
        assertThat(profile.begin(0)).isTrue();
        assertThat(profile.begin(30 * MILLI)).isFalse();
    }

    @Test
    void contentionFollowsTheRecentRuns() {
        for (int run = 0; run < 300; run++) {
            profile.ran(run % 2 == 0);
        }
        assertThat(profile.isContended()).isTrue();
        for (int run = 0; run < 300; run++) {
            profile.ran(run % 50 == 0);
        }
        assertThat(profile.isContended()).isFalse();
    }
}
