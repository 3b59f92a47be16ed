package dev.quorate.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Cause;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.internal.metadata.ClaimRefusal;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The sentences that nodes of 0.4.0 send, and that stored results hold.
class CauseWordsTest {
    private static Rejected decoded(String sentence) {
        return CauseWords.decoded(Outcome.Code.REFUSED, Outcome.Retry.LATER, null, sentence);
    }

    @Test
    void aLostQuorumIsFoundWithItsMissingVoters() {
        String quorum =
                "g3 has no quorum: n1 cannot reach n2, n3 of its 3 voters since"
                        + " 2026-01-01T00:00:00Z; see `quorate health`";

        assertThat(CauseWords.lostQuorum(decoded("no leader is known; " + quorum)))
                .isEqualTo(quorum);
        assertThat(CauseWords.lostQuorum(decoded("no leader is known"))).isEmpty();
        assertThat(CauseWords.causeOf(new Outcome.Unknown("it is late; " + quorum)))
                .isEqualTo(Cause.NO_QUORUM);
    }

    @Test
    void everyCauseHasItsWords() {
        Stream<String> sentences =
                Stream.of(
                        "no leader is known",
                        "late; g3 has no quorum: n1 cannot reach n2",
                        "this cluster is a standby, and serves no clients",
                        "this cluster is handed over to its standby, which was promoted",
                        "the idempotency key was used for another request: use a new key",
                        "n2: the result of one node exceeds 4194304 bytes; ask for fewer",
                        "it is full. Drop unused sequences with sequences().drop.",
                        "the outbox of entity cart, key ada is full",
                        "ENDED: the session has ended: this cluster is a standby, and so on",
                        "RELEASED: any\nwords",
                        "NOPERM: a",
                        "NUMBER_IN_USE: a",
                        "LIMIT: a",
                        "HELD: a",
                        "LATE: a");

        assertThat(sentences.map(sentence -> decoded(sentence).cause()))
                .containsExactly(Cause.values());
    }

    @Test
    void aFailureOfAServiceDiffersFromItsRefusal() {
        assertThat(CauseWords.isServiceFailure("cart", "the service cart threw java.lang.Error"))
                .isTrue();
        assertThat(CauseWords.isServiceFailure("cart", "the cart is empty")).isFalse();
    }

    @Test
    void theRefusalsOfClaimsKeepTheirCodes() {
        Rejected inBatch = decoded("entry 1 of the batch: HELD: any words");

        assertThat(
                        Stream.of(ClaimRefusal.values())
                                .map(one -> ClaimRefusal.of(one.because("why").outcome())))
                .containsExactly(ClaimRefusal.values());
        assertThat(ClaimRefusal.of(inBatch)).isEqualTo(ClaimRefusal.HELD);
        assertThat(CauseWords.claimDetail(inBatch)).isEqualTo("any words");
        assertThat(ClaimRefusal.of(decoded("the lock is HELD: any words"))).isNull();
    }
}
