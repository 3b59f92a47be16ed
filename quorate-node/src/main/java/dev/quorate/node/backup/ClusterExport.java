package dev.quorate.node.backup;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.backup.ArchiveTick;
import dev.quorate.backup.BackupManifest;
import dev.quorate.backup.SavedMetadata;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Quorate;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.Scheduler;
import dev.quorate.node.WholeState;
import dev.quorate.read.ExportRequest;
import dev.quorate.read.GroupQuery;
import dev.quorate.read.RecordedQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.ClusterVersion;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the data of all groups as they are at one moment: from this node's own replicas, and from
/// other nodes for the groups that it does not have. Methods block. Thread-safe.
public final class ClusterExport {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(3);
    private static final Duration ARCHIVE_REQUEST = Duration.ofSeconds(2);
    private static final Duration REQUEST = Duration.ofSeconds(10);

    private final WholeState state;
    private final Function<GroupId, ReplicatedGroup> groups;
    private final Scheduler scheduler;
    private volatile @Nullable List<String> formats;

    /// Creates an export through one node.
    public ClusterExport(
            WholeState state, Function<GroupId, ReplicatedGroup> groups, Scheduler scheduler) {
        this.state = state;
        this.groups = groups;
        this.scheduler = scheduler;
    }

    /// Creates an export through a running node.
    public ClusterExport(Quorate node) {
        this(node.wholeState(), node::group, node.scheduler());
    }

    /// The [formats][dev.quorate.api.ShardedStateMachine#backupFormats] of the cluster's machines.
    ///
    /// @throws BackupFailed if they have none
    /// @throws WholeState.Failed if no group replies
    public List<String> formats() {
        List<String> known = formats;
        if (known == null) {
            known = askFormats();
            formats = known;
        }
        if (known.isEmpty()) {
            throw new BackupFailed(
                    "the state machines of this cluster support no backups: they must be services,"
                            + " or a ShardedStateMachine that is movable");
        }
        return known;
    }

    long newNumber() {
        return scheduler.randomId();
    }

    WholeState state() {
        return state;
    }

    private List<String> askFormats() {
        MetadataView view =
                state.view().version() < ClusterVersion.V4 ? state.confirmed() : state.view();
        if (view.version() < ClusterVersion.V4) {
            return List.of(ExportRequest.STORE);
        }
        for (GroupInfo group : view.routing().groups()) {
            if (!group.id().equals(GroupId.METADATA)
                    && scheduler.join(
                                    groups.apply(group.id())
                                            .askInternal(
                                                    new GroupQuery.BackupFormats(),
                                                    ReadLevel.LOCAL,
                                                    PAUSE_MAX,
                                                    Reach.HERE))
                            instanceof Outcome.Applied reply) {
                return new BytesReader(reply.result()).list().stream().map(Bytes::toUtf8).toList();
            }
        }
        throw new WholeState.Failed(
                "no group replies, and all groups are needed: see `quorate health`, and try again");
    }

    /// Whether the cluster is the key-value store; fails like [#formats].
    public boolean isStore() {
        return formats().contains(ExportRequest.STORE);
    }

    /// The state of all groups at one moment, which they keep until it is closed.
    public final class Cut implements AutoCloseable {
        private final long number = scheduler.randomId();
        private final AtomicLong keysRead = new AtomicLong();
        private List<GroupId> owners = List.of();
        private List<ExportRequest.Opened> opened = List.of();
        private final Set<GroupId> undivided = new ConcurrentSkipListSet<>();
        private MetadataView metadata = MetadataView.EMPTY;

        private Cut() {}

        /// Group 0 is read while writes wait, too: it has all that a saved write depends on, and
        /// nothing that depends on a later write.
        private Cut openWithMetadata(List<GroupId> groupOfVShard) {
            metadata = state.confirmed();
            return open(groupOfVShard);
        }

        /// Complete once all vShards were read.
        public BackupManifest manifest() {
            return new BackupManifest(
                    BackupManifest.formatsAt(metadata.version(), formats()),
                    owners,
                    List.copyOf(undivided),
                    SavedMetadata.of(metadata));
        }

        private Cut open(List<GroupId> groupOfVShard) {
            owners = List.copyOf(groupOfVShard);
            Map<GroupId, ExportRequest> requests = new TreeMap<>();
            owners.forEach(group -> requests.put(group, new ExportRequest.Open(number)));
            opened = List.copyOf(ask(requests, ExportRequest.Opened::decode).values());
            return this;
        }

        /// Identifies the cut.
        public long number() {
            return number;
        }

        /// Number of stored keys, which includes copies of vShards that are moving.
        public long keysStored() {
            return opened.stream().mapToLong(ExportRequest.Opened::keys).sum();
        }

        /// Number of keys in the pieces that were read so far. The pieces of an application are
        /// opaque, so there it is [#keysStored].
        public long keysRead() {
            return isStore() ? keysRead.get() : keysStored();
        }

        /// Log time of the last command.
        public long stampMicros() {
            return opened.stream().mapToLong(ExportRequest.Opened::stampMicros).max().orElse(0);
        }

        /// The rows of a vShard, in pieces of about this size. Reading throws [WholeState.Failed]
        /// if its group no longer has the state.
        public Iterator<Bytes> pieces(VShardId vshard, int pieceBytes) {
            GroupId group = owners.get(vshard.value());
            if (isStore()) {
                return pages(
                        vshard, Bytes.EMPTY, pieceBytes, page -> keysRead.addAndGet(page.keys()));
            }
            Iterator<Bytes> whole =
                    owners.indexOf(group) == vshard.value()
                            ? pages(
                                    vshard,
                                    new ExportRequest.Cursor(true, 0).encode(),
                                    pieceBytes,
                                    page -> {
                                        if (!page.rows().isEmpty()) {
                                            undivided.add(group);
                                        }
                                    })
                            : Collections.emptyIterator();
            Iterator<Bytes> own =
                    pages(vshard, new ExportRequest.Cursor(false, 0).encode(), pieceBytes, _ -> {});
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return own.hasNext();
                }

                @Override
                public Bytes next() {
                    return whole.hasNext() ? whole.next() : own.next();
                }
            };
        }

        private Iterator<Bytes> pages(
                VShardId vshard, Bytes first, int pieceBytes, Consumer<ExportRequest.Page> seen) {
            GroupId group = owners.get(vshard.value());
            return new Iterator<>() {
                private Bytes from = first;
                private boolean hasNext = true;

                @Override
                public boolean hasNext() {
                    return hasNext;
                }

                @Override
                public Bytes next() {
                    ExportRequest.Page page =
                            read(group, new ExportRequest.Read(number, vshard, from, pieceBytes));
                    from = page.next();
                    hasNext = !from.isEmpty();
                    seen.accept(page);
                    return page.rows();
                }
            };
        }

        @Override
        public void close() {
            end(number, owners);
        }
    }

    /// Makes all groups keep their present state. Writes wait for a moment.
    ///
    /// @throws WholeState.Failed if that is not possible now
    public Cut cut() {
        var _ = formats(); // before writes wait

        Cut cut = new Cut();
        try {
            return state.atOneMoment(PAUSE_MAX, cut::openWithMetadata);
        } catch (WholeState.Failed | BackupFailed failed) {
            cut.close();
            throw failed;
        }
    }

    /// Checks that the groups have no keys, before a restore.
    ///
    /// @throws WholeState.Failed if they have, or do not reply
    public void requireEmpty(List<GroupId> owners) {
        try (Cut cut = new Cut()) {
            long keys = cut.open(owners).keysStored();
            if (keys > 0) {
                throw new WholeState.Failed(
                        "this cluster has %s: a backup can only be restored into a cluster without data. Found a new one, or empty this one%s"
                                .formatted(
                                        isStore() ? keys + " keys" : "data",
                                        isStore() ? " with FLUSHALL" : ""));
            }
        }
    }

    /// Begins to record changes, or reads them.
    ///
    /// @param requests one for each group
    public Map<GroupId, ExportRequest.Changes> changes(Map<GroupId, ExportRequest> requests) {
        return ask(requests, ExportRequest.Changes::decode);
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

    /// Asks one replica of each of some groups.
    ///
    /// @param self this node, whose replicas first catch up with their leaders
    /// @return the replies that have arrived
    Map<GroupId, RecordedQuery.Page> recorded(Map<GroupId, RecordedQuery> queries, NodeId self) {
        Map<GroupId, CompletableFuture<Outcome>> sent = new TreeMap<>();
        queries.forEach((group, query) -> {
            boolean isOwn = query.replica().equals(self);
            sent.put(
                    group,
                    groups.apply(group)
                            .askInternal(
                                    query,
                                    isOwn ? ReadLevel.LINEARIZABLE : ReadLevel.LOCAL,
                                    ARCHIVE_REQUEST,
                                    isOwn ? Reach.HERE : Reach.FORWARD));
        });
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

    /// Releases what these groups keep under a number: a state or recorded changes.
    public void end(long number, List<GroupId> keepers) {
        keepers.stream()
                .distinct()
                .map(group -> send(group, new ExportRequest.End(number), ReadLevel.LOCAL))
                .toList()
                .forEach(scheduler::join);
    }

    private ExportRequest.Page read(GroupId group, ExportRequest.Read request) {
        ExportRequest.Page page =
                decoded(group, send(group, request, ReadLevel.LOCAL), ExportRequest.Page::decode);
        if (!page.isKnown()) {
            throw new WholeState.Failed(
                    group
                            + " does not have the state of that moment any more, since a node has"
                            + " restarted or another one leads it: take the backup again");
        }
        return page;
    }

    private <T> Map<GroupId, T> ask(
            Map<GroupId, ExportRequest> requests, Function<Bytes, T> decoder) {
        Map<GroupId, CompletableFuture<Outcome>> sent = new TreeMap<>();
        requests.forEach(
                (group, request) -> sent.put(group, send(group, request, ReadLevel.LINEARIZABLE)));
        Map<GroupId, T> replies = new TreeMap<>();
        sent.forEach((group, reply) -> replies.put(group, decoded(group, reply, decoder)));
        return replies;
    }

    private CompletableFuture<Outcome> send(GroupId group, ExportRequest request, ReadLevel level) {
        return groups.apply(group)
                .askInternal(
                        isStore()
                                ? new GroupQuery.Application(request.encode())
                                : new GroupQuery.Export(request),
                        level,
                        REQUEST,
                        Reach.HERE);
    }

    private <T> T decoded(
            GroupId group, CompletableFuture<Outcome> reply, Function<Bytes, T> decoder) {
        Bytes result =
                switch (scheduler.join(reply)) {
                    case Outcome.Applied applied -> applied.result();
                    case Outcome.Rejected refused
                            when refused.code() == Outcome.Code.QUERY_FAILED ->
                            throw new BackupFailed(
                                    refused.sentence()
                                            + (state.view().version() < ClusterVersion.V4
                                                    ? ". Backups of applications need cluster"
                                                            + " version 4: see `quorate upgrade`"
                                                    : ""));
                    case Outcome.Rejected refused ->
                            throw new WholeState.Failed(
                                    group + " did not answer: " + refused.sentence());
                    case Outcome.Unknown(String sentence) ->
                            throw new WholeState.Failed(group + " did not answer: " + sentence);
                };
        try {
            return decoder.apply(result);
        } catch (IllegalArgumentException _) {
            throw new WholeState.Failed(
                    group + " cannot be backed up: a node runs an older build, or another program");
        }
    }
}
