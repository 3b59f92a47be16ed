package dev.quorate.internal.lane;

import dev.quorate.api.NotYet;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.internal.boundary.CallDetached;
import dev.quorate.internal.boundary.DamagedData;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.NodeEffect.Query;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.FairQueue;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.session.MachineLocks;
import dev.quorate.internal.transaction.GrantId;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.transaction.TransactionAnswer;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.views.GroupState;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.VShardSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers queries from the state machines of one lane.
///
/// A query that a machine cannot answer yet ([NotYet]) waits. It is repeated after its group has
/// applied commands, at most once a millisecond, so that many waiting queries do not slow down
/// writes.
final class QueryRunner {

    private static final long REPEAT_NANOS = 1_000_000;

    /// The lane does its other work between so many repetitions, since one group may have all
    /// watches of a cluster.
    private static final int REPEATS_PER_STEP_MAX = 256;

    /// The queries that run on the lane take turns with the reads of entities, as one caller.
    private static final FairQueue.Owner BORROWERS = new FairQueue.Owner(-3);

    private static final String NO_TRANSACTIONS =
            "its state machine is no TransactionalStateMachine";

    private final Completions completions;

    private final Map<GroupId, List<Query>> waiting = new TreeMap<>();
    private final TreeSet<GroupId> changed = new TreeSet<>();
    private final MachineWorkers node;
    // the rest of a repetition, which the next step continues
    private final ArrayDeque<Query> repeating = new ArrayDeque<>();
    private long repeatAtNanos;
    // reads that wait for a slice, and their machine; a worker with an evaluator serves one group
    private final FairQueue<Read> deferred = new FairQueue<>();
    private @Nullable OpenMachine deferring;

    /// @param isRepeated whether it has waited for a change
    private record Read(Query query, boolean isRepeated) {}

    QueryRunner(MachineWorkers node) {
        this.node = node;
        completions = node.completions;
    }

    /// Answers a query from an open machine, now or later.
    void run(Query query, OpenMachine open, long wallMicros) {
        runInTurn(new Read(query, /* isRepeated= */ false), open, wallMicros);
    }

    /// Runs a query, unless its handler must wait for its caller's turn (rule G1).
    private void runInTurn(Read read, OpenMachine open, long wallMicros) {
        EffectEvaluator evaluator = open.evaluator();
        FairQueue.Owner owner =
                evaluator != null && (!deferred.isEmpty() || !evaluator.mayRead())
                        ? ownerOf(read.query().query(), evaluator)
                        : null;
        if (owner != null) {
            deferred.add(owner, read);
            deferring = open;
        } else {
            runNow(read, open, wallMicros);
        }
    }

    /// Null for a query that takes none of the lane's time for handlers.
    private FairQueue.@Nullable Owner ownerOf(GroupQuery query, EffectEvaluator evaluator) {
        if (query instanceof ViewRequest.Lend(long ticket)) {
            ViewBorrower borrower = node.borrowers.find(ticket);
            return borrower != null && borrower.needsMachine() ? BORROWERS : null;
        }
        return query instanceof GroupQuery.Application(Bytes own) ? evaluator.ownerOf(own) : null;
    }

    private void runNow(Read read, OpenMachine open, long wallMicros) {
        Query query = read.query();
        if (answer(query, open, wallMicros, read.isRepeated())) {
            return;
        }
        EffectEvaluator evaluator = open.evaluator();
        if (query.mayMoveToLeader()
                && evaluator != null
                && ownerOf(query.query(), evaluator) != null) {
            // a follower may learn of a change only with the next heartbeat
            refuse(query, Code.NOT_LEADER, "it must wait for a change");
        } else if (read.isRepeated()) {
            keep(query);
        } else if (node.waitingQueries.admit()) {
            waiting.computeIfAbsent(query.group(), _ -> new ArrayList<>()).add(query);
        } else {
            refuse(query, Code.OVERLOADED, "too many queries wait for a change");
        }
    }

    /// Runs deferred reads for the rest of the slice.
    private void runDeferred(Moment now) {
        OpenMachine open = deferring;
        while (open != null
                && !deferred.isEmpty()
                && Objects.requireNonNull(open.evaluator()).mayRead()) {
            Read next = deferred.remove();
            // the core has answered a late one
            if (now.nanos() - next.query().deadlineNanos() < 0) {
                runNow(next, open, now.wallMicros());
            }
        }
    }

    /// A slice has ended.
    void endTurn() {
        deferred.endTurn();
    }

    /// Refuses a query; the sentence continues "g1 cannot answer the query: ".
    void refuse(Query query, Code code, String why) {
        String sentence = query.group() + " cannot answer the query: " + why;
        completions.post(
                new NodeInput.QueryFailed(query.requestId(), query.group(), code, sentence));
    }

    /// Refuses the waiting queries of a group whose machine was closed.
    void refuseWaiting(GroupId group, String why) {
        changed.remove(group);
        List<Query> refused = new ArrayList<>(remove(group));
        // a machine that is opened again may be behind them
        repeating.removeIf(query -> query.group().equals(group) && refused.add(query));
        refused.forEach(query -> refuse(query, Code.OVERLOADED, why));
        while (!deferred.isEmpty()) {
            refuse(deferred.remove().query(), Code.OVERLOADED, why);
        }
        deferring = null;
    }

    /// The group's state has changed: its waiting queries may have an answer.
    void changed(GroupId group) {
        if (waiting.containsKey(group) || !repeating.isEmpty()) {
            changed.add(group);
        }
    }

    /// Runs deferred reads, and repeats the waiting queries of changed groups if that is due.
    ///
    /// @param machines the open machine of a group; null if there is none
    /// @return nanoseconds until the next call is due; [Long#MAX_VALUE] for never
    long repeat(Moment now, Function<GroupId, @Nullable OpenMachine> machines) {
        runDeferred(now);
        if (repeating.isEmpty() && !changed.isEmpty()) {
            // before the first repetition the difference is arbitrary, since the clock may be
            // negative
            long leftNanos = repeatAtNanos - now.nanos();
            if (leftNanos > 0 && leftNanos <= REPEAT_NANOS) {
                return leftNanos;
            }
            repeatAtNanos = now.nanos() + REPEAT_NANOS;
            for (GroupId group : List.copyOf(changed)) {
                if (machines.apply(group) != null) {
                    changed.remove(group);
                    repeating.addAll(remove(group));
                }
            }
        }
        for (int left = REPEATS_PER_STEP_MAX; left > 0 && !repeating.isEmpty(); left--) {
            Query query = repeating.remove();
            OpenMachine open = machines.apply(query.group());
            if (open == null) {
                refuse(query, Code.OVERLOADED, "its state machine was closed on this node");
            } else {
                runInTurn(new Read(query, /* isRepeated= */ true), open, now.wallMicros());
            }
        }
        if (!repeating.isEmpty()) {
            return 0;
        }
        return changed.isEmpty() ? Long.MAX_VALUE : REPEAT_NANOS;
    }

    private void keep(Query query) {
        waiting.computeIfAbsent(query.group(), _ -> new ArrayList<>()).add(query);
        node.waitingQueries.add(1);
    }

    /// Drops waiting queries whose deadline has passed: the core has answered them.
    void dropLate(Moment now) {
        for (GroupId group : List.copyOf(waiting.keySet())) {
            List<Query> inTime =
                    remove(group).stream()
                            .filter(query -> now.nanos() - query.deadlineNanos() < 0)
                            .toList();
            if (!inTime.isEmpty()) {
                waiting.put(group, new ArrayList<>(inTime));
                node.waitingQueries.add(inTime.size());
            }
        }
    }

    private List<Query> remove(GroupId group) {
        List<Query> queries = waiting.remove(group);
        node.waitingQueries.add(queries == null ? 0 : -queries.size());
        return queries == null ? List.of() : queries;
    }

    /// @return false if the machine has no answer yet
    private boolean answer(Query query, OpenMachine open, long wallMicros, boolean isRepeated) {

        // a query also sees the entries that the lane has applied since the core sent it
        boolean isNewer =
                isRepeated
                        || (open.applied().index() > query.appliedIndex()
                                && open.applied().term() > 0);
        QueryContext context =
                new QueryContext(
                        isNewer ? open.applied().index() : query.appliedIndex(),
                        isNewer ? open.appliedMicros() : query.appliedMicros(),
                        wallMicros,
                        Long.MAX_VALUE);
        LaneState state = new LaneState(open, query, context, isNewer ? open.applied() : null);
        try {
            EffectEvaluator evaluator = open.evaluator();
            if (evaluator != null) {
                evaluator.beginQuery(wallMicros + query.correctionMicros(), query.deadlineNanos());
            }
            switch (query.query()) {
                case GroupQuery.Application(Bytes own) -> askMachine(own, state);
                case RecordedQuery recorded -> askMachine(recorded.encode(), state);
                case ViewRequest.Lend(long ticket) -> {
                    return lend(node.borrowers.find(ticket), state);
                }
                case ViewRequest.LastChange asked -> answerLastChange(asked, state);
                case ViewRequest view -> post(state, open.views().answer(view, context));
                case GroupQuery.Slots(SlotQuery slots) -> answerTransaction(slots, state);
                case GroupQuery.BackupFormats _ -> post(state, open.exports().formats());
                case GroupQuery.Export(ExportRequest request) ->
                        post(state, open.exports().answer(request, context));
                case GroupQuery.LockStatus _ ->
                        refuse(query, Code.INVALID, "only its leader has the status of locks");
                case GroupQuery.Malformed malformed ->
                        refuse(query, Code.INVALID, malformed.cause());
            }
        } catch (CallDetached detached) {
            postDetached(state, detached.answer());
            throw detached;
        } catch (NotYet _) {
            return false;
        } catch (GoneBack back) {
            // the next apply or flush reopens it
            refuse(query, Code.OVERLOADED, String.valueOf(back.getMessage()));
        } catch (Throwable failure) {
            // a query changes no state, so the machine stays open, also after a stack overflow
            open.code().accept("Query failed in the state machine", failure);
            refuse(
                    query,
                    Code.QUERY_FAILED,
                    (DamagedData.in(failure) == null
                                    ? "its state machine threw "
                                    : "this replica has ")
                            + UserCode.describe(failure));
        } finally {
            open.code().clearInterrupt(OpenMachine.PLACE);
        }
        return true;
    }

    /// @throws NotYet if the query must wait for a transaction, or for a change
    private void askMachine(Bytes own, LaneState state) {
        Query query = state.query();
        MachineLocks locks = state.open().locks();
        if (locks != null && mustWait(query, own, locks)) {
            locks.crowdedSlotOf(own, query.appliedIndex())
                    .ifPresent(slot ->
                            completions.post(new NodeInput.SlotCrowded(query.group(), slot)));
            throw new NotYet();
        }
        if (state.open().hasMoved(query, own, node.factory.hasOwnRouting())) {
            refuse(query, Code.CHANGE_UNDER_WAY, "another group owns its vShard; try again");
            return;
        }
        @Nullable Bytes answer = state.machine().query(own, state.context());
        if (answer == null) {
            refuse(query, Code.QUERY_FAILED, "its state machine returned null");
        } else {
            post(state, answer);
        }
    }

    private void post(LaneState state, Bytes answer) {
        Query query = state.query();
        completions.post(
                state.newer() != null
                        ? new NodeInput.Answered(
                                query.requestId(),
                                query.group(),
                                answer,
                                state.newer(),
                                state.context().appliedMicros())
                        : new NodeInput.Answered(query.requestId(), query.group(), answer));
    }

    /// Runs beside the lane, on the thread that has left it.
    private void postDetached(LaneState state, @Nullable Bytes answer) {
        if (answer == null) {
            completions.post(new NodeInput.QueryDetached(state.query().requestId()));
        } else {
            boolean isOfView = state.query().query() instanceof ViewRequest.Read;
            post(state, isOfView ? MachineViews.found(List.of(answer)) : answer);
        }
    }

    /// @param newer the last applied entry, if the query does not name it
    private record LaneState(
            OpenMachine open, Query query, QueryContext context, @Nullable LogPosition newer)
            implements GroupState {
        @Override
        public StateMachine machine() {
            return open.machine();
        }

        @Override
        public VShardSet readable() {
            return open.readable(VShardSet.ALL, query);
        }
    }

    /// Determines the mask and opens the view in one step, so that no move comes between them. The
    /// mask of a snapshot was fixed by its locks.
    private boolean lend(@Nullable ViewBorrower borrower, LaneState state) {
        Query query = state.query();
        OpenMachine open = state.open();
        if (borrower == null) {
            refuse(query, Code.NOT_LEADER, "its replica is on another node");
            return true;
        }
        VShardSet mask =
                borrower.snapshot() != 0
                        ? borrower.vshards()
                        : open.readable(borrower.vshards(), query);
        if (mustWait(query, mask, open)) {
            return false;
        }
        if (mask.isEmpty() || open.views().lend(borrower, mask, state)) {
            // the receipt needs the position of this state, which the core may not have seen yet
            completions.post(
                    new NodeInput.Answered(
                            query.requestId(),
                            query.group(),
                            mask.isEmpty() ? Bytes.EMPTY : settlementOf(mask, open),
                            open.applied(),
                            open.appliedMicros()));
        } else {
            refuse(query, Code.NOT_LEADER, "this replica does not have the view of the snapshot");
        }
        return true;
    }

    /// A later grant than those that the view has waited for may have committed as well (rule Q14).
    private static Bytes settlementOf(VShardSet mask, OpenMachine open) {
        MachineLocks locks = open.locks();
        boolean isSettled =
                locks != null
                        && !open.isUnfinished()
                        && !locks.holdsBack(mask, Long.MAX_VALUE, Long.MAX_VALUE);
        return isSettled ? ViewRequest.Lend.SETTLED : ViewRequest.Lend.UNSETTLED;
    }

    private void answerLastChange(ViewRequest.LastChange asked, LaneState state) {
        OpenMachine open = state.open();
        if (open.locks() == null) {
            refuse(state.query(), Code.UNSUPPORTED, NO_TRANSACTIONS);
        } else if (open.isUnfinished() || mustWait(state.query(), asked.vshards(), open)) {
            throw new NotYet();
        } else {
            post(state, new BytesWriter().i64(open.lastChange(asked)).finish());
        }
    }

    private static boolean mustWait(Query query, VShardSet mask, OpenMachine open) {
        MachineLocks locks = open.locks();
        boolean isLocked =
                locks != null
                        && ((locks.hasEvents() && query.closedMicros() > 0)
                                || locks.holdsBack(
                                        mask, query.appliedIndex(), query.closedMicros()));
        return isLocked || open.isReplaying();
    }

    /// While the disk is full, the table may have ended a grant whose writes the machine lacks.
    private static boolean mustWait(Query query, Bytes own, MachineLocks locks) {
        return (locks.hasEvents() && query.closedMicros() > 0)
                || locks.holdsBack(own, query.appliedIndex(), query.closedMicros());
    }

    private void answerTransaction(SlotQuery slots, LaneState state) {
        Query query = state.query();
        MachineLocks locks = state.open().locks();
        if (locks == null) {
            refuse(query, Code.UNSUPPORTED, NO_TRANSACTIONS);
            return;
        }
        if (state.open().isUnfinished()) {
            throw new NotYet();
        }
        SlotQuery asked = slots;
        List<ViewRequest> forViews = new ArrayList<>();
        // several arrive if a snapshot has lost a lock, and a vShard has moved here since
        if (asked instanceof SlotQuery.UnderGrant(GrantId grant, List<Bytes> queries)) {
            for (Bytes one : queries) {
                if (GroupQuery.decode(one) instanceof ViewRequest view) {
                    forViews.add(view);
                }
            }
            asked = forViews.isEmpty() ? asked : new SlotQuery.UnderGrant(grant, List.of());
        }
        TransactionAnswer answer = locks.answer(asked, query.appliedIndex(), query::isFirstOwner);
        if (!forViews.isEmpty() && answer.verdict() == TransactionAnswer.Verdict.DONE) {
            QueryContext locked =
                    new QueryContext(
                            answer.index(),
                            answer.stampMicros(),
                            state.context().nowMicros(),
                            Long.MAX_VALUE);
            answer =
                    new TransactionAnswer(
                            answer.verdict(),
                            answer.index(),
                            answer.stampMicros(),
                            0,
                            forViews.stream()
                                    .map(one -> state.open().views().answer(one, locked))
                                    .toList());
        }
        completions.post(new NodeInput.Answered(query.requestId(), query.group(), answer.encode()));
    }
}
