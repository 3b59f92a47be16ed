package dev.quorate.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.metadata.MetadataOutcome.Code;
import org.junit.jupiter.api.Test;

/// Whether a proposer may retry after a rejection.
class MetadataOutcomeTest {
    @Test
    void proposalsFromAnOldViewMayBeRetriedAtOnce() {
        assertThat(Code.NOT_NEXT_ID.retry()).isEqualTo(Retry.NOW);
        assertThat(Code.STALE.retry()).isEqualTo(Retry.NOW);
    }

    @Test
    void proposalsThatDependOnOtherChangesMayBeRetriedLater() {
        assertThat(Code.NODE_IN_USE.retry()).isEqualTo(Retry.LATER);
        assertThat(Code.TOKEN_IN_USE.retry()).isEqualTo(Retry.LATER);
        assertThat(Code.NOT_REISSUED.retry()).isEqualTo(Retry.LATER);
    }

    @Test
    void proposalsForSpentOrRevokedItemsAreNeverRetried() {
        assertThat(Code.NODE_REMOVED.retry()).isEqualTo(Retry.NEVER);
        assertThat(Code.REVOKED.retry()).isEqualTo(Retry.NEVER);
        assertThat(Code.TOKEN_SPENT.retry()).isEqualTo(Retry.NEVER);
        assertThat(Code.ILLEGAL_EDGE.retry()).isEqualTo(Retry.NEVER);
    }
}
