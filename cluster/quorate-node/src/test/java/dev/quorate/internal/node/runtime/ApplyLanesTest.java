package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.StorageFull;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeEffect.Apply;
import dev.quorate.internal.core.NodeEffect.Drop;
import dev.quorate.internal.core.NodeEffect.Open;
import dev.quorate.internal.core.NodeEffect.Query;
import dev.quorate.internal.core.NodeEffect.Restore;
import dev.quorate.internal.core.NodeEffect.TakeSnapshot;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.core.NodeInput.Answered;
import dev.quorate.internal.core.NodeInput.Applied;
import dev.quorate.internal.core.NodeInput.ApplyFailed;
import dev.quorate.internal.core.NodeInput.Flushed;
import dev.quorate.internal.core.NodeInput.Opened;
import dev.quorate.internal.core.NodeInput.QueryFailed;
import dev.quorate.internal.core.NodeInput.Restored;
import dev.quorate.internal.core.NodeInput.SnapshotFailed;
import dev.quorate.internal.core.NodeInput.StateRoom;
import dev.quorate.internal.core.NodeInput.WentBack;
import dev.quorate.internal.lane.CheckResources;
import dev.quorate.internal.lane.StateStore;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.session.EntryResult;
import dev.quorate.internal.session.KeptResults;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.node.Registers;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// State machines on their lanes: what reaches them, what comes back, and what a throw does.
class ApplyLanesTest {
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);

    private final LinkedBlockingQueue<NodeInput> posted = new LinkedBlockingQueue<>();
    private final LastSnapshot snapshot = new LastSnapshot();
    private ApplyLanes lanes =
            ApplyLanes.start(
                    UserCode.UNREPORTED,
                    group -> new Recorder(),
                    snapshot,
                    StateStore.NONE,
                    CheckResources.WITHOUT_FILES,
                    1,
                    Duration.ofHours(1),
                    posted::add,
                    () -> {});

    @AfterEach
    void close() {
        lanes.close();
    }

    private static Query query(long id, Bytes text, long at, long micros) {
        return new Query(
                id,
                G1,
                GroupQuery.decode(text),
                at,
                micros,
                Long.MAX_VALUE,
                RoutingTable.EMPTY,
                Long.MAX_VALUE);
    }

    @Test
    void onlyCommandsAndTicksReachTheMachineAndOnlyCommandsHaveResults() throws Exception {
        submit(lanes, new Open(G1));
        submit(
                lanes,
                new Apply(
                        G1,
                        List.of(
                                entry(1, Entry.Kind.NOOP, ""),
                                entry(2, Entry.Kind.COMMAND, "a"),
                                entry(3, Entry.Kind.TICK, ""),
                                entry(4, Entry.Kind.COMMAND, "b"))));
        submit(lanes, query(9, Bytes.EMPTY, 4, 4));

        assertThat(next()).isEqualTo(new Opened(G1, 0));
        assertThat(next())
                .isEqualTo(
                        new Applied(G1, 4, List.of(value("2"), value("4")), 77, KeptResults.NONE));
        assertThat(next()).isEqualTo(new Answered(9, G1, Bytes.utf8("2:a 3: 4:b ")));
    }

    @Test
    void everyApplyIsCompletedByItself() throws Exception {
        submit(lanes, new Open(G1));
        for (long index = 1; index <= 50; index++) {
            submit(lanes, new Apply(G1, List.of(entry(index, Entry.Kind.COMMAND, "a"))));
        }

        assertThat(next()).isInstanceOf(Opened.class);
        for (long index = 1; index <= 50; index++) {
            assertThat(next())
                    .isEqualTo(
                            new Applied(
                                    G1, index, List.of(value("" + index)), 77, KeptResults.NONE));
        }
    }

    @Test
    void aThrowingApplyStopsItsGroupAndNoOther() throws Exception {
        submit(lanes, new Open(G1));
        submit(lanes, new Open(G2));
        submit(lanes, new Apply(G1, List.of(entry(1, Entry.Kind.COMMAND, "throw"))));
        submit(lanes, new Apply(G2, List.of(entry(1, Entry.Kind.COMMAND, "a"))));
        submit(lanes, new Apply(G1, List.of(entry(2, Entry.Kind.COMMAND, "b"))));
        submit(lanes, new Apply(G2, List.of(entry(2, Entry.Kind.COMMAND, "c"))));

        lanes.close();
        assertThat(posted)
                .filteredOn(ApplyFailed.class::isInstance)
                .singleElement()
                .isInstanceOfSatisfying(
                        ApplyFailed.class,
                        failed -> {
                            assertThat(failed.group()).isEqualTo(G1);
                            assertThat(failed.cause()).contains("as asked");
                        });
        assertThat(posted)
                .filteredOn(Applied.class::isInstance)
                .containsExactly(
                        new Applied(G2, 1, List.of(value("1")), 77, KeptResults.NONE),
                        new Applied(G2, 2, List.of(value("2")), 77, KeptResults.NONE));
    }

    @Test
    void aBlockedMachineHoldsUpNoOtherGroupAndKeepsItsOrder() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        lanes.close();
        lanes =
                ApplyLanes.start(
                        UserCode.UNREPORTED,
                        new StateMachineFactory() {
                            @Override
                            public StateMachine open(GroupId group) {
                                return new Registers() {
                                    @Override
                                    public Bytes query(Bytes query, QueryContext context) {
                                        released.join();
                                        return super.query(query, context);
                                    }
                                };
                            }

                            @Override
                            public boolean mayChangeThreads() {
                                return true;
                            }
                        },
                        snapshot,
                        StateStore.NONE,
                        CheckResources.WITHOUT_FILES,
                        1,
                        Duration.ofMillis(20),
                        posted::add,
                        () -> {});
        submit(lanes, new Open(G1));
        assertThat(next()).isEqualTo(new Opened(G1, 0));
        try {
            submit(lanes, query(7, Bytes.utf8("k"), 0, 0));
            submit(lanes, new Apply(G1, List.of(entry(1, Entry.Kind.COMMAND, "k=1"))));
            submit(lanes, query(8, Bytes.utf8("k"), 1, 1));
            for (int i = 2; i <= 1_024; i++) {
                submit(lanes, new Open(new GroupId(i)));
                submit(
                        lanes,
                        new Apply(new GroupId(i), List.of(entry(1, Entry.Kind.COMMAND, "k=1"))));
            }
            for (int flushed = 0; flushed < 1_023; ) {
                NodeInput input = next();
                assertThat(input).isInstanceOfAny(Opened.class, Applied.class, Flushed.class);
                flushed += input instanceof Flushed ? 1 : 0;
            }
            assertThat(posted).isEmpty();
        } finally {
            released.complete(null);
        }

        lanes.close();
        assertThat(posted.stream().filter(input -> !(input instanceof Flushed)))
                .satisfiesExactly(
                        first -> assertThat(((Answered) first).requestId()).isEqualTo(7),
                        second -> assertThat(second).isInstanceOf(Applied.class),
                        third -> assertThat(third).isEqualTo(new Answered(8, G1, Bytes.utf8("1"))));
    }

    @Test
    void aMachineThatDoesNotOpenStopsItsGroup() throws Exception {
        lanes.close();
        lanes =
                ApplyLanes.start(
                        UserCode.UNREPORTED,
                        group -> {
                            throw new IllegalStateException("no data for " + group);
                        },
                        snapshot,
                        StateStore.NONE,
                        CheckResources.WITHOUT_FILES,
                        2,
                        Duration.ofHours(1),
                        posted::add,
                        () -> {});

        submit(lanes, new Open(G1));

        assertThat(next())
                .isInstanceOfSatisfying(
                        ApplyFailed.class,
                        failed -> assertThat(failed.cause()).contains("no data for g1"));
    }

    @Test
    void whatWasAppliedIsFlushedByAgeAndWhenTheLaneCloses() throws Exception {
        lanes.close();
        lanes =
                ApplyLanes.start(
                        UserCode.UNREPORTED,
                        group -> new Recorder(),
                        snapshot,
                        StateStore.NONE,
                        CheckResources.WITHOUT_FILES,
                        1,
                        Duration.ofMillis(20),
                        posted::add,
                        () -> {});
        submit(lanes, new Open(G1));
        submit(lanes, new Apply(G1, List.of(entry(1, Entry.Kind.COMMAND, "a"))));

        assertThat(next()).isInstanceOf(Opened.class);
        assertThat(next()).isInstanceOf(Applied.class);
        assertThat(next()).isEqualTo(new Flushed(G1, 1));

        submit(lanes, new Apply(G1, List.of(entry(2, Entry.Kind.COMMAND, "b"))));
        lanes.close();
        assertThat(posted).last().isEqualTo(new Flushed(G1, 2));
    }

    @Test
    void aQueryThatFailsIsAnsweredAndChangesNothing() throws Exception {
        lanes.close();
        lanes =
                ApplyLanes.start(
                        UserCode.UNREPORTED,
                        group -> new Registers(),
                        snapshot,
                        StateStore.NONE,
                        CheckResources.WITHOUT_FILES,
                        1,
                        Duration.ofHours(1),
                        posted::add,
                        () -> {});
        submit(lanes, new Open(G1));
        submit(lanes, new Apply(G1, List.of(entry(1, Entry.Kind.COMMAND, "k=1"))));
        submit(lanes, query(7, Bytes.utf8("!"), 1, 1));
        submit(lanes, query(9, Bytes.utf8("k"), 1, 1));

        next();
        next();
        assertThat(next())
                .isInstanceOfSatisfying(
                        QueryFailed.class,
                        failed -> {
                            assertThat(failed.requestId()).isEqualTo(7);
                            assertThat(failed.code()).isEqualTo(Outcome.Code.QUERY_FAILED);
                            assertThat(failed.sentence()).contains("as asked");
                        });
        assertThat(next()).isEqualTo(new Answered(9, G1, Bytes.utf8("1")));
    }

    @Test
    void aWriteWithASessionIsAppliedOnceAndItsResultSurvivesASnapshot() throws Exception {
        // given a machine that counts, and one that stopped
        lanes.close();
        lanes =
                ApplyLanes.start(
                        UserCode.UNREPORTED,
                        group -> new Registers(),
                        snapshot,
                        StateStore.NONE,
                        CheckResources.WITHOUT_FILES,
                        1,
                        Duration.ofHours(1),
                        posted::add,
                        () -> {});
        Bytes once =
                new SessionCommand(new SessionKey(1, 2, 3, 4, 1_000), Bytes.utf8("n+")).encode();
        submit(lanes, new Open(G1));
        submit(
                lanes,
                new Apply(
                        G1, List.of(session(1, once), session(2, once), session(3, Bytes.EMPTY))));

        assertThat(next()).isInstanceOf(Opened.class);
        Applied applied = (Applied) next();
        assertThat(applied.results().subList(0, 2))
                .containsExactly(value("1"), new EntryResult.Repeated(Bytes.utf8("1")));
        assertThat(applied.results().get(2)).isInstanceOf(EntryResult.Refused.class);
        assertThat(applied.remembered().sessions().count()).isEqualTo(1);
        submit(lanes, new Open(G2));
        submit(lanes, new Apply(G2, List.of(entry(1, Entry.Kind.COMMAND, "!"))));
        assertThat(next()).isInstanceOf(Opened.class);
        assertThat(next()).isInstanceOf(ApplyFailed.class);

        // when the second becomes the first's snapshot
        submit(lanes, new TakeSnapshot(G1));
        submit(lanes, query(5, Bytes.utf8("n"), 3, 3));
        assertThat(next()).isEqualTo(new Answered(5, G1, Bytes.utf8("1")));
        assertThat(snapshot.position).isEqualTo(new LogPosition(1, 3));
        SnapshotMeta meta =
                new SnapshotMeta(
                        snapshot.position,
                        3,
                        Configuration.of(List.of(new Member(new NodeId(1), new ReplicaId(1)))),
                        snapshot.content.length,
                        Bytes.wrap(new byte[SnapshotMeta.DIGEST_BYTES]));
        submit(lanes, new Restore(G2, meta));
        submit(lanes, new Apply(G2, List.of(session(4, once))));

        // then it goes on, and still knows what was written
        assertThat(next()).isEqualTo(new Restored(G2, meta));
        assertThat(next())
                .isEqualTo(
                        new Applied(
                                G2,
                                4,
                                List.of(new EntryResult.Repeated(Bytes.utf8("1"))),
                                Long.MAX_VALUE,
                                applied.remembered()));
    }

    @Test
    void aMachineThatHasAppliedNothingYetHasNoPositionToTakeASnapshotAt() throws Exception {
        submit(lanes, new Open(G1));
        submit(lanes, new TakeSnapshot(G1));

        assertThat(next()).isInstanceOf(Opened.class);
        assertThat(next())
                .isInstanceOfSatisfying(
                        SnapshotFailed.class, failed -> assertThat(failed.meta()).isNull());
    }

    @Test
    void aMachineThatHasAppliedJustWhatTheLogBeginsBehindKnowsItsPositionFromThere()
            throws Exception {
        // given a machine that was a snapshot up to 7 when its node stopped
        lanes.close();
        Recorder recorder = new Recorder();
        recorder.durable = 7;
        lanes =
                ApplyLanes.start(
                        UserCode.UNREPORTED,
                        group -> recorder,
                        snapshot,
                        StateStore.NONE,
                        CheckResources.WITHOUT_FILES,
                        1,
                        Duration.ofHours(1),
                        posted::add,
                        () -> {});

        // when it is opened, and asked for a snapshot before anything else was applied
        submit(lanes, new Open(G1, new LogPosition(4, 7), 700));
        submit(lanes, new TakeSnapshot(G1));
        submit(lanes, query(1, Bytes.EMPTY, 7, 7));

        // then
        assertThat(next()).isEqualTo(new Opened(G1, 7));
        assertThat(next()).isInstanceOf(Answered.class);
        assertThat(snapshot.position).isEqualTo(new LogPosition(4, 7));
        assertThat(snapshot.stampMicros).isEqualTo(700);
    }

    @Test
    void aDroppedMachineIsDestroyedAndCanBeOpenedAnew() throws Exception {
        lanes.close();
        Map<GroupId, Registers> opened = new ConcurrentHashMap<>();
        lanes =
                ApplyLanes.start(
                        UserCode.UNREPORTED,
                        group -> opened.computeIfAbsent(group, _ -> new Registers()),
                        snapshot,
                        StateStore.NONE,
                        CheckResources.WITHOUT_FILES,
                        1,
                        Duration.ofHours(1),
                        posted::add,
                        () -> {});
        submit(lanes, new Open(G1));
        submit(lanes, new Apply(G1, List.of(entry(1, Entry.Kind.COMMAND, "k=1"))));
        submit(lanes, new Drop(G1));
        submit(lanes, new Open(G1));
        submit(lanes, query(5, Bytes.utf8("k"), 0, 0));

        next();
        next();
        assertThat(next()).isEqualTo(new Opened(G1, 0));
        assertThat(next()).isEqualTo(new Answered(5, G1, Bytes.EMPTY));
    }

    @Test
    void aFullDiskHoldsUpWhatIsAppliedAndNotWhatIsAsked() throws Exception {
        // given a machine whose disk is full
        lanes.close();
        Recorder recorder = new Recorder();
        recorder.full = true;
        lanes =
                ApplyLanes.start(
                        UserCode.UNREPORTED,
                        group -> recorder,
                        snapshot,
                        StateStore.NONE,
                        CheckResources.WITHOUT_FILES,
                        1,
                        Duration.ofMillis(20),
                        posted::add,
                        () -> {});
        submit(lanes, new Open(G1));
        submit(lanes, new Apply(G1, List.of(entry(1, Entry.Kind.COMMAND, "a"))));
        assertThat(next()).isEqualTo(new Opened(G1, 0));

        // then the node is told, and queries are answered
        assertThat(next()).isEqualTo(new StateRoom(G1, true));
        assertThat(lanes.trouble()).contains("the disk is full");
        submit(lanes, query(9, Bytes.EMPTY, 0, 0));
        assertThat(next()).isEqualTo(new Answered(9, G1, Bytes.EMPTY));

        // and once there is room, what waited is done
        recorder.full = false;
        assertThat(next()).isEqualTo(new Applied(G1, 1, List.of(value("1")), 77, KeptResults.NONE));
        assertThat(next()).isEqualTo(new Flushed(G1, 1));
        assertThat(next()).isEqualTo(new StateRoom(G1, false));
        assertThat(lanes.trouble()).isEmpty();
    }

    @Test
    void aMachineThatHasGoneBackIsOpenedAgainAndTakesOnlyWhatFollows() throws Exception {
        // given a machine that has applied two entries, and lost them
        lanes.close();
        List<Recorder> opened = new CopyOnWriteArrayList<>();
        lanes =
                ApplyLanes.start(
                        UserCode.UNREPORTED,
                        group -> {
                            opened.add(new Recorder());
                            return opened.getLast();
                        },
                        snapshot,
                        StateStore.NONE,
                        CheckResources.WITHOUT_FILES,
                        1,
                        Duration.ofHours(1),
                        posted::add,
                        () -> {});
        submit(lanes, new Open(G1));
        submit(lanes, new Apply(G1, List.of(entry(1, Entry.Kind.COMMAND, "a"))));
        assertThat(next()).isEqualTo(new Opened(G1, 0));
        assertThat(next()).isEqualTo(new Applied(G1, 1, List.of(value("1")), 77, KeptResults.NONE));
        submit(lanes, new Apply(G1, List.of(entry(2, Entry.Kind.COMMAND, "back"))));
        // given before anybody heard of that
        submit(lanes, new Apply(G1, List.of(entry(3, Entry.Kind.COMMAND, "c"))));
        submit(lanes, query(9, Bytes.EMPTY, 1, 1));

        // then the node hears of it, and nothing is answered from what is missing
        assertThat(next()).isEqualTo(new WentBack(G1));
        assertThat(next())
                .isInstanceOfSatisfying(
                        QueryFailed.class,
                        failed -> assertThat(failed.code()).isEqualTo(Outcome.Code.OVERLOADED));

        // and when it says so, the machine is opened again, and takes what it lacks
        submit(lanes, new Open(G1));
        submit(lanes, new Apply(G1, List.of(entry(1, Entry.Kind.COMMAND, "a"))));
        assertThat(next()).isEqualTo(new Opened(G1, 0));
        assertThat(next()).isEqualTo(new Applied(G1, 1, List.of(value("1")), 77, KeptResults.NONE));
        assertThat(opened).hasSize(2);
    }

    private static Entry session(long index, Bytes payload) {
        return new Entry(1, index, index, Entry.Kind.SESSION_COMMAND, payload);
    }

    private static EntryResult value(String result) {
        return new EntryResult.Value(Bytes.utf8(result));
    }

    private NodeInput next() throws InterruptedException {
        NodeInput input = posted.poll(20, TimeUnit.SECONDS);
        if (input == null) {
            throw new AssertionError("nothing was posted");
        }
        return input;
    }

    private static Entry entry(long index, Entry.Kind kind, String payload) {
        return new Entry(1, index, index, kind, Bytes.utf8(payload));
    }

    /// Answers each command with its index, and a query with all it was given.
    private static final class Recorder extends Registers {
        private final StringBuilder seen = new StringBuilder();
        private long applied;
        private long durable;
        private volatile boolean full;

        @Override
        public long durableApplied() {
            return durable;
        }

        @Override
        public List<Bytes> apply(List<Command> commands) {
            List<Bytes> results = new ArrayList<>();
            for (Command command : commands) {
                String text = command.command().toUtf8();
                if (full) {
                    throw new StorageFull("no room", null);
                }
                if (text.equals("back")) {
                    throw new GoneBack("as asked");
                }
                if (text.equals("throw")) {
                    throw new IllegalStateException("as asked");
                }
                seen.append(command.index()).append(':').append(text).append(' ');
                applied = command.index();
                results.add(Bytes.utf8(Long.toString(command.index())));
            }
            return results;
        }

        @Override
        public Bytes query(Bytes query, QueryContext context) {
            return Bytes.utf8(seen.toString());
        }

        @Override
        public long tickAtMicros() {
            return 77;
        }

        @Override
        public void flush() {
            durable = applied;
        }
    }

    private static void submit(ApplyLanes to, NodeEffect.ForStateMachine effect) {
        to.submit(effect);
        to.wake();
    }
}
