package dev.quorate.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.backup.SavedMetadata;
import dev.quorate.internal.coordination.CallResult.Refused;
import dev.quorate.internal.coordination.CoordinatedNodes.Started;
import dev.quorate.internal.coordination.CoordinationCall.Drop;
import dev.quorate.internal.coordination.CoordinationCall.Next;
import dev.quorate.internal.coordination.CoordinationCall.Take;
import dev.quorate.internal.metadata.MetadataQuota;
import dev.quorate.internal.metadata.SequenceEntries;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.types.Bytes;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Sequences and drains at their limits, and how they are freed.
class QuotasTest {
    private static final Take ONE = new Take("s", 1);
    private static final Drop DROP = new Drop("s");

    private CoordinatedNodes nodes = new CoordinatedNodes(ClusterVersion.V7);

    private static String longName(int number) {
        return number + "s".repeat(250);
    }

    private void fillWithSequences() {
        int count = 0;
        while (nodes.apply(SequenceEntries.advancing(nodes.view(), longName(count), 1))
                instanceof Outcome.Applied) {
            count++;
        }
    }

    @Test
    void fullSequencesLeaveLocksAndCanBeDropped() {
        fillWithSequences();
        Next another = new Next(longName(-9_999));

        Started refused = nodes.one.start(another, 25);
        nodes.run(0.2);
        assertThat(refused.result).isInstanceOf(Refused.class).asString().contains("drop");
        nodes.one.done(new CoordinationCall.Lock(longName(0), Duration.ofSeconds(5)));
        for (int i = 0; i < 100; i++) {
            nodes.one.done(new Take(longName(i), 1L << 40));
        }

        for (int i = 0; i < 10; i++) {
            nodes.two.done(new Drop(longName(i)));
        }
        nodes.one.done(another);
    }

    @Test
    void entriesOfVersion4ShareOneQuota() {
        nodes = new CoordinatedNodes(ClusterVersion.V4);
        fillWithSequences();

        RegistryKey key = new RegistryKey("setting", longName(-9_999), longName(0));
        assertThat(
                        nodes.apply(
                                new RegistryChange.Put(
                                        key,
                                        Bytes.EMPTY,
                                        /* owner= */ null,
                                        RegistryChange.ABSENT)))
                .asString()
                .contains("the registry is full");
    }

    @Test
    void aNodeThatMissedCreationAndDropRepeatsNoNumber() {
        for (int round = 0; round < 2; round++) { // without a tombstone, and with one
            nodes.one.frozen = nodes.view();
            long first = nodes.two.done(ONE).value();
            nodes.two.done(DROP);

            Started late = nodes.one.start(ONE, 9);
            nodes.run(0.2);
            nodes.one.frozen = null;

            assertThat(late.value()).isGreaterThan(first);
            nodes.two.done(DROP);
        }
    }

    @Test
    void aDropIncludesNumbersThatAreTakenMeanwhile() {
        nodes.two.done(ONE);
        nodes.two.link = CoordinatedNodes.Link.SLOW;
        Started drop = nodes.two.start(DROP, 9);
        nodes.run(0.1);
        nodes.two.deliver(); // its read
        nodes.run(0.1);
        long taken = nodes.one.done(ONE).value();
        nodes.two.link = CoordinatedNodes.Link.UP;
        nodes.two.deliver();

        assertThat(drop.await()).isEqualTo(PendingCall.DONE);
        assertThat(nodes.three.done(ONE).value()).isGreaterThan(taken);
    }

    @Test
    void namesThatShareATombstoneKeepTheHigherNumber() {
        nodes.one.done(new Take("Aa", 50));
        nodes.one.done(new Take("BB", 1));
        nodes.one.done(new Drop("Aa"));
        assertThat(nodes.one.done(new Take("BB", 1)).value()).isEqualTo(2);
        nodes.one.done(new Drop("BB"));

        assertThat(nodes.one.done(new Take("Aa", 1)).value()).isEqualTo(51);
        assertThat(nodes.one.done(ONE).value()).isEqualTo(1);
    }

    @Test
    void aBackupKeepsTheNumbersOfDroppedSequences() {
        nodes.one.done(new Take("s", 50));
        nodes.one.done(DROP);

        assertThat(SavedMetadata.of(nodes.view()).sequences())
                .containsValue(50L)
                .doesNotContainKey("s");
    }

    @Test
    void aNearlyExhaustedSequenceCannotExhaustOthers() {
        nodes.one.done(new Take("s", Long.MAX_VALUE));

        assertThat(nodes.one.start(DROP, 9).await()).isInstanceOf(Refused.class);
    }

    @Test
    void cyclesOfCreationAndDropTakeConstantSpace() {
        for (int i = Integer.getInteger("cycles", 3_000); i > 0; i--) {
            nodes.one.done(new Next("table " + i));
            nodes.two.done(new Drop("table " + i));
        }

        assertThat(nodes.view().registry().values()).hasSizeLessThanOrEqualTo(1_024);
        assertThat(MetadataQuota.SEQUENCES.used(nodes.view(), 0)).isZero();
        assertThat(nodes.one.coordinator().blockCount()).isLessThan(100);
    }

    @Test
    void aDrainBeyondTheQuotaIsRefusedUntilAnotherEnds() {
        for (int i = 0; i < 16_384; i++) {
            assertThat(
                            nodes.apply(
                                    new DescriptorChange.DrainStart(
                                            table(i), 1, nodes.view().stampMicros() + 600_000_000)))
                    .isInstanceOf(Outcome.Applied.class);
        }
        CoordinationCall another = new CoordinationCall.Drain(table(-1), 1);

        assertThat(nodes.one.start(another, 9).await())
                .isInstanceOf(Refused.class)
                .asString()
                .contains("allow");
        nodes.apply(new DescriptorChange.DrainEnd(table(0)));
        nodes.one.done(another);
    }

    private static DescriptorId table(int number) {
        return new DescriptorId(0, "table", "t" + number);
    }
}
