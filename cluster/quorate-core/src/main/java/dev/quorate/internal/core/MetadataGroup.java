package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.CacheApplier;
import dev.quorate.internal.metadata.MetadataApplyStopped;
import dev.quorate.internal.metadata.MetadataCache;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.MetadataFormatException;
import dev.quorate.internal.metadata.MetadataListener;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.session.KeptResults;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// State machine of group 0. It runs inside the node, not on a lane, because the node itself acts
/// on its content.
///
/// The complete state is stored on disk from time to time, as one durable unit with its index (rule
/// R3), so that the log can be compacted and a restart replays only the entries after it.
///
/// The state is stored after every 4,096 entries, when the journal exceeds its budget, and when an
/// archive begins or ends.
final class MetadataGroup implements Applier, MetadataListener {
    private static final long NO_REQUEST = 0;

    private final Turn turn;
    private final @Nullable MetadataEntry founding;
    private final MetadataCache cache = new MetadataCache();
    private final CacheApplier applier = new CacheApplier(cache, this);
    private final TreeMap<Long, MetadataOutcome> decisions = new TreeMap<>();

    private final TreeSet<Long> ignored = new TreeSet<>();
    private final int saveEvery;
    private @Nullable MetadataSnapshot found;
    private LogPosition position = LogPosition.ZERO;
    private long stampMicros;
    private long savedIndex;
    private boolean saving;
    private boolean isOverShare;

    /// Whether the state on disk differs in having an archive. A restarted node must know that
    /// before group 0 has a leader (rule S14).
    private boolean isSaveDue;

    private @Nullable GroupReplica batchOf;
    private long batchEnd;
    private @Nullable String batchFailure;
    private long foundedInTerm;
    private boolean changed;
    private boolean mayEndWaits;
    private boolean founded;

    /// @param founding the entry that founds the cluster; null if this node does not found one
    /// @param found the snapshot on disk; null for none
    /// @param saveEvery number of entries after which the state is saved again
    MetadataGroup(
            Turn turn,
            @Nullable MetadataEntry founding,
            @Nullable MetadataSnapshot found,
            int saveEvery) {
        this.turn = turn;
        this.founding = founding;
        this.found = found;
        this.saveEvery = saveEvery;
    }

    MetadataView view() {
        return cache.view();
    }

    /// Whether the cluster is founded, as far as this node has applied group 0. Cached, because it
    /// is read several times a turn.
    boolean founded() {
        return founded;
    }

    /// Whether more than locks has changed in the view since the last call.
    boolean takeChanged() {
        boolean was = changed;
        changed = false;
        return was;
    }

    // ---- on disk -------------------------------------------------------------------------------

    /// Loads the snapshot on disk if it belongs to this replica.
    ///
    /// @return the index that it includes; 0 without a snapshot
    long open(GroupReplica group) {
        MetadataSnapshot saved = found;
        found = null;
        savedIndex = 0;
        if (saved != null && saved.replica().equals(group.record().self())) {
            try {
                install(group, saved.position(), saved.stampMicros(), saved.state());
                savedIndex = saved.position().index();
                return savedIndex;
            } catch (MetadataFormatException unreadable) {
                return 0; // the log may still be complete; if not, the replica halts
            }
        }
        // a crash may have left the state of a replica that was here before
        turn.emit(new NodeEffect.DropMetadata());
        return 0;
    }

    /// Replaces the state with a snapshot that is on disk already.
    ///
    /// @throws MetadataFormatException if this build cannot read it
    void restored(GroupReplica group, SnapshotMeta meta, Bytes state) {
        install(group, meta.position(), meta.stampMicros(), state);
        savedIndex = meta.index();
    }

    /// Installs a state unless an earlier replica on this node has applied more: the log is the
    /// same.
    private void install(GroupReplica group, LogPosition at, long stamp, Bytes state) {
        if (at.index() <= cache.appliedIndex()) {
            return;
        }
        MetadataView before = view();
        cache.install(MetadataState.decode(state));
        position = at;
        stampMicros = stamp;
        group.reads().applied(at.term(), stamp);
        if (!before.equals(view())) {
            changed(before, view());
        }
        turn.emit(new NodeEffect.MetadataApplied(List.of(), cache.state()));
    }

    /// Saves the state if enough entries were applied since it was last saved.
    ///
    /// @param minimum number of applied entries from which on it is saved
    void save(GroupReplica group, int minimum) {
        if (!saving
                && position.index() > 0
                && position.index() - savedIndex >= minimum
                && group.raft().appliedIndex() >= position.index()) {
            saving = true;
            isSaveDue = false;
            turn.emit(new NodeEffect.KeepMetadata(now(group)));
        }
    }

    /// Handles the result of the lane: the state was saved, or could not be.
    void saved(long index) {
        saving = false;
        savedIndex = Math.max(savedIndex, index);
    }

    /// Notes whether the log exceeds its share of the journal.
    void overShare(boolean isOver) {
        isOverShare = isOver;
    }

    /// Saves and compacts while the log exceeds its share. A few large entries can fill the share
    /// before the next regular save, and the group takes no further ones until it is free.
    void freeShare(GroupReplica group) {
        if (isOverShare) {
            save(group, 1);
            group.step(new RaftInput.Compact());
        }
    }

    /// Whether the lane is saving the state.
    boolean isSaving() {
        return saving;
    }

    private MetadataSnapshot now(GroupReplica group) {
        return new MetadataSnapshot(
                group.record().self(), position, stampMicros, cache.state().encode());
    }

    /// Answers a read of group 0 with an empty result: the answer confirms that this node has
    /// applied everything that was committed when the read was made. The state itself is in the
    /// view.
    @Override
    public void query(GroupReplica group, Request request) {
        group.answered(
                request,
                new Outcome.Applied(
                        GroupId.METADATA,
                        request.position(),
                        request.stampMicros(),
                        request.served(),
                        Bytes.EMPTY));
    }

    @Override
    public void takeSnapshot(GroupReplica group) {
        turn.emit(new NodeEffect.OfferMetadata(now(group)));
    }

    @Override
    public void restore(GroupReplica group, SnapshotMeta meta) {
        turn.emit(new NodeEffect.RestoreMetadata(group.record().self(), meta));
    }

    // ---- applying ------------------------------------------------------------------------------

    @Override
    public void changed(MetadataView before, MetadataView after) {
        changed |= !after.differsOnlyInLocksFrom(before);
        founded = after.founded();
        isSaveDue |= hasArchive(before) != hasArchive(after);
        mayEndWaits |= after.registry().concernsClientsSince(before.registry());
        turn.emit(new NodeEffect.MetadataChanged(before, after));
        if (!before.founded() && after.founded()) {
            turn.trace(
                    new Trace.Founded(
                            after.routing().groups().size() - 1, after.topology().nodes().size()));
        }
    }

    private static boolean hasArchive(MetadataView view) {
        return ClusterFeature.COMPLETE_CLOSING.isIn(view.version()) && ArchiveSettings.isOn(view);
    }

    @Override
    public void decided(long index, MetadataOutcome outcome) {
        decisions.put(index, outcome);
    }

    @Override
    public void ignored(long index) {
        ignored.add(index);
    }

    /// Applies synchronously, but reports to the replica only in [#finish], because the replica is
    /// in the middle of a step.
    @Override
    public void apply(GroupReplica group, List<Entry> entries) {
        List<CommittedEntry> committed = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            Bytes data = entry.kind() == Entry.Kind.COMMAND ? entry.payload() : Bytes.EMPTY;
            committed.add(new CommittedEntry(entry.index(), entry.stampMicros(), data));
        }
        long before = cache.appliedIndex();
        batchOf = group;
        batchEnd = entries.getLast().index();
        try {
            applier.apply(committed);
        } catch (MetadataApplyStopped stopped) {
            batchEnd = stopped.index() - 1;
            batchFailure = stopped.getMessage();
        }
        announce(committed, before);
        for (Entry entry : entries) {
            if (entry.index() > position.index() && entry.index() <= batchEnd) {
                position = entry.position();
                stampMicros = entry.stampMicros();
            }
        }
    }

    /// Emits the entries that were new, for the application's appliers.
    private void announce(List<CommittedEntry> entries, long after) {
        List<CommittedEntry> applied = new ArrayList<>();
        for (CommittedEntry entry : entries) {
            if (entry.index() > after && entry.index() <= cache.appliedIndex()) {
                applied.add(
                        ignored.remove(entry.index())
                                ? new CommittedEntry(
                                        entry.index(), entry.stampMicros(), Bytes.EMPTY)
                                : entry);
            }
        }
        if (!applied.isEmpty()) {
            turn.emit(new NodeEffect.MetadataApplied(applied, cache.state()));
        }
    }

    /// Reports the result of [#apply] to the replica.
    ///
    /// @return the group; null if there was nothing to report
    @Nullable GroupReplica finish() {
        GroupReplica group = batchOf;
        if (group == null) {
            return null;
        }
        batchOf = null;
        String failure = batchFailure;
        batchFailure = null;
        group.applied(batchEnd, this::outcome, Long.MAX_VALUE, KeptResults.NONE);
        decisions.clear();
        if (failure != null) {
            group.applyFailed(failure);
        }
        if (mayEndWaits) {
            // a lock that waited for the next heartbeat would take a hundred times as long
            mayEndWaits = false;
            group.step(new RaftInput.AnnounceCommit());
        }
        save(group, isSaveDue ? 1 : saveEvery);
        freeShare(group);
        return group;
    }

    /// Proposes the founding entry if this node leads group 0 and the cluster is not founded (rule
    /// R22). Level-triggered: any leader may propose it, and the log accepts only the first.
    void foundIfNeeded(GroupReplica group) {
        MetadataEntry entry = founding;
        if (entry != null
                && !founded
                && group.raft().isLeader()
                && group.reads().appliedTerm() == group.raft().term()
                && foundedInTerm != group.raft().term()) {
            foundedInTerm = group.raft().term();
            group.step(
                    new RaftInput.Propose(
                            NO_REQUEST, Entry.Kind.COMMAND, MetadataCodec.encode(entry)));
        }
    }

    private Outcome outcome(Entry entry) {
        MetadataOutcome decision = decisions.get(entry.index());
        return decision instanceof MetadataOutcome.Rejected rejected
                ? rejected.outcome()
                : new Outcome.Applied(
                        GroupId.METADATA,
                        entry.position(),
                        entry.stampMicros(),
                        Outcome.Served.WRITTEN,
                        Bytes.EMPTY);
    }
}
