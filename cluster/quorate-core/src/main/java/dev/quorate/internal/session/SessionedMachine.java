package dev.quorate.internal.session;

import dev.quorate.api.Outcome.Cause;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.internal.shard.Tick;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Wraps a state machine so that each session write is applied once (rule R20): takes log entries
/// and returns one result per client entry.
///
/// The machine stores the results, in the same durable unit as their effects; this class decides
/// which writes are new. It also refuses writes to vShards that the group does not own (rule R17),
/// and applies the steps of their moves and of transactions. One lane owns it.
public final class SessionedMachine {
    /// Sees each entry that takes effect, with its complete result, also if no client waits for it.
    public interface Observer {
        /// Called in log order. At a [CheckEntry] the machine has applied no later entry.
        ///
        /// @param content null if it is no session entry
        /// @param result null if entries of its kind have none
        void applied(Entry entry, @Nullable GroupEntry content, @Nullable EntryResult result);
    }

    /// Size of the results after which a call of the machine ends.
    private static final long RESULT_BYTES_MAX = 4 << 20;

    private static final EntryResult DROPPED = new EntryResult.Value(Bytes.EMPTY);

    private final StateMachine machine;
    private final boolean hasEffects;
    private Observer observer = (_, _, _) -> {};
    private SessionTable sessions;
    private ShardTable shards;
    private @Nullable MachineLocks locks;
    private List<Bytes> forget = new ArrayList<>();
    private long appliedIndex;
    private long movedIndex;
    private @Nullable StateOwner owner;
    private List<StateOwner.Mark> ownerMarks = List.of();

    // the entries of the current call, the number of those taken, and the results so far
    private List<Entry> entries = List.of();
    private @Nullable GroupEntry[] contents = new GroupEntry[0];
    private int taken;
    private int observed;
    private long awaitedFrom;
    private List<EntryResult> results = new ArrayList<>();
    private @Nullable Batch unfinished;

    /// Wraps an open machine.
    public SessionedMachine(StateMachine machine) {
        this.machine = machine;
        hasEffects = machine instanceof EffectEvaluator.Source source && source.evaluator() != null;
        this.appliedIndex = machine.durableApplied();
        loadTables();
    }

    private void loadTables() {
        List<Remembered> kept = machine.remembered();
        sessions = new SessionTable(kept);
        shards = new ShardTable(kept);
        ownerMarks = StateOwner.marksIn(kept);
        locks =
                machine instanceof TransactionalStateMachine able
                        ? new MachineLocks(able, kept, sessions, shards)
                        : null;
    }

    /// The locks of transactions; null if the machine supports none.
    public @Nullable MachineLocks locks() {
        return locks;
    }

    /// Lets the next tick store the replica's identity in the state, unless it has it (rule H2).
    public void ownedBy(StateOwner replica) {
        owner = replica;
    }

    /// Whether the layer itself needs a tick: to remove a vShard's data, or to store the identity.
    public boolean needsTick() {
        return shards.unclean() != null || lacksOwner();
    }

    private boolean lacksOwner() {
        return owner != null
                && (ownerMarks.size() != 1 || !ownerMarks.getFirst().owner().equals(owner));
    }

    /// Sets the observer.
    public void observe(Observer next) {
        observer = next;
    }

    /// The wrapped machine.
    public StateMachine machine() {
        return machine;
    }

    /// Number of results that the machine keeps.
    public int remembered() {
        return sessions.size();
    }

    /// The size of the results that it keeps for clients.
    public KeptResults kept() {
        return sessions.usage();
    }

    /// The log time at which the machine needs a tick, or [Long#MAX_VALUE].
    public long tickAtMicros() {
        return needsTick() ? 0 : machine.tickAtMicros();
    }

    /// The vShards that have moved or are moving.
    public ShardTable shards() {
        return shards;
    }

    /// An index after which no step of a move or restore has had an effect, and after which this
    /// instance has applied every entry itself.
    public long lastMoveIndex() {
        return Math.max(appliedIndex, movedIndex);
    }

    /// Whether a session write was applied or acknowledged, so that it is not applied again.
    public boolean isApplied(SessionKey key) {
        return sessions.contains(key) || sessions.isAcknowledged(key);
    }

    /// The results of session writes to a vShard.
    public List<Remembered> resultsOf(VShardId vshard) {
        return sessions.resultsOf(vshard);
    }

    /// Replaces the state with a snapshot.
    public void restore(long index, StateMachine.SnapshotReader in) {
        machine.restore(index, in);
        appliedIndex = index;
        loadTables();
        forget = new ArrayList<>();
    }

    /// Applies committed entries, in order. Entries that the machine had applied before it was
    /// opened have no effect and get an empty result.
    ///
    /// @return one result for each [Entry.Kind#COMMAND] and [Entry.Kind#SESSION_COMMAND]
    /// @throws dev.quorate.api.StorageFull if there is no room for them: continue with [#again]
    /// @throws RuntimeException if the machine has failed
    public List<EntryResult> apply(List<Entry> next) {
        return apply(next, 0);
    }

    /// Like [#apply(List)], but entries before `firstAwaited` get empty results: no client waits
    /// for them.
    public List<EntryResult> apply(List<Entry> next, long firstAwaited) {
        awaitedFrom = firstAwaited;
        entries = next;
        contents = new GroupEntry[next.size()];
        for (int i = 0; i < contents.length; i++) {
            contents[i] = GroupEntry.in(next.get(i));
        }
        taken = 0;
        observed = 0;
        results = new ArrayList<>(next.size());
        return again();
    }

    /// Continues the last [#apply], which failed because there was no room.
    public List<EntryResult> again() {
        while (unfinished != null || taken < entries.size()) {
            Batch batch = unfinished == null ? nextBatch() : unfinished;
            unfinished = batch;
            collect(batch.run());
            unfinished = batch.isApplied() ? null : batch;
        }
        Arrays.fill(contents, null); // they hold copies of pieces and writes

        return results;
    }

    /// Shows the results of the last call to the observer, and keeps those that are awaited.
    private void collect(List<EntryResult> produced) {
        for (int next = 0; observed < taken; observed++) {
            Entry entry = entries.get(observed);
            boolean hasResult =
                    entry.kind() == Entry.Kind.COMMAND
                            || entry.kind() == Entry.Kind.SESSION_COMMAND;
            if (hasResult && next == produced.size()) {
                return;
            }
            EntryResult result = hasResult ? produced.get(next++) : null;
            if (entry.index() > appliedIndex) {
                observer.applied(entry, contents[observed], result);
            }
            if (result != null) {
                results.add(entry.index() < awaitedFrom ? DROPPED : result);
            }
        }
    }

    /// Collects the next entries for one call of the machine. A change of a vShard is a batch of
    /// its own, because the following entries depend on its result.
    private Batch nextBatch() {
        Batch batch = new Batch();
        for (int first = taken; taken < entries.size(); taken++) {
            Entry entry = entries.get(taken);
            boolean isAlone = entry.index() > appliedIndex && isAlone(entry, contents[taken]);
            if ((isAlone && taken > first) || mayRepeatStale(contents[taken], batch)) {
                return batch;
            }
            take(entry, contents[taken], batch);
            if (isAlone) {
                taken++;
                return batch;
            }
        }
        return batch;
    }

    /// Whether a write repeats one of the batch, which may turn out to be stale (rule E5).
    private boolean mayRepeatStale(@Nullable GroupEntry content, Batch batch) {
        return hasEffects
                && content instanceof GroupEntry.SessionWrite write
                && batch.slots.containsKey(write.key().identity());
    }

    private boolean isAlone(Entry entry, @Nullable GroupEntry content) {
        return switch (content) {
            case null -> entry.kind() == Entry.Kind.TICK && shards.unclean() != null;
            case GroupEntry.Move _,
                    GroupEntry.Acknowledge _,
                    GroupEntry.Check _,
                    GroupEntry.Malformed _ ->
                    true;
            case GroupEntry.SessionWrite _, GroupEntry.Transaction _ -> false;
        };
    }

    private void take(Entry entry, @Nullable GroupEntry content, Batch batch) {
        if (locks != null && entry.index() >= appliedIndex) {
            locks.next(entry);
        }
        if (entry.index() <= appliedIndex) {
            batch.alreadyApplied(entry);
            return;
        }
        forget.addAll(sessions.expire(entry.stampMicros()));
        switch (entry.kind()) {
            case COMMAND -> command(entry, batch);
            case SESSION_COMMAND -> sessionEntry(entry, Objects.requireNonNull(content), batch);
            case TICK -> tick(entry, batch);
            case NOOP, CONFIGURATION -> {}
        }
    }

    private void sessionEntry(Entry entry, GroupEntry content, Batch batch) {
        switch (content) {
            case GroupEntry.SessionWrite write
                    when write.key().equals(SessionKey.NONE) && write.share() != null ->
                    firstAttempt(entry, write, batch);
            case GroupEntry.SessionWrite write -> sessionCommand(entry, write, batch);
            case GroupEntry.Move(ShardChange change) -> shardChange(entry, change, batch);
            case GroupEntry.Transaction(TransactionEntry step) -> transaction(entry, step, batch);
            case GroupEntry.Acknowledge(Acknowledgement upTo) -> acknowledge(entry, upTo, batch);
            case GroupEntry.Check _ -> batch.answer(Bytes.EMPTY);
            case GroupEntry.Malformed unknown when unknown.isInternal() ->
                    throw new UnknownCommand("entry " + entry.index() + ": " + unknown.cause());
            case GroupEntry.Malformed malformed -> batch.refuse(Code.INVALID, malformed.cause());
        }
    }

    /// The machine stores the fence with an empty command, which is also a tick.
    private void acknowledge(Entry entry, Acknowledgement upTo, Batch batch) {
        if (shards.isPaused(entry.stampMicros())) {
            batch.result(EntryResult.Moved.PAUSED);
            return;
        }
        SessionKey fence = sessions.acknowledge(upTo, forget);
        if (upTo.equals(Acknowledgement.TICK)) {
            forget.addAll(shards.changed());
            batch.command(entry, Bytes.EMPTY, null);
        } else if (fence == null) {
            batch.answer(Bytes.EMPTY);
        } else {
            forget.addAll(shards.changed());
            sessions.begin(fence);
            batch.command(entry, Bytes.EMPTY, fence);
        }
    }

    private void transaction(Entry entry, TransactionEntry step, Batch batch) {
        if (locks == null) {
            throw new UnknownCommand(
                    "entry "
                            + entry.index()
                            + " is a step of a transaction, and the state machine is no"
                            + " TransactionalStateMachine");
        }
        batch.transaction(entry, locks.apply(entry, step, entry.index() >= awaitedFrom, forget));
    }

    private void command(Entry entry, Batch batch) {
        EntryResult refusal =
                refusal(
                        entry,
                        entry.payload(),
                        shards.isEmpty() ? null : shards.notWritable(vshardsOf(entry.payload())));
        if (refusal != null) {
            batch.result(refusal);
            return;
        }
        if (shards.hasMarks() && machine instanceof ShardedStateMachine sharded) {
            forget.addAll(shards.changed(sharded.vshardsOf(entry.payload())));
        }
        batch.command(entry, entry.payload(), null);
    }

    /// Why a command is not applied now; null if it is.
    ///
    /// @param elsewhere a vShard of the command that the group must not write
    private @Nullable EntryResult refusal(
            Entry entry, Bytes command, @Nullable VShardId elsewhere) {
        if (shards.isPaused(entry.stampMicros())) {
            return EntryResult.Moved.PAUSED;
        }
        if (elsewhere != null) {
            return EntryResult.Moved.of(elsewhere);
        }
        return locks == null ? null : locks.admit(command);
    }

    /// Passes on a tick, or uses it to remove data of a vShard that was given away.
    private void tick(Entry entry, Batch batch) {
        ShardRow unclean = shards.unclean();
        boolean cleansUp =
                switch (Tick.of(entry.payload())) {
                    case UNSPECIFIED ->
                            unclean != null
                                    && machine instanceof ShardedStateMachine asked
                                    && !asked.needsTick(entry.stampMicros());
                    case TIME -> false;
                    case CLEAN_UP -> true;
                };
        if (unclean == null || !cleansUp || !(machine instanceof ShardedStateMachine sharded)) {
            forget.addAll(shards.changed());
            batch.tick(entry, lacksOwner() ? markOwner(entry) : null);
        } else {
            batch.shard(entry, sharded.removing(unclean.vshard()), shards.remove(unclean));
        }
    }

    /// Replaces the identity, which a snapshot may have brought from another replica.
    private Bytes markOwner(Entry tick) {
        ownerMarks.forEach(old -> forget.add(old.name()));
        ownerMarks = List.of(new StateOwner.Mark(Objects.requireNonNull(owner), tick.index()));
        return ownerMarks.getFirst().name();
    }

    private void shardChange(Entry entry, ShardChange change, Batch batch) {
        if (!(machine instanceof ShardedStateMachine sharded)) {
            batch.answer(ShardAnswer.REFUSED.encode());
            return;
        }
        EntryResult refusal = locks == null ? null : locks.admit(change);
        if (refusal != null) {
            batch.result(refusal);
            return;
        }
        ShardTable.Decision decision = shards.decide(change, entry.index(), entry.stampMicros());
        if (decision.next() == null && decision.obsolete() == null) {
            batch.answer(decision.answer().encode());
            return;
        }
        movedIndex = entry.index();
        Bytes command =
                switch (decision.work()) {
                    case NONE -> {
                        if (change instanceof ShardChange.Resume) {
                            forget.addAll(sessions.remove(change.vshard(), LoadParts::isPart));
                        }
                        yield Bytes.EMPTY;
                    }
                    case LOAD -> {
                        ShardChange.Load load =
                                LoadParts.joined((ShardChange.Load) change, sessions, forget);
                        sessions.add(load.results());
                        yield sharded.loading(load.piece(), load.results());
                    }
                    case REMOVE -> {
                        boolean keepsResults = change instanceof ShardChange.Reload;
                        forget.addAll(
                                sessions.remove(
                                        change.vshard(),
                                        row -> !keepsResults || LoadParts.isPart(row)));
                        yield sharded.removing(change.vshard());
                    }
                };
        forget.addAll(decision.forget());
        if (!(change instanceof ShardChange.Mark)) {
            forget.addAll(shards.changed(List.of(change.vshard())));
        }
        batch.answer(decision.answer().encode());
        batch.shard(entry, command, decision);
    }

    private void sessionCommand(Entry entry, GroupEntry.SessionWrite write, Batch batch) {
        SessionKey key = write.key();
        long leftMicros = key.notAfterMicros() - entry.stampMicros();
        if (leftMicros < 0) {
            batch.refuse(
                    Code.EXPIRED,
                    "the write expired at log time %d and was not applied; log time is %d"
                            .formatted(key.notAfterMicros(), entry.stampMicros()));
        } else if (leftMicros > SessionTable.WINDOW_MICROS_MAX) {
            batch.refuse(
                    Code.INVALID,
                    "the write asks to keep its result for %d µs; the maximum is %d µs"
                            .formatted(leftMicros, SessionTable.WINDOW_MICROS_MAX));
        } else if (sessions.isReused(key)) {
            batch.result(
                    new EntryResult.Refused(
                            Code.INVALID,
                            CauseWords.KEY_REUSED + ": use a new key",
                            Cause.KEY_REUSED));
        } else if (sessions.contains(key)) {
            batch.repeat(key);
        } else if (sessions.isAcknowledged(key)) {
            batch.refuse(
                    Code.EXPIRED,
                    "the client has acknowledged this write, so this copy was not applied");
        } else {
            firstAttempt(entry, write, batch);
        }
    }

    /// Applies a write that has no kept result, if the group has all its vShards (rule H1).
    private void firstAttempt(Entry entry, GroupEntry.SessionWrite write, Batch batch) {
        SessionKey key = write.key();
        Bytes command = write.command();
        FirstShare share = write.share();
        boolean isPlain = share != null && key.equals(SessionKey.NONE);
        List<VShardId> routed = isPlain ? List.of() : routedVShards(key, command);
        List<VShardId> named = share == null ? List.of() : vshardsOf(command);
        VShardId absent = share == null ? null : shards.notWritable(named, share::includes);
        EntryResult refusal =
                absent == null
                        ? refusal(entry, command, shards.notWritable(routed))
                        : EntryResult.Moved.ofCommand(absent);
        if (refusal != null) {
            batch.result(refusal);
            return;
        }
        if (shards.hasMarks()) {
            forget.addAll(shards.changed(routed));
            forget.addAll(shards.changed(named));
        }
        if (!isPlain) {
            sessions.begin(key);
        }
        batch.command(entry, command, isPlain ? null : key);
    }

    /// An effect over several slots names the vShard of its key, and others (rule G4).
    private List<VShardId> routedVShards(SessionKey key, Bytes command) {
        int vshard = key.vShard();
        boolean namesOthers = hasEffects && EffectCommands.hasSeveralSlots(command);
        if (vshard >= 0 && vshard < VShardId.COUNT && !namesOthers) {
            return List.of(new VShardId(vshard));
        }
        return vshardsOf(command);
    }

    private List<VShardId> vshardsOf(Bytes command) {
        return machine instanceof ShardedStateMachine sharded
                ? sharded.vshardsOf(command)
                : List.of();
    }

    /// Commands for the machine, and the source of each entry's result.
    private final class Batch {
        /// The source of an entry's result: the machine's `slot`-th result, or `known` if that is
        /// not null.
        ///
        /// @param first the write under which the result is kept, if this is its first attempt
        /// @param again the repeated write
        private record Source(
                int slot,
                @Nullable SessionKey first,
                @Nullable SessionKey again,
                @Nullable Supplier<EntryResult> known) {}

        private final List<Command> commands = new ArrayList<>();
        private final List<Source> sources = new ArrayList<>();
        private final Map<SessionKey, Integer> slots = new HashMap<>();
        private ShardTable.@Nullable Decision decision;

        /// Results of the applied commands, by slot.
        private final List<Bytes> answers = new ArrayList<>();

        /// Number of sources whose results were returned.
        private int returned;

        /// Adds an entry that was applied before the machine was opened: its client does not wait
        /// any more.
        void alreadyApplied(Entry entry) {
            boolean hasResult =
                    entry.kind() == Entry.Kind.COMMAND
                            || entry.kind() == Entry.Kind.SESSION_COMMAND;
            if (hasResult) {
                answer(Bytes.EMPTY);
            }
        }

        void command(Entry entry, Bytes command, @Nullable SessionKey key) {
            sources.add(new Source(commands.size(), key, null, null));
            if (key != null) {
                slots.put(key.identity(), commands.size());
            }
            add(entry, command, key == null ? null : key.encode());
        }

        void tick(Entry entry, @Nullable Bytes rememberAs) {
            add(entry, Bytes.EMPTY, rememberAs);
        }

        /// Adds the only command of this batch, which changes the owner or the data of a vShard.
        void shard(Entry entry, Bytes command, ShardTable.Decision decided) {
            decision = decided;
            add(entry, command, decided.remember());
        }

        void answer(Bytes result) {
            result(new EntryResult.Value(result));
        }

        void transaction(Entry entry, MachineLocks.Effect effect) {
            if (effect.command() != null) {
                add(entry, effect.command(), null);
            }
            sources.add(new Source(commands.size() - 1, null, null, effect.result()));
        }

        void result(EntryResult known) {
            sources.add(new Source(-1, null, null, () -> known));
        }

        private void add(Entry entry, Bytes command, @Nullable Bytes name) {
            commands.add(new Command(entry.index(), entry.stampMicros(), command, name, forget));
            if (!forget.isEmpty()) {
                forget = new ArrayList<>();
            }
        }

        void repeat(SessionKey key) {
            Bytes first = sessions.result(key);
            Integer slot = slots.get(key.identity());
            if (first != null) {
                result(new EntryResult.Repeated(first));
            } else if (slot != null) {
                sources.add(new Source(slot, null, key, null));
            } else {
                throw new IllegalStateException("the first result of " + key + " is missing");
            }
        }

        void refuse(Code code, String sentence) {
            result(new EntryResult.Refused(code, sentence, Cause.OTHER));
        }

        boolean isApplied() {
            return answers.size() == commands.size();
        }

        /// Calls the machine once, and returns the results of the entries that this has completed.
        List<EntryResult> run() {
            if (!isApplied()) {
                answers.addAll(applyFirst(commands.subList(answers.size(), commands.size())));
            }
            if (decision != null) {
                shards.applied(decision, answers.getFirst());
            }
            List<EntryResult> completed = new ArrayList<>();
            while (returned < sources.size() && sources.get(returned).slot() < answers.size()) {
                completed.add(resultOf(sources.get(returned++)));
            }
            return completed;
        }

        private List<Bytes> applyFirst(List<Command> rest) {
            List<Bytes> first = machine.applyFirst(rest, RESULT_BYTES_MAX);
            if (first.isEmpty() || first.size() > rest.size()) {
                throw new IllegalStateException(
                        "applyFirst returned %d results for %d commands"
                                .formatted(first.size(), rest.size()));
            }
            for (int i = 0; i < first.size(); i++) {
                if ((@Nullable Object) first.get(i) == null) {
                    throw new IllegalStateException(
                            "the state machine returned null as the result of entry "
                                    + rest.get(i).index());
                }
            }
            return first;
        }

        private EntryResult resultOf(Source source) {
            if (source.known() != null) {
                return source.known().get();
            }
            Bytes result = answers.get(source.slot());
            if (EffectCommands.isStale(result)) {
                if (source.first() != null) {
                    sessions.cancel(source.first());
                }
                return new EntryResult.Stale();
            }
            if (source.again() != null) {
                return new EntryResult.Repeated(result);
            }
            if (source.first() != null) {
                sessions.finish(source.first(), result);
            } else {
                // only session writes are repeated
                answers.set(source.slot(), Bytes.EMPTY);
            }
            return new EntryResult.Value(result);
        }
    }
}
