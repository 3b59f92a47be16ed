package dev.quorate.internal.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.check.Aspect;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.check.CheckEntry;
import dev.quorate.internal.check.CheckMessage.AskResults;
import dev.quorate.internal.check.CheckMessage.AskState;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Question;
import dev.quorate.internal.check.CheckMessage.Scanned;
import dev.quorate.internal.check.CheckMessage.Spans;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.check.Digests;
import dev.quorate.internal.check.ResultSpan;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.types.Moment;
import dev.quorate.service.Counters;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// The digests of replicas of a service, as their lanes compute them.
class InspectionRunnerTest {
    private static final GroupId G1 = new GroupId(1);
    private static final long RATE = 1_000;
    private static final VShardId OF_A = KeySlot.vshardOf(new byte[] {'a'});
    private static final Service<Long, Long, Long> SERVICE = Counters.named("c");

    private final Inspected one = new Inspected();
    private final Inspected other = new Inspected();

    @Test
    void theDigestIsThatOfTheStateAtItsEntryHoweverTheLogIsBatched() {
        one.apply(add(1, "a", 1), compare(2), add(3, "a", 1));
        other.apply(add(1, "a", 1));
        other.apply(compare(2));
        assertThat(one.state(2)).isEqualTo(other.state(2));
        other.apply(add(3, "a", 1));
        assertThat(one.results()).isEqualTo(other.results()).hasSize(2);
    }

    @Test
    void resultsAndDataDifferOnlyInTheirVShard() {
        one.apply(add(1, "a", 1), add(2, "b", 1), compare(3));
        other.apply(add(1, "a", 2), add(2, "b", 1), compare(3));
        assertThat(differing(one.state(3), other.state(3)))
                .containsExactly(new Digests.Subject(Aspect.DATA, OF_A.value()));
        assertThat(
                        differing(
                                one.results().getFirst().digests(),
                                other.results().getFirst().digests()))
                .containsExactly(new Digests.Subject(Aspect.RESULTS, OF_A.value()));
    }

    @Test
    void ownershipIsCompared() {
        one.apply(
                entry(1, Entry.Kind.SESSION_COMMAND, new ShardChange.Receive(OF_A, 5, 1).encode()),
                compare(2));
        other.apply(entry(1, Entry.Kind.NOOP, Bytes.EMPTY), compare(2));
        assertThat(differing(one.state(2), other.state(2)))
                .containsExactly(new Digests.Subject(Aspect.OWNERSHIP, OF_A.value()));
    }

    @Test
    void sessionRowsAreComparedUntilTheyExpire() {
        Entry plain = add(1, "a", 1);
        SessionKey key = new SessionKey(OF_A.value(), 1, 1, 1, compare(2).stampMicros());
        one.apply(
                entry(
                        1,
                        Entry.Kind.SESSION_COMMAND,
                        new SessionCommand(key, plain.payload()).encode()),
                compare(2));
        other.apply(plain, compare(2));
        assertThat(differing(one.state(2), other.state(2)))
                .containsExactly(new Digests.Subject(Aspect.SESSIONS, OF_A.value()));
        one.apply(compare(3));
        other.apply(compare(3));
        assertThat(one.state(3)).isEqualTo(other.state(3));
    }

    @Test
    void noSpanReachesAcrossASnapshot() {
        one.apply(add(1, "a", 1), add(2, "a", 1));
        other.apply(add(1, "a", 1));
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        one.open.machine().checkpoint().writeTo(state::write);
        Configuration members =
                Configuration.of(List.of(new Member(new NodeId(1), new ReplicaId(1))));
        other.open.restore(
                new SnapshotMeta(new LogPosition(1, 2), 2, members, 0, Bytes.wrap(new byte[32])),
                new ByteArrayInputStream(state.toByteArray())::read);
        Entry nextSecond = new Entry(1, 4, 2_000_000, Entry.Kind.COMMAND, add(4, "a", 1).payload());
        one.apply(add(3, "a", 1), nextSecond);
        other.apply(add(3, "a", 1), nextSecond);
        assertThat(other.results().getFirst().firstIndex()).isEqualTo(3);
        assertThat(other.results().getLast()).isEqualTo(one.results().getLast());
    }

    @Test
    void aScanKeepsToItsRate() {
        for (int i = 1; i <= 100; i++) {
            one.apply(add(i, "k".repeat(100) + i, 1));
        }
        one.apply(compare(101));
        one.state(101);
        assertThat(Duration.ofNanos(one.nanos).toSeconds()).isBetween(10_000 / RATE, 15_000 / RATE);
    }

    @Test
    void aScanTakesATenthOfABusyLaneAndAllOfAnIdleOne() {
        for (Inspected replica : List.of(one, other)) {
            replica.apply(add(1, "a", 1), add(2, "b", 1), add(3, "c", 1), compare(4));
            replica.stepNanos = Duration.ofSeconds(1).toNanos();
            replica.ask(new AskState(4));
        }
        one.runner.served();

        assertThat(one.runner.advance()).isEqualTo(10 * one.stepNanos);
        assertThat(other.runner.advance()).isLessThan(other.stepNanos);
    }

    @Test
    void aViewThatNoLeaderAsksForIsClosedUnread() {
        assertThat(one.ask(new AskState(1))).isEqualTo(Stage.BEHIND);
        one.apply(compare(1));
        one.pass(1);
        one.pass(StateDigest.KIND.leaseNanos());
        assertThat(one.ask(new AskState(1))).isEqualTo(Stage.MISSED);
    }

    private static List<Digests.Subject> differing(Digests some, Digests others) {
        return some.sums().keySet().stream()
                .filter(key -> !Objects.equals(some.sums().get(key), others.sums().get(key)))
                .toList();
    }

    private static Entry add(long index, String key, long amount) {
        return entry(
                index,
                Entry.Kind.COMMAND,
                new ServiceRequest("c", key, SERVICE.commands().encode(amount)).encode());
    }

    private static Entry compare(long index) {
        return entry(
                index,
                Entry.Kind.SESSION_COMMAND,
                new CheckEntry.Compare(CheckEntry.VERSION).encode());
    }

    private static Entry entry(long index, Entry.Kind kind, Bytes payload) {
        return new Entry(1, index, index, kind, payload);
    }

    /// One replica on its lane.
    private static final class Inspected {
        private final List<NodeInput> posted = new ArrayList<>();
        private final InspectionRunner runner =
                new InspectionRunner(
                        new CheckResources(
                                RATE,
                                CheckResources.WITHOUT_FILES.replaced(),
                                () -> this.clockNanos += this.stepNanos),
                        new ScanPace(),
                        posted::add);
        private final OpenMachine open =
                new OpenMachine(
                        G1,
                        Services.of(SERVICE).open(G1),
                        StateStore.NONE,
                        new HeldViews(() -> this.nanos),
                        UserCode.UNREPORTED,
                        LogPosition.ZERO,
                        0);
        private long nanos;
        private long clockNanos;
        private long stepNanos;

        void apply(Entry... entries) {
            open.apply(List.of(new NodeEffect.Apply(G1, List.of(entries))), posted::add);
        }

        void pass(long moreNanos) {
            nanos += moreNanos;
            runner.at(new Moment(nanos, 0));
            open.views().expire();
            runner.advance();
        }

        Finding ask(Question question) {
            runner.inspect(new NodeEffect.Inspect(G1, new NodeId(1), question), open);
            return ((NodeInput.Inspected) posted.removeLast()).response().finding();
        }

        List<ResultSpan> results() {
            return ((Spans) ask(new AskResults(0))).spans();
        }

        Digests state(long index) {
            while (ask(new AskState(index)) == Stage.WORKING) {
                pass(10_000_000);
            }
            return ((Scanned) ask(new AskState(index))).digests();
        }
    }
}
