package dev.quorate.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.coordination.CallResult.Done;
import dev.quorate.internal.coordination.CallResult.Missed;
import dev.quorate.internal.coordination.CallResult.Refused;
import dev.quorate.internal.coordination.CoordinatedNodes.Link;
import dev.quorate.internal.coordination.CoordinatedNodes.Started;
import dev.quorate.internal.coordination.CoordinationCall.Close;
import dev.quorate.internal.coordination.CoordinationCall.Commit;
import dev.quorate.internal.coordination.CoordinationCall.Drain;
import dev.quorate.internal.coordination.CoordinationCall.Hold;
import dev.quorate.internal.coordination.CoordinationCall.Scope;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorTable;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeldDescriptorTest {
    private static final DescriptorId TABLE = new DescriptorId(0, "table", "t");
    private static final Hold OLD = new Hold(TABLE, 1);
    private static final Hold NEW = new Hold(TABLE, 2);
    private static final Drain DRAIN = new Drain(TABLE, 1);
    private CoordinatedNodes nodes = new CoordinatedNodes(ClusterVersion.V7);

    @Test
    void aLeaseIsRenewedSharedAndLeavesNothing() {
        Started lease = nodes.one.done(OLD);
        nodes.run(100);
        Started shared = nodes.one.start(NEW, 0);
        assertThat(shared.result).isInstanceOf(Done.class);
        assertThat(lease.isHeld()).isTrue();
        lease.release();
        shared.release();
        nodes.run(40);
        assertThat(nodes.view().descriptors()).isEqualTo(DescriptorTable.EMPTY);
        assertThat(nodes.one.coordinator().waitNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aDrainEndsTheOldLeaseAndSparesLaterVersions() {
        Started old = nodes.one.done(OLD);
        Started later = nodes.one.done(NEW);
        Started drain = nodes.two.start(DRAIN, 45);
        while (drain.result == null) {
            Started brief = nodes.one.start(NEW, 0);
            assertThat(brief.result).isInstanceOf(Done.class);
            brief.release();
            nodes.step();
        }
        assertThat(drain.result).isInstanceOf(Done.class);
        assertThat(old.isDraining).isTrue();
        assertThat(old.isLost).isTrue();
        nodes.run(60);
        assertThat(later.isHeld()).isTrue();
        assertThat(nodes.three.start(OLD, 9).await()).isInstanceOf(Refused.class);
    }

    @Test
    void aFailedDrainLeavesAnEarlierOneInForce() {
        nodes.two.done(DRAIN);
        nodes.one.done(NEW);
        assertThat(nodes.two.start(new Drain(TABLE, 2), 3).await()).isInstanceOf(Missed.class);
        assertThat(nodes.three.start(OLD, 9).await()).isInstanceOf(Refused.class);
        nodes.three.done(NEW);
    }

    @Test
    void anInterruptedDrainIsWithdrawn() {
        nodes.one.done(OLD);
        Started drain = nodes.two.start(DRAIN, 60);
        nodes.run(1);
        assertThat(nodes.one.start(OLD, 9).await()).isInstanceOf(Refused.class);
        drain.interrupt();
        nodes.run(0.1);
        nodes.three.done(OLD);
    }

    @Test
    void theDrainOfALostNodeExpires() {
        Started lease = nodes.one.done(OLD);
        nodes.two.start(DRAIN, 60);
        nodes.run(1);
        nodes.two.isPaused = true;
        nodes.run(30);
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void aLateWithdrawalLeavesAnotherDrainInForce() {
        Started lease = nodes.one.done(OLD);
        nodes.two.start(DRAIN, 1);
        nodes.run(0.5);
        nodes.two.link = Link.SLOW;
        nodes.run(1);
        lease.release();
        nodes.three.done(DRAIN);
        nodes.two.deliver();
        assertThat(nodes.one.start(OLD, 9).await()).isInstanceOf(Refused.class);
    }

    @Test
    void aDrainWhoseAttemptHasExpiredWaitsForNewLeases() {
        Started drain = nodes.two.start(DRAIN, 60);
        while (nodes.view().descriptors().attempts().isEmpty()) {
            nodes.step();
        }
        nodes.two.link = Link.SLOW;
        nodes.run(0.1);
        nodes.two.isPaused = true;
        nodes.run(11);
        Started lease = nodes.one.done(OLD);
        nodes.two.deliver();
        nodes.two.isPaused = false;
        nodes.two.link = Link.UP;
        assertThat(drain.await()).isInstanceOf(Done.class);
        assertThat(lease.isLost).isTrue();
    }

    @Test
    void anIsolatedNodeLosesItsLeaseWellBeforeTheDrainEnds() {
        Started lease = nodes.one.done(OLD);
        nodes.one.isolate();
        Started drain = nodes.two.start(DRAIN, 60);
        nodes.run(20);
        assertThat(lease.isLost).isTrue();
        nodes.run(9);
        assertThat(drain.result).isNull();
        assertThat(drain.await()).isInstanceOf(Done.class);
    }

    @Test
    void aLateReleaseDoesNotEndANewGrant() {
        nodes.one.done(OLD).release();
        nodes.one.link = Link.DELAYING;
        nodes.run(21);
        nodes.one.link = Link.LEADERLESS;
        Started lease = nodes.one.start(OLD, 60);
        nodes.run(9);
        nodes.one.link = Link.UP;
        assertThat(lease.await()).isInstanceOf(Done.class);
        nodes.one.deliver();
        assertThat(nodes.view().descriptors().leases()).hasSize(1);
    }

    @Test
    void aGrantInDoubtExcludesEarlierVersionsUntilItExpires() {
        nodes.one.link = Link.DELAYING;
        nodes.one.start(NEW, 1);
        nodes.run(9);
        nodes.one.link = Link.UP;
        assertThat(nodes.one.start(OLD, 9).await()).isInstanceOf(Refused.class);
        nodes.run(25);
        nodes.one.done(OLD);
        nodes.one.deliver();
        assertThat(nodes.view().descriptors().leases().getFirst().version()).isEqualTo(1);
    }

    @Test
    void aGrantInFlightExcludesEarlierVersions() {
        nodes.one.done(OLD).release();
        nodes.one.done(NEW);
        nodes.one.link = Link.SLOW;
        nodes.run(11);
        assertThat(nodes.one.start(OLD, 9).result).isNull();
    }

    @Test
    void anOutdatedViewRefusesNothing() {
        nodes.two.done(DRAIN);
        nodes.one.frozen = nodes.view();
        nodes.two.done(new Commit(new DescriptorChange.DrainEnd(TABLE)));
        Started lease = nodes.one.start(OLD, 9);
        nodes.run(1);
        nodes.one.frozen = null;
        assertThat(lease.await()).isInstanceOf(Done.class);
    }

    @Test
    void closingEndsLeasesAndLetsADrainPass() {
        Started lease = nodes.one.done(OLD);
        nodes.one.done(new Close(Scope.LEASES));
        assertThat(lease.isLost).isTrue();
        assertThat(nodes.two.start(DRAIN, 0).await()).isInstanceOf(Done.class);
    }

    @Test
    void manyLeasesDoNotFloodGroupZero() {
        nodes.one.link = Link.SLOW;
        List<Started> leases =
                IntStream.range(0, 600)
                        .mapToObj(i ->
                                nodes.one.start(
                                        new Hold(new DescriptorId(0, "table", "t" + i), 1), 9))
                        .toList();
        nodes.run(0.5);
        assertThat(nodes.one.kept).hasSizeLessThan(300);
        nodes.one.link = Link.UP;
        nodes.one.deliver();
        nodes.run(25);
        assertThat(leases).allMatch(Started::isHeld);
    }
}
