package dev.quorate.internal.core;

import dev.quorate.internal.metadata.DiskAlerts;
import dev.quorate.internal.metadata.DiskAlerts.DiskAlert;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.placement.DiskSpace;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps a part of the disk free, so that data can always be deleted (ADR 77). Does nothing until
/// the disk is measured.
final class DiskReserve {
    private static final long PERIOD_NANOS = 1_000_000_000;

    /// While the disk is full, entries are kept for a lagging follower for one or two such times.
    private static final long RETAIN_NANOS = 30_000_000_000L;

    /// A follower leaves this part of its reserve free, even of deletions.
    private static final int LAST_PART = 6;

    private final NodeId self;
    private final Turn turn;
    private final Supplier<MetadataView> view;
    private final Predicate<NodeId> isLinked;
    private final Consumer<Bytes> reports;
    private final Predicate<Bytes> mayGrow;
    private long freeBytes;
    private @Nullable DiskAlert own;
    // whether group 0 has alerts at this index, so that ordinary writes need no lookup
    private long alertsIndex;
    private boolean hasAlerts;
    private long reportAtNanos;
    private long reclaimAtNanos;
    private long markAtNanos;
    // the applied indexes at the last mark, and at the one before
    private Map<GroupId, Long> marked = Map.of();
    private Map<GroupId, Long> expired = Map.of();

    /// @param reports proposes an entry to group 0
    DiskReserve(
            NodeId self,
            Turn turn,
            Supplier<MetadataView> view,
            Predicate<NodeId> isLinked,
            Predicate<Bytes> mayGrow,
            Consumer<Bytes> reports) {
        this.mayGrow = mayGrow;
        this.self = self;
        this.turn = turn;
        this.view = view;
        this.isLinked = isLinked;
        this.reports = reports;
        reportAtNanos = turn.now().nanos();
        reclaimAtNanos = reportAtNanos;
        markAtNanos = reportAtNanos;
    }

    void measured(DiskSpace space, ReplicaRegistry registry) {
        long now = turn.now().nanos();
        boolean wasExhausted = isExhausted();
        boolean isFull = own == null ? space.isFull() : !space.isRelieved();
        DiskAlert alert = isFull ? new DiskAlert(space.reserveBytes(), space.isExhausted()) : null;
        if (!Objects.equals(alert, own)) {
            own = alert;
            reportAtNanos = now;
        }
        freeBytes = space.freeBytes();
        if (wasExhausted != isExhausted()) {
            registry.roomChanged();
        }
        report(now);
        if (space.isLow() && now - reclaimAtNanos >= 0) {
            reclaimAtNanos = now + PERIOD_NANOS;
            reclaim(now, registry);
        }
    }

    private void report(long now) {
        DiskAlerts alerts = new DiskAlerts(view.get());
        if (now - reportAtNanos >= 0 && !Objects.equals(own, alerts.of(self))) {
            reportAtNanos = now + PERIOD_NANOS;
            reports.accept(MetadataCodec.encode(alerts.replacement(self, own)));
        }
    }

    /// Frees the journal. Followers keep the entries that they need if possible, because a snapshot
    /// takes more space.
    private void reclaim(long now, ReplicaRegistry registry) {
        if (now - markAtNanos >= 0) {
            markAtNanos = now + RETAIN_NANOS;
            expired = marked;
            marked = new TreeMap<>();
            registry.all().forEach(group -> marked.put(group.id(), group.raft().appliedIndex()));
        }
        for (GroupReplica group : registry.all()) {
            if (group.works() && !group.id().equals(GroupId.METADATA)) {
                turn.emit(new NodeEffect.FlushState(group.id()));
                long unwanted = own == null ? 0 : expired.getOrDefault(group.id(), 0L);
                registry.step(group, new RaftInput.Trim(unwanted));
            }
        }
        turn.emit(new NodeEffect.ShrinkJournal());
    }

    /// Whether this node should leave its groups to nodes with room.
    boolean isExhausted() {
        return own != null && own.isExhausted();
    }

    /// Why a leader refuses a write; null if it does not.
    @Nullable String refusal(Request write) {
        if (!isAnyFull() || write.group().equals(GroupId.METADATA)) {
            return null;
        }
        if (isExhausted() && mayGrowElsewhere(write.group())) {
            return "the disk of " + self + " is full, and another node takes over; try again later";
        }
        String refusal = refusal(write.group());
        return refusal != null && grows(write) ? refusal : null;
    }

    /// Why a leader refuses to add data to a group; null if it does not.
    @Nullable String growthRefusal(GroupId group) {
        return isAnyFull() ? refusal(group) : null;
    }

    private boolean isAnyFull() {
        if (alertsIndex != view.get().index()) {
            alertsIndex = view.get().index();
            hasAlerts = new DiskAlerts(view.get()).hasAny();
        }
        return hasAlerts || own != null;
    }

    private @Nullable String refusal(GroupId group) {
        DiskAlerts alerts = new DiskAlerts(view.get());
        return alerts.refusal(
                group, isLinked, node -> (node.equals(self) ? own : alerts.of(node)) != null);
    }

    /// The steps of a transaction do not show what it does; its sender examines it.
    private boolean grows(Request write) {
        return switch (write.entry()) {
            case null -> mayGrow.test(write.payload());
            case GroupEntry.SessionWrite once -> mayGrow.test(once.command());
            case GroupEntry.Move(ShardChange change) -> change instanceof ShardChange.Load;
            case GroupEntry.Transaction _,
                    GroupEntry.Acknowledge _,
                    GroupEntry.Check _,
                    GroupEntry.Malformed _ ->
                    false;
        };
    }

    /// Whether a follower accepts a message. It keeps the last of its reserve for group 0 and for
    /// the removal of replicas, unless its group needs it for a majority.
    boolean takes(PeerMessage.Raft envelope) {
        GroupId group = envelope.group();
        if (own == null || group.equals(GroupId.METADATA)) {
            return true;
        }
        boolean fits =
                switch (envelope.message()) {
                    case RaftMessage.AppendRequest append ->
                            append.entries().isEmpty() || takesEntries(group, append, own);
                    // as a file, and restored
                    case RaftMessage.SnapshotOffer offer ->
                            offer.meta().sizeBytes() < freeBytes / 2;
                    default -> true;
                };
        return fits || isNeeded(group);
    }

    private boolean takesEntries(GroupId group, RaftMessage.AppendRequest append, DiskAlert alert) {
        // in the journal, and in the state
        long bytes = 2 * append.entries().stream().mapToLong(Entry::sizeBytes).sum();
        // while data cannot grow, the entries may be the deletions that end this
        if ((alert.isExhausted() && mayGrowElsewhere(group))
                || freeBytes - bytes < alert.reserveBytes() / LAST_PART) {
            return false;
        }
        freeBytes -= bytes;
        return true;
    }

    /// Whether the other voters cannot commit without this one, or that is not known.
    private boolean isNeeded(GroupId group) {
        DiskAlerts alerts = new DiskAlerts(view.get());
        GroupInfo info = view.get().routing().group(group);
        if (info == null) {
            return true;
        }
        int able = 0;
        for (Member voter : info.voters()) {
            DiskAlert alert = alerts.of(voter.node());
            if (!voter.node().equals(self)
                    && isLinked.test(voter.node())
                    && (alert == null || !alert.isExhausted())) {
                able++;
            }
        }
        return 2 * able <= info.voters().size();
    }

    /// Whether a group's data may grow, although this node is full.
    private boolean mayGrowElsewhere(GroupId group) {
        return refusal(group) == null;
    }
}
