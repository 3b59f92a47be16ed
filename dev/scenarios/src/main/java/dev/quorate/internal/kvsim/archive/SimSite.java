package dev.quorate.internal.kvsim.archive;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.standby.SealCheck;
import dev.quorate.internal.backups.standby.StandbyDriver;
import dev.quorate.internal.backups.standby.StandbyHost;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.call.ResultLimits;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.rows.changes.RowDecoder;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.RestoreState;
import dev.quorate.node.Procedures;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One cluster of a scenario of standbys: it runs the production drivers, executes an operator's
/// commands, and checks what must hold in each step of a closed cluster.
final class SimSite {
    /// What a later program stores.
    static final String LATER_FORMAT = "a later format";

    static final String SETTING = "bank.counter";
    static final String SEQUENCE = "orders";

    final SimBank bank;
    final SimCluster cluster;
    final SimClaims claims;

    /// How long a node waits after its start before it works on the archive.
    Duration archiveDelay = Duration.ZERO;

    /// Whether the nodes run the later program.
    boolean isUpgraded;

    /// The newest that any node has had.
    MetadataView view = MetadataView.EMPTY;

    /// The state with which it began to open as a standby; null before.
    @Nullable StandbyState opened;

    /// Its group 0 as of the entry that has promoted it; null before. A write that was sent to the
    /// standby may arrive after that entry, and is then rightly applied.
    @Nullable MetadataView promoted;

    private final ArchiveRun run;
    private final Map<NodeId, Node> nodes = new TreeMap<>();
    private final Set<List<Long>> loads = new HashSet<>();
    private int commands;
    private String lastRefusal = "";

    private record Node(SimArchiveHost host, StandbyDriver driver) {}

    /// A command of an operator, which may be refused.
    interface Command {
        void run(StandbyHost host) throws IOException;
    }

    /// Sees each change of a cluster's group 0.
    interface Listener {
        void changed(SimSite site, @Nullable ClosedState before);
    }

    SimSite(ArchiveRun run, SimBank bank, SimBucket bucket, Listener listener) {
        this.run = run;
        this.bank = bank;
        cluster = bank.cluster;
        claims = new SimClaims(this);
        bank.whenStarted =
                process -> {
                    process.node.seeEveryEntry();
                    SimArchiveHost host =
                            new SimArchiveHost(run, bank, bucket, process, this::formats);
                    if (cluster.hasEdition(4)) {
                        host.archiveDelay = () -> archiveDelay;
                        process.node.startRemote(Services.of(), Procedures.of(), ResultLimits.NONE);
                        process.node.startCheck(new SealCheck.Starter(host::open, run.timing));
                    }
                    StandbyDriver driver = new StandbyDriver(host, run.timing);
                    nodes.put(process.id, new Node(host, driver));
                    process.after(0, driver::start);
                };
        bank.observer =
                effect -> {
                    if (effect instanceof NodeEffect.MetadataChanged(var _, MetadataView after)
                            && after.index() > view.index()) {
                        ClosedState before = state();
                        changed(after);
                        listener.changed(this, before);
                    } else if (effect instanceof NodeEffect.Apply apply) {
                        apply.entries().forEach(this::applying);
                    }
                };
    }

    private List<String> formats() {
        return isUpgraded
                ? List.of(ExportRequest.STORE, LATER_FORMAT)
                : List.of(ExportRequest.STORE);
    }

    @Nullable ClosedState state() {
        return ClosedState.in(view);
    }

    boolean isPromoted() {
        return opened != null && state() == null;
    }

    private void changed(MetadataView next) {
        ClosedState before = state();
        ClosedState after = ClosedState.in(next);
        boolean isOpening =
                after instanceof StandbyState standby
                        && standby.stage() == StandbyState.Stage.OPENING;
        if (before != null
                && after != null
                && !isOpening
                && !numbersOf(view).equals(numbersOf(next))) { // S1
            throw cluster.unsafe(
                    "a closed cluster has changed " + numbersOf(view) + " to " + numbersOf(next));
        }
        if (after instanceof HandOverState && RestoreState.in(next.settings()) != null) { // S10
            throw cluster.unsafe("a restore has begun in a cluster that is handed over");
        }
        if (isOpening && opened == null) {
            opened = (StandbyState) after;
        }
        if (opened != null && after == null && promoted == null) {
            promoted = next;
        }
        if (after instanceof StandbyState now
                && before instanceof StandbyState earlier
                && !now.loader().node().equals(earlier.loader().node())) {
            run.bank.count(
                    "takeovers at "
                            + (earlier.stage() == StandbyState.Stage.FOLLOWING && !earlier.isWhole()
                                    ? "a batch"
                                    : earlier.stage().name().toLowerCase(Locale.ROOT)));
        }
        view = next;
    }

    static List<Object> numbersOf(MetadataView view) {
        return List.of(
                view.settings().getOrDefault(SETTING, ""), IssuedNumbers.last(view, SEQUENCE));
    }

    /// Rule S2: rows change only while group 0 says that the state is not whole.
    private void applying(Entry entry) {
        if (GroupEntry.in(entry) instanceof GroupEntry.Move(ShardChange.Load load)
                && state() instanceof StandbyState standby
                && load.epoch() == standby.number()
                && loads.add(
                        List.of(
                                (long) load.vshard().value(),
                                load.epoch(),
                                load.attempt(),
                                load.number()))
                && load.attempt() == standby.loader().attempt()
                && standby.isWhole()) {
            throw cluster.unsafe("rows are loaded into the whole state " + standby);
        }
    }

    /// Starts a command on any node, unless too many run.
    void command(String what, Command command) {
        StoreProcess process = bank.anyProcess();
        if (process == null || commands > 1) {
            return;
        }
        Node node = Objects.requireNonNull(nodes.get(process.id));
        commands++;
        process.spawn(() -> {
            try {
                command.run(node.host());
                cluster.event(what + " has succeeded");
                node.driver().wake();
            } catch (IOException | BackupFailed | BackupCut.Failed refused) {
                lastRefusal = what + " has failed: " + refused.getMessage();
                cluster.event(lastRefusal);
            } finally {
                commands--;
            }
        });
    }

    boolean hasCommands() {
        return commands > 0;
    }

    /// Proposes a setting and a number of a sequence, as an application does.
    void issue(long number) {
        StoreProcess process = bank.anyProcess();
        RegistryKey key = new RegistryKey(IssuedNumbers.SEQUENCE, SEQUENCE, "");
        RegistryValue last = view.registry().value(key);
        if (process != null) {
            cluster.propose(
                    process.id,
                    bank.random.nextBoolean()
                            ? new MetadataEntry.SetClusterSetting(SETTING, Long.toString(number))
                            : new RegistryChange.Put(
                                    key,
                                    Bytes.utf8(Long.toString(number)),
                                    /* owner= */ null,
                                    last == null ? RegistryChange.ABSENT : last.changedIndex()));
        }
    }

    /// Injects faults until the next heal.
    void disturb() {
        Prng random = bank.random;
        cluster.simulation()
                .storm(
                        random.pick(
                                List.of(
                                        Faults.NONE,
                                        Faults.crashes(random),
                                        cluster.config().nodes() > 1
                                                ? Faults.partitions(random)
                                                : Faults.NONE)),
                        Duration.ZERO);
    }

    /// Crashes or pauses the node that loads, or any node.
    void strike() {
        List<NodeId> running = bank.nodes();
        NodeId node =
                state() instanceof StandbyState standby
                        ? standby.loader().node()
                        : running.isEmpty() ? null : bank.random.pick(running);
        if (node == null || !running.contains(node)) {
            return;
        }
        long nanos = bank.random.nextLong(600_000_000);
        if (bank.random.nextBoolean()) {
            cluster.simulation().pause(node, Duration.ofNanos(nanos));
        } else {
            cluster.simulation().crash(node);
            cluster.after(nanos, () -> cluster.simulation().restart(node));
        }
    }

    /// The keys of a cluster at rest.
    FollowedBank content() {
        FollowedBank content = new FollowedBank();
        for (VShardId vshard : StoreDraws.VSHARDS) {
            List<Bytes> pieces =
                    List.of(
                            rowsOf(
                                    (ShardedStateMachine)
                                            new ClusterRest(bank).owners(vshard).getFirst(),
                                    vshard));
            new RowDecoder().keys(pieces).forEachRemaining(content::apply);
        }
        return content;
    }

    private static Bytes rowsOf(ShardedStateMachine replica, VShardId vshard) {
        BytesWriter rows = new BytesWriter();
        try (ShardedStateMachine.Copy copy = replica.copy(vshard)) {
            for (BytesReader in = new BytesReader(copy.next(Integer.MAX_VALUE).content());
                    in.hasMore(); ) {
                Bytes row = in.bytes();
                if (in.u8() != 0) {
                    new RowChange(0, row, in.bytes()).writeRow(rows);
                }
            }
        }
        return rows.finish();
    }

    /// How many vShards of a cluster at rest take writes.
    long writableVShards() {
        return StoreDraws.VSHARDS.stream()
                .filter(vshard ->
                        new ShardTable(new ClusterRest(bank).owners(vshard).getFirst().remembered())
                                        .notWritable(List.of(vshard))
                                == null)
                .count();
    }

    @Override
    public String toString() {
        return state()
                + ", "
                + RestoreState.in(view.settings())
                + ", "
                + lastRefusal
                + ", "
                + (cluster.view() == null ? "down" : new ClusterRest(bank).unfinished());
    }
}
