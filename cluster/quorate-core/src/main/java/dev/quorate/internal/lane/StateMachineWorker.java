package dev.quorate.internal.lane;

import dev.quorate.api.Outcome;
import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.StorageFull;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.boundary.DamagedData;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeEffect.Apply;
import dev.quorate.internal.core.NodeEffect.CopyShard;
import dev.quorate.internal.core.NodeEffect.Drop;
import dev.quorate.internal.core.NodeEffect.ForStateMachine;
import dev.quorate.internal.core.NodeEffect.Open;
import dev.quorate.internal.core.NodeEffect.Query;
import dev.quorate.internal.core.NodeEffect.Restore;
import dev.quorate.internal.core.NodeEffect.TakeSnapshot;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.EvaluationBatch;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.types.RedactableText;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Runs state machines: applies committed entries, answers queries, takes and restores snapshots. A
/// node has one worker per group, from [MachineWorkers].
///
/// If a state machine throws while it applies, it stops on this node: the worker posts
/// [NodeInput.ApplyFailed], refuses what is still queued for the group, and only a snapshot
/// restores it. If the disk is full, no state is lost: the worker posts [NodeInput.StateRoom],
/// keeps the group's effects, and retries them until there is space (rule R8).
///
/// The states of machines that keep nothing durable themselves are saved in a [StateStore].
///
/// Small entries may have large results, so a machine gets a batch in parts (`applyFirst`); the
/// store and services stop at 4 MiB of results. Results that no request of this node awaits are
/// dropped after each part.
public final class StateMachineWorker implements LaneWorker<ForStateMachine> {
    private static final int COALESCED_MAX = 64;
    private static final long FULL_RETRY_NANOS = 200_000_000;
    private static final long DETACHED_POLL_NANOS = 5_000_000;

    private final MachineWorkers node;
    private final StateMachineFactory factory;
    private final BiConsumer<GroupId, StateMachine> onOpen;
    private final SnapshotExchange snapshots;
    private final StateStore states;
    private final Completions completions;
    private final LaneLog log;
    private final UserCode code;
    private final QueryRunner queries;
    private final InspectionRunner inspections;
    private final long flushEveryNanos;
    private final long leadNanos;
    private final Map<GroupId, OpenMachine> machines = new TreeMap<>();
    private final ClosingMachines closing = new ClosingMachines();
    private final Set<GroupId> failed = new TreeSet<>();
    // groups whose machine lost undurable state, with the effect that reopens it; closed until the
    // core sends the next Open
    private final Map<GroupId, Open> reopening = new TreeMap<>();
    // effects that wait for disk space, in order; empty for a group where only the flush failed
    private final Map<GroupId, ArrayDeque<ForStateMachine>> full = new TreeMap<>();
    // the next flush of all workers of the node
    private long flushAtNanos;
    // the earlier flush of a worker that waits for space
    private long retryAtNanos;
    // the groups of the next flush
    private List<GroupId> prepared = List.of();
    private long wallMicros;
    private long nowNanos;
    // whether entries were applied since the last flush was prepared
    private boolean hasApplied;
    // of the open machine; a worker with an evaluator serves one group
    private volatile @Nullable EffectEvaluator evaluator;
    // whether the core owes that evaluator a Resume
    private boolean hasYielded;
    private int share = 1;
    private volatile String trouble = "";
    private volatile boolean hasUnshardedMachine;

    /// @param leadNanos how long before each flush the machines are prepared for it
    StateMachineWorker(
            MachineWorkers node, long flushEveryNanos, long firstFlushNanos, long leadNanos) {
        this.node = node;
        factory = node.factory;
        onOpen = node.opened;
        snapshots = node.snapshots;
        states = node.states;
        completions = node.completions;
        log = node.log;
        code = log.userCode();
        inspections = new InspectionRunner(node.checks, node.pace, completions);
        queries = new QueryRunner(node);
        this.flushEveryNanos = flushEveryNanos;
        this.leadNanos = leadNanos;
        flushAtNanos = firstFlushNanos;
    }

    /// Why the machines cannot be flushed; empty if they can. Any thread.
    @Override
    public String trouble() {
        return trouble;
    }

    /// Whether a machine was opened whose state is not divided into vShards. Any thread.
    public boolean hasUnshardedMachine() {
        return hasUnshardedMachine;
    }

    @Override
    public long process(Moment now, Queue<ForStateMachine> queue) {
        wallMicros = now.wallMicros();
        nowNanos = now.nanos();
        EffectEvaluator detaching = evaluator;
        if (detaching != null) {
            detaching.resume(now.nanos());
        }
        inspections.at(now);
        if (full.isEmpty()) {
            retryAtNanos = now.nanos() + FULL_RETRY_NANOS;
        }
        if (!closing.isEmpty()) {
            closing.advance(this::execute);
        }
        stopDamaged();
        ForStateMachine effect = queue.poll();
        if (effect instanceof Apply || effect instanceof Query) {
            inspections.served();
        }
        if (effect != null) {
            execute(effect, queue);
        }
        long pollNanos = evaluator == null ? Long.MAX_VALUE : evaluate();
        long flushNanos = Math.min(pollNanos, flushIfDue(now));
        long waitNanos = Math.min(flushNanos, queries.repeat(now, machines::get));
        if (evaluator != null) {
            yieldIfDue();
        }
        if (!closing.isEmpty()) {
            waitNanos = Math.min(waitNanos, ClosingMachines.POLL_NANOS);
        }
        waitNanos = Math.min(waitNanos, inspections.advance());
        code.clearInterrupt(OpenMachine.PLACE);
        return waitNanos;
    }

    /// Runs messages and timers, and lets reads that wait for a detached call try again.
    ///
    /// @return nanoseconds until the next call is due
    private long evaluate() {
        for (Map.Entry<GroupId, OpenMachine> one : machines.entrySet()) {
            GroupId group = one.getKey();
            OpenMachine open = one.getValue();
            EffectEvaluator own = open.evaluator();
            if (own != null && own.isBusy()) {
                if (own.hasDetachedCalls()) {
                    queries.changed(group);
                }
                if (!open.isUnfinished()) {
                    code.run(
                            OpenMachine.PLACE,
                            () -> open.evaluate(nowNanos, completions),
                            failure -> evaluationFailed(group, failure));
                }
                return own.hasDetachedCalls() ? DETACHED_POLL_NANOS : Long.MAX_VALUE;
            }
        }
        return Long.MAX_VALUE;
    }

    /// Ends the slice of the handlers, so that entries and other reads get the lane (rule G1).
    private void yieldIfDue() {
        for (Map.Entry<GroupId, OpenMachine> one : machines.entrySet()) {
            EffectEvaluator own = one.getValue().evaluator();
            if (!hasYielded && own != null && own.hasUsedSlice()) {
                hasYielded = true;
                completions.post(new NodeInput.Yielded(one.getKey()));
            }
        }
    }

    private void share(int groups) {
        share = groups;
        Optional.ofNullable(evaluator).ifPresent(own -> own.share(groups));
    }

    private void beginSlice() {
        hasYielded = false;
        Optional.ofNullable(evaluator).ifPresent(EffectEvaluator::beginSlice);
        queries.endTurn();
    }

    /// The failures of handlers are results; this one is the engine's.
    private void evaluationFailed(GroupId group, Throwable failure) {
        if (failure instanceof GoneBack back) {
            reopen(group, back);
        } else {
            fail(group, failure, new NodeInput.ApplyFailed(group, cause(failure)));
        }
    }

    @Override
    public boolean detachCall() {
        EffectEvaluator running = evaluator;
        return running != null && running.detachCall();
    }

    @Override
    public void close(Moment now) {
        closing.advance(this::execute); // the queries of the node have ended
        flush(dirty(), OpenMachine::flush);
        if (node.savesAtStop) {
            machines.forEach((group, open) ->
                    code.run(
                            OpenMachine.PLACE,
                            open::saveNow,
                            failure ->
                                    log.warn(
                                            "State of "
                                                    + group
                                                    + " is not saved, so the next start applies its"
                                                    + " log again",
                                            failure)));
        }
        machines.forEach(this::close);
        machines.clear();
    }

    /// @param queue what follows the effect: some of it may be executed with it
    private void execute(ForStateMachine effect, Queue<ForStateMachine> queue) {
        if (closing.defers(effect)) {
            return;
        }
        ArrayDeque<ForStateMachine> waiting = full.get(effect.group());
        if (waiting != null && !waiting.isEmpty()) {
            if (effect instanceof NodeEffect.FlushState) {
                return; // the retries flush
            } else if (effect instanceof Drop) {
                abandon(effect.group(), waiting); // dropping the state may free space
            } else if (!(effect instanceof Query
                    || effect instanceof NodeEffect.Inspect
                    || effect instanceof NodeEffect.Share
                    || effect instanceof NodeEffect.Resume)) {
                waiting.add(effect);
                return;
            }
        }
        code.run(
                OpenMachine.PLACE,
                () -> dispatch(effect, queue),
                failure -> effectFailed(effect, queue, failure));
    }

    private void dispatch(ForStateMachine effect, Queue<ForStateMachine> queue) {
        switch (effect) {
            case Open open -> open(open);
            case Apply apply -> apply(apply, queue);
            case Query query -> query(query);
            case NodeEffect.Evaluate(GroupId group, EvaluationBatch batch) -> {
                // otherwise the core learns that the machine is closed, and routes the requests
                // again
                if (machines.containsKey(group)) {
                    opened(group).submit(batch);
                }
            }
            case NodeEffect.Resume _ -> beginSlice();
            case NodeEffect.Share(GroupId _, int groups) -> share(groups);
            case CopyShard copy -> copy(copy);
            case NodeEffect.Inspect request ->
                    inspections.inspect(request, machines.get(request.group()));
            case NodeEffect.Suspend(GroupId group, String cause) -> suspend(group, cause);
            case NodeEffect.FlushState _ -> flushEarly();
            case TakeSnapshot(GroupId group) -> takeSnapshot(group);
            case Restore(GroupId group, SnapshotMeta meta) -> restore(group, meta);
            case Drop drop -> drop(drop);
        }
    }

    private void effectFailed(
            ForStateMachine effect, Queue<ForStateMachine> queue, Throwable failure) {
        if (failure instanceof StorageFull noSpace) {
            diskFull(effect.group(), noSpace).add(effect);
        } else if (failure instanceof GoneBack back) {
            reopen(effect.group(), back);
            if (!(effect instanceof Apply)) {
                execute(effect, queue);
            }
        } else {
            fail(
                    effect.group(),
                    failure,
                    effect instanceof Restore
                            ? new NodeInput.RestoreFailed(effect.group(), described(failure))
                            : new NodeInput.ApplyFailed(effect.group(), cause(failure)));
        }
    }

    private void stopDamaged() {
        for (Map.Entry<GroupId, OpenMachine> open : machines.entrySet()) {
            GroupId group = open.getKey();
            try {
                String damage = open.getValue().machine().damage();
                if (!damage.isEmpty()) {
                    throw new IllegalStateException(damage);
                }
            } catch (Throwable failure) {
                fail(group, failure, new NodeInput.ApplyFailed(group, cause(failure)));
                return; // the map has changed
            }
        }
    }

    private static String cause(Throwable failure) {
        return failure instanceof UnknownCommand
                ? "this build does not support the next command in the log; start the node with a"
                        + " version that does: "
                        + RedactableText.mark(String.valueOf(failure.getMessage()))
                : described(failure);
    }

    /// The cause reaches the probes, and the machine's exception may quote data.
    private static String described(Throwable failure) {
        return RedactableText.mark(UserCode.describe(failure));
    }

    // ---- a full disk ---------------------------------------------------------------------------

    /// Records that the disk is full for a group.
    ///
    /// @return the group's effects that wait for space
    private ArrayDeque<ForStateMachine> diskFull(GroupId group, StorageFull failure) {
        ArrayDeque<ForStateMachine> waiting = full.get(group);
        if (waiting == null) {
            log.warn(
                    "Disk full: the state of "
                            + group
                            + " waits for space: "
                            + failure.getMessage(),
                    null);
            waiting = new ArrayDeque<>();
            full.put(group, waiting);
            trouble = "the disk is full; the state of " + group + " waits for space";
            completions.post(new NodeInput.StateRoom(group, true));
        }
        return waiting;
    }

    /// Closes a machine that has lost its undurable state. Effects that are still queued for it
    /// assume that state, so it is reopened only when the core sends the next [Open].
    private void reopen(GroupId group, GoneBack why) {
        log.warn("State machine of " + group + " is reopened: " + why.getMessage(), null);
        OpenMachine machine = machines.remove(group);
        if (machine != null) {
            close(group, machine);
            reopening.put(group, machine.reopening());
            completions.post(new NodeInput.WentBack(group));
        }
    }

    /// Completes effects that wait for space and whose replica has ended.
    private void abandon(GroupId group, ArrayDeque<ForStateMachine> waiting) {
        for (ForStateMachine effect : waiting) {
            if (effect instanceof Restore(GroupId _, SnapshotMeta meta)) {
                completions.post(new NodeInput.Restored(group, meta));
            }
        }
        waiting.clear();
        completions.post(new NodeInput.WentBack(group));
    }

    private void retryFull() {
        for (ArrayDeque<ForStateMachine> waiting : List.copyOf(full.values())) {
            // a copy: if there is still no space, the effects wait again, in the same order
            Queue<ForStateMachine> inOrder = new ArrayDeque<>(waiting);
            waiting.clear();
            while (!inOrder.isEmpty()) {
                execute(inOrder.remove(), inOrder);
            }
        }
    }

    /// Ends the disk-full state of groups that have no waiting effects and are flushed.
    private void diskNoLongerFull() {
        List<GroupId> relieved = new ArrayList<>();
        full.forEach((group, waiting) -> {
            OpenMachine machine = machines.get(group);
            if (waiting.isEmpty() && (machine == null || !machine.dirty())) {
                relieved.add(group);
            }
        });
        relieved.forEach(full::remove);
        if (full.isEmpty()) {
            trouble = "";
        }
        for (GroupId group : relieved) {
            log.info("Disk space available again for " + group);
            completions.post(new NodeInput.StateRoom(group, false));
        }
    }

    // ---- effects -------------------------------------------------------------------------------

    private void open(Open asked) {
        GroupId group = asked.group();
        if (failed.contains(group)) {
            return; // a snapshot failed to restore before this reopening
        }
        OpenMachine before = machines.remove(group);
        if (before != null) {
            close(group, before);
            reopening.put(group, before.reopening());
            if (closing.defers(asked)) {
                return;
            }
        }
        Open open = reopening.getOrDefault(group, asked);
        OpenMachine machine = newMachine(open, create(group));
        machine.load();
        machines.put(group, machine);
        reopening.remove(group);
        machine.postLocks(completions);
        completions.post(new NodeInput.Opened(group, machine.openedAt()));
    }

    private OpenMachine newMachine(Open open, StateMachine state) {
        GroupId group = open.group();
        OpenMachine machine =
                new OpenMachine(
                        group,
                        state,
                        states,
                        new HeldViews(() -> nowNanos),
                        code.in(group),
                        open.begins(),
                        open.beginsMicros());
        Optional.ofNullable(node.guard).map(all -> all.ownerOf(group)).ifPresent(machine::ownedBy);
        return machine;
    }

    private StateMachine create(GroupId group) {
        @Nullable StateMachine created = factory.open(group);
        if (created == null) {
            throw new IllegalStateException("the state machine factory returned null");
        }
        try {
            Optional.ofNullable(node.guard).ifPresent(guard -> guard.check(group, created));
        } catch (RuntimeException refused) {
            code.run(OpenMachine.PLACE, created::close);
            throw refused;
        }
        created.logTo(code.in(group));
        onOpen.accept(group, created);
        evaluator = created instanceof EffectEvaluator.Source source ? source.evaluator() : null;
        hasYielded = false;
        share(share);
        if (!(created instanceof ShardedStateMachine)) {
            hasUnshardedMachine = true;
        }
        return created;
    }

    private void apply(Apply first, Queue<ForStateMachine> queue) {
        if (failed.contains(first.group()) || reopening.containsKey(first.group())) {
            return; // the core has the failure already and expects no result
        }
        OpenMachine machine = opened(first.group());
        if (machine.isUnfinished()) {
            machine.retry(completions);
            queries.changed(first.group());
            return;
        }
        List<Apply> batches = new ArrayList<>();
        batches.add(first);
        while (batches.size() < COALESCED_MAX
                && queue.peek() instanceof Apply next
                && next.group().equals(first.group())) {
            queue.poll();
            batches.add(next);
        }
        machine.apply(batches, completions);
        hasApplied = true;
        queries.changed(first.group());
    }

    private void query(Query query) {
        if (failed.contains(query.group())) {
            // another node can answer it, and a snapshot will restore this replica
            queries.refuse(
                    query, Outcome.Code.OVERLOADED, "its state machine has failed on this node");
            return;
        }
        OpenMachine open = machines.get(query.group());
        if (open == null || query.appliedIndex() > open.applied().index()) {
            queries.refuse(
                    query, Outcome.Code.OVERLOADED, "its state machine has just been reopened");
            return;
        }
        queries.run(query, open, wallMicros);
    }

    private void copy(CopyShard copy) {
        OpenMachine open = machines.get(copy.group());
        if (open != null) { // otherwise the core asks again
            open.copy(copy, completions, log);
        }
    }

    private void suspend(GroupId group, String cause) {
        OpenMachine machine = machines.remove(group);
        if (machine
                != null) { // otherwise it has failed, or is reopened and reaches the entry again
            close(group, machine);
            reopening.put(group, machine.reopening());
            completions.post(new NodeInput.ApplyFailed(group, cause));
        }
    }

    private void takeSnapshot(GroupId group) {
        OpenMachine machine = machines.get(group);
        String why = null;
        if (machine == null) {
            why = "the state machine has failed on this node";
        } else if (machine.applied().term() == 0) {
            why = "no entry was applied since the state machine was opened";
        }
        if (machine == null || why != null) {
            completions.post(new NodeInput.SnapshotFailed(group, null, String.valueOf(why)));
            return;
        }
        snapshots.take(group, machine.applied(), machine.appliedMicros(), machine.checkpoint());
    }

    /// Restores a machine from a snapshot, whether it runs or has failed.
    private void restore(GroupId group, SnapshotMeta meta) {
        OpenMachine machine = machines.get(group);
        if (machine == null) {
            machine = newMachine(new Open(group, LogPosition.ZERO, 0), openOrDiscard(group));
            machines.put(group, machine);
            failed.remove(group);
            reopening.remove(group);
        }
        try (SnapshotExchange.Content content = snapshots.fetched(group, meta)) {
            machine.restore(meta, content);
        }
        machine.postLocks(completions);
        queries.changed(group);
        completions.post(new NodeInput.Restored(group, meta));
    }

    /// Opens a machine; discards its old state if that is unreadable, since the snapshot replaces
    /// it.
    private StateMachine openOrDiscard(GroupId group) {
        try {
            return create(group);
        } catch (StorageFull | GoneBack | StateGuard.ForeignState kept) {
            throw kept;
        } catch (Exception unreadable) {
            log.warn("Old state of " + group + " is unreadable and discarded", unreadable);
            factory.discard(group);
            return create(group);
        }
    }

    private void drop(Drop asked) {
        GroupId group = asked.group();
        OpenMachine open = machines.remove(group);
        share = open == null ? share : 1; // the core tells a later replica its own
        if (open != null && !open.views().revoke()) {
            // it is opened again to be destroyed
            close(group, open);
            if (closing.defers(asked)) {
                return;
            }
            open = null;
        }
        if (open != null) {
            code.run("close() of a view", open::closeReaders);
        }
        failed.remove(group);
        reopening.remove(group);
        queries.refuseWaiting(group, "its replica was removed from this node");
        try {
            StateMachine machine = open == null ? create(group) : open.machine();
            try (machine) {
                machine.destroy();
            }
            code.clearInterrupt(OpenMachine.PLACE);
            states.delete(group);
        } catch (StorageFull | GoneBack later) {
            throw later;
        } catch (Throwable failure) {
            // the next start removes it: StateMachineFactory.keepOnly
            log.warn("State files of " + group + " could not be removed", failure);
        }
    }

    private OpenMachine opened(GroupId group) {
        OpenMachine machine = machines.get(group);
        if (machine == null) {
            throw new IllegalStateException("the state machine of " + group + " is not open");
        }
        return machine;
    }

    /// Prepares or starts a flush if it is time for that.
    ///
    /// @return nanoseconds until the next call is due
    private long flushIfDue(Moment now) {
        long lateNanos = now.nanos() - flushAtNanos;
        if (lateNanos >= 0 || (!full.isEmpty() && now.nanos() - retryAtNanos >= 0)) {
            retryFull();
            queries.dropLate(now);
            machines.values().forEach(open -> code.run("close() of a view", open.views()::expire));
            if (prepared.isEmpty() || !full.isEmpty()) {
                prepare();
            }
            flush(prepared, OpenMachine::startFlush);
            prepared = List.of();
            retryAtNanos = now.nanos() + FULL_RETRY_NANOS;
            if (lateNanos >= 0) {
                flushAtNanos += (lateNanos / flushEveryNanos + 1) * flushEveryNanos;
            }
        }
        long waitNanos = flushAtNanos - now.nanos();
        if (!full.isEmpty()) {
            return Math.min(waitNanos, retryAtNanos - now.nanos());
        }
        if (waitNanos > leadNanos && hasApplied) {
            return waitNanos - leadNanos;
        }
        if (prepared.isEmpty() && !dirty().isEmpty()) {
            if (waitNanos > leadNanos) {
                return waitNanos - leadNanos;
            }
            prepare();
        }
        return waitNanos;
    }

    private void flushEarly() {
        prepare();
        flush(prepared, OpenMachine::startFlush);
        prepared = List.of();
    }

    private void prepare() {
        prepared = dirty();
        hasApplied = false;
        for (GroupId group : prepared) {
            // after a failure, the flush fails for the same reason, and handles it
            code.run(OpenMachine.PLACE, () -> opened(group).prepareFlush(), _ -> {});
        }
    }

    private List<GroupId> dirty() {
        List<GroupId> dirty = new ArrayList<>();
        machines.forEach((group, machine) -> {
            if (machine.dirty() || machine.awaitsSave()) {
                dirty.add(group);
            }
        });
        return dirty;
    }

    private void flush(List<GroupId> dirty, BiConsumer<OpenMachine, Completions> how) {
        for (GroupId group : dirty) {
            OpenMachine machine = machines.get(group);
            if (machine == null) {
                continue; // closed since
            }
            code.run(
                    OpenMachine.PLACE,
                    () -> how.accept(machine, completions),
                    failure -> {
                        switch (failure) {
                            case StorageFull noSpace -> diskFull(group, noSpace);
                            case GoneBack back -> reopen(group, back);
                            default ->
                                    fail(
                                            group,
                                            failure,
                                            new NodeInput.ApplyFailed(group, described(failure)));
                        }
                    });
        }
        diskNoLongerFull();
    }

    private void fail(GroupId group, Throwable failure, NodeInput report) {
        log.error("State machine of " + group + " has failed on this node", failure);
        if (DamagedData.in(failure) != null) {
            code.in(group).accept("Replica stopped", failure);
        }
        failed.add(group);
        OpenMachine machine = machines.remove(group);
        if (machine != null) {
            close(group, machine);
        }
        queries.refuseWaiting(group, "its state machine has failed on this node");
        completions.post(report);
    }

    private void close(GroupId group, OpenMachine open) {
        queries.refuseWaiting(group, "its state machine was closed on this node");
        closing.close(group, open.views(), () -> closeUnread(open));
    }

    private void closeUnread(OpenMachine open) {
        code.run(
                OpenMachine.PLACE,
                open::close,
                failure -> {
                    if (failure instanceof OutOfMemoryError fatal) {
                        throw fatal; // not even dropping a state works, so the node must restart
                    }
                    open.code().failed("close() of the state machine", failure);
                });
    }
}
