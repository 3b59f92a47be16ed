package dev.quorate.internal.backups.export;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backup.SavedMetadata;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Quorate;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the data of all groups as they are at one moment: from this node's own replicas, and from
/// other nodes for the groups that it does not have. Methods block. Thread-safe.
public final class ClusterExport {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(3);

    private final BackupCut state;
    private final Function<GroupId, ReplicatedGroup> groups;
    private final Scheduler scheduler;
    private final ExportCalls calls;
    private volatile @Nullable List<String> formats;

    /// Creates an export through one node.
    public ClusterExport(
            BackupCut state, Function<GroupId, ReplicatedGroup> groups, Scheduler scheduler) {
        this.state = state;
        this.groups = groups;
        this.scheduler = scheduler;
        calls = new ExportCalls(state, groups, scheduler, this::isStore);
    }

    /// Creates an export through a running node.
    public ClusterExport(Quorate node) {
        this(BackupCut.of(node), node::group, node.internal().scheduler());
    }

    /// The [formats][dev.quorate.api.ShardedStateMachine#backupFormats] of the cluster's machines.
    ///
    /// @throws BackupFailed if they have none
    /// @throws BackupCut.Failed if no group replies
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

    BackupCut state() {
        return state;
    }

    private List<String> askFormats() {
        MetadataView view =
                ClusterVersion.isServed(state.view().version()) ? state.view() : state.confirmed();
        return formatsIn(view, groups, scheduler)
                .orElseThrow(() ->
                        new BackupCut.Failed(
                                "no group replies, and all groups are needed: see `quorate health`,"
                                        + " and try again"));
    }

    /// The formats of the first group that replies.
    static Optional<List<String>> formatsIn(
            MetadataView view, Function<GroupId, ReplicatedGroup> groups, Scheduler scheduler) {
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
                return Optional.of(
                        new BytesReader(reply.result())
                                .list().stream().map(Bytes::toUtf8).toList());
            }
        }
        return Optional.empty();
    }

    /// Whether the cluster has the rows of the store, or entities; fails like [#formats].
    public boolean isStore() {
        return BackupManifest.hasRows(formats());
    }

    /// The state of all groups at one moment, which they keep until it is closed.
    public final class Cut implements AutoCloseable {
        private final long number = scheduler.randomId();
        private final AtomicLong keysRead = new AtomicLong();
        private List<GroupId> owners = List.of();
        private Map<GroupId, ExportRequest.Opened> opened = Map.of();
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
                    BackupManifest.formatsIn(metadata, formats()),
                    owners,
                    List.copyOf(undivided),
                    SavedMetadata.of(metadata),
                    ProgramSchemas.forBackup(metadata),
                    /* timedLocks= */ List.of(),
                    /* catalogMicros= */ List.of());
        }

        private Cut open(List<GroupId> groupOfVShard) {
            owners = List.copyOf(groupOfVShard);
            Map<GroupId, ExportRequest> requests = new TreeMap<>();
            owners.forEach(group -> requests.put(group, new ExportRequest.Open(number)));
            opened = calls.ask(requests, ExportRequest.Opened::decode);
            return this;
        }

        /// Identifies the cut.
        public long number() {
            return number;
        }

        /// Number of stored keys, which includes copies of vShards that are moving.
        public long keysStored() {
            return opened.values().stream().mapToLong(ExportRequest.Opened::keys).sum();
        }

        /// Number of keys in the pieces that were read so far. The pieces of an application are
        /// opaque, so there it is [#keysStored].
        public long keysRead() {
            return isStore() ? keysRead.get() : keysStored();
        }

        /// Log time of the last command.
        public long stampMicros() {
            return opened.values().stream()
                    .mapToLong(ExportRequest.Opened::stampMicros)
                    .max()
                    .orElse(0);
        }

        /// The log time of the last command, for each group. Its later commands have later times.
        public SortedMap<GroupId, Long> groupMicros() {
            SortedMap<GroupId, Long> times = new TreeMap<>();
            opened.forEach((group, one) -> times.put(group, one.stampMicros()));
            return times;
        }

        /// The rows of a vShard, in pieces of about this size. Reading throws [BackupCut.Failed] if
        /// its group no longer has the state.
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
                            calls.read(
                                    group,
                                    new ExportRequest.Read(number, vshard, from, pieceBytes));
                    from = page.next();
                    hasNext = !from.isEmpty();
                    seen.accept(page);
                    return page.rows();
                }
            };
        }

        @Override
        public void close() {
            calls.end(number, owners);
        }
    }

    /// Makes all groups keep their present state. Writes wait for a moment.
    ///
    /// @throws BackupCut.Failed if that is not possible now
    public Cut cut() {
        var _ = formats(); // before writes wait

        Cut cut = new Cut();
        try {
            return state.atOneMoment(PAUSE_MAX, cut::openWithMetadata);
        } catch (BackupCut.Failed | BackupFailed failed) {
            cut.close();
            throw failed;
        }
    }

    /// Like [#requireEmpty(List)] for the present owners.
    public void requireEmpty() {
        requireEmpty(BackupCut.owners(state.confirmed()));
    }

    /// Checks that the groups have no keys, before a restore.
    ///
    /// @throws BackupCut.Failed if they have, or do not reply
    public void requireEmpty(List<GroupId> owners) {
        try (Cut cut = new Cut()) {
            long keys = cut.open(owners).keysStored();
            if (keys > 0) {
                throw new BackupCut.Failed(
                        "this cluster has %s: a backup can only be restored into a cluster without data. Found a new one, or empty this one%s"
                                .formatted(
                                        isStore() && !formats().contains(ExportRequest.ENGINE)
                                                ? keys + " keys"
                                                : "data",
                                        formats().equals(List.of(ExportRequest.STORE))
                                                ? " with FLUSHALL"
                                                : ""));
            }
        }
    }
}
