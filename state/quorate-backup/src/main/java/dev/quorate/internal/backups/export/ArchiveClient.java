package dev.quorate.internal.backups.export;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.backup.ArchiveHeartbeat;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.node.Quorate;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The requests of the archive to the groups of the store: it starts, reads and ends their
/// recordings of changes. Methods block. Thread-safe.
public final class ArchiveClient {
    static final Duration ARCHIVE_REQUEST = Duration.ofSeconds(2);
    private final BackupCut state;
    private final Function<GroupId, ReplicatedGroup> groups;
    private final Scheduler scheduler;

    /// Creates a client on one node.
    public ArchiveClient(
            BackupCut state, Function<GroupId, ReplicatedGroup> groups, Scheduler scheduler) {
        this.state = state;
        this.groups = groups;
        this.scheduler = scheduler;
    }

    /// Creates a client on a running node.
    public ArchiveClient(Quorate node) {
        this(BackupCut.of(node), node::group, node.internal().scheduler());
    }

    /// Sends a command of the archive to groups.
    ///
    /// @return the log time that it has in each group that has applied it
    Map<GroupId, Long> tick(Collection<GroupId> some, ArchiveTick tick) {
        Map<GroupId, CompletableFuture<Outcome>> sent = new TreeMap<>();
        some.forEach(group ->
                sent.put(
                        group,
                        groups.apply(group).submit(tick.encode(), ARCHIVE_REQUEST, Reach.FORWARD)));
        Map<GroupId, Long> times = new TreeMap<>();
        sent.forEach((group, reply) -> {
            if (scheduler.join(reply) instanceof Outcome.Applied applied) {
                times.put(group, applied.stampMicros());
            }
        });
        return times;
    }

    /// Ends the recordings of all replicas, as far as their groups accept writes.
    public void endRecordings() {
        var _ = tick(ReplicaFollower.dataGroups(state.view()), ArchiveTick.END);
    }

    /// Keeps the replicas recording, and lets them drop nothing.
    public void keepRecordings(long bytesMax) {
        var _ = tick(ReplicaFollower.dataGroups(state.view()), new ArchiveTick(0, bytesMax));
    }

    /// Makes the next segment list a number, and not wait for a change (rule A9).
    ///
    /// @return a log time up to which a segment has it, and all writes that were acknowledged
    ///   before
    /// @throws BackupCut.Failed if a group does not reply
    public long mark(long number) {
        List<GroupId> all = ReplicaFollower.dataGroups(state.confirmed());
        // in all groups, since one of them may be merged away
        Map<GroupId, Long> times =
                tick(all, new ArchiveTick(0, Long.MAX_VALUE, ArchiveTick.Kind.MARKED, number));
        return latest(all, times) + 1;
    }

    /// A log time up to which all writes have been that were acknowledged before; fails like
    /// [#mark].
    public long present() {
        List<GroupId> all = ReplicaFollower.dataGroups(state.confirmed());
        return latest(all, tick(all, new ArchiveTick(0, Long.MAX_VALUE)));
    }

    private static long latest(List<GroupId> all, Map<GroupId, Long> times) {
        for (GroupId group : all) {
            if (!times.containsKey(group)) {
                throw new BackupCut.Failed(
                        group + " accepts no writes: see `quorate health`, and try again");
            }
        }
        return Collections.max(times.values());
    }

    /// Tells the other nodes that this one writes the archive, and how far it is.
    public void sendHeartbeat(long untilMicros, long sinceMicros, long bytesMax) {
        var _ =
                tick(
                        ReplicaFollower.dataGroups(state.view()).stream().limit(1).toList(),
                        new ArchiveTick(
                                untilMicros, bytesMax, ArchiveTick.Kind.HEARTBEAT, sinceMicros));
    }

    /// The writer's last heartbeat; [ArchiveHeartbeat#NONE] if it is not known.
    public ArchiveHeartbeat heartbeat(NodeId self) {
        return new ReplicaQueries(groups, scheduler, self).heartbeat(state.view());
    }

    /// Asks one replica of each of some groups.
    ///
    /// @return the replies that have arrived
    Map<GroupId, RecordedQuery.Page> recorded(Map<GroupId, RecordedQuery> queries, NodeId self) {
        ReplicaQueries replicas = new ReplicaQueries(groups, scheduler, self);
        Map<GroupId, CompletableFuture<Outcome>> sent = new TreeMap<>();
        queries.forEach((group, query) -> sent.put(group, replicas.ask(group, query)));
        Map<GroupId, RecordedQuery.Page> pages = new TreeMap<>();
        sent.forEach((group, reply) -> {
            if (scheduler.join(reply) instanceof Outcome.Applied applied) {
                pages.put(group, RecordedQuery.Page.decode(applied.result()));
            }
        });
        return pages;
    }

    long nanos() {
        return scheduler.nanos();
    }

    BackupCut state() {
        return state;
    }
}
