package dev.quorate.internal.transaction;

import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Holds requests back on a leader until their slots or keys are free as of the end of its log, so
/// that they are appended directly behind the releasing entry. Writes to one slot go first; the
/// others go by age, and none overtakes an older one with which it conflicts. The exception is a
/// wide reader, such as a snapshot, while it waits for a long transaction (ADR 45).
///
/// It serves only progress: locks are checked again at apply (rule R26). One instance per term.
///
/// @param <T> requests, compared by identity
public final class LockGate<T> {
    /// A wide reader holds back later requests while the grants that block it are younger than
    /// this.
    static final long RESERVE_NANOS_MIN = 250_000_000;

    /// The limit grows with the reader's wait up to this, which is below the default deadline of
    /// writers.
    private static final long RESERVE_NANOS_MAX = 3_000_000_000L;

    /// After a read grant that has lasted this long, wide readers leave as much time to the others.
    private static final long GAP_NANOS = 500_000_000;

    private static final int READERS_MAX = 256;

    /// What a request waits for.
    ///
    /// @param lock the request, if it asks for a grant
    /// @param moving the vShard, if the request freezes it or gives it away: it also waits for open
    ///   commits (rule R32)
    public record Need(SlotSet slots, Age age, @Nullable Lock lock, @Nullable VShardId moving) {
        /// Only a request for a grant can do with less than whole slots.
        public LockSet locks() {
            return lock == null ? LockSet.of(slots) : lock.locks();
        }

        boolean goesFirst() {
            return lock == null && slots.size() == 1;
        }

        boolean wounds(Grant grant) {
            return !goesFirst() && age.compareTo(grant.attempt().age()) <= 0;
        }

        boolean isWideRead() {
            return lock != null && LockGate.isWideRead(lock.attempt(), slots);
        }
    }

    /// Receives the decisions of [#admit].
    public interface Listener<T> {
        /// Appends a request, and calls [LockGate#appended] if it is a step of a transaction.
        void append(T request);

        /// A request waits for this grant.
        ///
        /// @param shouldYield whether the holder is not older than the request
        void blocks(Grant grant, boolean shouldYield);

        /// When this leader first saw a grant.
        long sinceNanos(Grant grant);

        /// The slots of writes that have passed the gate, but are appended only after their
        /// handlers have run. Transactions would otherwise starve them (rule E7).
        default SlotSet reserved() {
            return SlotSet.NONE;
        }
    }

    private record Waiter<T>(T request, Need need, long arrival, long sinceNanos) {}

    private record Appended(long index, TransactionEntry entry) {}

    private final LockTable table;

    // entries that are not applied yet, the grants that they will create, and those that they will
    // end
    private final ArrayDeque<Appended> unapplied = new ArrayDeque<>();
    private final LockIndex<Lock> locking = new LockIndex<>(Lock::locks);
    private final Set<Long> ending = new HashSet<>();

    private final Map<T, Waiter<T>> waiters = new LinkedHashMap<>();
    private final TreeMap<Integer, Set<T>> writes = new TreeMap<>();
    private final TreeSet<Waiter<T>> byAge =
            new TreeSet<>(
                    Comparator.<Waiter<T>, Age>comparing(waiter -> waiter.need().age())
                            .thenComparingLong(Waiter::arrival));
    private long arrivals;

    // the attempt with the last long read grant, which may still complete its locks
    private @Nullable Attempt gapCause;
    private long gapEndNanos;

    // when wide readers first arrived; they keep their age over retries
    private final LinkedHashMap<Age, Long> readers = new LinkedHashMap<>();

    /// Creates a gate before a table of applied locks.
    public LockGate(LockTable table) {
        this.table = table;
    }

    /// Queues a request for the next [#admit].
    public void enter(T request, Need need, long nowNanos) {
        Waiter<T> waiter = new Waiter<>(request, need, arrivals++, nowNanos);
        waiters.put(request, waiter);
        if (need.isWideRead()) {
            readers.putLast(need.age(), readers.getOrDefault(need.age(), nowNanos));
            if (readers.size() > READERS_MAX) {
                readers.pollFirstEntry();
            }
        }
        if (need.goesFirst()) {
            writes.computeIfAbsent(need.slots().first(), _ -> new LinkedHashSet<>()).add(request);
        } else {
            byAge.add(waiter);
        }
    }

    /// Removes a request, if it waits.
    public void leave(T request) {
        Waiter<T> waiter = waiters.remove(request);
        if (waiter != null && !byAge.remove(waiter)) {
            writes.computeIfPresent(
                    waiter.need().slots().first(),
                    (_, queue) -> queue.remove(request) && queue.isEmpty() ? null : queue);
        }
    }

    /// The waiting requests, in the order of their arrival.
    public Set<T> waiting() {
        return waiters.keySet();
    }

    /// Whether a step of a move waits.
    public boolean holdsBackMove() {
        return byAge.stream().anyMatch(waiter -> waiter.need().moving() != null);
    }

    /// A step of a transaction is now the last entry of the log.
    public void appended(long index, TransactionEntry entry) {
        unapplied.add(new Appended(index, entry));
        if (entry instanceof Lock lock) {
            locking.add(lock);
        }
        for (Finish part : partsOf(entry)) {
            if (table.find(part.grant()) != null) {
                ending.add(part.grant().index());
            }
        }
    }

    /// The table includes the entries up to this index.
    ///
    /// @return whether steps of transactions were among the new ones
    public boolean applied(long index) {
        int before = unapplied.size();
        while (!unapplied.isEmpty() && unapplied.getFirst().index() <= index) {
            TransactionEntry entry = unapplied.removeFirst().entry();
            if (entry instanceof Lock lock) {
                locking.remove(lock);
            }
            partsOf(entry).forEach(part -> ending.remove(part.grant().index()));
        }
        return unapplied.size() < before;
    }

    private static List<Finish> partsOf(TransactionEntry entry) {
        if (entry instanceof Commit commit) {
            return commit.parts();
        }
        return entry instanceof Finish finish ? List.of(finish) : List.of();
    }

    /// Appends the requests that need not wait any more.
    public void admit(Listener<T> listener, long nowNanos) {
        for (Set<T> queue : List.copyOf(writes.values())) {
            Need need = Objects.requireNonNull(waiters.get(queue.iterator().next())).need();
            if (isFree(need, need.locks(), listener)) {
                List.copyOf(queue).forEach(request -> pass(request, listener));
            }
        }
        SlotSet written = SlotSet.of(writes.keySet().stream().mapToInt(slot -> slot).toArray());
        WantedLocks wanted = new WantedLocks();
        SlotSet reserved = listener.reserved();
        for (Waiter<T> waiter : List.copyOf(byAge)) {
            Need need = waiter.need();
            boolean isRepeated = need.lock() != null && table.grantedTo(need.lock()) != null;
            boolean isInGap = isInGap(need, listener, nowNanos);
            if (need.isWideRead()
                    && !isRepeated
                    && (isInGap || givesWay(waiter, listener, nowNanos))) {
                waitAside(need, listener, nowNanos);
            } else if (isRepeated
                    || (isFree(need, awaited(need, written), listener)
                            && !wanted.conflicts(need.locks())
                            && !need.slots().intersects(reserved))) {
                pass(waiter.request(), listener);
            } else {
                wanted.add(need.locks());
            }
        }
    }

    /// A reader that lets others pass wounds only holders that may be stuck. Others would get their
    /// slots back at once, and be wounded again without end.
    private void waitAside(Need need, Listener<T> listener, long nowNanos) {
        for (Grant grant : table.holders(need.locks())) {
            if (!ending.contains(grant.index())
                    && nowNanos - listener.sinceNanos(grant) >= RESERVE_NANOS_MIN) {
                listener.blocks(grant, need.wounds(grant));
            }
        }
    }

    /// Without a gap, a writer would wait for the slow snapshots of several nodes in a row.
    private boolean isInGap(Need need, Listener<T> listener, long nowNanos) {
        for (Grant grant : table.holders(need.locks())) {
            if (isWideRead(grant.attempt(), grant.slots())
                    && nowNanos - listener.sinceNanos(grant) >= GAP_NANOS) {
                gapEndNanos = nowNanos + GAP_NANOS;
                gapCause = grant.attempt();
            }
        }
        return gapCause != null
                && need.lock() != null
                && need.lock().attempt().id() != gapCause.id()
                && nowNanos - gapEndNanos < 0;
    }

    private static boolean isWideRead(Attempt attempt, SlotSet slots) {
        return !attempt.writes() && slots.size() >= KeySlot.PER_VSHARD;
    }

    /// Whether later requests may overtake a wide reader. Those that have overtaken it get more
    /// time than earlier holders, so that a stream of overlapping transactions does not starve it.
    private boolean givesWay(Waiter<T> waiter, Listener<T> listener, long nowNanos) {
        Need need = waiter.need();

        long waitedNanos = nowNanos - readers.getOrDefault(need.age(), waiter.sinceNanos());
        long limitNanos = Math.clamp(waitedNanos, RESERVE_NANOS_MIN, RESERVE_NANOS_MAX);
        return table.holders(need.locks()).stream()
                .anyMatch(grant ->
                        !ending.contains(grant.index())
                                && nowNanos - listener.sinceNanos(grant) > limitNanos);
    }

    private void pass(T request, Listener<T> listener) {
        leave(request);
        listener.append(request);
    }

    /// No new grant enters a slot for which a write waits, or overlapping grants would starve it
    /// (rule L4). A request behind the write thus waits for all holders of that slot, and must
    /// wound them as if it needed their keys.
    private static LockSet awaited(Need need, SlotSet written) {
        return need.locks().isWhole() || !need.slots().intersects(written)
                ? need.locks()
                : LockSet.of(need.slots().intersection(written));
    }

    private boolean isFree(Need need, LockSet locks, Listener<T> listener) {
        boolean isFree = locking.holders(locks).isEmpty();
        for (Grant grant : table.holders(locks)) {
            if (!ending.contains(grant.index())) {
                isFree = false;
                listener.blocks(grant, need.wounds(grant));
            }
        }
        return isFree && (need.moving() == null || !isHome(need.moving()));
    }

    private boolean isHome(VShardId vshard) {
        return table.isHome(vshard)
                || unapplied.stream()
                        .anyMatch(next ->
                                next.entry() instanceof Commit commit
                                        && commit.attempt().home().equals(vshard));
    }

    /// The requests that have waited longest.
    public List<TransactionStatus.Waiter> describe(long nowNanos) {
        return waiters.values().stream()
                .limit(TransactionStatus.LISTED_MAX)
                .map(waiter ->
                        new TransactionStatus.Waiter(
                                waiter.need().slots(),
                                waiter.need().lock() == null
                                        ? null
                                        : waiter.need().lock().attempt(),
                                waiter.need().moving() != null,
                                nowNanos - waiter.sinceNanos()))
                .toList();
    }
}
