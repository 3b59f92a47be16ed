package dev.quorate.internal.lane;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.backup.MachineExports;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.NodeEffect.Apply;
import dev.quorate.internal.core.NodeEffect.CopyShard;
import dev.quorate.internal.core.NodeEffect.Open;
import dev.quorate.internal.core.NodeEffect.Query;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.Evaluation;
import dev.quorate.internal.effect.EvaluationBatch;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.session.EntryResult;
import dev.quorate.internal.session.MachineLocks;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.session.SessionedMachine;
import dev.quorate.internal.session.StateOwner;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.internal.views.LaneViews;
import dev.quorate.internal.views.LastWrites;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One group's open state machine on its lane: applies log entries and posts the results.
final class OpenMachine {
    /// Size of the entries after which a state is saved, at least.
    static final long SAVE_BYTES_MIN = 1 << 20;

    /// Log time after which a failed save is retried: a command may have removed the cause.
    private static final long SAVE_RETRY_MICROS = 10_000_000;

    /// Memory and disk space of an entry without its payload, roughly.
    private static final int ENTRY_BYTES = 32;

    /// Names the machine in reports.
    static final String PLACE = "the state machine";

    private final GroupId group;
    private final UserCode code;
    private final TickLimit ticks;
    private final StateMachine machine;
    private final SessionedMachine sessions;
    private final StateStore states;
    private final ShardCopies copies = new ShardCopies();
    private final ReplicaDigests digests;
    private final MachineExports exports;
    private final MachineViews views;
    private final HeldViews held;
    private final @Nullable EffectEvaluator evaluator;
    private EffectEvaluator.@Nullable Mode reportedMode;
    private long evaluatedTerm;
    private LogPosition begins;
    private long beginsMicros;
    private LogPosition applied;
    private long appliedMicros;
    private long openedIndex;
    private long flushed;
    private long reportedDurable;
    private boolean isFlushing;
    // size of the entries applied since the machine was opened, now and when it was last saved
    private long appliedBytes;
    private long savedAtBytes;
    private long savedAtMicros;
    private boolean isSaveDue;
    // batches that the machine could not apply because the disk was full
    private List<Apply> unfinished = List.of();

    /// @param begins the position before the group's first entry, with its log time `beginsMicros`,
    ///   or `0`
    OpenMachine(
            GroupId group,
            StateMachine machine,
            StateStore states,
            HeldViews held,
            UserCode code,
            LogPosition begins,
            long beginsMicros) {
        this.group = group;
        this.code = code;
        ticks = new TickLimit(code);
        this.machine = machine;
        this.states = states;
        this.held = held;
        this.begins = begins;
        this.beginsMicros = beginsMicros;
        sessions = new SessionedMachine(machine);
        evaluator = machine instanceof EffectEvaluator.Source source ? source.evaluator() : null;
        digests = new ReplicaDigests(machine, code, held);
        sessions.observe(digests);
        exports = new MachineExports(machine, held, copies::close);
        views = new MachineViews(machine, held);
        if (machine instanceof HeldViews.Holder holder) {
            holder.holdViewsIn(held);
        }
        flushed = machine.durableApplied();
        openedIndex = flushed;
        // the term of the last durable entry is known only if that is the log's beginning;
        // otherwise the entry itself brings it, when it is applied again
        boolean isBeginning = beginsMicros > 0 && flushed == begins.index();
        applied = isBeginning ? begins : new LogPosition(0, flushed);
        appliedMicros = isBeginning ? beginsMicros : 0;
    }

    /// Loads the saved state if the machine keeps nothing durable itself; deletes one that is not
    /// needed any more.
    ///
    /// @throws RuntimeException if the saved state cannot be read
    void load() {
        code.clearInterrupt(PLACE);
        StateStore.Saved saved = states.saved(group);
        if (saved == null) {
            return;
        }
        if (flushed > 0) {
            states.delete(group);
            return;
        }
        try (SnapshotExchange.Content content = states.open(group)) {
            read(saved.at().index(), content);
        }
        applied = saved.at();
        appliedMicros = saved.stampMicros();
        flushed = applied.index();
        reportedDurable = flushed;
    }

    private void read(long index, StateMachine.SnapshotReader in) {
        sessions.restore(
                index,
                (bytes, offset, length) -> {
                    code.clearInterrupt(PLACE);
                    return in.read(bytes, offset, length);
                });
        code.clearInterrupt(PLACE);
    }

    StateMachine.Checkpoint checkpoint() {
        StateMachine.Checkpoint state = machine.checkpoint();
        code.clearInterrupt(PLACE);
        return new GuardedCheckpoint(state, code);
    }

    /// See [SessionedMachine#ownedBy].
    void ownedBy(StateOwner replica) {
        sessions.ownedBy(replica);
    }

    UserCode code() {
        return code;
    }

    StateMachine machine() {
        return machine;
    }

    MachineExports exports() {
        return exports;
    }

    /// Null if the machine supports no transactions.
    @Nullable MachineLocks locks() {
        return sessions.locks();
    }

    /// Null if the machine has no messages that run on the leader.
    @Nullable EffectEvaluator evaluator() {
        return evaluator;
    }

    /// Queues messages and timers for [#evaluate].
    void submit(EvaluationBatch batch) {
        evaluatedTerm = batch.term();
        Objects.requireNonNull(evaluator).submit(batch);
    }

    /// Runs the queued messages and timers, and posts their effects.
    void evaluate(long nowNanos, Completions completions) {
        List<Evaluation> results =
                Objects.requireNonNull(evaluator)
                        .run(nowNanos, key -> sessions.isApplied(SessionKey.decode(key)));
        if (results.isEmpty()) {
            return;
        }
        if (sessions.needsTick()) {
            results.replaceAll(one ->
                    one instanceof Evaluation.TimersEnded
                            ? new Evaluation.TimersEnded(/* needsTick= */ true)
                            : one);
        }
        completions.post(
                new NodeInput.Evaluated(group, evaluatedTerm, results, sessions.tickAtMicros()));
    }

    private void postMode(Completions completions) {
        if (evaluator != null && !evaluator.mode().equals(reportedMode)) {
            reportedMode = evaluator.mode();
            completions.post(new NodeInput.EvaluatorMode(group, reportedMode));
        }
    }

    /// Posts all locks and the evaluator's mode, after the machine was opened or restored.
    void postLocks(Completions completions) {
        postMode(completions);
        MachineLocks locks = locks();
        if (locks != null) {
            completions.post(
                    new NodeInput.LocksChanged(
                            group, /* isWhole= */ true, locks.table().asEvents()));
        }
    }

    MachineViews views() {
        return views;
    }

    ReplicaDigests digests() {
        return digests;
    }

    /// The effect that reopens this machine.
    Open reopening() {
        return new Open(group, begins, beginsMicros);
    }

    /// The last entry whose effects were durable when the machine was opened.
    long openedAt() {
        return flushed;
    }

    /// Whether a flush is needed: entries were applied since the last one, or it has not ended, or
    /// a save has ended.
    boolean dirty() {
        return applied.index() > flushed || isFlushing || savedIndex() > reportedDurable;
    }

    /// Whether a flush is needed to begin a save, although no further entry may come.
    boolean awaitsSave() {
        return isSaveDue || hasChangedSinceFailedSave();
    }

    private boolean hasChangedSinceFailedSave() {
        return appliedBytes > savedAtBytes && states.hasFailed(group);
    }

    private long savedIndex() {
        StateStore.Saved saved = states.saved(group);
        return saved == null ? 0 : saved.at().index();
    }

    /// The last applied entry; with term 0 if it was applied before the machine was opened.
    LogPosition applied() {
        return applied;
    }

    /// Whether the state has entries that were not passed to it since it was opened, so that its
    /// log time is not known yet.
    boolean isReplaying() {
        return applied.index() < openedIndex || (openedIndex > 0 && applied.term() == 0);
    }

    /// The log time of that entry.
    long appliedMicros() {
        return appliedMicros;
    }

    /// Applies several batches in one call of the machine, and posts a result for each batch.
    ///
    /// @throws dev.quorate.api.StorageFull if the disk is full: retry with [#retry]
    /// @throws RuntimeException if the machine fails or violates its contract
    void apply(List<Apply> batches, Completions completions) {
        List<Entry> entries = new ArrayList<>();
        long firstAwaited = Long.MAX_VALUE;
        for (Apply batch : batches) {
            entries.addAll(batch.entries());
            firstAwaited = Math.min(firstAwaited, batch.firstAwaited());
        }
        digests.expect(entries);
        unfinished = List.copyOf(batches);
        complete(sessions.apply(entries, firstAwaited), completions);
    }

    /// Whether the last batches are not applied because the disk was full.
    boolean isUnfinished() {
        return !unfinished.isEmpty();
    }

    /// Retries the unfinished batches, like [#apply].
    void retry(Completions completions) {
        complete(sessions.again(), completions);
    }

    private void complete(List<EntryResult> results, Completions completions) {
        List<Apply> batches = unfinished;
        unfinished = List.of();
        MachineLocks locks = locks();
        if (locks != null && locks.hasEvents()) {
            completions.post(
                    new NodeInput.LocksChanged(group, /* isWhole= */ false, locks.takeEvents()));
        }
        postMode(completions);
        long tickAtMicros = tickAtMicros(batches);
        int next = 0;
        for (Apply batch : batches) {
            int count = 0;
            for (Entry entry : batch.entries()) {
                count += hasResult(entry) ? 1 : 0;
                appliedBytes += ENTRY_BYTES + entry.payload().length();
            }
            applied = batch.entries().getLast().position();
            completions.post(
                    new NodeInput.Applied(
                            group,
                            applied.index(),
                            List.copyOf(results.subList(next, next + count)),
                            tickAtMicros,
                            sessions.kept()));
            next += count;
        }
        appliedMicros = batches.getLast().entries().getLast().stampMicros();
    }

    private long tickAtMicros(List<Apply> batches) {
        if (machine.limitsTicks() || sessions.needsTick()) {
            return sessions.tickAtMicros();
        }
        for (Apply batch : batches) {
            for (Entry entry : batch.entries()) {
                if (entry.kind() == Entry.Kind.TICK) {
                    ticks.ticked(entry.stampMicros());
                }
            }
        }
        return ticks.dueMicros(sessions.tickAtMicros());
    }

    /// Copies the next piece of a vShard.
    void copy(CopyShard request, Completions completions, LaneLog log) {
        NodeInput.ShardCopied copied;
        try {
            copied = copies.next(request, sessions);
        } catch (UnloadableState failure) {
            log.error(
                    "Move of %s from %s is cancelled".formatted(request.vshard(), group), failure);
            code.failed("the copy of a vShard", failure);
            copied = copies.failed(request, sessions);
        }
        if (copied != null) {
            completions.post(copied);
        }
    }

    /// Whether a query is about a vShard that the group does not own (rule R17), or that it owns
    /// although this replica has not applied that yet.
    ///
    /// @param isRouted whether Quorate has routed the query by all its keys, so that only a move
    ///   can have made that wrong
    boolean hasMoved(Query query, Bytes own, boolean isRouted) {
        ShardTable shards = sessions.shards();
        if ((isRouted && shards.isEmpty() && !query.mayMissMoves())
                || !(machine instanceof ShardedStateMachine sharded)) {
            return false;
        }
        return !shards.isReadable(sharded.vshardsOfQuery(own), query::isFirstOwner);
    }

    /// The subset of these vShards that the group may read now (rule Q1).
    VShardSet readable(VShardSet vshards, Query query) {
        BitSet mask = vshards.toBitSet();
        ShardTable shards = sessions.shards();
        Predicate<VShardId> isFirstOwner = query::isFirstOwner;
        for (int at = mask.nextSetBit(0); at >= 0; at = mask.nextSetBit(at + 1)) {
            if (!shards.isReadable(new VShardId(at), isFirstOwner)) {
                mask.clear(at);
            }
        }
        return VShardSet.of(mask);
    }

    /// An index after which the data has neither changed nor moved (rule Q13).
    long lastChange(ViewRequest.LastChange asked) {
        LastWrites writes =
                machine instanceof LastWrites.Source source ? source.lastWrites() : null;
        if (writes == null) {
            return applied.index();
        }
        long written = writes.upperBound(asked.tables(), asked.vshards());
        boolean isOfOtherRows = written > asked.viewIndex() && isUnwritten(asked);
        return Math.max(sessions.lastMoveIndex(), isOfOtherRows ? asked.viewIndex() : written);
    }

    /// Rule P7.
    private boolean isUnwritten(ViewRequest.LastChange asked) {
        return !asked.condition().isEmpty()
                && machine instanceof LaneViews lane
                && lane.readOnLane(state ->
                                state instanceof LastWrites.OfRows rows
                                        && rows.isUnwritten(asked.condition(), asked.viewIndex()))
                        .orElse(false);
    }

    /// Closes the machine, after its views.
    void close() {
        closeReaders();
        machine.close();
    }

    /// Ends the copies and views of a machine that is closed or destroyed.
    void closeReaders() {
        copies.close();
        held.releaseAll();
    }

    private static boolean hasResult(Entry entry) {
        return switch (entry.kind()) {
            case COMMAND, SESSION_COMMAND -> true;
            case TICK, NOOP, CONFIGURATION -> false;
        };
    }

    /// Replaces the state by a snapshot, durably (rule R4).
    void restore(SnapshotMeta meta, StateMachine.SnapshotReader in) {
        copies.close();
        exports.close();
        digests.reset();
        read(meta.index(), in);
        begins = meta.position();
        beginsMicros = meta.stampMicros();
        applied = begins;
        appliedMicros = beginsMicros;
        if (machine.durableApplied() == 0 && meta.index() > 0) {
            states.replace(group, applied, appliedMicros, checkpoint());
            savedAtBytes = appliedBytes;
        }
        flushed = meta.index();
        openedIndex = 0;
        reportedDurable = flushed;
    }

    /// A flush follows, after this call for the thread's other machines.
    void prepareFlush() {
        machine.prepareFlush();
    }

    /// Makes the applied entries durable before it returns, and posts up to which entry they are.
    void flush(Completions completions) {
        machine.flush();
        isFlushing = false;
        report(completions);
    }

    /// Starts to make the applied entries durable, and posts up to which entry they are already.
    void startFlush(Completions completions) {
        isFlushing = !machine.startFlush();
        report(completions);
    }

    private void report(Completions completions) {
        long until = applied.index();
        boolean isIdle = flushed == until;
        flushed = until;
        long durable = machine.durableApplied();
        if (durable == 0 && until > 0) {
            saveIfDue(isIdle);
            durable = savedIndex();
        }
        reportedDurable = durable;
        completions.post(new NodeInput.Flushed(group, durable));
    }

    /// Saves a state that only the log makes durable, and returns when that is done.
    void saveNow() {
        if (machine.durableApplied() == 0
                && applied.term() > 0
                && applied.index() > savedIndex()
                && !isUnfinished()) {
            states.replace(group, applied, appliedMicros, checkpoint());
        }
    }

    /// Saves the state once the entries since the last time are as large as the state: so saving at
    /// most doubles what is written, and a restart applies no more than that again.
    private void saveIfDue(boolean isIdle) {
        StateStore.Saved saved = states.saved(group);
        long size = saved == null ? 0 : saved.sizeBytes();
        boolean isDue =
                appliedBytes - savedAtBytes >= Math.max(SAVE_BYTES_MIN, size)
                        || (hasChangedSinceFailedSave()
                                && (isIdle || appliedMicros - savedAtMicros >= SAVE_RETRY_MICROS));
        // the term of an entry applied before the machine was opened is not known
        isSaveDue = isDue && applied.term() > 0;
        if (isSaveDue && states.begin(group, applied, appliedMicros, checkpoint())) {
            isSaveDue = false;
            savedAtMicros = appliedMicros;
            savedAtBytes = appliedBytes;
        }
    }
}
