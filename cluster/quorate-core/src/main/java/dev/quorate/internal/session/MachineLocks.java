package dev.quorate.internal.session;

import dev.quorate.api.NotYet;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.internal.transaction.Grant;
import dev.quorate.internal.transaction.GrantId;
import dev.quorate.internal.transaction.KeyedQueries;
import dev.quorate.internal.transaction.LockEvent;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.transaction.SlotQuery.Observation;
import dev.quorate.internal.transaction.TransactionAnswer;
import dev.quorate.internal.transaction.TransactionAnswer.Verdict;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The locks of one open state machine: which commands and queries they hold back (rules R26, R30),
/// and the reads of transactions. One lane owns it.
public final class MachineLocks {
    /// Size of the replies after which an answer leaves the remaining queries out.
    private static final int VALUE_BYTES_MAX = 1 << 20;

    /// Log time after the last observation for which writes are tracked.
    private static final long OBSERVED_MICROS = 5_000_000;

    private final TransactionalStateMachine machine;
    private final SessionTable sessions;
    private final ShardTable shards;
    private final LockTable table;
    private List<LockEvent> events = new ArrayList<>();

    // for each observed slot an index since which it is unwritten; not replicated
    private final Map<Integer, Long> unwrittenSince = new HashMap<>();
    private long observedMicros;

    // the last entry that the tables include; 0 while that is unknown
    private long index;
    private long stampMicros;

    MachineLocks(
            TransactionalStateMachine machine,
            List<StateMachine.Remembered> kept,
            SessionTable sessions,
            ShardTable shards) {
        this.machine = machine;
        this.sessions = sessions;
        this.shards = shards;
        table = new LockTable(kept);
    }

    /// The grants and open commits.
    public LockTable table() {
        return table;
    }

    /// The changes of the table since the last call.
    public List<LockEvent> takeEvents() {
        if (events.isEmpty()) {
            return List.of();
        }
        List<LockEvent> taken = events;
        events = new ArrayList<>();
        return taken;
    }

    /// Whether the table has changes that [#takeEvents] has not returned: the machine may not have
    /// applied them yet.
    public boolean hasEvents() {
        return !events.isEmpty();
    }

    // ---- entries ----

    /// The next entry is applied.
    void next(Entry entry) {
        index = entry.index();
        stampMicros = entry.stampMicros();
        if (!unwrittenSince.isEmpty() && stampMicros - observedMicros > OBSERVED_MICROS) {
            unwrittenSince.clear();
        }
    }

    /// Why a command must wait; null if it is applied now.
    @Nullable EntryResult admit(Bytes command) {
        if (table.grants().isEmpty() && unwrittenSince.isEmpty()) {
            return null;
        }
        SlotSet slots = machine.slotsOf(command);
        if (!table.holders(slots).isEmpty()) {
            return new EntryResult.Locked(slots);
        }
        written(slots);
        return null;
    }

    /// Why a step of a move must wait; null if it is applied now.
    @Nullable EntryResult admit(ShardChange change) {
        written(SlotSet.ofVShards(List.of(change.vshard())));
        return table.isEmpty() ? null : TransactionRules.holdsBack(table, shards, change);
    }

    private void written(SlotSet slots) {
        if (!unwrittenSince.isEmpty()) {
            for (int slot : slots.toArray()) {
                unwrittenSince.remove(slot);
            }
        }
    }

    /// The effect of a step of a transaction.
    ///
    /// @param command for the machine; null for none
    /// @param result to be called when the machine has applied the command and all earlier ones
    record Effect(@Nullable Bytes command, Supplier<EntryResult> result) {}

    /// Applies a step of a transaction to the tables.
    ///
    /// @param isAwaited whether a request of this node may wait for the result
    Effect apply(Entry entry, TransactionEntry decoded, boolean isAwaited, List<Bytes> forget) {
        TransactionRules rules =
                new TransactionRules(table, sessions, shards, entry, events, forget);
        EntryResult result = rules.apply(decoded);
        TransactionStep step = rules.step();
        if (step != null && !step.writes().isEmpty()) {
            written(rules.released());
        }
        Bytes command = step == null ? null : machine.transacting(step);
        if (isAwaited && decoded instanceof Lock lock && result instanceof EntryResult.Value) {
            Grant grant = Objects.requireNonNull(table.grantedTo(lock));
            return new Effect(
                    command, () -> new EntryResult.Value(firstValues(lock, grant).encode()));
        }
        return new Effect(command, () -> result);
    }

    private TransactionAnswer firstValues(Lock lock, Grant grant) {
        try {
            return underGrant(
                    grant, grant.equals(table.grantedTo(lock)) ? lock.queries() : List.of());
        } catch (Throwable _) {
            // the coordinator asks again, and then gets the error
            return underGrant(grant, List.of());
        }
    }

    // ---- queries ----

    /// Whether a query must wait for a transaction, which may have committed at its home.
    ///
    /// @param foundIndex the last applied entry when the query arrived
    /// @param closedMicros log time up to which the answer must include all writes (rule R33)
    public boolean holdsBack(Bytes query, long foundIndex, long closedMicros) {
        if (table.grants().isEmpty() || closedMicros == 0) {
            return false;
        }
        LockSet read = locksOf(query);
        boolean isScan = read.isWhole() && read.slots().isWholeVShards();
        for (Grant grant : table.holders(read)) {
            // nothing that the query reads has changed or expired since such a grant began
            boolean coversIt = read.slots().size() == 1 && grant.locks().covers(read);
            boolean waits =
                    (isScan || coversIt)
                            ? grant.attempt().writes() && grant.index() <= foundIndex
                            : grant.attempt().writes() || !grant.locks().isWhole();
            if (waits && grant.stampMicros() <= closedMicros) {
                return true;
            }
        }
        return false;
    }

    /// The slot of a query that is held back, if it has only one, and keys in it were locked after
    /// the query had arrived. Overlapping grants could starve it.
    public OptionalInt crowdedSlotOf(Bytes query, long foundIndex) {
        LockSet read = locksOf(query);
        return read.slots().size() == 1
                        && table.holders(read).stream()
                                .anyMatch(grant ->
                                        grant.index() > foundIndex && !grant.locks().covers(read))
                ? OptionalInt.of(read.slots().first())
                : OptionalInt.empty();
    }

    private LockSet locksOf(Bytes query) {
        return machine instanceof KeyedQueries keyed
                ? keyed.locksOfQuery(query)
                : LockSet.of(machine.slotsOfQuery(query));
    }

    /// Like [#holdsBack(Bytes, long, long)], for a view of whole vShards.
    public boolean holdsBack(VShardSet vshards, long foundIndex, long closedMicros) {
        return !table.grants().isEmpty()
                && closedMicros != 0
                && hasWriteGrant(vshards.slots(), foundIndex, closedMicros);
    }

    private boolean hasWriteGrant(SlotSet slots, long indexMax, long stampMax) {
        for (Grant grant : table.holders(slots)) {
            if (grant.attempt().writes()
                    && grant.index() <= indexMax
                    && grant.stampMicros() <= stampMax) {
                return true;
            }
        }
        return false;
    }

    /// Answers a query of a transaction.
    ///
    /// @param foundIndex the last applied entry when the query arrived
    /// @param isFirstOwner see [ShardTable#isReadable]
    /// @throws NotYet if it must wait for a transaction
    public TransactionAnswer answer(
            SlotQuery query, long foundIndex, Predicate<VShardId> isFirstOwner) {
        TransactionAnswer lost = TransactionAnswer.of(Verdict.LOST);
        if (index == 0) {
            return lost;
        }
        return switch (query) {
            case SlotQuery.UnderGrant(GrantId id, List<Bytes> queries) -> {
                Grant grant = table.find(id);
                yield grant == null ? lost : underGrant(grant, queries);
            }
            case SlotQuery.Observe(SlotSet slots, List<Bytes> queries) -> {
                if (hasWriteGrant(slots, foundIndex, Long.MAX_VALUE)) {
                    throw new NotYet();
                }
                yield isCurrent(slots, isFirstOwner) ? observe(slots, queries) : lost;
            }
            case SlotQuery.Confirm(List<Observation> all) ->
                    all.stream()
                                    .allMatch(one ->
                                            isCurrent(one.slots(), isFirstOwner)
                                                    && isUnchanged(one))
                            ? TransactionAnswer.of(Verdict.DONE)
                            : lost;
            case SlotQuery.KeptResult(Bytes name) -> keptResult(SessionKey.decode(name));
            case SlotQuery.SlotsOf _ -> lost;
        };
    }

    private boolean isCurrent(SlotSet slots, Predicate<VShardId> isFirstOwner) {
        return shards.isReadable(slots.vshards(), isFirstOwner)
                && !hasWriteGrant(slots, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    private TransactionAnswer underGrant(Grant grant, List<Bytes> queries) {
        return new TransactionAnswer(
                Verdict.DONE,
                grant.index(),
                grant.stampMicros(),
                0,
                values(queries, grant.index(), grant.stampMicros()));
    }

    private TransactionAnswer observe(SlotSet slots, List<Bytes> queries) {
        observedMicros = stampMicros;
        for (int slot : slots.toArray()) {
            unwrittenSince.putIfAbsent(slot, index);
        }
        // the machine does not report the timers of slots under a read grant
        long timerMicros = table.holders(slots).isEmpty() ? machine.tickAtMicros() : 0;
        return new TransactionAnswer(
                Verdict.DONE, index, stampMicros, timerMicros, values(queries, index, stampMicros));
    }

    private boolean isUnchanged(Observation first) {
        for (int slot : first.slots().toArray()) {
            if (unwrittenSince.getOrDefault(slot, Long.MAX_VALUE) > first.index()) {
                return false;
            }
        }
        return stampMicros < first.timerMicros()
                || Observation.hashOf(values(first.queries(), index, stampMicros)) == first.hash();
    }

    private List<Bytes> values(List<Bytes> queries, long atIndex, long atMicros) {
        QueryContext context = new QueryContext(atIndex, atMicros, stampMicros, Long.MAX_VALUE);
        List<Bytes> values = new ArrayList<>();
        for (long bytes = 0;
                bytes < VALUE_BYTES_MAX && values.size() < queries.size();
                bytes += values.getLast().length()) {
            values.add(value(queries.get(values.size()), context));
        }
        return values;
    }

    private Bytes value(Bytes query, QueryContext context) {
        GroupQuery decoded = GroupQuery.decode(query);
        if (decoded instanceof GroupQuery.Slots(SlotQuery.KeptResult(Bytes name))) {
            return keptResult(SessionKey.decode(name)).encode();
        }
        if (decoded
                instanceof GroupQuery.Slots(SlotQuery.SlotsOf(boolean isQuery, Bytes request))) {
            SlotSet slots = isQuery ? machine.slotsOfQuery(request) : machine.slotsOf(request);
            return slots.writeTo(new BytesWriter()).finish();
        }
        try {
            return Objects.requireNonNull(machine.query(query, context), "the reply to a query");
        } catch (NotYet waits) {
            throw new IllegalStateException(
                    "a query in a transaction cannot wait for a change", waits);
        }
    }

    private TransactionAnswer keptResult(SessionKey key) {
        long leftMicros = key.notAfterMicros() - stampMicros;
        if (leftMicros < 0 || leftMicros > SessionTable.WINDOW_MICROS_MAX) {
            return TransactionAnswer.of(Verdict.OVER);
        }
        Bytes result = sessions.result(key);
        if (result == null && sessions.isAcknowledged(key)) {
            return TransactionAnswer.of(Verdict.OVER);
        }
        return result == null
                ? TransactionAnswer.of(Verdict.LOST)
                : new TransactionAnswer(Verdict.DONE, index, stampMicros, 0, List.of(result));
    }
}
