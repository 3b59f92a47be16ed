package dev.quorate.internal.session;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.TransactionStep;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.Grant;
import dev.quorate.internal.transaction.GrantWrites;
import dev.quorate.internal.transaction.LockEvent;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.internal.transaction.TransactionAnswer;
import dev.quorate.internal.transaction.TransactionAnswer.Verdict;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.transaction.TransactionEntry.Abort;
import dev.quorate.internal.transaction.TransactionEntry.Close;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.internal.transaction.TransactionEntry.Stage;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies one [TransactionEntry] to the tables of a group, and collects what its state machine
/// must do. All safety of transactions on the groups' side is here (rules R26 to R29, R32).
final class TransactionRules {
    private final LockTable locks;
    private final SessionTable sessions;
    private final ShardTable shards;
    private final Entry entry;
    private final List<LockEvent> events;
    private final List<Bytes> forget;
    private final List<Bytes> writes = new ArrayList<>();
    private final List<Remembered> keep = new ArrayList<>();
    private SlotSet locked = SlotSet.NONE;
    private SlotSet unlocked = SlotSet.NONE;
    private SlotSet released = SlotSet.NONE;
    private long timeMicros;
    private boolean hasEffect;

    /// @param events receives the changes of the locks
    /// @param forget receives the names of rows that the machine need not keep any more
    TransactionRules(
            LockTable locks,
            SessionTable sessions,
            ShardTable shards,
            Entry entry,
            List<LockEvent> events,
            List<Bytes> forget) {
        this.locks = locks;
        this.sessions = sessions;
        this.shards = shards;
        this.entry = entry;
        this.events = events;
        this.forget = forget;
        timeMicros = entry.stampMicros();
    }

    /// Why a step of a move or backup must wait for transactions; null if it need not.
    static @Nullable EntryResult holdsBack(LockTable locks, ShardTable shards, ShardChange change) {
        ShardChange step = change.step();
        if (step instanceof ShardChange.Pause pause) {
            boolean wouldTear =
                    pause.untilMicros() > 0
                            && locks.grants().stream().anyMatch(grant -> grant.attempt().writes());
            return wouldTear ? new EntryResult.Value(ShardAnswer.LATER.encode()) : null;
        }
        // a plain hand-over follows a freeze, under which there are no transactions
        boolean takesAway =
                step instanceof ShardChange.Freeze
                        || step instanceof ShardChange.HandOverUnchanged
                        || (step instanceof ShardChange.Restore restore && shards.closes(restore));
        SlotSet slots = SlotSet.ofVShards(List.of(step.vshard()));
        boolean isInUse = !locks.holders(slots).isEmpty() || locks.isHome(step.vshard());
        return takesAway && isInUse ? new EntryResult.Locked(slots) : null;
    }

    EntryResult apply(TransactionEntry step) {
        return switch (step) {
            case Lock lock -> lock(lock);
            case Stage stage -> answer(stage(stage));
            case Commit commit -> atHome(commit.attempt(), () -> commit(commit));
            case Finish finish -> answer(finish(finish));
            case Close close -> answer(close(close));
            case Abort(Attempt attempt) -> atHome(attempt, () -> abort(attempt));
        };
    }

    /// What the machine must do; null for nothing.
    @Nullable TransactionStep step() {
        return hasEffect ? new TransactionStep(writes, timeMicros, keep, locked, unlocked) : null;
    }

    /// The slots in which grants have ended.
    SlotSet released() {
        return released;
    }

    /// A step names no slot for a grant on keys: the machine follows its row (rule L2).
    private static SlotSet wholeSlotsOf(Grant grant) {
        return grant.locks().isWhole() ? grant.slots() : SlotSet.NONE;
    }

    private static EntryResult answer(Verdict verdict) {
        return new EntryResult.Value(TransactionAnswer.of(verdict).encode());
    }

    private void change(LockEvent event) {
        locks.apply(event);
        events.add(event);
        hasEffect = true;
    }

    private EntryResult lock(Lock lock) {
        if (locks.grantedTo(lock) != null) {
            return answer(Verdict.DONE);
        }
        VShardId elsewhere = shards.notWritable(lock.slots().vshards());
        if (elsewhere != null) {
            return EntryResult.Moved.of(elsewhere);
        }
        if (shards.isPaused(entry.stampMicros())) {
            return EntryResult.Moved.PAUSED;
        }
        if (!locks.holders(lock.locks()).isEmpty()) {
            return new EntryResult.Locked(lock.slots());
        }
        Grant grant =
                new Grant(
                        entry.index(),
                        entry.stampMicros(),
                        lock.attempt(),
                        lock.number(),
                        lock.locks());
        change(new LockEvent.Granted(grant));
        keep.add(LockRows.of(grant));
        locked = wholeSlotsOf(grant);
        return answer(Verdict.DONE);
    }

    private Verdict stage(Stage stage) {
        Grant grant = locks.find(stage.grant());
        if (grant == null || stage.number() > locks.stagesOf(grant).size() + 1) {
            return Verdict.LOST;
        }
        if (stage.number() > locks.stagesOf(grant).size()) {
            Stage kept =
                    new Stage(
                            stage.grant(),
                            stage.number(),
                            Bytes.EMPTY,
                            stage.cleanUp(),
                            stage.part());
            change(new LockEvent.Staged(kept));
            keep.add(new Remembered(LockRows.nameOf(kept), kept.encode()));
            write(stage.ahead());
        }
        return Verdict.DONE;
    }

    private void write(Bytes command) {
        if (!command.isEmpty()) {
            writes.add(command);
        }
    }

    private Verdict finish(Finish finish) {
        Grant grant = locks.find(finish.grant());
        if (grant == null) {
            return Verdict.LOST;
        }
        List<Stage> stages = locks.stagesOf(grant);
        GrantWrites committed =
                GrantWrites.decode(
                        finish.timeMicros() == 0 || !finish.isCompleteWith(stages.size())
                                ? Bytes.EMPTY
                                : joined(stages, finish.writes()));
        if (committed.commands().isEmpty()) {
            stages.forEach(stage -> write(stage.cleanUp()));
        }
        timeMicros = finish.timeMicros() == 0 ? timeMicros : finish.timeMicros();
        writes.addAll(committed.commands());
        keep.addAll(committed.results());
        sessions.add(committed.results());
        stages.forEach(stage -> forget.add(LockRows.nameOf(stage)));
        forget.add(LockRows.nameOf(grant));
        if (shards.hasMarks()) {
            forget.addAll(shards.changed(grant.slots().vshards()));
        }
        unlocked = unlocked.union(wholeSlotsOf(grant));
        released = released.union(grant.slots());
        change(new LockEvent.Ended(grant));
        return Verdict.DONE;
    }

    private static Bytes joined(List<Stage> stages, Bytes end) {
        if (stages.isEmpty()) {
            return end;
        }
        ByteBuffer whole =
                ByteBuffer.allocate(
                        stages.stream().mapToInt(stage -> stage.part().length()).sum()
                                + end.length());
        stages.forEach(stage -> stage.part().writeTo(whole));
        end.writeTo(whole);
        return Bytes.wrap(whole.array());
    }

    /// A home that a restore has closed still decides: the restore waits for the locks of other
    /// vShards.
    private EntryResult atHome(Attempt attempt, Supplier<Verdict> decision) {
        return shards.notWritable(List.of(attempt.home())) == null
                        || shards.isClosedByRestore(attempt.home())
                ? answer(decision.get())
                : EntryResult.Moved.of(attempt.home());
    }

    private Verdict commit(Commit commit) {
        Attempt attempt = commit.attempt();
        if (locks.openCommit(attempt.id()) != null) {
            return Verdict.COMMITTED;
        }
        if (entry.stampMicros() > attempt.limitMicros()) {
            return Verdict.OVER;
        }
        Bytes decision = sessions.result(SessionKey.ofDecision(attempt));
        if (decision != null) {
            return TransactionAnswer.decode(decision).verdict();
        }
        List<Finish> others = new ArrayList<>();
        for (Finish part : commit.parts()) {
            if (finish(part) == Verdict.LOST) {
                others.add(part);
            }
        }
        if (others.size() == commit.parts().size()) {
            return Verdict
                    .OVER; // a restore or a recovery has removed the home's grant or its decision
        }
        decide(attempt, Verdict.COMMITTED);
        if (!others.isEmpty()) {
            Commit open = new Commit(attempt, commit.timeMicros(), others);
            change(new LockEvent.Opened(open));
            keep.add(new Remembered(LockRows.nameOf(open), open.encode()));
        }
        return Verdict.COMMITTED;
    }

    private Verdict abort(Attempt attempt) {
        boolean isOpen = locks.openCommit(attempt.id()) != null;
        if (entry.stampMicros() <= attempt.limitMicros()
                && !sessions.contains(SessionKey.ofDecision(attempt))) {
            decide(attempt, Verdict.ABORTED);
        }
        return isOpen ? Verdict.COMMITTED : Verdict.OVER;
    }

    /// The decision is kept like the result of a session write, and so moves with the home.
    private void decide(Attempt attempt, Verdict verdict) {
        Remembered row =
                new Remembered(
                        SessionKey.ofDecision(attempt).encode(),
                        TransactionAnswer.of(verdict).encode());
        sessions.add(List.of(row));
        keep.add(row);
        forget.addAll(shards.changed(List.of(attempt.home())));
        hasEffect = true;
    }

    private Verdict close(Close close) {
        for (long attempt : close.attempts()) {
            Commit open = locks.openCommit(attempt);
            if (open != null) {
                forget.add(LockRows.nameOf(open));
                change(new LockEvent.Closed(attempt));
            }
        }
        return Verdict.DONE;
    }
}
