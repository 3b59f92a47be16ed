package dev.quorate.internal.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.node.call.PurgeWait;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.session.Acknowledgement;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Removes erased data from the files of one node, while it serves (rule V12). Thread-safe.
///
/// 1. A tick in each of its groups follows all erasures that have ended.
/// 2. Each replica drops what it keeps beside its rows; further ticks drive that.
/// 3. The logs are cut behind these ticks, and the journal replaces its files.
/// 4. The engine rewrites its files.
public final class NodePurge {
    private static final long ROUND_NANOS = 500_000_000;
    private static final Duration TICK_LIMIT = Duration.ofSeconds(5);

    private final EntityClient client;
    private final RequestGateway gateway;
    private final Parts parts;

    // guarded by this
    private PurgeStatus status = new PurgeStatus(0, State.NONE, "");

    /// What it needs of the node.
    ///
    /// @param groups those of which the node has a replica
    /// @param purgedJournal see [dev.quorate.internal.lane.JournalWorker#purged]
    /// @param otherFiles names files that may have erased data, and must go first; empty for none
    public record Parts(
            Supplier<List<GroupId>> groups,
            Consumer<NodeInput> core,
            LongSupplier purgedJournal,
            Supplier<String> otherFiles) {}

    /// Where the last purge stands.
    public enum State {
        NONE,
        RUNNING,
        DONE,
        FAILED
    }

    /// The last purge of this process.
    ///
    /// @param id 0 for none
    /// @param detail what it waits for, or why it has failed
    public record PurgeStatus(long id, State state, String detail) {}

    /// A later purge has begun.
    private static final class Superseded extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    public NodePurge(EntityClient client, RequestGateway gateway, Parts parts) {
        this.client = client;
        this.gateway = gateway;
        this.parts = parts;
    }

    public synchronized PurgeStatus status() {
        return status;
    }

    /// Begins a purge. One that runs begins again, since more may be erased by now.
    ///
    /// @throws EntityException if the node hosts no entities
    /// @throws RejectedException if the cluster version is too low
    public PurgeStatus start() {
        var _ = client.host();
        EntityErasure.requireVersion(client);
        PurgeStatus begun;
        boolean wasRunning;
        synchronized (this) {
            begun =
                    new PurgeStatus(
                            Math.max(status.id() + 1, gateway.scheduler().wallMicros()),
                            State.RUNNING,
                            "its replicas to begin");
            wasRunning = status.state() == State.RUNNING;
            status = begun;
        }
        if (!wasRunning) {
            gateway.scheduler().spawn(this::runLatest);
        }
        return begun;
    }

    private void runLatest() {
        PurgeStatus end;
        do {
            long id = status().id();
            try {
                run(id);
                end = new PurgeStatus(id, State.DONE, "");
            } catch (RuntimeException | LinkageError failure) {
                end = new PurgeStatus(id, State.FAILED, String.valueOf(failure.getMessage()));
            }
        } while (!finish(end));
    }

    private synchronized boolean finish(PurgeStatus end) {
        if (status.id() == end.id()) {
            status = end;
        }
        return status.state() != State.RUNNING;
    }

    private void run(long id) {
        List<GroupId> groups = dataGroups();
        SortedMap<GroupId, Long> ticks = new TreeMap<>();
        await(id, groups, () -> tick(groups, ticks));

        Map<GroupId, Supplier<PurgeWait>> replicas = new TreeMap<>();
        ticks.forEach(
                (group, index) -> replicas.put(group, client.host().purgeReplica(group, index)));
        await(id, groups, () -> driveReplicas(replicas));

        // a write may have followed the last step of a replica, and is flushed with this tick
        ticks.clear();
        await(id, groups, () -> tick(groups, ticks));
        await(
                id,
                groups,
                () -> {
                    parts.core().accept(new NodeInput.Purge(ticks, id));
                    return parts.purgedJournal().getAsLong() == id
                            ? ""
                            : "the rewriting of its journal";
                });

        report(id, "the rewriting of RocksDB, after the queries and backups that have begun");
        client.host().purgeStorage();
        client.node.observer().clearSlowRuns();
        await(id, groups, parts.otherFiles());
    }

    private List<GroupId> dataGroups() {
        return parts.groups().get().stream()
                .filter(group -> !group.equals(GroupId.METADATA))
                .sorted()
                .toList();
    }

    private String driveReplicas(Map<GroupId, Supplier<PurgeWait>> replicas) {
        replicas.values().removeIf(replica -> replica.get() == PurgeWait.NOTHING);
        SortedMap<GroupId, Long> ticks = new TreeMap<>();
        String unticked = tick(List.copyOf(replicas.keySet()), ticks);

        // the commit of an index waits for a flush of the rows
        ticks.keySet()
                .removeIf(group ->
                        Objects.requireNonNull(replicas.get(group)).get() != PurgeWait.INDEXES);
        parts.core().accept(new NodeInput.Purge(ticks, 0));
        return !unticked.isEmpty()
                ? unticked
                : replicas.entrySet().stream()
                        .map(one -> one.getValue().get().what + " (" + one.getKey() + ")")
                        .findFirst()
                        .orElse("");
    }

    /// Appends a tick to each group that has no index in `ticks` yet.
    ///
    /// @return what it waits for; empty if all have one
    private String tick(List<GroupId> groups, SortedMap<GroupId, Long> ticks) {
        Map<GroupId, CompletableFuture<Outcome>> sent = new TreeMap<>();
        groups.stream()
                .filter(group -> !ticks.containsKey(group))
                .forEach(group ->
                        sent.put(
                                group,
                                gateway.submitOnce(
                                        group,
                                        Acknowledgement.TICK.encode(),
                                        TICK_LIMIT,
                                        Reach.FORWARD)));

        String missing = "";
        for (Map.Entry<GroupId, CompletableFuture<Outcome>> one : sent.entrySet()) {
            switch (gateway.scheduler().join(one.getValue())) {
                case Outcome.Applied applied -> ticks.put(one.getKey(), applied.at().index());
                case Outcome.Rejected rejected ->
                        missing = "a write to " + one.getKey() + ": " + rejected.sentence();
                case Outcome.Unknown(String doubt) ->
                        missing = "a write to " + one.getKey() + ": " + doubt;
            }
        }
        return missing;
    }

    /// Repeats a round until it waits for nothing.
    private void await(long id, List<GroupId> groups, Supplier<String> round) {
        while (true) {
            String missing = round.get();
            if (!gateway.isOpen() || !dataGroups().equals(groups)) {
                throw new IllegalStateException(
                        gateway.isOpen() ? "replicas have moved meanwhile" : "the node stops");
            }
            if (missing.isEmpty()) {
                return;
            }
            report(id, missing);
            gateway.scheduler().sleep(ROUND_NANOS);
        }
    }

    private synchronized void report(long id, String waitsFor) {
        if (status.id() != id) {
            throw new Superseded();
        }
        status = new PurgeStatus(id, State.RUNNING, waitsFor);
    }
}
