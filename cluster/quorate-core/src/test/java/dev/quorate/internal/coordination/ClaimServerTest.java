package dev.quorate.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.ClaimRefusal;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Two nodes serve clients, beside the coordinators of three.
class ClaimServerTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private CoordinatedNodes nodes = new CoordinatedNodes(ClusterVersion.V7);
    private final Served one = new Served(1);
    private final Served two = new Served(2);
    private boolean mayWrite = true;

    private final class Served {
        private final ClaimServer server;
        private final List<CoordinationEffect.Propose> outbox = new ArrayList<>();
        private boolean reads;
        private boolean isCutOff;
        private @Nullable MetadataView frozen;
        private int entries;

        Served(int id) {
            server =
                    new ClaimServer(
                            new NodeId(id),
                            now(),
                            new Random(id),
                            effect -> outbox.add((CoordinationEffect.Propose) effect),
                            () -> reads = true);
        }

        private Moment now() {
            return new Moment(nodes.micros() * 1_000, nodes.micros());
        }

        private void observe() {
            server.observe(
                    now(), nodes.micros(), nodes.micros(), frozen == null ? nodes.view() : frozen);
        }

        CompletableFuture<ClaimReply> start(ClaimRequest request) {
            CompletableFuture<ClaimReply> reply = new CompletableFuture<>();
            observe();
            server.start(new ServedCall("shop", _ -> mayWrite, reply::complete), request);
            return reply;
        }

        ClaimReply call(ClaimRequest request) {
            return await(start(request));
        }

        ClaimReply.Done done(ClaimRequest request) {
            return (ClaimReply.Done) call(request);
        }

        long open() {
            return done(new ClaimRequest.Open(Duration.ofSeconds(15))).id();
        }

        void step() {
            observe();
            server.advance();
            Outcome leaderless =
                    new Outcome.Rejected(
                            Outcome.Code.NO_LEADER, Outcome.Retry.LATER, null, "no leader");
            for (CoordinationEffect.Propose next : outbox) {
                entries++;
                server.replied(
                        next.attempt(),
                        isCutOff ? leaderless : nodes.apply(MetadataCodec.decode(next.entry())));
            }
            outbox.clear();
            if (reads) {
                reads = false;
                server.confirmed(
                        isCutOff
                                ? leaderless
                                : new Outcome.Applied(
                                        GroupId.METADATA,
                                        new LogPosition(1, nodes.view().index()),
                                        0,
                                        Outcome.Served.LINEARIZABLE,
                                        Bytes.EMPTY));
            }
        }
    }

    private void run(double seconds) {
        for (int i = 0; i < seconds * 1_000 / CoordinatedNodes.STEP_MILLIS; i++) {
            nodes.step();
            one.step();
            two.step();
        }
    }

    /// Every call without a wait ends within about two seconds.
    private ClaimReply await(CompletableFuture<ClaimReply> reply) {
        for (int i = 0; i < 120 && !reply.isDone(); i++) {
            run(0.02);
        }
        return reply.resultNow();
    }

    private static ClaimRequest claim(long session, long number, Duration limit) {
        return new ClaimRequest.Claim(session, number, "lock", "report", Bytes.EMPTY, limit);
    }

    private static ClaimRefusal cause(ClaimReply reply) {
        return ((ClaimReply.Refused) reply).cause();
    }

    @Test
    void aRenewalWithAnOldTimestampStatesTheShorterTime() {
        long session = one.open();
        assertThat(one.done(new ClaimRequest.Renew(session, true)).detail()).isEqualTo(15_000);
        run(10);
        nodes.stampLagMicros = 9_000_000;

        assertThat(one.done(new ClaimRequest.Renew(session, true)).detail())
                .isBetween(5_900L, 6_100L);
    }

    @Test
    void aBurstOfOneSessionEntersTheLogByWindowsAndDelaysNoOtherSession() {
        long greedy = one.open();
        long other = one.open();
        List<CompletableFuture<ClaimReply>> burst = new ArrayList<>();
        for (int number = 1; number <= 500; number++) {
            burst.add(one.start(claim(greedy, number, Duration.ZERO)));
        }
        var _ = one.start(claim(other, 1, Duration.ZERO));
        one.entries = 0;

        one.step();
        assertThat(one.entries).isEqualTo(ClaimServer.WINDOW + 1);
        assertThat(nodes.view().registry().clients().claim(other, 1)).isNotNull();

        run(1);
        assertThat(burst).allMatch(reply -> reply.resultNow() instanceof ClaimReply.Done);
    }

    @Test
    void renewalsShareOneEntryPerSecondUnlessTheyAreUrgent() {
        List<Long> sessions = List.of(one.open(), one.open(), one.open());
        List<CompletableFuture<ClaimReply>> replies = new ArrayList<>();
        one.entries = 0;
        for (int i = 0; i < 30; i++) {
            replies.add(one.start(new ClaimRequest.Renew(sessions.get(i % 3), false)));
            run(0.1);
        }
        assertThat(one.entries).isEqualTo(3);

        replies.forEach(reply -> assertThat(await(reply)).isInstanceOf(ClaimReply.Done.class));
        one.entries = 0;
        var urgent =
                sessions.stream().map(id -> one.start(new ClaimRequest.Renew(id, true))).toList();
        run(0.06);
        assertThat(urgent).allMatch(CompletableFuture::isDone);
        assertThat(one.entries).isEqualTo(1);
    }

    @Test
    void aReleaseWakesOnlyTheNextWaiterAtOnceAndEachStepIsOneEntry() {
        long session = one.open();
        one.entries = 0;
        long first = one.done(claim(session, 1, MINUTE)).id();
        var second = two.start(claim(session, 2, MINUTE));
        var third = two.start(claim(session, 3, MINUTE));
        run(3);
        assertThat(second).isNotDone();

        var _ = one.start(new ClaimRequest.Release(session, 1));
        one.step();
        two.observe();

        assertThat(second.resultNow()).isEqualTo(new ClaimReply.Done(first + 1, 1));
        assertThat(third).isNotDone();
        assertThat(one.entries + two.entries).isEqualTo(4);
    }

    @Test
    void nodesAndClientsStandInOneQueue() {
        long session = one.open();
        CoordinationCall lock = new CoordinationCall.Lock("report", MINUTE);
        CoordinatedNodes.Started holder = nodes.one.done(lock);
        var client = one.start(claim(session, 1, MINUTE));
        run(1);
        CoordinatedNodes.Started last = nodes.two.start(lock, 60);
        run(1);
        assertThat(client).isNotDone();

        holder.release();
        long token = ((ClaimReply.Done) await(client)).id();
        run(1);
        assertThat(last.result).isNull();
        one.call(new ClaimRequest.Close(session));

        assertThat(List.of(holder.value(), token, last.value())).isSorted();
    }

    @Test
    void aLaggingNodeDoesNotReportWhatItHasNotSeenAsEnded() {
        long known = one.open();
        two.frozen = nodes.view();
        long session = one.open();
        one.done(claim(known, 1, MINUTE));
        one.done(claim(session, 1, Duration.ZERO));

        assertThat(two.call(new ClaimRequest.Await(session, 1, MINUTE)))
                .isInstanceOf(ClaimReply.Unavailable.class);
        assertThat(two.call(new ClaimRequest.Renew(session, true)))
                .isInstanceOf(ClaimReply.InDoubt.class);
        var behind = two.start(new ClaimRequest.Await(known, 1, MINUTE));
        run(1);
        two.frozen = null;

        assertThat(await(behind)).isInstanceOf(ClaimReply.Done.class);
    }

    @Test
    void aNodeThatIsCutOffEndsItsCalls() {
        long session = one.open();
        one.done(claim(session, 1, MINUTE));
        var waiting = one.start(claim(session, 2, MINUTE));
        run(1);
        one.isCutOff = true;

        assertThat(await(waiting)).isInstanceOf(ClaimReply.InDoubt.class);
        assertThat(one.call(new ClaimRequest.Await(session, 2, Duration.ZERO)))
                .isInstanceOf(ClaimReply.Unavailable.class);
        assertThat(one.call(new ClaimRequest.Renew(session, false)))
                .isInstanceOf(ClaimReply.Unavailable.class);
    }

    @Test
    void aSessionWithALockFromBeforeARestoreIsNotRenewed() {
        long holder = one.open();
        long other = one.open();
        one.done(claim(holder, 1, MINUTE));
        IssuedNumbers.raising(nodes.view(), 0, 4_000).forEach(nodes::apply);
        var waiting = one.start(claim(other, 1, MINUTE));
        run(10);

        assertThat(cause(one.call(new ClaimRequest.Renew(holder, true))))
                .isEqualTo(ClaimRefusal.ENDED);
        one.done(new ClaimRequest.Renew(other, true));
        assertThat(waiting).isNotDone();
    }

    @Test
    void aRevokedRightEndsWaitsAndRenewalsButNotTheLock() {
        long session = one.open();
        one.done(claim(session, 1, MINUTE));
        var waiting = one.start(claim(session, 2, MINUTE));
        run(1);
        mayWrite = false;
        one.entries = 0;

        assertThat(cause(await(waiting))).isEqualTo(ClaimRefusal.NOPERM);
        assertThat(cause(one.call(new ClaimRequest.Renew(session, true))))
                .isEqualTo(ClaimRefusal.NOPERM);
        assertThat(one.entries).isZero();
        assertThat(nodes.view().registry().clients().claim(session, 1)).isNotNull();
    }

    @Test
    void whatIsCertainlyGoneIsRefusedWithoutAnEntry() {
        long session = one.open();
        one.done(claim(session, 1, MINUTE));
        var waiting = two.start(claim(session, 2, MINUTE));
        run(1);
        one.done(new ClaimRequest.Release(session, 2));
        assertThat(cause(await(waiting))).isEqualTo(ClaimRefusal.RELEASED);
        two.entries = 0;

        assertThat(cause(two.call(claim(session, 2, MINUTE)))).isEqualTo(ClaimRefusal.RELEASED);
        assertThat(two.call(new ClaimRequest.Await(session, 9, MINUTE)))
                .isInstanceOf(ClaimReply.Invalid.class);
        one.done(new ClaimRequest.Close(session));
        assertThat(cause(two.call(claim(session, 3, MINUTE)))).isEqualTo(ClaimRefusal.ENDED);
        assertThat(cause(two.call(new ClaimRequest.Renew(session, true))))
                .isEqualTo(ClaimRefusal.ENDED);
        assertThat(two.entries).isZero();
    }

    @Test
    void aWaitForMembersEndsWithAnotherVersion() {
        long session = one.open();
        var empty =
                (ClaimReply.Queue) two.call(new ClaimRequest.Members("lock", "report", 0, MINUTE));
        var changed =
                two.start(new ClaimRequest.Members("lock", "report", empty.version(), MINUTE));
        run(3);
        assertThat(changed).isNotDone();

        one.done(claim(session, 1, MINUTE));

        assertThat(((ClaimReply.Queue) await(changed)).claims())
                .extracting(QueuedClaim::owner)
                .containsExactly("shop#" + session);
    }

    @Test
    void theWaitsOfOneUserAreBoundedAndLeaveItsOtherCalls() {
        long session = one.open();
        one.done(claim(session, 1, MINUTE));
        one.done(claim(session, 2, Duration.ZERO));
        ClaimRequest wait = new ClaimRequest.Await(session, 2, MINUTE);
        for (int i = 0; i < ClaimServer.CALLS_MAX / ClientTable.SHARES; i++) {
            assertThat(one.start(wait).isDone()).isFalse();
        }

        assertThat(one.call(wait)).isInstanceOf(ClaimReply.Unavailable.class);
        assertThat(one.call(new ClaimRequest.Renew(session, true)))
                .isInstanceOf(ClaimReply.Done.class);
        one.done(new ClaimRequest.Release(session, 1));
        assertThat(one.done(wait).detail()).isEqualTo(1);
    }

    /// Rule C11: otherwise a listener would go back to a former leader.
    @Test
    void aNodeThatLagsGivesNoOlderQueueToAClientThatFollowsIt() {
        long session = one.open();
        two.frozen = nodes.view();
        one.done(claim(session, 1, MINUTE));
        ClaimReply.Queue seen =
                (ClaimReply.Queue) one.call(new ClaimRequest.Members("lock", "report", 0, MINUTE));

        assertThat(two.call(new ClaimRequest.Members("lock", "report", seen.version(), MINUTE)))
                .isInstanceOf(ClaimReply.Unavailable.class);
    }

    /// Rule C9: the record of its release may be gone, and the lock would have no holder.
    @Test
    void aRequestForATimedLockIsRefusedAfterItsExpiry() {
        assertThat(
                        one.call(
                                        new ClaimRequest.Hold(
                                                "job", "late", 0, MINUTE, nodes.micros() - 1))
                                .toString())
                .contains("after its expiry");
        assertThat(
                        one.done(
                                        new ClaimRequest.Hold(
                                                "job",
                                                "next",
                                                0,
                                                MINUTE,
                                                nodes.micros() + 1_000_000))
                                .id())
                .isPositive();
    }
}
