package dev.quorate.internal.transaction;

import dev.quorate.internal.transaction.CoordinatorEffect.Held;
import dev.quorate.internal.transaction.CoordinatorInput.Ran;
import dev.quorate.internal.transaction.CoordinatorInput.Result;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Stage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The grants that an attempt has requested and received, and the entries that write under them.
final class AttemptGrants {
    /// The entries that commit a run.
    record Plan(List<Stage> stages, Commit commit) {}

    /// A request for a grant.
    record Asked(GroupId group, SlotSet slots) {}

    // by the numbers of the requests; a number that was given up is never used again
    private final TreeMap<Integer, Asked> requested = new TreeMap<>();
    private final TreeMap<Integer, Held> held = new TreeMap<>();
    private final Map<Integer, Integer> stageCounts = new TreeMap<>();
    private final LockIndex<Held> bySlot = new LockIndex<>(Held::locks);
    private SlotSet covered = SlotSet.NONE;
    private int lastNumber;
    private long timeMicros;

    /// The slots that are requested or held.
    SlotSet covered() {
        return covered;
    }

    int lastNumber() {
        return lastNumber;
    }

    /// Adds a request, and returns its number.
    int request(GroupId group, SlotSet slots) {
        requested.put(++lastNumber, new Asked(group, slots));
        covered = covered.union(slots);
        return lastNumber;
    }

    boolean isRequested(int number) {
        return requested.containsKey(number);
    }

    /// Whether a commit may name this grant. A repeated request can create a second one.
    boolean mayUse(GrantId grant) {
        Held known = held.get(grant.number());
        return known == null ? isRequested(grant.number()) : known.id().equals(grant);
    }

    void granted(Held grant) {
        held.put(grant.id().number(), grant);
        bySlot.add(grant);
        used(grant.stampMicros());
    }

    /// The transaction's time must be at least this (rule R33).
    void used(long stampMicros) {
        timeMicros = Math.max(timeMicros, stampMicros);
    }

    /// Gives up a request, with all that was read under its grant (rule R27).
    void giveUp(int number) {
        covered = covered.minus(Objects.requireNonNull(requested.remove(number)).slots());
        Held known = held.remove(number);
        if (known != null) {
            bySlot.remove(known);
        }
    }

    /// Whether no grant is held.
    boolean isEmpty() {
        return held.isEmpty();
    }

    /// Whether every request is granted.
    boolean isComplete() {
        return held.size() == requested.size();
    }

    /// The grants with higher numbers than this one.
    List<Held> after(int number) {
        return List.copyOf(held.tailMap(number, false).values());
    }

    List<GrantId> ids() {
        return held.values().stream().map(Held::id).toList();
    }

    /// A request to a group without a leader, while other grants are held; else null.
    @Nullable Asked withoutLeader(TransactionPort port) {
        for (Map.Entry<Integer, Asked> one : requested.entrySet()) {
            if (!held.isEmpty()
                    && !held.containsKey(one.getKey())
                    && !port.hasLeader(one.getValue().group())) {
                return one.getValue();
            }
        }
        return null;
    }

    boolean hasStages() {
        return !stageCounts.isEmpty();
    }

    GrantId grantOf(int slot) {
        return bySlot.holders(SlotSet.of(slot)).getFirst().id();
    }

    Stage nextStage(GrantId grant, Bytes ahead, Bytes cleanUp, Bytes part) {
        return new Stage(
                grant, stageCounts.merge(grant.number(), 1, Integer::sum), ahead, cleanUp, part);
    }

    /// Divides the writes of a run among the grants. Those that do not fit in the commit are
    /// staged.
    Plan plan(Attempt attempt, Ran ran, int commitBytesMax) {
        used(ran.timeMicros());
        Map<GrantId, GrantWrites> writes = new LinkedHashMap<>();
        held.values()
                .forEach(grant ->
                        writes.put(
                                grant.id(), new GrantWrites(new ArrayList<>(), new ArrayList<>())));
        for (SlotBytes write : ran.writes()) {
            Objects.requireNonNull(writes.get(grantOf(write.slot())))
                    .commands()
                    .add(write.content());
        }
        for (Result result : ran.results()) {
            Objects.requireNonNull(writes.get(grantOf(result.slot()))).results().add(result.row());
        }
        List<Stage> stages = new ArrayList<>();
        List<Finish> parts = new ArrayList<>();
        int room = commitBytesMax;
        for (Map.Entry<GrantId, GrantWrites> one : writes.entrySet()) {
            ByteBuffer rest = one.getValue().encode().asBuffer();
            while (rest.remaining() > room) {
                Bytes part =
                        Bytes.read(
                                rest, Math.min(rest.remaining(), Math.ceilDiv(commitBytesMax, 3)));
                stages.add(nextStage(one.getKey(), Bytes.EMPTY, Bytes.EMPTY, part));
            }
            room -= rest.remaining();
            parts.add(
                    new Finish(
                            one.getKey(),
                            timeMicros,
                            Bytes.read(rest, rest.remaining()),
                            stageCounts.getOrDefault(one.getKey().number(), 0)));
        }
        return new Plan(stages, new Commit(attempt, timeMicros, parts));
    }
}
