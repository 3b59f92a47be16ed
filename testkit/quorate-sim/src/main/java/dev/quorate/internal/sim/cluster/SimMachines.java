package dev.quorate.internal.sim.cluster;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.StateScan;
import dev.quorate.api.StorageFull;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.Viewable;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.sim.cluster.SimLog.Injected;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.transaction.KeyedQueries;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.views.LaneViews;
import dev.quorate.internal.views.LastWrites;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machines of one node, with the faults of a storage engine: it may find the disk full,
/// lose what was not flushed, or fail.
final class SimMachines implements StateMachineFactory {
    /// Why a state machine failed that was told to.
    static final String POISONED = "poisoned";

    private static final double CALLS_PER_FLUSH = 20;

    /// After so many batches, ever fewer are also applied to a restarted copy.
    private static final int COMPARED_BATCHES = 10;

    private final SimNode node;
    private final Map<GroupId, StoredMachine> stored;
    private final TreeSet<GroupId> poisoned = new TreeSet<>();
    private final TreeSet<GroupId> reopening = new TreeSet<>();
    private final TreeSet<GroupId> goneBack = new TreeSet<>();
    private final List<HeldViews> registries = new ArrayList<>();

    /// @param stored the machines as the node's storage holds them; new ones are added
    SimMachines(SimNode node, Map<GroupId, StoredMachine> stored) {
        this.node = node;
        this.stored = stored;
    }

    /// Makes the group's state machine throw at its next command.
    void poison(GroupId group) {
        poisoned.add(group);
    }

    void reopenAtFlush(GroupId group) {
        reopening.add(group);
    }

    boolean hasGoneBack(GroupId group) {
        return goneBack.contains(group);
    }

    void indexReported(GroupId group) {
        goneBack.remove(group);
    }

    /// The views that this process holds, also of machines that it has closed.
    Stream<HeldViews.View> heldViews() {
        return registries.stream().flatMap(views -> views.all().stream());
    }

    @Override
    public StateMachine open(GroupId group) {
        requireSpace();
        StoredMachine machine = stored.computeIfAbsent(group, node.world().machines::create);
        machine.openedOn(node.id());
        StoredMachine running = machine.runBy(node.storage.build);
        if (running instanceof TransactionalStateMachine able) {
            if (running instanceof Viewable<?> viewable
                    && running instanceof LastWrites.Source source) {
                return new OpenedWithLastWrites(group, running, able, viewable, source);
            }
            return running instanceof Viewable<?> viewable
                    ? new OpenedWithViews(group, running, able, viewable)
                    : new OpenedForTransactions(group, running, able);
        }
        return running instanceof ShardedStateMachine sharded
                ? new OpenedShards(group, running, sharded)
                : new Opened(group, running);
    }

    @Override
    public boolean hasOwnRouting() {
        return node.world().machines.hasOwnRouting() || !node.world().guardsWrites();
    }

    @Override
    public void discard(GroupId group) {
        stored.remove(group);
    }

    private void requireSpace() {
        if (node.storage.disk.refusesState()) {
            throw new StorageFull("no space for state", null);
        }
    }

    /// An open machine.
    private class Opened implements StateMachine, HeldViews.Holder, EffectEvaluator.Source {
        private final GroupId group;
        private final StoredMachine machine;
        private boolean ended;
        private int batches;

        Opened(GroupId group, StoredMachine machine) {
            this.group = group;
            this.machine = machine;
        }

        @Override
        public List<Bytes> apply(List<Command> commands) {
            if (poisoned.remove(group)) {
                throw new Injected(POISONED);
            }
            requireSpace();
            double chance = node.world().faults.of(FaultKind.GONE_BACK) / CALLS_PER_FLUSH;
            if (chance > 0 && node.random().chance(chance)) {
                // after a part of the commands: any number of them may be durable
                machine.apply(commands.subList(0, 1 + node.random().nextInt(commands.size())));
                loseUnflushed();
                throw new GoneBack("the engine was reopened");
            }
            // only in some runs, since a copy empties the machine's write buffer
            boolean compares =
                    node.world().isHarsh()
                            && node.world().seed % 3 == 0
                            && node.random().nextInt(++batches) < COMPARED_BATCHES;
            StoredMachine restarted = compares ? machine.restarted() : null;
            List<Bytes> results = machine.apply(commands);
            if (restarted != null) {
                requireSame(restarted, commands, results);
            }
            return results;
        }

        /// A restart before a batch must change neither its results nor the state after it.
        private void requireSame(
                StoredMachine restarted, List<Command> commands, List<Bytes> results) {
            World world = node.world();
            world.reach("compared restarts");
            if (restarted.remembered().stream()
                    .anyMatch(row -> LockRows.isGrantOnKeys(row.name()))) {
                world.reach("compared restarts with locked keys");
            }
            boolean hasSameResults = restarted.apply(commands).equals(results);
            if (!hasSameResults || restarted.stateHash() != machine.stateHash()) {
                String finding =
                        "%s on %s has other %s if it restarts before entry %d"
                                .formatted(
                                        group,
                                        node.id(),
                                        hasSameResults ? "rows" : "results",
                                        commands.getFirst().index());
                // the lane would take an exception for a failure of the machine
                world.events.after(
                        0,
                        () -> {
                            throw world.unsafe(finding);
                        });
            }
            restarted.close();
        }

        @Override
        public @Nullable EffectEvaluator evaluator() {
            return machine instanceof EffectEvaluator.Source source ? source.evaluator() : null;
        }

        @Override
        public void holdViewsIn(HeldViews views) {
            registries.add(views);
            if (machine instanceof HeldViews.Holder holder) {
                holder.holdViewsIn(views);
            }
        }

        @Override
        public void prepareFlush() {
            machine.prepareFlush();
        }

        @Override
        public boolean startFlush() {
            beforeFlush();
            return machine.startFlush();
        }

        @Override
        public void flush() {
            beforeFlush();
            machine.flush();
        }

        private void beforeFlush() {
            requireSpace();
            if (reopening.remove(group)) {
                machine.flush();
                loseUnflushed();
                throw new GoneBack("the engine was reopened after a flush");
            }
            double chance = node.world().faults.of(FaultKind.GONE_BACK);
            if (chance > 0 && machine.hasToLose() && node.random().chance(chance)) {
                loseUnflushed();
                throw new GoneBack("the engine was reopened");
            }
        }

        private void loseUnflushed() {
            ended = true;
            goneBack.add(group);
            stored.put(group, machine.crashed(node.random()));
        }

        @Override
        public void restore(long index, SnapshotReader in) {
            requireSpace();
            try {
                machine.restore(index, in);
            } catch (Injected damage) {
                if (node.random().nextBoolean()) {
                    machine.destroy();
                }
                throw damage;
            }
            node.sawState(group, index, machine.stateHash());
        }

        @Override
        public void destroy() {
            ended = true;
            machine.destroy();
            stored.remove(group);
        }

        @Override
        public void close() {
            if (!ended) {
                loseUnflushed();
            }
        }

        @Override
        public long durableApplied() {
            return machine.durableApplied();
        }

        @Override
        public Bytes query(Bytes query, QueryContext context) {
            return machine.query(query, context);
        }

        @Override
        public long tickAtMicros() {
            return machine.tickAtMicros();
        }

        @Override
        public boolean limitsTicks() {
            return machine.limitsTicks();
        }

        @Override
        public List<Remembered> remembered() {
            return machine.remembered();
        }

        @Override
        public @Nullable StateScan scan() {
            return machine.scan();
        }

        @Override
        public @Nullable StateScan scan(int clusterVersion) {
            return machine.scan(clusterVersion);
        }

        @Override
        public long stateFormat() {
            return machine.stateFormat();
        }

        @Override
        public long resultFormat(Bytes command) {
            return machine.resultFormat(command);
        }

        @Override
        public long digestOf(Bytes command, Bytes result) {
            return machine.digestOf(command, result);
        }

        @Override
        public Checkpoint checkpoint() {
            return machine.checkpoint();
        }
    }

    /// A machine with vShards that can move.
    private class OpenedShards extends Opened implements ShardedStateMachine {
        private final ShardedStateMachine sharded;

        OpenedShards(GroupId group, StoredMachine machine, ShardedStateMachine sharded) {
            super(group, machine);
            this.sharded = sharded;
        }

        @Override
        public List<VShardId> vshardsOf(Bytes command) {
            return sharded.vshardsOf(command);
        }

        @Override
        public List<VShardId> vshardsOfQuery(Bytes query) {
            return sharded.vshardsOfQuery(query);
        }

        @Override
        public boolean needsTick(long stampMicros) {
            return sharded.needsTick(stampMicros);
        }

        @Override
        public Copy copy(VShardId vshard) {
            return sharded.copy(vshard);
        }

        @Override
        public Bytes loading(Bytes piece, List<Remembered> results) {
            return sharded.loading(piece, results);
        }

        @Override
        public @Nullable StateExport openExport() {
            return sharded.openExport();
        }

        @Override
        public List<String> backupFormats() {
            return sharded.backupFormats();
        }

        @Override
        public boolean isMovable() {
            return sharded.isMovable();
        }

        @Override
        public Bytes removing(VShardId vshard) {
            return sharded.removing(vshard);
        }
    }

    /// A machine with transactions.
    private class OpenedForTransactions extends OpenedShards
            implements KeyedQueries, TransactionalStateMachine, MaskedReader {
        private final TransactionalStateMachine able;

        OpenedForTransactions(
                GroupId group, StoredMachine machine, TransactionalStateMachine able) {
            super(group, machine, able);
            this.able = able;
        }

        @Override
        public SlotSet slotsOf(Bytes command) {
            return able.slotsOf(command);
        }

        @Override
        public SlotSet slotsOfQuery(Bytes query) {
            return able.slotsOfQuery(query);
        }

        @Override
        public LockSet locksOfQuery(Bytes query) {
            return able instanceof KeyedQueries keyed
                    ? keyed.locksOfQuery(query)
                    : LockSet.of(slotsOfQuery(query));
        }

        @Override
        public Bytes transacting(TransactionStep step) {
            return able.transacting(step);
        }

        /// Only for machines that answer snapshots.
        @Override
        public Bytes read(Bytes query, SlotSet mask) {
            return ((MaskedReader) able).read(query, mask);
        }
    }

    /// A machine with views, which must be closed before their machine.
    private class OpenedWithViews extends OpenedForTransactions implements Viewable<AutoCloseable> {
        private final Viewable<?> viewable;
        private final StoredMachine viewed;

        OpenedWithViews(
                GroupId group,
                StoredMachine machine,
                TransactionalStateMachine able,
                Viewable<?> viewable) {
            super(group, machine, able);
            this.viewable = viewable;
            viewed = machine;
        }

        @Override
        public AutoCloseable view() {
            return viewable.view();
        }

        @Override
        public void close() {
            viewed.close();
            super.close();
        }
    }

    /// A machine with a record of its last writes, which may also lend its state on the lane.
    private final class OpenedWithLastWrites extends OpenedWithViews
            implements LastWrites.Source, LaneViews {
        private final LastWrites.Source source;

        OpenedWithLastWrites(
                GroupId group,
                StoredMachine machine,
                TransactionalStateMachine able,
                Viewable<?> viewable,
                LastWrites.Source source) {
            super(group, machine, able, viewable);
            this.source = source;
        }

        @Override
        public @Nullable LastWrites lastWrites() {
            return source.lastWrites();
        }

        @Override
        public <T> Optional<T> readOnLane(Function<Object, T> reader) {
            return source instanceof LaneViews lane ? lane.readOnLane(reader) : Optional.empty();
        }
    }
}
