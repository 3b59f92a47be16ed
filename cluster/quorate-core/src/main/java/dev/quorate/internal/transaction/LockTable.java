package dev.quorate.internal.transaction;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.internal.transaction.TransactionEntry.Stage;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The grants, staged writes and open commits of one group. Depends only on its log. Not
/// thread-safe.
public final class LockTable {
    private static final int PART_BYTES = 128;

    private final TreeMap<Long, Grant> grants = new TreeMap<>();
    private final LockIndex<Grant> byLock = new LockIndex<>(Grant::locks);
    private final TreeMap<Long, List<Stage>> stages = new TreeMap<>();
    private final TreeMap<Long, Commit> open = new TreeMap<>();
    private long keptBytes;

    /// Creates the table from the rows that a state machine keeps; ignores those of other kinds.
    public LockTable(List<Remembered> kept) {
        kept.stream()
                .filter(row -> LockRows.isOne(row.name()))
                .sorted(Comparator.comparing(Remembered::name, Bytes::compareUnsigned))
                .forEachOrdered(row -> apply(LockRows.decode(row)));
    }

    /// Changes the table.
    public void apply(LockEvent event) {
        switch (event) {
            case LockEvent.Granted(Grant grant) -> {
                grants.put(grant.index(), grant);
                byLock.add(grant);
            }
            case LockEvent.Staged(Stage stage) -> {
                stages.computeIfAbsent(stage.grant().index(), _ -> new ArrayList<>()).add(stage);
                keptBytes += stage.part().length();
            }
            case LockEvent.Ended(Grant grant) -> {
                for (Stage stage : stagesOf(grant)) {
                    keptBytes -= stage.part().length();
                }
                stages.remove(grant.index());
                grants.remove(grant.index());
                byLock.remove(grant);
            }
            case LockEvent.Opened(Commit commit) -> {
                open.put(commit.attempt().id(), commit);
                keptBytes += bytes(commit);
            }
            case LockEvent.Closed(long attempt) -> {
                Commit commit = open.remove(attempt);
                keptBytes -= commit == null ? 0 : bytes(commit);
            }
        }
    }

    private static long bytes(Commit commit) {
        long bytes = 0;
        for (Finish part : commit.parts()) {
            bytes += PART_BYTES + part.writes().length();
        }
        return bytes;
    }

    /// The events that make an empty table equal to this one.
    public List<LockEvent> asEvents() {
        List<LockEvent> events = new ArrayList<>();
        grants.values().forEach(grant -> events.add(new LockEvent.Granted(grant)));
        stages.values()
                .forEach(all -> all.forEach(stage -> events.add(new LockEvent.Staged(stage))));
        open.values().forEach(commit -> events.add(new LockEvent.Opened(commit)));
        return events;
    }

    /// Whether there is neither a grant nor an open commit.
    public boolean isEmpty() {
        return grants.isEmpty() && open.isEmpty();
    }

    /// All grants, oldest first.
    public Collection<Grant> grants() {
        return grants.values();
    }

    /// A grant; null if it is not held here.
    public @Nullable Grant find(GrantId id) {
        Grant grant = grants.get(id.index());
        // the index alone may be that of another group's log
        return grant != null
                        && grant.attempt().id() == id.attempt()
                        && grant.number() == id.number()
                ? grant
                : null;
    }

    /// The grant of an earlier copy of this request; null for none.
    public @Nullable Grant grantedTo(Lock lock) {
        for (Grant grant : holders(lock.locks().first())) {
            if (grant.attempt().id() == lock.attempt().id() && grant.number() == lock.number()) {
                return grant;
            }
        }
        return null;
    }

    /// The grants that conflict with these locks, perhaps repeatedly.
    public List<Grant> holders(LockSet locks) {
        return byLock.holders(locks);
    }

    /// The grants on anything in these slots, perhaps repeatedly.
    public List<Grant> holders(SlotSet slots) {
        return byLock.holders(slots);
    }

    /// What is stored under a grant, in order.
    public List<Stage> stagesOf(Grant grant) {
        return stages.getOrDefault(grant.index(), List.of());
    }

    /// All open commits, with the parts of other groups.
    public Collection<Commit> openCommits() {
        return open.values();
    }

    /// The open commit of an attempt; null for none.
    public @Nullable Commit openCommit(long attempt) {
        return open.get(attempt);
    }

    /// Whether a vShard is the home of an open commit.
    public boolean isHome(VShardId vshard) {
        return open.values().stream().anyMatch(commit -> commit.attempt().home().equals(vshard));
    }

    /// Size of the open commits and staged writes.
    public long keptBytes() {
        return keptBytes;
    }
}
