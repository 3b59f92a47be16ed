package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.core.BatchLimits;
import dev.quorate.internal.core.BootHistory;
import dev.quorate.internal.core.BootHistory.Lineage;
import dev.quorate.internal.core.CheckedWrites;
import dev.quorate.internal.core.CoreOptions;
import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.core.LostReplica;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.NodeConfig;
import dev.quorate.internal.core.NodeConfig.Admission;
import dev.quorate.internal.core.NodeCore;
import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.lane.StateGuard;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimApplication;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.storage.GoneReplica;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Everything of a node that survives a crash: the disk with the journal, state machines,
/// snapshots, the founding ticket and a list of the hosted replicas.
public final class SimStorage {
    private static final int ENTRY_BYTES_MAX = 100 << 10;

    /// Number of starts after which a node that has lost data silently is given up.
    public static final int DELAYED_STARTS_MAX = 20;

    /// An open journal and what was recovered from it.
    ///
    /// @param gone replicas that no longer exist
    public record Opened(Journal journal, List<StoredReplica> found, List<GoneReplica> gone) {
        List<ReplicaId> ended() {
            return gone.stream().map(GoneReplica::replica).toList();
        }

        List<LostReplica> lost() {
            return gone.stream()
                    .filter(one -> one.end() == GoneReplica.End.QUARANTINED)
                    .map(one -> new LostReplica(one.group(), one.replica(), one.cause()))
                    .toList();
        }
    }

    public final FaultyDisk disk;
    public final TreeMap<GroupId, StoredMachine> machines = new TreeMap<>();
    public final SimSnapshots snapshots = new SimSnapshots();
    public final SimReplacedStates replaced = new SimReplacedStates();
    final SimSavedStates states = new SimSavedStates();
    boolean founded;

    /// The installed build, named by the newest cluster version that it supports.
    public int build;

    /// Group 0's state as last saved by the node.
    public @Nullable MetadataSnapshot kept;

    private final World world;
    private final NodeId id;
    private final SimTicket ticket;
    private final TreeMap<GroupId, ReplicaId> catalog = new TreeMap<>();
    private int seenVersion;

    /// Of the present start; null if the states get no identities.
    @Nullable StateGuard guard;

    private boolean hasTicket;

    /// Incremented at every start.
    private long bootEpoch;

    private Lineage lineage = Lineage.UNKNOWN;
    private JournalPosition foundEnd = JournalPosition.UNKNOWN;
    private @Nullable Journal open;
    private boolean putBack;
    private int delayedStarts;

    /// Whether the disk was replaced, so that the list of hosted replicas is lost.
    boolean wiped;

    SimStorage(World world, NodeId id, SimTicket ticket, Prng random) {
        build = world.firstBuild;
        hasTicket = ticket.isFounder(id);
        this.world = world;
        this.id = id;
        this.ticket = ticket;
        disk = new FaultyDisk(world, random);
    }

    /// Whether durable data may be missing without any sign of it.
    boolean mayLackData() {
        return putBack || disk.everIgnoredForces();
    }

    /// Delays the start of a node that silently lost an entry which only one other node may hold.
    /// If both were down, no node could detect the loss, and no protocol can prevent that (rule
    /// R25).
    ///
    /// @return whether the node was delayed often enough to conclude that no other node has the
    ///   entry
    boolean givesUpWaiting() {
        boolean isOver = ++delayedStarts == DELAYED_STARTS_MAX;
        world.undetected += isOver ? 1 : 0;
        return isOver;
    }

    /// The end of the journal since the last start, as far as the disk has confirmed it.
    JournalPosition journalEnd() {
        return open == null || open.end().equals(foundEnd) ? JournalPosition.UNKNOWN : open.end();
    }

    /// Identifies the node to a peer, as a transport does.
    ///
    /// @return why the peer rejects the node; null if it accepts it, or if the node has lost its
    ///   key and cannot identify itself
    BootHistory.@Nullable Objection identifyTo(BootHistory others) {
        return wiped ? null : others.check(id, bootEpoch, lineage, 0);
    }

    /// Copies the whole directory. The returned action restores the copy.
    public Runnable copy() {
        Runnable files = disk.disk().copy();
        Runnable staged = snapshots.copy();
        TreeMap<GroupId, StoredMachine> states = new TreeMap<>(machines);
        states.replaceAll((_, machine) -> machine.copy());
        TreeMap<GroupId, ReplicaId> hosted = new TreeMap<>(catalog);
        MetadataSnapshot savedMetadata = kept;
        boolean hadTicket = hasTicket;
        boolean wasFounded = founded;
        long epoch = bootEpoch;
        Lineage savedLineage = lineage;
        return () -> {
            files.run();
            staged.run();
            machines.clear();
            machines.putAll(states);
            catalog.clear();
            catalog.putAll(hosted);
            kept = savedMetadata;
            hasTicket = hadTicket;
            founded = wasFounded;
            bootEpoch = epoch;
            lineage = savedLineage;
            putBack = true;
        };
    }

    /// The entry that founds the cluster; null if there is one already, or without a ticket.
    @Nullable MetadataEntry founding() {
        return hasTicket && !founded ? ticket.batch() : null;
    }

    /// Opens the journal. Listed replicas that are missing in it go into quarantine (rule R7). At
    /// the first start the replica of the founding ticket is created.
    public Opened open() {
        JournalOptions options =
                JournalOptions.of(ticket.cluster(), id)
                        .withSegments(world.config.shell().segmentBytes(), entryBytesMax())
                        .withBudgetBytes(16L * world.config.shell().segmentBytes());
        Journal journal = Journal.open(disk.disk(), options);
        open = journal;
        foundEnd = journal.end();
        journal.quarantineMissing(catalog);
        journal.recovered().forEach(stored -> created(stored.replica()));
        if (!journal.damages().isEmpty() || !journal.gone().isEmpty()) {
            return new Opened(journal, journal.recovered(), journal.gone());
        }
        List<StoredReplica> found = journal.recovered();
        Optional<ReplicaRecord> mine = ticket.metadataReplica(id);
        if (found.isEmpty() && hasTicket && mine.isPresent()) {
            found = found(journal, mine.get());
        }
        return new Opened(journal, found, journal.gone());
    }

    /// Small, so that segments can be small, but with room for the founding of a large cluster.
    int entryBytesMax() {
        int ofSegment = world.config.shell().segmentBytes() - 2 * ENTRY_BYTES_MAX;
        return Math.max(Math.max(ENTRY_BYTES_MAX, ofSegment), ticket.batchBytes() + 1024);
    }

    private List<StoredReplica> found(Journal journal, ReplicaRecord mine) {
        if (!founded) {
            journal.create(mine);
            journal.commit();
            created(mine);
            return List.of(new StoredReplica(mine, Restored.NOTHING));
        }
        if (!world.hasLostData(id)) {
            throw world.unsafe(id + " has founded the cluster, but its journal is empty");
        }
        return List.of();
    }

    /// Starts the next boot epoch.
    private void begin(long nonce) {
        List<BootHistory.Boot> earlier = new ArrayList<>(lineage.earlier());
        earlier.addFirst(new BootHistory.Boot(bootEpoch, lineage.nonce(), foundEnd));
        int count = Math.min(earlier.size(), BootHistory.EARLIER_MAX);
        lineage = new Lineage(nonce, earlier.subList(0, count));
        bootEpoch++;
    }

    /// Creates the node core after a start.
    ///
    /// @param nonce identifies the boot epoch
    NodeCore boot(Opened opened, long nonce, Prng random, Moment now) {
        begin(nonce);
        NodeConfig config =
                new NodeConfig(
                                id,
                                world.config.timing(),
                                world.config.raftLimits(),
                                world.config.limits(),
                                founding())
                        .withPlacement(world.placement)
                        .withAdmission(wiped ? Admission.UNKNOWN : Admission.MEMBER);
        int spoken = build;
        CheckedWrites writes = null;
        if (!ClusterVersion.isServed(build)) {
            // an old build serves its own version
            writes = new CheckedWrites(ClusterVersion.OLDEST_SERVED, /* hasOwnRouting= */ true);
        } else if (world.guardsWrites()) {
            writes = new CheckedWrites(seenVersion, world.machines.hasOwnRouting());
        }
        CoreOptions usual = CoreOptions.DEFAULT;
        CoreOptions options =
                new CoreOptions(
                        usual.mayGrow(),
                        command -> world.machines.versionOf(command, spoken),
                        writes,
                        // runs of applications are shorter
                        world.checkInterval.dividedBy(world.application == null ? 1 : 3),
                        world.savesStates && bootEpoch > 1,
                        usual.resultBytes(),
                        // so that the few clients of a run are a load
                        id.value() % 2 == 0
                                ? new BatchLimits(usual.batches().waitNanos(), 3)
                                : usual.batches(),
                        usual.transactions());
        SimApplication application = world.application;
        NodeCore core =
                new NodeCore(
                        config,
                        application == null ? options : application.configure(options),
                        random,
                        now,
                        opened.found(),
                        opened.ended(),
                        opened.lost(),
                        kept);
        if (application != null) {
            application.observe(core);
        }
        return core;
    }

    /// Whether the process or the disk still has data of replicas that the node no longer hosts.
    boolean hasRemovedReplicas(NodeCore core) {
        List<GroupId> hosted = core.groups().stream().map(GroupStatus::group).toList();
        return core.replicasInMemory() > hosted.size() || snapshots.hasOthersThan(hosted);
    }

    /// Applies changes of group 0. If the build is too old for the cluster version, a newer one is
    /// installed.
    ///
    /// @return whether the process must restart for that
    boolean updateFrom(MetadataView view) {
        founded |= view.founded();
        seenVersion = Math.max(seenVersion, view.version());
        world.clusterVersion = Math.max(world.clusterVersion, view.version());
        boolean outdated = view.version() > build;
        build = Math.max(build, view.version());
        return outdated;
    }

    /// Adds a created replica to the list of hosted ones.
    void created(ReplicaRecord replica) {
        catalog.put(replica.group(), replica.self());
    }

    /// Checks the states as a start does (rule H2).
    ///
    /// @return null if the states get no identities in this run
    @Nullable StateGuard checkStates(Opened opened) {
        if (!world.guardsWrites() || !world.machines.keepsOwners()) {
            return null;
        }
        List<GroupId> ended = opened.gone().stream().map(GoneReplica::group).toList();
        StateGuard guard = new StateGuard(ticket.cluster(), opened.found(), ended);
        OwnerChecks checks = new OwnerChecks(world, machines);
        checks.requireAccepted(guard);
        opened.found().forEach(own -> checks.requireRefusedByOthers(ticket.cluster(), own));
        return guard;
    }

    /// Deletes the state machines of all other replicas, as a start does.
    void keepOnly(List<StoredReplica> found) {
        machines.keySet()
                .retainAll(found.stream().map(stored -> stored.replica().group()).toList());
    }

    /// Keeps a random part of the data that was not durable when the process crashed.
    void crash(Prng random) {
        snapshots.crashed();
        replaced.crashed();
        disk.disk().crash();
        machines.replaceAll((_, machine) -> machine.crashed(random));
    }

    /// Deletes the state machines and group 0's state, but not the journal and the snapshots.
    void loseState() {
        machines.clear();
        kept = null;
    }

    /// Deletes everything.
    void wipe() {
        disk.disk().wipe();
        machines.clear();
        catalog.clear();
        snapshots.wipe();
        kept = null;
        hasTicket = false;
        wiped = true;
        founded = false;
    }
}
