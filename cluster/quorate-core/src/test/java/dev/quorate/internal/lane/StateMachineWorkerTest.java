package dev.quorate.internal.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.NotYet;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.StorageFull;
import dev.quorate.internal.core.NodeEffect.Apply;
import dev.quorate.internal.core.NodeEffect.Drop;
import dev.quorate.internal.core.NodeEffect.ForStateMachine;
import dev.quorate.internal.core.NodeEffect.Open;
import dev.quorate.internal.core.NodeEffect.Query;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.core.NodeInput.Applied;
import dev.quorate.internal.core.NodeInput.StateRoom;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.Entry.Kind;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.session.SlotLog;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Effects of state machines whose disk is full, that keep nothing durable, or that cannot answer a
/// query yet.
class StateMachineWorkerTest {
    private static final GroupId G1 = new GroupId(1);
    private static final long SECOND = 1_000_000_000;

    private final List<NodeInput> posted = new ArrayList<>();
    private final ArrayDeque<ForStateMachine> queue = new ArrayDeque<>();
    private final Machine machine = new Machine();
    private final States states = new States();
    private final StateMachineWorker worker =
            new MachineWorkers(
                            _ -> machine,
                            new NoSnapshots(),
                            states,
                            CheckResources.WITHOUT_FILES,
                            posted::add,
                            new Quiet(),
                            SECOND,
                            SECOND)
                    .create(new GroupId(1));

    @Test
    void entriesThatWaitForSpaceAreAppliedBeforeThoseThatFollow() {
        // given three batches that wait for space
        machine.full = true;
        process(1, new Open(G1));
        for (long index = 1; index <= 3; index++) {
            process(2, apply(index));
        }
        assertThat(posted).contains(new StateRoom(G1, true));

        // when there is space, and more entries arrive just then
        machine.full = false;
        process(2 * SECOND, apply(4), apply(5));

        // then
        assertThat(posted)
                .filteredOn(Applied.class::isInstance)
                .extracting(input -> ((Applied) input).index())
                .containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(posted).contains(new StateRoom(G1, false));
    }

    @Test
    void aDroppedReplicaFreesItsSpaceWithoutWaitingForSpace() {
        machine.full = true;
        process(1, new Open(G1), apply(1), new Drop(G1));

        // then the node learns that nothing is outstanding for the replica
        assertThat(machine.destroyed).isTrue();
        assertThat(posted).contains(new NodeInput.WentBack(G1));
        process(2 * SECOND);
        assertThat(posted).last().isEqualTo(new StateRoom(G1, false));
        assertThat(posted).noneMatch(Applied.class::isInstance);
    }

    @Test
    void aQueryWaitsUntilItsMachineHasAnAnswer() {
        // given a query whose answer depends on the second entry
        machine.answersFrom = 2;
        process(1, new Open(G1), apply(1), query(7, 10 * SECOND));
        assertThat(posted).noneMatch(NodeInput.Answered.class::isInstance);

        // when
        process(SECOND, apply(2));
        process(SECOND + 2_000_000);

        // then the answer names the state that it was read from
        assertThat(posted)
                .contains(new NodeInput.Answered(7, G1, Bytes.utf8("q"), new LogPosition(1, 2), 2));
    }

    @Test
    void aQueryBehindLaterEntriesNamesTheStateThatItWasReadFrom() {
        process(1, new Open(G1), apply(1), apply(2), query(7, 10 * SECOND));

        assertThat(posted)
                .contains(new NodeInput.Answered(7, G1, Bytes.utf8("q"), new LogPosition(1, 2), 2));
    }

    @Test
    void aQueryThatWaitsIsRefusedWhenItsReplicaEnds() {
        machine.answersFrom = 2;
        process(1, new Open(G1), apply(1), query(7, 10 * SECOND));
        process(2, new Drop(G1));
        assertThat(posted)
                .filteredOn(NodeInput.QueryFailed.class::isInstance)
                .singleElement()
                .satisfies(refused ->
                        assertThat(((NodeInput.QueryFailed) refused).requestId()).isEqualTo(7));
    }

    @Test
    void manyWaitingQueriesLetOtherWorkPassAndNoneReachesAReopenedMachine() {
        machine.answersFrom = 2;
        process(1, new Open(G1), apply(1));
        LongStream.rangeClosed(1, 1_000).forEach(id -> process(2, query(id, 10 * SECOND)));
        queue.add(apply(2));
        assertThat(worker.process(new Moment(SECOND / 2, 1), queue)).isZero();
        long answered = posted.stream().filter(NodeInput.Answered.class::isInstance).count();
        assertThat(answered).isBetween(1L, 999L);

        process(SECOND / 2, new Open(G1));

        assertThat(posted)
                .filteredOn(NodeInput.QueryFailed.class::isInstance)
                .hasSize(1_000 - (int) answered);
    }

    @Test
    void theStateOfAMachineThatKeepsNothingIsSavedOnceItIsWorthIt() {
        // given entries that are smaller than the limit together
        process(1, new Open(G1), apply(1));
        process(2 * SECOND);
        assertThat(posted).last().isEqualTo(new NodeInput.Flushed(G1, 0));

        // when a large one follows
        byte[] large = new byte[(int) OpenMachine.SAVE_BYTES_MIN];
        process(3 * SECOND, new Apply(G1, List.of(entry(2, Bytes.wrap(large)))));
        process(4 * SECOND);

        // then its log may be compacted up to there
        assertThat(posted).last().isEqualTo(new NodeInput.Flushed(G1, 2));

        // when the machine is opened again, empty
        machine.index = 0;
        posted.clear();
        process(5 * SECOND, new Open(G1));

        // then it continues from the saved state
        assertThat(posted).containsExactly(new NodeInput.Opened(G1, 2));
        assertThat(machine.index).isEqualTo(2);
    }

    private void applyEnoughForASave() {
        Bytes large = Bytes.wrap(new byte[(int) OpenMachine.SAVE_BYTES_MIN]);
        process(1, new Open(G1), new Apply(G1, List.of(entry(1, large))));
        process(2 * SECOND);
    }

    @Test
    void aSaveThatIsDueDuringAnotherNeedsNoFurtherEntry() {
        states.isBusy = true;
        applyEnoughForASave();

        states.isBusy = false;
        process(4 * SECOND);

        assertThat(posted).last().isEqualTo(new NodeInput.Flushed(G1, 1));
    }

    @Test
    void aFailedSaveIsRetriedAfterTheLastEntryOfAnIdleGroup() {
        states.fails = true;
        applyEnoughForASave();
        process(4 * SECOND);
        assertThat(states.attempts).as("the same state fails again").isEqualTo(1);

        states.fails = false;
        process(5 * SECOND, apply(2));
        process(6 * SECOND);
        process(8 * SECOND);

        assertThat(posted).last().isEqualTo(new NodeInput.Flushed(G1, 2));
    }

    @Test
    void allMachinesPassTheirChangesOnBeforeTheFirstIsFlushed() {
        GroupId other = new GroupId(2);
        process(1, new Open(G1), new Open(other), apply(1));
        machine.index = 0; // both groups use the same machine here
        process(1, new Apply(other, List.of(entry(1, Bytes.utf8("a")))));

        // and a command that is applied between the two steps of the flush
        process(SECOND - 2);
        machine.index = 1;
        process(SECOND - 1, apply(2));
        assertThat(machine.calls).containsExactly("prepare", "prepare");
        assertThat(machine.index).isEqualTo(2);
        process(3 * SECOND);

        assertThat(machine.calls).containsExactly("prepare", "prepare", "flush", "flush");
    }

    @Test
    void aFlushThatEndsLaterIsReportedAtTheNextOne() {
        process(1, new Open(G1), apply(1));
        machine.durable = 1;
        machine.flushesLater = true;
        process(2 * SECOND);
        process(3 * SECOND, apply(2));
        process(4 * SECOND);
        assertThat(posted).last().isEqualTo(new NodeInput.Flushed(G1, 1));

        machine.durable = 2;
        process(6 * SECOND);
        assertThat(posted).last().isEqualTo(new NodeInput.Flushed(G1, 2));

        // everything is durable and reported, also after an entry that the machine does not get
        process(7 * SECOND, new Apply(G1, List.of(new Entry(1, 3, 3, Kind.NOOP, Bytes.EMPTY))));
        process(8 * SECOND);
        posted.clear();
        process(9 * SECOND);
        assertThat(posted).isEmpty();

        // the last flush waits
        machine.index = 3;
        process(9 * SECOND, apply(4));
        worker.close(new Moment(9 * SECOND, 0));
        assertThat(posted).last().isEqualTo(new NodeInput.Flushed(G1, 4));
    }

    @Test
    void aMissingResultIsReportedWithItsEntry() {
        machine.returnsNull = true;
        process(1, new Open(G1), apply(1));
        assertThat(posted)
                .last()
                .isInstanceOfSatisfying(
                        NodeInput.ApplyFailed.class,
                        failed -> assertThat(failed.cause()).contains("null", "entry 1"));
    }

    @Test
    void anErrorInAQueryFailsOnlyThatQuery() {
        machine.overflows = true;
        process(1, new Open(G1), apply(1), query(7, SECOND), apply(2));

        assertThat(machine.index).isEqualTo(2);
        assertThat(posted)
                .filteredOn(NodeInput.QueryFailed.class::isInstance)
                .singleElement()
                .asString()
                .contains("QUERY_FAILED", "StackOverflowError");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadOfEarlierDataIsRefusedForAVShardOfAnotherGroupEvenBeforeAnyMoveIsKnown(
            boolean isRouted) {
        StateMachineFactory machines =
                new StateMachineFactory() {
                    @Override
                    public SlotLog open(GroupId group) {
                        return new SlotLog();
                    }

                    @Override
                    public boolean hasOwnRouting() {
                        return isRouted;
                    }
                };
        List<Member> members = List.of(new Member(new NodeId(1), new ReplicaId(1)));
        RoutingTable routing = RoutingTable.EMPTY;
        for (long id = 0; id <= 2; id++) {
            routing = routing.with(GroupInfo.founded(new GroupId(id), members, List.of(), 1));
        }
        routing = routing.with(new VShardId(0), new GroupId(2), 1);
        StateMachineWorker sharded =
                new MachineWorkers(
                                machines,
                                new NoSnapshots(),
                                StateStore.NONE,
                                CheckResources.WITHOUT_FILES,
                                posted::add,
                                new Quiet(),
                                SECOND,
                                SECOND)
                        .create(G1);
        queue.add(new Open(G1));
        queue.add(new Query(7, G1, GroupQuery.decode(Bytes.utf8("0")), 0, 0, SECOND, routing, 5));

        while (!queue.isEmpty()) {
            sharded.process(new Moment(1, 0), queue);
        }

        assertThat(posted)
                .last()
                .asString()
                .contains("CHANGE_UNDER_WAY", "another group owns its vShard");
    }

    private static Query query(long id, long deadlineNanos) {
        return new Query(
                id,
                G1,
                GroupQuery.decode(Bytes.utf8("q")),
                1,
                1,
                deadlineNanos,
                RoutingTable.EMPTY,
                Long.MAX_VALUE);
    }

    private void process(long nanos, ForStateMachine... effects) {
        queue.addAll(List.of(effects));
        do {
            worker.process(new Moment(nanos, 0), queue);
        } while (!queue.isEmpty());
    }

    private static Apply apply(long index) {
        return new Apply(G1, List.of(entry(index, Bytes.utf8("a"))));
    }

    private static Entry entry(long index, Bytes payload) {
        return new Entry(1, index, index, Entry.Kind.COMMAND, payload);
    }

    /// Fails while its disk is full, and if commands arrive out of order.
    private static final class Machine implements StateMachine {
        private boolean full;
        private boolean overflows;
        private boolean destroyed;
        private boolean returnsNull;
        private final List<String> calls = new ArrayList<>();
        private long answersFrom;
        private boolean flushesLater;
        private long durable;
        private long index;

        @Override
        public long durableApplied() {
            return durable;
        }

        @Override
        public List<Bytes> apply(List<Command> commands) {
            if (full) {
                throw new StorageFull("no space", null);
            }
            for (Command command : commands) {
                if (command.index() != index + 1) {
                    throw new IllegalStateException(command.index() + " after " + index);
                }
                index = command.index();
            }
            return returnsNull
                    ? Collections.nCopies(commands.size(), null)
                    : commands.stream().map(Command::command).toList();
        }

        @Override
        public Bytes query(Bytes query, QueryContext context) {
            if (overflows) {
                throw new StackOverflowError();
            }
            if (index < answersFrom) {
                throw new NotYet();
            }
            return query;
        }

        @Override
        public List<Remembered> remembered() {
            return List.of();
        }

        @Override
        public Checkpoint checkpoint() {
            return new Checkpoint() {
                @Override
                public void writeTo(SnapshotWriter out) {
                    // the index is all its state
                }

                @Override
                public void close() {
                    // no resources
                }
            };
        }

        @Override
        public void restore(long newIndex, SnapshotReader in) {
            index = newIndex;
        }

        @Override
        public void destroy() {
            destroyed = true;
        }

        @Override
        public void prepareFlush() {
            calls.add("prepare");
        }

        @Override
        public void flush() {
            calls.add("flush");
            durable = flushesLater ? index : 0;
        }

        @Override
        public boolean startFlush() {
            if (!flushesLater) {
                flush();
            }
            return !flushesLater || durable == index;
        }

        @Override
        public void close() {
            // no resources
        }
    }

    /// Saves at once, in memory.
    private static final class States implements StateStore {
        private @Nullable Saved saved;
        private boolean isBusy;
        private boolean fails;
        private boolean hasFailed;
        private int attempts;

        @Override
        public boolean hasFailed(GroupId group) {
            return hasFailed;
        }

        @Override
        public @Nullable Saved saved(GroupId group) {
            return saved;
        }

        @Override
        public SnapshotExchange.Content open(GroupId group) {
            return new SnapshotExchange.Content() {
                @Override
                public int read(byte[] bytes, int offset, int length) {
                    return -1;
                }

                @Override
                public void close() {
                    // no resources
                }
            };
        }

        @Override
        public boolean begin(
                GroupId group, LogPosition at, long stampMicros, StateMachine.Checkpoint state) {
            attempts++;
            hasFailed = fails;
            if (!isBusy && !fails) {
                replace(group, at, stampMicros, state);
            }
            return !isBusy;
        }

        @Override
        public void replace(
                GroupId group, LogPosition at, long stampMicros, StateMachine.Checkpoint state) {
            saved = new Saved(at, stampMicros, 0);
            state.close();
        }

        @Override
        public void delete(GroupId group) {
            saved = null;
        }
    }

    private static final class NoSnapshots implements SnapshotExchange {
        @Override
        public void take(
                GroupId group,
                LogPosition position,
                long stampMicros,
                StateMachine.Checkpoint checkpoint) {
            throw new AssertionError("no snapshot is taken here");
        }

        @Override
        public Content fetched(GroupId group, SnapshotMeta meta) {
            throw new AssertionError("no snapshot is fetched here");
        }
    }

    private static final class Quiet implements LaneLog {
        @Override
        public void info(String event) {
            // not checked here
        }

        @Override
        public void warn(String event, @Nullable Throwable cause) {
            // a full disk is expected
        }

        @Override
        public void error(String event, @Nullable Throwable cause) {
            if (cause == null || !String.valueOf(cause.getMessage()).contains("null")) {
                throw new AssertionError(event, cause);
            }
        }
    }
}
