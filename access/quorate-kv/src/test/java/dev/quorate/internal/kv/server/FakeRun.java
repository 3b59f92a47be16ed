package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.node.transaction.RunDiscarded;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// One run of transactions on machines that nothing else uses meanwhile. Counts its cost.
public final class FakeRun implements SlotAccess {
    /// Reads that did not come with the first locks.
    public int roundTrips;

    public long readBytes;
    public long committedBytes;

    /// What the last job has declared, and the keys that bodies have used.
    public LockSet declared = LockSet.NONE;

    public final Set<String> usedKeys = new TreeSet<>();

    /// Whether it behaves like a run with locks on keys, once its slots are locked.
    public boolean holdsKeys;

    /// No write may need a later one.
    int clusterVersion = ClusterVersion.V4;

    private final Function<VShardId, StateMachine> machines;
    private final Function<Bytes, Command> entries;
    private final Map<Integer, Long> stamps = new TreeMap<>();
    private final Map<SlotBytes, Bytes> cache = new HashMap<>();
    private final List<SlotBytes> cleanUps = new ArrayList<>();
    private SlotSet held = SlotSet.NONE;

    /// @param entries makes the next entry, of any group
    public FakeRun(Function<VShardId, StateMachine> machines, Function<Bytes, Command> entries) {
        this.machines = machines;
        this.entries = entries;
    }

    /// Runs jobs on one workspace.
    public <W extends Workspace, R> List<R> run(
            List<TransactionJob<W, R>> jobs, boolean failsCommit) {
        for (TransactionJob<W, R> job : jobs) {
            declared = job.locks();
            lock(declared.slots());
            read(job.firstReads());
        }
        roundTrips = 0;
        W workspace = jobs.getFirst().workspace().apply(this);
        List<R> results = new ArrayList<>();
        for (TransactionJob<W, R> job : jobs) {
            workspace.savepoint();
            results.add(job.body().apply(workspace));
        }
        List<SlotBytes> writes = workspace.writes();
        for (SlotBytes write : writes) {
            assertThat(held.contains(write.slot())).isTrue();
            assertThat(DataRequests.versionOf(write.content()))
                    .isIn(ClusterVersion.V4, ClusterVersion.V6)
                    .isLessThanOrEqualTo(clusterVersion);
            committedBytes += write.content().length();
        }
        List<SlotBytes> applied = failsCommit || writes.isEmpty() ? cleanUps : writes;
        for (SlotSet part : byGroup(held)) {
            apply(
                    part.first(),
                    applied.stream()
                            .filter(write -> part.contains(write.slot()))
                            .map(SlotBytes::content)
                            .toList(),
                    SlotSet.NONE,
                    part);
        }
        if (failsCommit && !writes.isEmpty()) {
            throw new RejectedException(
                    new Outcome.Rejected(
                            Outcome.Code.TIMEOUT, Outcome.Retry.LATER, null, "too late"));
        }
        return results;
    }

    private Collection<SlotSet> byGroup(SlotSet slots) {
        return slots.byGroup(vshard -> groupOf(vshard.value() * KeySlot.PER_VSHARD)).values();
    }

    private TransactionalStateMachine machine(int slot) {
        return (TransactionalStateMachine) machines.apply(KeySlot.vshardOfSlot(slot));
    }

    private long apply(int slot, List<Bytes> writes, SlotSet locked, SlotSet unlocked) {
        Command entry =
                entries.apply(
                        machine(slot)
                                .transacting(
                                        new TransactionStep(
                                                writes,
                                                nextMicros(),
                                                List.of(),
                                                locked,
                                                unlocked)));
        machine(slot).apply(List.of(entry));
        return entry.stampMicros();
    }

    @Override
    public List<Bytes> read(List<SlotBytes> queries) {
        roundTrips += cache.keySet().containsAll(queries) ? 0 : 1;
        return queries.stream().map(query -> cache.computeIfAbsent(query, this::ask)).toList();
    }

    @Override
    public Bytes readUncached(int slot, Bytes query) {
        roundTrips++;
        return ask(new SlotBytes(slot, query));
    }

    private Bytes ask(SlotBytes query) {
        long micros = stampOf(query.slot());
        Bytes reply =
                machine(query.slot())
                        .query(
                                query.content(),
                                new StateMachine.QueryContext(0, micros, micros, Long.MAX_VALUE));
        readBytes += reply.length();
        return reply;
    }

    @Override
    public boolean holdsKeys() {
        return holdsKeys;
    }

    @Override
    public void lockKey(int slot, Bytes key) {
        usedKeys.add(key.toUtf8());
    }

    @Override
    public void lock(SlotSet slots) {
        if (holdsKeys) {
            throw new RunDiscarded();
        }
        for (SlotSet part : byGroup(slots.minus(held))) {
            long micros = apply(part.first(), List.of(), part, SlotSet.NONE);
            Arrays.stream(part.toArray()).forEach(slot -> stamps.put(slot, micros));
        }
        held = held.union(slots);
    }

    @Override
    public long stampOf(int slot) {
        if (!held.contains(slot)) {
            lock(SlotSet.of(slot));
        }
        return stamps.getOrDefault(slot, 0L);
    }

    @Override
    public GroupId groupOf(int slot) {
        return FakeCluster.groupOf(slot);
    }

    @Override
    public long nextMicros() {
        return entries.apply(Bytes.EMPTY).stampMicros();
    }

    @Override
    public void writeAhead(int slot, Bytes command, Bytes cleanUp) {
        apply(slot, List.of(command), SlotSet.NONE, SlotSet.NONE);
        cleanUps.add(new SlotBytes(slot, cleanUp));
    }

    @Override
    public Bytes keptResult(SessionKey id, int slot) {
        throw new AssertionError("Redis requests have no ids");
    }

    @Override
    public void keepResult(SessionKey id, int slot, Bytes result) {
        throw new AssertionError("Redis requests have no ids");
    }
}
