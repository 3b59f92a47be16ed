package dev.quorate.internal.transport.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SilenceWatchTest {
    private static final long SECOND = 1_000_000_000;

    private final SilenceWatch watch = new SilenceWatch(5 * SECOND, 0);

    @Test
    void anEchoThatHasWaitedThroughAPauseDoesNotKeepTheConnection() {
        assertThat(watch.check(SECOND)).isEmpty();
        watch.echoed(13 * SECOND);
        assertThat(watch.check(13 * SECOND)).isEqualTo("this node was paused for 12000 ms");
    }

    @Test
    void aConnectionOutlastsAShortPauseOnlyIfEchoesContinue() {
        watch.echoed(4 * SECOND);
        for (long second = 4; second <= 14; second++) {
            assertThat(watch.check(second * SECOND)).isEmpty();
        }
        assertThat(watch.check(15 * SECOND)).isEqualTo("no keepalive was answered for 11000 ms");
    }
}
