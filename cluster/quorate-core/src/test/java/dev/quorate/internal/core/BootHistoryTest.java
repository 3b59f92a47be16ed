package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.core.BootHistory.Boot;
import dev.quorate.internal.core.BootHistory.Lineage;
import dev.quorate.internal.core.BootHistory.Objection;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Detection of nodes that restart with less data than they had (rules R7, R25).
class BootHistoryTest {
    private static final NodeId N1 = new NodeId(1);

    private final BootHistory boots = new BootHistory();

    private Objection meet(long bootEpoch, long nonce, Boot... earlier) {
        return boots.check(N1, bootEpoch, new Lineage(nonce, List.of(earlier)), 0);
    }

    private static Boot boot(long bootEpoch, long nonce, long offset) {
        return new Boot(bootEpoch, nonce, at(offset));
    }

    private static JournalPosition at(long offset) {
        return new JournalPosition(4, offset);
    }

    @Test
    void aNodeThatRestartsWithAllItsDataIsAccepted() {
        assertThat(meet(1, 11)).isNull();
        boots.reached(N1, 11, at(500));

        assertThat(meet(2, 12, boot(1, 11, 500))).isNull();
        assertThat(meet(3, 13, boot(2, 12, 100), boot(1, 11, 500))).isNull();
    }

    @Test
    void aCopyOfARunningNodeIsRejectedForGood() {
        meet(1, 11);
        boots.reached(N1, 11, at(500));

        Objection objection = meet(2, 12, boot(1, 11, 400));

        assertThat(objection.permanent()).isTrue();
        assertThat(objection.sentence()).contains("n1 has lost data", "reached 4:500", "at 4:400");
        // and the running original is still accepted
        assertThat(meet(1, 11)).isNull();
    }

    @Test
    void aCopyFromBeforeARestartIsRejectedAfterAnyNumberOfBoots() {
        meet(2, 12, boot(1, 11, 500));

        assertThat(meet(2, 21, boot(1, 11, 400)).permanent()).isTrue();
        assertThat(meet(9, 29, boot(8, 28, 9_000), boot(1, 11, 400)).permanent()).isTrue();
    }

    @Test
    void theOriginalIsNeverRejectedForGood() {
        // given a copy that connects before the original, which has just restarted
        meet(2, 21, boot(1, 11, 400));
        boots.reached(N1, 21, at(9_000));

        // then the original is rejected for now, and the copy for good once more boots are known
        assertThat(meet(1, 11).permanent()).isFalse();
        assertThat(meet(3, 13, boot(2, 12, 100), boot(1, 11, 500))).isNull();
        assertThat(meet(4, 24, boot(2, 21, 9_000), boot(1, 11, 400)).permanent()).isTrue();
    }

    @Test
    void aCopyOfAStoppedNodeIsRejectedHoweverOftenItStarts() {
        meet(1, 11);
        boots.reached(N1, 11, at(500));
        // given a copy of the directory from before the second boot
        meet(2, 12, boot(1, 11, 500));
        boots.reached(N1, 12, at(900));

        List<Boot> ofCopy = new ArrayList<>(List.of(boot(1, 11, 500)));
        for (int epoch = 2; epoch < 30; epoch++) {
            Boot[] earlier = ofCopy.toArray(Boot[]::new);
            assertThat(meet(epoch, 100 + epoch, earlier)).as("epoch %d", epoch).isNotNull();
            ofCopy.addFirst(boot(epoch, 100 + epoch, 500));
            ofCopy = new ArrayList<>(ofCopy.subList(0, Math.min(8, ofCopy.size())));
        }

        assertThat(meet(3, 13, boot(2, 12, 900), boot(1, 11, 500))).isNull();
        assertThat(meet(30, 130, ofCopy.toArray(Boot[]::new))).isNotNull();
    }

    @Test
    void aDamagedCopyDoesNotReplaceTheOriginal() {
        meet(1, 11);
        meet(2, 12, boot(1, 11, 500));

        assertThat(meet(3, 23, new Boot(1, 11, JournalPosition.ALL))).isNotNull();
        assertThat(meet(3, 13, boot(2, 12, 900), boot(1, 11, 500))).isNull();
    }

    @Test
    void aNodeIsAcceptedAfterManyBootsThatOnlyOthersHaveSeen() {
        meet(1, 11);
        boots.reached(N1, 11, at(500));
        Boot[] earlier = new Boot[8];
        for (int i = 0; i < 8; i++) {
            earlier[i] = boot(19 - i, 119 - i, 900);
        }

        assertThat(meet(20, 120, earlier)).isNull();
    }

    @Test
    void bootEpochsOfGroupZeroCountToo() {
        Lineage old = new Lineage(13, List.of());

        assertThat(boots.check(N1, 3, old, 7).sentence()).contains("already seen at 7");
        assertThat(boots.check(N1, 3, old, 3)).isNull();
    }

    @Test
    void aNodeThatReportsItsLossIsAccepted() {
        meet(1, 11);
        boots.reached(N1, 11, at(500));

        assertThat(meet(2, 12, new Boot(1, 11, JournalPosition.ALL))).isNull();
    }

    @Test
    void withoutALineageOnlyTheBootEpochCounts() {
        meet(1, 11);
        boots.reached(N1, 11, at(500));

        assertThat(meet(2, 12)).isNull();
        assertThat(meet(2, 13).sentence()).contains("two processes run as n1 at boot epoch 2");
        assertThat(meet(1, 11).sentence()).contains("already seen at 2");
    }

    @Test
    void aLossIsFoundAfterAnyNumberOfBoots() {
        List<Boot> earlier = new ArrayList<>();
        for (int epoch = 1; epoch <= 40; epoch++) {
            assertThat(meet(epoch, epoch, earlier.toArray(Boot[]::new))).isNull();
            boots.reached(N1, epoch, at(500));
            earlier.addFirst(boot(epoch, epoch, 500));
            earlier = new ArrayList<>(earlier.subList(0, Math.min(8, earlier.size())));
        }

        assertThat(meet(41, 42, boot(40, 40, 400)).permanent()).isTrue();
        assertThat(meet(41, 41, earlier.toArray(Boot[]::new))).isNull();
    }
}
