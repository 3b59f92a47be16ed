package dev.quorate.internal.shard;

import static dev.quorate.internal.shard.ShardAnswer.DONE;
import static dev.quorate.internal.shard.ShardAnswer.LATER;
import static dev.quorate.internal.shard.ShardAnswer.REFUSED;
import static dev.quorate.internal.shard.ShardRow.State.AWAY;
import static dev.quorate.internal.shard.ShardRow.State.FROZEN;
import static dev.quorate.internal.shard.ShardRow.State.OWNED;
import static dev.quorate.internal.shard.ShardRow.State.PAUSED;
import static dev.quorate.internal.shard.ShardRow.State.RECEIVING;
import static dev.quorate.internal.shard.ShardRow.State.UNCHANGED;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.shard.ShardRow.State;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The vShards of a group that have moved or are moving, and the decision on each [ShardChange].
/// Depends only on the group's log (rule R17).
///
/// A lagging replica may have no row of a vShard that its group has received. It then refuses
/// reads, unless group 0 shows that the group has always owned the vShard. Linearizable and lease
/// reads skip that check until the first move.
public final class ShardTable {
    /// The attempt under which a restore closes a vShard; those of moves are higher.
    private static final long CLOSED_BY_RESTORE = 1;

    /// @param leftover the machine's answer to the last removal of data: empty if nothing is left
    private record Kept(ShardRow row, Bytes leftover) {
        boolean isClean() {
            return row.state() != AWAY || leftover.isEmpty();
        }
    }

    /// What applying a change means for the state machine.
    ///
    /// @param work what happens to the vShard's data
    /// @param next the new row; null for none
    /// @param obsolete the row that it replaces; null for none
    public record Decision(
            ShardAnswer answer, Work work, @Nullable ShardRow next, @Nullable ShardRow obsolete) {
        /// The name under which the machine keeps the new row; null for none.
        public @Nullable Bytes remember() {
            return next == null ? null : next.name();
        }

        /// The names that the machine need not keep any more.
        public List<Bytes> forget() {
            return obsolete == null || obsolete.equals(next) ? List.of() : List.of(obsolete.name());
        }
    }

    /// Work on a vShard's data.
    public enum Work {
        /// None.
        NONE,
        /// Store the piece.
        LOAD,
        /// Remove data, and the results of session writes unless the step is a restore's.
        REMOVE
    }

    private final TreeMap<VShardId, Kept> rows = new TreeMap<>();

    // vShards to which nothing was written since a mark
    private final TreeMap<VShardId, ShardRow> marks = new TreeMap<>();

    // the last pause of all writes, which may have ended
    private @Nullable ShardRow pause;

    /// Creates the table from the results that a state machine has kept; ignores those of session
    /// writes.
    public ShardTable(List<Remembered> kept) {
        for (Remembered result : kept) {
            if (ShardRow.isOne(result.name())) {
                put(ShardRow.of(result.name()), result.result());
            }
        }
    }

    private void put(ShardRow row, Bytes result) {
        if (row.state() == PAUSED) {
            pause = row;
        } else if (row.state() == UNCHANGED) {
            marks.put(row.vshard(), row);
        } else {
            rows.put(row.vshard(), new Kept(row, result));
        }
    }

    /// Whether the group refuses all writes at this log time.
    public boolean isPaused(long stampMicros) {
        return pause != null && stampMicros < pause.stampMicros();
    }

    /// The last pause, unless it was ended by an entry; null for none.
    public @Nullable ShardRow pause() {
        return pause;
    }

    /// The highest epoch of any vShard; 0 if none has moved.
    public long lastEpoch() {
        return rows.values().stream().mapToLong(kept -> kept.row().epoch()).max().orElse(0);
    }

    /// Whether no vShard of the group has ever moved.
    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /// The row of a vShard; null if it has none.
    public @Nullable ShardRow row(VShardId vshard) {
        Kept kept = rows.get(vshard);
        return kept == null ? null : kept.row();
    }

    /// The first of these vShards whose data the group must not write now; null if there is none.
    public @Nullable VShardId notWritable(List<VShardId> vshards) {
        for (VShardId vshard : vshards) {
            ShardRow row = row(vshard);
            if (row != null && row.state() != OWNED) {
                return vshard;
            }
        }
        return null;
    }

    /// Like [#notWritable(List)], but also a vShard that the group has never owned.
    public @Nullable VShardId notWritable(
            List<VShardId> vshards, Predicate<VShardId> isFirstOwner) {
        for (VShardId vshard : vshards) {
            ShardRow row = row(vshard);
            if (row == null ? !isFirstOwner.test(vshard) : row.state() != OWNED) {
                return vshard;
            }
        }
        return null;
    }

    /// The mark of a vShard; null if it has none.
    public @Nullable ShardRow markOf(VShardId vshard) {
        return marks.get(vshard);
    }

    /// Whether a vShard is marked as unchanged.
    public boolean hasMarks() {
        return !marks.isEmpty();
    }

    /// Ends the marks of vShards that are written now.
    ///
    /// @return the names that the machine need not keep any more
    public List<Bytes> changed(List<VShardId> vshards) {
        List<Bytes> forget = new ArrayList<>();
        for (VShardId vshard : vshards) {
            ShardRow mark = marks.remove(vshard);
            if (mark != null) {
                forget.add(mark.name());
            }
        }
        return forget;
    }

    /// Ends all marks, because any vShard may be written now.
    ///
    /// @return the names that the machine need not keep any more
    public List<Bytes> changed() {
        return changed(List.copyOf(marks.keySet()));
    }

    /// Whether the group may read the data of all these vShards now.
    ///
    /// @param isFirstOwner whether the group has owned a vShard since the cluster was founded. If
    ///   not, and the table has no row of it, this replica has not applied its arrival yet
    public boolean isReadable(List<VShardId> vshards, Predicate<VShardId> isFirstOwner) {
        for (VShardId vshard : vshards) {
            if (!isReadable(vshard, isFirstOwner)) {
                return false;
            }
        }
        return true;
    }

    /// The same for one vShard.
    public boolean isReadable(VShardId vshard, Predicate<VShardId> isFirstOwner) {
        ShardRow row = row(vshard);
        return row == null
                ? isFirstOwner.test(vshard)
                : row.state() == OWNED || row.state() == FROZEN;
    }

    /// Whether this step of a restore would close its vShard, and is neither a repetition nor late.
    public boolean closes(ShardChange.Restore change) {
        return restore(row(change.vshard()), change).next() != null;
    }

    /// Whether a restore has closed a vShard of this group, and not removed its data yet.
    public boolean isClosedByRestore(VShardId vshard) {
        ShardRow row = row(vshard);
        return row != null && row.holdsCopy(row.epoch(), CLOSED_BY_RESTORE, 0);
    }

    /// A vShard that was given away and still has data here; null if there is none.
    public @Nullable ShardRow unclean() {
        for (Kept kept : rows.values()) {
            if (!kept.isClean()) {
                return kept.row();
            }
        }
        return null;
    }

    /// Records that a change was applied.
    ///
    /// @param result what the state machine has returned
    public void applied(Decision decision, Bytes result) {
        ShardRow obsolete = decision.obsolete();
        ShardRow next = decision.next();
        if (next != null) {
            put(next, result);
        } else if (obsolete != null && obsolete.state() == PAUSED) {
            pause = null;
        } else if (obsolete != null) {
            rows.remove(obsolete.vshard());
        }
    }

    /// Decides on a change.
    ///
    /// @param index of its entry
    /// @param stampMicros log time of its entry
    public Decision decide(ShardChange change, long index, long stampMicros) {
        Kept kept = rows.get(change.vshard());
        ShardRow row = kept == null ? null : kept.row();
        return switch (change) {
            case ShardChange.Freeze c -> freeze(row, c);
            case ShardChange.Unfreeze c -> unfreeze(row, c);
            case ShardChange.HandOver c ->
                    // or a copy of all groups could have the vShard twice, or not at all
                    isPaused(stampMicros) ? unchanged(LATER) : handOver(row, c, stampMicros);
            case ShardChange.Mark c -> mark(row, c, index);
            case ShardChange.HandOverUnchanged c ->
                    isPaused(stampMicros) ? unchanged(LATER) : handOver(row, c, stampMicros);
            case ShardChange.Receive c -> receive(kept, c);
            case ShardChange.Reload c -> receive(kept, c.step());
            case ShardChange.Resume c -> resume(row, c);
            case ShardChange.Load c -> load(row, c);
            case ShardChange.Activate c -> activate(row, c, stampMicros);
            case ShardChange.Discard c -> discard(row, c);
            case ShardChange.Pause c -> pause(c, stampMicros);
            case ShardChange.Restore c -> restore(row, c);
            case ShardChange.OfCopy c -> ofCopy(row, c, decide(c.step(), index, stampMicros));
            case ShardChange.Locate c ->
                    unchanged(isReadable(List.of(c.vshard()), _ -> true) ? DONE : REFUSED);
        };
    }

    /// @param plain the decision on the step without its copy
    private static Decision ofCopy(
            @Nullable ShardRow row, ShardChange.OfCopy change, Decision plain) {
        ShardRow next = plain.next();
        if (!(change.step() instanceof ShardChange.Activate)) {
            return next == null
                    ? plain
                    : new Decision(
                            plain.answer(),
                            plain.work(),
                            next.withCopySent(change.copyAttempt(), change.pieces()),
                            row);
        }
        boolean isDiscarded = is(row, AWAY, change.epoch());
        boolean isOtherCopy =
                next != null
                        && row != null
                        && !row.holdsCopy(change.epoch(), change.copyAttempt(), change.pieces());
        return isDiscarded || isOtherCopy ? unchanged(REFUSED) : plain;
    }

    /// The removal of what is left of a vShard.
    public Decision remove(ShardRow row) {
        return new Decision(DONE, Work.REMOVE, row, row);
    }

    private static Decision unchanged(ShardAnswer answer) {
        return new Decision(answer, Work.NONE, null, null);
    }

    private static Decision to(ShardRow next, @Nullable ShardRow row) {
        return new Decision(DONE, Work.NONE, next, row);
    }

    private static boolean is(@Nullable ShardRow row, State state, long epoch) {
        return row != null && row.state() == state && row.epoch() == epoch;
    }

    // ---- a pause of all writes ------------------------------------------------------------------

    private Decision pause(ShardChange.Pause change, long stampMicros) {
        ShardRow last = pause;
        boolean isInForce = isPaused(stampMicros);
        boolean isSame = last != null && last.epoch() == change.epoch();
        if (change.untilMicros() == 0) {
            ShardAnswer answer = isInForce && isSame ? DONE : REFUSED;
            return isSame ? new Decision(answer, Work.NONE, null, last) : unchanged(answer);
        }
        if (last != null && isInForce) {
            return unchanged(isSame ? DONE : LATER);
        }
        ShardRow next =
                new ShardRow(
                        change.vshard(), PAUSED, change.epoch(), 0, 0, change.untilMicros(), 0);
        return to(next, last);
    }

    // ---- the group that gives the vShard away ------------------------------------------------

    /// Whether a row comes from a later step of the same move, or from a later move.
    private static boolean isAfter(@Nullable ShardRow row, long epoch, long attempt) {
        return row != null
                && (row.epoch() > epoch || (row.epoch() == epoch && row.attempt() > attempt));
    }

    private static Decision freeze(@Nullable ShardRow row, ShardChange.Freeze change) {
        long epoch = change.epoch();
        long attempt = change.attempt();
        boolean isRepeated = row != null && row.epoch() == epoch && row.attempt() == attempt;
        if (isRepeated && is(row, FROZEN, epoch)) {
            return unchanged(DONE);
        }
        boolean isOwner = row == null || row.state() == OWNED;
        return !isOwner || isRepeated || isAfter(row, epoch, attempt)
                ? unchanged(REFUSED)
                : to(ShardRow.of(change.vshard(), FROZEN, epoch, attempt), row);
    }

    /// Also prevents late steps of earlier attempts.
    private static Decision unfreeze(@Nullable ShardRow row, ShardChange.Unfreeze change) {
        boolean isOwner = row == null || row.state() == OWNED || row.state() == FROZEN;
        if (!isOwner || isAfter(row, change.epoch(), change.attempt())) {
            return unchanged(REFUSED);
        }
        return to(ShardRow.of(change.vshard(), OWNED, change.epoch(), change.attempt()), row);
    }

    private static Decision handOver(
            @Nullable ShardRow row, ShardChange.HandOver change, long stampMicros) {
        if (is(row, AWAY, change.epoch())) {
            return unchanged(DONE);
        }
        if (row == null || !is(row, FROZEN, change.epoch()) || row.attempt() != change.attempt()) {
            return unchanged(REFUSED);
        }
        return away(change, row.attempt(), stampMicros, row);
    }

    private static Decision away(
            ShardChange change, long attempt, long stampMicros, @Nullable ShardRow row) {
        ShardRow next =
                new ShardRow(change.vshard(), AWAY, change.epoch(), attempt, 0, stampMicros, 0);
        return new Decision(DONE, Work.REMOVE, next, row);
    }

    /// The mark has the index of its entry, so that a repeated one does not hide a write.
    private Decision mark(@Nullable ShardRow row, ShardChange.Mark change, long index) {
        boolean isOwner = row == null || row.state() == OWNED;
        return !isOwner || isAfter(row, change.epoch(), change.attempt())
                ? unchanged(REFUSED)
                : to(
                        ShardRow.of(change.vshard(), UNCHANGED, change.epoch(), index),
                        marks.get(change.vshard()));
    }

    private Decision handOver(
            @Nullable ShardRow row, ShardChange.HandOverUnchanged change, long stampMicros) {
        if (is(row, AWAY, change.epoch())) {
            return unchanged(DONE);
        }
        ShardRow mark = marks.get(change.vshard());
        boolean isUnchanged =
                is(mark, UNCHANGED, change.epoch())
                        && mark != null
                        && mark.attempt() == change.markIndex();
        boolean isOwner = row == null || row.state() == OWNED;
        return !isUnchanged || !isOwner || isAfter(row, change.epoch(), change.attempt())
                ? unchanged(REFUSED)
                : away(change, change.attempt(), stampMicros, row);
    }

    // ---- the group that receives it -----------------------------------------------------------

    private static Decision receive(@Nullable Kept kept, ShardChange.Receive change) {
        ShardRow row = kept == null ? null : kept.row();
        if (row == null || kept == null) {
            return to(receiving(change, 0), null);
        }
        if (is(row, RECEIVING, change.epoch()) && row.attempt() == change.attempt()) {
            return unchanged(DONE);
        }
        boolean isNewer =
                change.epoch() > row.epoch()
                        || (is(row, RECEIVING, change.epoch()) && change.attempt() > row.attempt());
        if (!isNewer || row.state() == OWNED || row.state() == FROZEN) {
            return unchanged(REFUSED);
        }
        if (row.state() == RECEIVING) {
            // what an earlier attempt has sent is removed first
            ShardRow emptied = row.as(AWAY, row.earlierEpoch(), row.attempt());
            return new Decision(LATER, Work.REMOVE, emptied, row);
        }
        return kept.isClean() ? to(receiving(change, row.epoch()), row) : unchanged(LATER);
    }

    private static ShardRow receiving(ShardChange.Receive change, long earlierEpoch) {
        return new ShardRow(
                change.vshard(), RECEIVING, change.epoch(), change.attempt(), 0, 0, earlierEpoch);
    }

    private static Decision restore(@Nullable ShardRow row, ShardChange.Restore change) {
        if (is(row, RECEIVING, change.epoch())) {
            return unchanged(DONE);
        }
        boolean mayBegin =
                row == null
                        || (change.epoch() > row.epoch()
                                && (row.state() == OWNED || row.state() == RECEIVING));
        return mayBegin
                ? to(
                        receiving(
                                new ShardChange.Receive(
                                        change.vshard(), change.epoch(), CLOSED_BY_RESTORE),
                                0),
                        row)
                : unchanged(REFUSED);
    }

    private static Decision resume(@Nullable ShardRow row, ShardChange.Resume change) {
        if (row == null
                || !is(row, RECEIVING, change.epoch())
                || change.attempt() < row.attempt()) {
            return unchanged(REFUSED);
        }
        return change.attempt() == row.attempt()
                ? unchanged(DONE)
                : to(row.as(RECEIVING, row.epoch(), change.attempt()), row);
    }

    private static Decision load(@Nullable ShardRow row, ShardChange.Load change) {
        if (row == null
                || !is(row, RECEIVING, change.epoch())
                || row.attempt() != change.attempt()
                || change.number() > row.pieces() + 1) {
            return unchanged(REFUSED);
        }
        if (change.number() <= row.pieces()) {
            return unchanged(DONE);
        }
        ShardRow next =
                new ShardRow(
                        row.vshard(),
                        RECEIVING,
                        row.epoch(),
                        row.attempt(),
                        change.number(),
                        0,
                        row.earlierEpoch());
        return new Decision(DONE, Work.LOAD, next, row);
    }

    private static Decision activate(
            @Nullable ShardRow row, ShardChange.Activate change, long stampMicros) {
        if (row != null && row.state() != RECEIVING && row.epoch() >= change.epoch()) {
            return unchanged(DONE); // it may have moved on since
        }
        if (row == null || !is(row, RECEIVING, change.epoch())) {
            return unchanged(REFUSED);
        }
        // log time must not run backwards for the vShard (rule R19)
        return stampMicros <= change.afterMicros()
                ? unchanged(LATER)
                : to(row.as(OWNED, row.epoch(), row.attempt()), row);
    }

    private static Decision discard(@Nullable ShardRow row, ShardChange.Discard change) {
        if (row == null) {
            // remembered, so that a late beginning of this move has no effect
            return to(ShardRow.of(change.vshard(), AWAY, change.epoch(), 0), null);
        }
        if (row.epoch() > change.epoch() || is(row, AWAY, change.epoch())) {
            return unchanged(DONE);
        }
        if (row.state() == AWAY) {
            // removes again, because the new row must say whether data is left
            return new Decision(DONE, Work.REMOVE, row.as(AWAY, change.epoch(), 0), row);
        }
        return is(row, RECEIVING, change.epoch())
                ? new Decision(DONE, Work.REMOVE, row.as(AWAY, change.epoch(), 0), row)
                : unchanged(REFUSED);
    }
}
