package dev.quorate.internal.raft;

import dev.quorate.internal.raft.Role.Follower;
import dev.quorate.internal.types.Backoff;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Member;
import org.jspecify.annotations.Nullable;

/// Fetches and installs snapshots on a follower (thesis §5.1, rule R4).
///
/// ```text
/// offer ─► FetchSnapshot ─► fetched ─► MarkInstalling ─► durable ─► RestoreSnapshot ─► restored
///                                                           ─► Installed ─► durable ─► follower
/// ```
///
/// After a crash that follows the mark, the restore continues. Until the end, the replica neither
/// serves reads nor campaigns, and accepts no entries. If the restore fails, a snapshot is fetched
/// again. A stopped state machine is repaired in the same way (rule R9).
///
/// Entries after the snapshot are kept if the log contains its position with the same term, and
/// deleted otherwise. While the state machine is stopped, the replica accepts entries until four
/// times `raft.keep-entries` wait.
final class SnapshotInstaller {
    /// Each snapshot that does not repair the state machine doubles the wait for the next one; this
    /// limits the doublings.
    private static final int BACK_OFF_MAX = 7;

    private enum Step {
        NONE,
        FAILED,
        MARK,
        MARKING,
        RESTORE,
        RESTORING,
        FINISH,
        FINISHING,
    }

    private final Replica replica;
    private @Nullable SnapshotMeta fetching;
    private @Nullable SnapshotMeta meta;
    private Step step = Step.NONE;
    private long ticket;
    private boolean keepsSuffix;
    private @Nullable Backoff backoff;
    private long waitUntilNanos;
    private boolean finished;
    private long finishedNanos;

    /// @param begun snapshot whose installation began before a restart; null for none
    SnapshotInstaller(Replica replica, @Nullable SnapshotMeta begun) {
        this.replica = replica;
        if (begun != null) {
            meta = begun;
            step = Step.MARKING;
            replica.installing(true);
        }
    }

    /// The snapshot that is being installed; null for none.
    @Nullable SnapshotMeta meta() {
        return meta;
    }

    /// Handles the leader's offer of a snapshot.
    void offered(Moment now, Member from, RaftMessage.SnapshotOffer offer, Effects out) {
        if (offer.term() < replica.term()) {
            replica.persistence()
                    .sendAfterSync(from, new RaftMessage.HeartbeatReply(replica.term(), 0));
            return;
        }
        Follower follower = replica.follow(now, from, out);
        SnapshotMeta offered = offer.meta();
        if (replica.log().contains(offered.position())) {
            replica.commitTo(offered.index());
        }
        // entries committed here are in every leader's log, which may begin before them
        follower.verified(replica.commitIndex(), offer.round());
        follower.needsSnapshot(isMissing(offered));
        boolean wanted =
                replica.applyFailed()
                        ? repairs(offered) && !isBackingOff(now)
                        : isMissing(offered) && replica.applier().isOpen() && !awaitsLog(now);
        if (wanted && !isUnderWay(offered)) {
            fetching = offered;
            out.emit(new RaftEffect.FetchSnapshot(from, offered));
        }
    }

    /// Whether the snapshot contains entries that neither the log nor the state machine has (rule
    /// R4).
    private boolean isMissing(SnapshotMeta snapshot) {
        return snapshot.index() > replica.commitIndex()
                && !replica.log().contains(snapshot.position())
                && !replica.installing();
    }

    /// Whether a snapshot was installed so recently that a new leader may not have been informed.
    /// The leader will continue from this replica's log, or offer a snapshot again.
    private boolean awaitsLog(Moment now) {
        return finished && now.nanos() - finishedNanos < replica.electionTimer().electionNanos();
    }

    private boolean isUnderWay(SnapshotMeta offered) {
        SnapshotMeta underWay = fetching;
        return underWay != null && (underWay.equals(offered) || underWay.index() > offered.index());
    }

    void fetched(SnapshotMeta snapshot, Effects out) {
        if (!snapshot.equals(fetching)) {
            return; // another fetch has replaced it
        }
        fetching = null;
        boolean needed = replica.applyFailed() ? repairs(snapshot) : isMissing(snapshot);
        if (needed && replica.role() instanceof Follower) {
            // if the same snapshot is fetched again, its mark is durable already
            step = snapshot.equals(meta) ? Step.RESTORE : Step.MARK;
            meta = snapshot;
            replica.installing(true);
        } else {
            out.emit(new RaftEffect.DropFetched());
        }
    }

    void notFetched(SnapshotMeta snapshot) {
        if (snapshot.equals(fetching)) {
            fetching = null;
        }
    }

    // ---- repair of a stopped state machine -----------------------------------------------------

    /// Handles a state machine that has stopped or could not be opened.
    void applyStopped(Moment now) {
        replica.applyFailed(true);
        if (step == Step.MARKING && ticket == 0) {
            step = Step.RESTORE; // continues the installation that began before the restart
        } else {
            backOff(now);
        }
    }

    /// Handles a failed restore: the fetched snapshot may be damaged or missing.
    void notRestored(Moment now, Effects out) {
        replica.applyFailed(true);
        if (step == Step.RESTORING) {
            step = Step.FAILED;
            out.emit(new RaftEffect.DropFetched());
            backOff(now);
        }
    }

    /// Least index at which a snapshot must end to repair the state machine; `0` if none is needed
    /// now.
    long snapshotNeededFrom(Moment now) {
        return replica.applyFailed() && !isBackingOff(now) ? leastIndex() : 0;
    }

    private boolean repairs(SnapshotMeta snapshot) {
        long least = leastIndex();
        return least > 0 && snapshot.index() >= least;
    }

    /// Least index of a useful snapshot; `0` if none is needed. The commit index does not matter,
    /// because committed entries cannot be applied at present. But the state must not go back to an
    /// earlier one, nor to before the beginning of the log.
    private long leastIndex() {
        SnapshotMeta begun = meta;
        return switch (step) {
            case NONE ->
                    Math.max(
                            replica.applier().appliedIndex(),
                            replica.log().compacted().index() + 1);
            case FAILED -> begun == null ? 0 : begun.index();
            case MARK, MARKING, RESTORE, RESTORING, FINISH, FINISHING -> 0;
        };
    }

    private boolean isBackingOff(Moment now) {
        return backoff != null && now.nanos() - waitUntilNanos < 0;
    }

    private void backOff(Moment now) {
        long least = replica.electionTimer().electionNanos();
        long most = least << BACK_OFF_MAX;
        if (backoff == null || now.nanos() - waitUntilNanos > most) {
            backoff = new Backoff(least, most);
        }
        // no jitter: the next attempt also waits for the leader's next offer
        waitUntilNanos = now.nanos() + backoff.nextCeilingNanos();
    }

    // ---- installation --------------------------------------------------------------------------

    /// Continues an installation after a restart, when the state machine is open.
    void opened(long durableApplied) {
        SnapshotMeta begun = meta;
        if (begun != null && step == Step.MARKING && ticket == 0) {
            if (durableApplied > begun.index()) {
                throw new InvariantBroken(
                        "the state machine has applied %d, but snapshot %s was being installed"
                                .formatted(durableApplied, begun.position()));
            }
            step = durableApplied == begun.index() ? Step.FINISH : Step.RESTORE;
        }
    }

    void persisted(Moment now, Effects out) {
        SnapshotMeta snapshot = meta;
        if (snapshot == null || !replica.persistence().isPersisted(ticket)) {
            return;
        }
        if (step == Step.MARKING && ticket > 0) {
            step = Step.RESTORE;
        } else if (step == Step.FINISHING) {
            finish(snapshot);
            finished = true;
            finishedNanos = now.nanos();
            out.emit(new RaftEffect.DropFetched());
        }
    }

    void restored(long index) {
        SnapshotMeta snapshot = meta;
        if (snapshot == null || step != Step.RESTORING || index != snapshot.index()) {
            throw new InvariantBroken(
                    "unexpected restore of index " + index + " in step " + step + " of " + meta);
        }
        step = Step.FINISH;
        replica.applyFailed(false);
    }

    /// Emits the next step if a credit is available.
    ///
    /// @return whether the step isBackingOff for a credit
    boolean advance(Credits credits, Effects out) {
        SnapshotMeta snapshot = meta;
        if (snapshot == null) {
            return false;
        }
        switch (step) {
            case MARK -> {
                if (!replica.persistence().hardStateIsWritten()) {
                    return false; // called again when the earlier write has completed
                }
                if (!credits.takeJournal()) {
                    return true;
                }
                ticket = replica.persistence().nextTicket();
                step = Step.MARKING;
                out.emit(new RaftEffect.MarkInstalling(ticket, snapshot));
            }
            case RESTORE -> {
                if (!replica.applier().isIdle() && !replica.applyFailed()) {
                    return false; // called again when the state machine has applied its entries
                }
                if (!credits.takeApply()) {
                    return true;
                }
                step = Step.RESTORING;
                out.emit(new RaftEffect.RestoreSnapshot(snapshot));
            }
            case FINISH -> {
                boolean keeps = replica.log().contains(snapshot.position());
                boolean isWritten =
                        replica.persistence().hardStateIsWritten()
                                && (!keeps || replica.persistence().isWritten(snapshot.index()));
                if (!isWritten) {
                    return false; // the journal can only keep what it has
                }
                if (!credits.takeJournal()) {
                    return true;
                }
                keepsSuffix = keeps;
                ticket = replica.persistence().nextTicket();
                replica.persistence().boundaryWritten(snapshot.index(), keepsSuffix);
                step = Step.FINISHING;
                out.emit(new RaftEffect.Installed(ticket, snapshot, keepsSuffix));
            }
            case NONE, FAILED, MARKING, RESTORING, FINISHING -> {}
        }
        return false;
    }

    private void finish(SnapshotMeta snapshot) {
        meta = null;
        step = Step.NONE;
        replica.snapshotInstalled(snapshot, keepsSuffix);
        if (replica.role() instanceof Follower follower && follower.leader() != null) {
            follower.verified(snapshot.index(), 0);
        }
    }
}
