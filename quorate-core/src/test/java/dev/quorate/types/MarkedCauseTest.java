package dev.quorate.types;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.ClaimRefusal;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The sentences of 0.2.0, which its nodes send and its logs hold.
class MarkedCauseTest {
    @Test
    void theCausesInReleasedSentencesAreFound() {
        String quorum =
                "g3 has no quorum: n1 cannot reach n2, n3 of its 3 voters since"
                        + " 2026-01-01T00:00:00Z; see `quorate health`";

        assertThat(MarkedCause.NO_QUORUM.clauseIn("no leader is known; " + quorum))
                .isEqualTo(quorum);
        assertThat(MarkedCause.NO_QUORUM.clauseIn("no leader is known")).isEmpty();
        assertThat(
                        MarkedCause.RESULT_TOO_LARGE.isIn(
                                "n2: the result of one node exceeds 4194304 bytes; ask for fewer or"
                                        + " smaller values"))
                .isTrue();
        assertThat(
                        MarkedCause.SEQUENCES_FULL.isIn(
                                "it is full. Drop unused sequences with sequences().drop."))
                .isTrue();
        assertThat(MarkedCause.isServiceFailure("cart", "the service cart threw java.lang.Error"))
                .isTrue();
        assertThat(MarkedCause.isServiceFailure("cart", "the cart is empty")).isFalse();
    }

    @Test
    void theRefusalsOfClaimsKeepTheirCodes() {
        assertThat(
                        Stream.of(
                                        "ENDED",
                                        "RELEASED",
                                        "NOPERM",
                                        "NUMBER_IN_USE",
                                        "LIMIT",
                                        "HELD",
                                        "LATE")
                                .map(code -> ClaimRefusal.in(code + ": any\nwords")))
                .containsExactly(ClaimRefusal.values());
        assertThat(ClaimRefusal.in("entry 1 of the batch: HELD: any words"))
                .isEqualTo(ClaimRefusal.HELD);
        assertThat(ClaimRefusal.in("the lock is HELD: any words")).isNull();
    }
}
