package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.core.NodeEffect.CopyShard;
import dev.quorate.internal.core.NodeInput.ShardCopied;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The move of one vShard, as the leader of the source group drives it (rule R16): what to do next,
/// and what follows from the answer.
///
/// Everything that must survive is in the logs of the groups and in group 0, so the next leader
/// continues by looking there. The data is copied while writes continue; they are refused only
/// while the last changes are copied. If that takes longer than the move allows, writes continue
/// and it is tried again.
///
/// A vShard to which nothing is written meanwhile is never frozen: it is marked, the last changes
/// are copied, and it is handed over if the mark is still there. This takes two writes to the logs
/// less out of the pause.
///
/// A vShard that changes faster than it is copied is frozen again and again, with ever shorter
/// times for writes in between. A cancellation takes effect in the source's log, before the target
/// is asked to discard anything.
///
/// Copied keys do not expire in the target before `Activate`.
final class ShardMove {
    /// What to do next.
    sealed interface Action {
        /// Copy a piece from this node's state machine; see [CopyShard#number()].
        record Copy(long number) implements Action {}

        /// Send a change to a group.
        record Send(GroupId group, ShardChange change) implements Action {}

        /// Propose an entry to group 0.
        record Report(MetadataEntry entry) implements Action {}
    }

    private enum Stage {
        LOOK,
        UNFREEZE,
        RECEIVE,
        COPY,
        LOAD,
        MARK,
        HAND_OVER_UNCHANGED,
        FREEZE,
        HAND_OVER,
        ACTIVATE,
        ABORT,
        DISCARD,
        ABANDON,
        CANCEL,
        REPORT
    }

    /// How often it is tried without a freeze.
    private static final int MARKS_MAX = 3;

    /// Pauses in a row that may end without a hand-over before the move is given up.
    private static final int PAUSES_MAX = 200;

    /// Shortest time for which a frozen vShard waits for a reply of the target.
    private static final long REPLY_NANOS_MIN = 250_000_000;

    private final VShardMoves.Row move;
    private final Attempts attempts;
    private final NodeId self;
    private Stage stage = Stage.LOOK;

    // whether the move is to end without a hand-over, why, whether group 0 has that, and whether
    // the source's log has it
    private boolean cancelling;
    private String failure = "";
    private boolean isCancelRequested;
    private boolean isAborted;

    // whether the target has not taken the last step
    private boolean isStalled;

    // whether a piece was copied that the target has not confirmed, and whether the copy was behind
    // then
    private boolean hasPiece;
    private boolean isBehind;

    // whether it was behind at the last freeze, pauses that took too long, and the time from which
    // on the next one may begin
    private boolean wasBehind;
    private int pauses;
    private long writableUntilNanos;

    private long attempt;
    private boolean hasCopy;
    private long pieces;
    private Bytes piece = Bytes.EMPTY;
    private List<Remembered> results = List.of();
    private boolean isLast;

    // index of the entry with the last mark; 0 for none
    private long marked;
    private int marks;

    // number of the freeze in force, or of the hand-over; 0 for none
    private long frozen;
    private long frozenNanos;

    // writes are refused since `frozenNanos`, also while it is found out how far the move has come
    private boolean isPaused;
    private long pauseNanos;
    private long handedOverMicros;

    /// Numbers that rise with each call, and with each leader of a group.
    interface Attempts {
        long next();
    }

    ShardMove(VShardMoves.Row move, Attempts attempts, NodeId self) {
        this.move = move;
        this.attempts = attempts;
        this.self = self;
        cancelling = move.cancelling();
        isCancelRequested = cancelling;
    }

    /// Drives what is left of an abandoned move: the target discards its copy.
    static ShardMove discarding(VShardMoves.Row abandoned, NodeId self) {
        ShardMove move = new ShardMove(abandoned, () -> 0, self);
        move.stage = Stage.DISCARD;
        return move;
    }

    /// Whether the move waits for a target that does not take its steps.
    boolean isStalled() {
        return isStalled;
    }

    VShardMoves.Row move() {
        return move;
    }

    /// The move is to be abandoned, if that is still possible.
    void cancel() {
        cancelling = true;
        isCancelRequested = true;
        if (stage == Stage.CANCEL) {
            stage = isAborted ? Stage.DISCARD : Stage.REPORT;
        }
    }

    /// The current step. Steps may be repeated.
    Action next() {
        VShardId vshard = move.vshard();
        long epoch = move.epoch();
        return switch (stage) {
            case LOOK -> new Action.Copy(CopyShard.ONLY_ROW);
            case UNFREEZE ->
                    source(new ShardChange.Unfreeze(vshard, epoch, Math.max(attempt, frozen)));
            case RECEIVE -> target(new ShardChange.Receive(vshard, epoch, attempt));
            case COPY -> new Action.Copy(hasCopy ? CopyShard.FIRST + 1 : CopyShard.FIRST);
            case LOAD ->
                    target(
                            new ShardChange.Load(
                                    vshard, epoch, attempt, pieces + 1, piece, results));
            case MARK -> source(new ShardChange.Mark(vshard, epoch, attempt));
            case HAND_OVER_UNCHANGED ->
                    source(
                            ofCopy(
                                    new ShardChange.HandOverUnchanged(
                                            vshard, epoch, attempt, marked)));
            case FREEZE -> source(new ShardChange.Freeze(vshard, epoch, frozen));
            case HAND_OVER -> source(ofCopy(new ShardChange.HandOver(vshard, epoch, frozen)));
            case ACTIVATE ->
                    target(ofCopy(new ShardChange.Activate(vshard, epoch, handedOverMicros)));
            case DISCARD -> target(new ShardChange.Discard(vshard, epoch));
            case ABORT ->
                    source(new ShardChange.Unfreeze(vshard, epoch, ShardChange.Unfreeze.CANCELS));
            case ABANDON -> new Action.Report(new VShardMove.Abandoned(vshard, epoch));
            case CANCEL -> new Action.Report(cancellation());
            case REPORT ->
                    new Action.Report(
                            handedOverMicros > 0
                                    ? new RoutingChange.ReassignVShard(
                                            vshard,
                                            move.target(),
                                            self,
                                            epoch,
                                            pauseNanos / 1_000,
                                            UnknownFields.NONE)
                                    : new VShardMove.Cancelled(vshard, epoch));
        };
    }

    private ShardChange ofCopy(ShardChange step) {
        return pieces < 0 ? step : new ShardChange.OfCopy(step, attempt, pieces);
    }

    private MetadataEntry cancellation() {
        MetadataEntry cancel = new VShardMove.Cancel(move.vshard(), move.epoch());
        if (failure.isEmpty()) {
            return cancel;
        }
        String cause = "the move was cancelled: " + failure;
        return new MetadataEntry.Batch(
                List.of(
                        cancel,
                        Decision.onVShards(
                                List.of(move.vshard()), move.source(), move.target(), cause)));
    }

    private Action source(ShardChange change) {
        return new Action.Send(move.source(), change);
    }

    private Action target(ShardChange change) {
        return new Action.Send(move.target(), change);
    }

    /// Number of the copy in progress, for [CopyShard].
    long attempt() {
        return attempt;
    }

    /// How long the current step may wait for its reply, if that is less than `usualNanos`.
    long timeoutNanos(long nowNanos, long usualNanos) {
        long leftNanos = budgetNanos() - (nowNanos - frozenNanos);
        return frozen > 0 && stage == Stage.LOAD
                ? Math.clamp(leftNanos, REPLY_NANOS_MIN, usualNanos)
                : usualNanos;
    }

    private long budgetNanos() {
        return Math.min(move.pauseBudgetMicros(), Long.MAX_VALUE / 2_000) * 1_000;
    }

    private boolean isOverBudget(long nowNanos) {
        return frozen > 0 && nowNanos - frozenNanos > budgetNanos();
    }

    private boolean isStepOfTarget() {
        return next() instanceof Action.Send send && send.group().equals(move.target());
    }

    /// The outcome of the last step is not known. Steps of the target are safe to retry; after
    /// others the source's state shows how far the move has come.
    void unknown(long nowNanos) {
        if (isStepOfTarget() || next() instanceof Action.Report) {
            failed(nowNanos);
        } else {
            lookAgain();
        }
    }

    /// The last step was rejected, and had no effect.
    void rejected(Outcome.Rejected refusal, long nowNanos) {
        if (refusal.retry() == Outcome.Retry.NEVER && stage == Stage.LOAD) {
            giveUp(refusal.sentence());
        }
        failed(nowNanos);
    }

    private void giveUp(String why) {
        cancelling = true;
        failure = why;
    }

    private void failed(long nowNanos) {
        isStalled |= isStepOfTarget();
        if (stage == Stage.DISCARD && isAborted) {
            stage = Stage.ABANDON;
        }
        reconsider(nowNanos);
    }

    /// A step must be retried, unless the move was cancelled or writes have waited long enough.
    private void reconsider(long nowNanos) {
        stage =
                switch (stage) {
                    case RECEIVE, MARK, FREEZE, HAND_OVER_UNCHANGED ->
                            cancelling ? Stage.ABORT : stage;
                    case LOAD, HAND_OVER ->
                            cancelling
                                    ? Stage.ABORT
                                    : isOverBudget(nowNanos) ? Stage.UNFREEZE : stage;
                    case LOOK, UNFREEZE, COPY, ACTIVATE, ABORT, DISCARD, ABANDON, CANCEL, REPORT ->
                            stage;
                };
    }

    private void lookAgain() {
        stage = Stage.LOOK;
        frozen = 0;
        marked = 0;
        marks = 0;
        hasPiece = false;
    }

    /// The state machine has answered a [Action.Copy].
    void copied(ShardCopied copied) {
        if (stage == Stage.LOOK) {
            look(copied);
        } else if (stage == Stage.COPY) {
            took(copied);
        }
    }

    private void look(ShardCopied copied) {
        ShardRow row = copied.row();
        if (copied.status() == ShardCopied.Status.UNSUPPORTED && row == null) {
            giveUp("the state machine of " + move.source() + " cannot give vShards away");
            stage = isCancelRequested ? Stage.REPORT : Stage.CANCEL;
        } else if (row != null && row.isHandedOver(move.epoch())) {
            handedOverMicros = row.stampMicros();
            attempt = row.attempt();
            pieces = row.piecesSent();
            stage = Stage.ACTIVATE;
        } else if (cancelling
                || copied.status() == ShardCopied.Status.UNSUPPORTED
                || (row != null
                        && row.epoch() == move.epoch()
                        && row.attempt() == ShardChange.Unfreeze.CANCELS)) {
            stage = Stage.ABORT;
        } else {
            // also ends what an earlier leader has begun
            attempt = attempts.next();
            stage = Stage.UNFREEZE;
        }
    }

    private void took(ShardCopied copied) {
        isBehind = copied.status() == ShardCopied.Status.BEHIND;
        if (!isBehind && copied.status() != ShardCopied.Status.COPIED) {
            lookAgain();
            return;
        }
        hasCopy = true;
        if (cancelling) {
            stage = Stage.ABORT;
            return;
        }
        piece = copied.piece();
        results = copied.results();
        isLast = copied.isLast();
        if (!piece.isEmpty() || !results.isEmpty()) {
            hasPiece = true;
            stage = Stage.LOAD;
        } else if (isLast) {
            stage = copiedAll();
        }
    }

    /// The step after everything was copied that was applied until then.
    private Stage copiedAll() {
        if (frozen > 0) {
            return Stage.HAND_OVER;
        }
        if (marked > 0) {
            return Stage.HAND_OVER_UNCHANGED;
        }
        if (marks < MARKS_MAX) {
            marks++;
            return Stage.MARK;
        }
        return freeze();
    }

    private Stage freeze() {
        marks = MARKS_MAX;
        marked = 0;
        wasBehind = isBehind;
        frozen = attempts.next();
        return Stage.FREEZE;
    }

    /// A group has answered an [Action.Send].
    ///
    /// @param index of the entry
    /// @param stampMicros log time of the entry
    /// @return false if the same step must be repeated after a pause
    boolean answered(ShardAnswer answer, long index, long stampMicros, long nowNanos) {
        isStalled &= !isStepOfTarget();
        if (answer == ShardAnswer.LATER) {
            reconsider(nowNanos);
            return false;
        }
        if (answer == ShardAnswer.REFUSED && stage == Stage.DISCARD) {
            stage = Stage.REPORT; // the target holds no copy of this move
            return true;
        }
        if (answer == ShardAnswer.REFUSED && stage == Stage.HAND_OVER_UNCHANGED) {
            marked = 0; // it was written meanwhile
            stage = Stage.COPY;
            return true;
        }
        if (answer == ShardAnswer.REFUSED) {
            lookAgain();
            return false;
        }
        if (isPaused && (stage == Stage.UNFREEZE || stage == Stage.ACTIVATE)) {
            pauseNanos = Math.max(pauseNanos, nowNanos - frozenNanos);
            isPaused = false;
        }
        stage =
                switch (stage) {
                    case UNFREEZE -> unfrozen(nowNanos);
                    case ABORT -> {
                        isAborted = true;
                        frozen = 0;
                        yield isCancelRequested ? Stage.DISCARD : Stage.CANCEL;
                    }
                    case RECEIVE -> {
                        hasCopy = false;
                        pieces = 0;
                        yield Stage.COPY;
                    }
                    case LOAD -> loaded(nowNanos);
                    case MARK -> {
                        marked = index;
                        yield Stage.COPY;
                    }
                    case HAND_OVER_UNCHANGED -> {
                        frozen = attempt;
                        pauseFrom(nowNanos);
                        handedOverMicros = stampMicros;
                        yield Stage.ACTIVATE;
                    }
                    case FREEZE -> {
                        pauseFrom(nowNanos);
                        yield Stage.COPY;
                    }
                    case HAND_OVER -> {
                        handedOverMicros = stampMicros;
                        yield Stage.ACTIVATE;
                    }
                    case ACTIVATE, DISCARD -> Stage.REPORT;
                    case LOOK, COPY, ABANDON, CANCEL, REPORT -> stage;
                };
        return true;
    }

    private void pauseFrom(long nowNanos) {
        frozenNanos = nowNanos;
        isPaused = true;
    }

    private Stage unfrozen(long nowNanos) {
        boolean wasFrozen = frozen > 0;
        frozen = 0;
        if (wasFrozen && ++pauses >= PAUSES_MAX) {
            giveUp("writes could not be paused for long enough to copy the last changes");
        }
        if (cancelling) {
            return Stage.ABORT;
        }
        if (!wasFrozen) {
            return Stage.RECEIVE;
        }
        writableUntilNanos = nowNanos + budgetNanos() / pauses / pauses / 2;
        return hasPiece ? Stage.LOAD : Stage.COPY;
    }

    private Stage loaded(long nowNanos) {
        pieces++;
        hasPiece = false;
        if (cancelling) {
            return Stage.ABORT;
        }
        if (isLast) {
            return copiedAll();
        }
        if (isOverBudget(nowNanos)) {
            // the pauses have helped if the copy is no longer behind
            pauses = wasBehind && !isBehind ? 0 : pauses;
            return Stage.UNFREEZE;
        }
        boolean mustPause =
                isBehind && frozen == 0 && (pauses == 0 || nowNanos - writableUntilNanos >= 0);
        return mustPause ? freeze() : Stage.COPY;
    }

    @Override
    public String toString() {
        return move + " " + stage + (frozen > 0 ? " frozen" : "");
    }

    /// Whether the copy's memory can be released.
    static @Nullable CopyShard end(@Nullable ShardMove move) {
        return move == null || !move.hasCopy
                ? null
                : new CopyShard(
                        move.move.source(), move.move.vshard(), move.attempt, CopyShard.END, 0);
    }
}
