package dev.quorate.internal.shard;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.types.Prefixes;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;

/// A step of a vShard's move, as an entry in the log of the group that owns it (the source) or will
/// own it (the target).
///
/// Each step may be repeated. Steps of an earlier attempt or move have no effect, so late ones do
/// no harm. The answer is a [ShardAnswer].
public sealed interface ShardChange {
    /// Cluster version from which on these entries may be in a log.
    int VERSION = 2;

    /// The vShard that moves.
    VShardId vshard();

    /// The move: index of the entry in group 0 that began it. The target owns the vShard under this
    /// epoch.
    long epoch();

    /// Target: it begins to receive the data.
    ///
    /// @param attempt rises with each driver of the move and each time that it begins again
    record Receive(VShardId vshard, long epoch, long attempt) implements ShardChange {}

    /// Target: stores a piece.
    ///
    /// @param number of the piece in this attempt, from 1 on
    /// @param results results of session writes to the vShard
    record Load(
            VShardId vshard,
            long epoch,
            long attempt,
            long number,
            Bytes piece,
            List<Remembered> results)
            implements ShardChange {
        public Load {
            results = List.copyOf(results);
        }
    }

    /// Source: refuses writes to the vShard from now on.
    ///
    /// @param attempt higher at each freeze
    record Freeze(VShardId vshard, long epoch, long attempt) implements ShardChange {}

    /// Source: accepts writes. Steps with lower attempts have no effect any more.
    record Unfreeze(VShardId vshard, long epoch, long attempt) implements ShardChange {
        /// The attempt that cancels the move: no later step of it can have a higher one.
        public static final long CANCELS = Long.MAX_VALUE;
    }

    /// Source: gives the vShard away, if it is frozen by this very attempt. The one step that
    /// decides.
    record HandOver(VShardId vshard, long epoch, long attempt) implements ShardChange {}

    /// Source: marks the vShard as unchanged, until the next write to it.
    record Mark(VShardId vshard, long epoch, long attempt) implements ShardChange {}

    /// Source: gives the vShard away, if nothing was written to it since it was marked. Decides
    /// like [HandOver], but writes were never refused before.
    ///
    /// @param markIndex index of the entry with the [Mark]
    record HandOverUnchanged(VShardId vshard, long epoch, long attempt, long markIndex)
            implements ShardChange {}

    /// Target: owns the vShard. Proposed only after the hand-over was applied.
    ///
    /// @param afterMicros log time of the hand-over
    record Activate(VShardId vshard, long epoch, long afterMicros) implements ShardChange {}

    /// Target: removes what it has received, because the move was cancelled.
    record Discard(VShardId vshard, long epoch) implements ShardChange {}

    /// A group refuses all writes until this log time, so that all groups can be copied as they are
    /// at one moment. Not part of a move.
    ///
    /// @param vshard has no meaning: the first one
    /// @param epoch number of the pause
    /// @param untilMicros 0 ends the pause. That is refused if it has ended before
    record Pause(VShardId vshard, long epoch, long untilMicros) implements ShardChange {
        /// Begins a pause, or ends it.
        public Pause(long number, long untilMicros) {
            this(new VShardId(0), number, untilMicros);
        }
    }

    /// The owner of a vShard without data receives it from a backup, by [Load] and [Activate]. Not
    /// part of a move. Refused if the vShard has been received under this epoch or a later one.
    record Restore(VShardId vshard, long epoch) implements ShardChange {}

    /// A [Receive] of a restore. It keeps the results of session writes to the vShard, so that a
    /// write from before the restore is not applied again when it is retried (rule R20).
    record Reload(VShardId vshard, long epoch, long attempt) implements ShardChange {
        @Override
        public Receive step() {
            return new Receive(vshard, epoch, attempt);
        }
    }

    /// Gives a vShard that a restore is loading to a later attempt, and keeps its rows (rule S3).
    /// Pieces are numbered from 1 again, and those of earlier attempts are refused.
    record Resume(VShardId vshard, long epoch, long attempt) implements ShardChange {}

    /// A [HandOver], [HandOverUnchanged] or [Activate] that names the copy on which it relies. The
    /// source records that, and the target refuses to activate any other copy.
    ///
    /// @param copyAttempt of the [Receive] that began the copy
    /// @param pieces number of its last [Load]
    record OfCopy(ShardChange step, long copyAttempt, long pieces) implements ShardChange {
        public OfCopy {
            if (!(step instanceof HandOver
                    || step instanceof HandOverUnchanged
                    || step instanceof Activate)) {
                throw new MalformedBytes("a step that relies on no copy");
            }
        }

        @Override
        public VShardId vshard() {
            return step.vshard();
        }

        @Override
        public long epoch() {
            return step.epoch();
        }
    }

    /// Source: changes nothing, and is refused if the vShard was handed over. Shows a backup where
    /// a moving vShard is.
    record Locate(VShardId vshard, long epoch) implements ShardChange {}

    /// This change, or the one that an [OfCopy] or a [Reload] extends.
    default ShardChange step() {
        return this;
    }

    /// Encodes the change, as described in `docs/formats/shard.md`.
    default Bytes encode() {
        BytesWriter out = new BytesWriter().u8(Prefixes.OfEntry.MOVE.code());
        return switch (this) {
            case Receive c -> head(out, 1).i64(c.attempt).finish();
            case Load c -> {
                head(out, 2).i64(c.attempt).i64(c.number).bytes(c.piece).i32(c.results.size());
                c.results.forEach(row -> out.bytes(row.name()).bytes(row.result()));
                yield out.finish();
            }
            case Freeze c -> head(out, 3).i64(c.attempt).finish();
            case Unfreeze c -> head(out, 4).i64(c.attempt).finish();
            case HandOver c -> head(out, 5).i64(c.attempt).finish();
            case Activate c -> head(out, 6).i64(c.afterMicros).finish();
            case Discard _ -> head(out, 7).finish();
            case Pause c -> head(out, 8).i64(c.untilMicros).finish();
            case Restore _ -> head(out, 9).finish();
            case Mark c -> head(out, 10).i64(c.attempt).finish();
            case HandOverUnchanged c -> head(out, 11).i64(c.attempt).i64(c.markIndex).finish();
            case OfCopy c ->
                    head(out, 12).i64(c.copyAttempt).i64(c.pieces).bytes(c.step.encode()).finish();
            case Locate _ -> head(out, 13).finish();
            case Reload c -> head(out, 14).i64(c.attempt).finish();
            case Resume c -> head(out, 15).i64(c.attempt).finish();
        };
    }

    private BytesWriter head(BytesWriter out, int kind) {
        return out.u8(kind).i32(vshard().value()).i64(epoch());
    }

    /// Decodes what [#encode()] wrote.
    ///
    /// @throws MalformedBytes if it is not a change that this build knows
    static ShardChange decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        if (in.u8() != Prefixes.OfEntry.MOVE.code()) {
            throw new MalformedBytes("not a change of a vShard's owner");
        }
        int kind = in.u8();
        int number = in.i32();
        if (number < 0 || number >= VShardId.COUNT) {
            throw new MalformedBytes("no such vShard: " + number);
        }
        VShardId vshard = new VShardId(number);
        long epoch = in.i64();
        ShardChange change =
                switch (kind) {
                    case 1 -> new Receive(vshard, epoch, in.i64());
                    case 2 -> load(vshard, epoch, in);
                    case 3 -> new Freeze(vshard, epoch, in.i64());
                    case 4 -> new Unfreeze(vshard, epoch, in.i64());
                    case 5 -> new HandOver(vshard, epoch, in.i64());
                    case 6 -> new Activate(vshard, epoch, in.i64());
                    case 7 -> new Discard(vshard, epoch);
                    case 8 -> new Pause(vshard, epoch, in.i64());
                    case 9 -> new Restore(vshard, epoch);
                    case 10 -> new Mark(vshard, epoch, in.i64());
                    case 11 -> new HandOverUnchanged(vshard, epoch, in.i64(), in.i64());
                    case 12 -> ofCopy(vshard, epoch, in);
                    case 13 -> new Locate(vshard, epoch);
                    case 14 -> new Reload(vshard, epoch, in.i64());
                    case 15 -> new Resume(vshard, epoch, in.i64());
                    default -> throw new MalformedBytes("a change of kind " + kind);
                };
        in.end();
        return change;
    }

    private static OfCopy ofCopy(VShardId vshard, long epoch, BytesReader in) {
        long copyAttempt = in.i64();
        long pieces = in.i64();
        Bytes inner = in.bytes();
        ShardChange step = inner.length() > 1 && inner.at(1) == 12 ? null : decode(inner);
        if (step == null || !step.vshard().equals(vshard) || step.epoch() != epoch) {
            throw new MalformedBytes("a copy is named for a step of another move");
        }
        return new OfCopy(step, copyAttempt, pieces);
    }

    private static Load load(VShardId vshard, long epoch, BytesReader in) {
        long attempt = in.i64();
        long number = in.i64();
        Bytes piece = in.bytes();
        List<Remembered> results = new ArrayList<>();
        for (int left = in.count(8); left > 0; left--) {
            results.add(new Remembered(in.bytes(), in.bytes()));
        }
        return new Load(vshard, epoch, attempt, number, piece, results);
    }
}
