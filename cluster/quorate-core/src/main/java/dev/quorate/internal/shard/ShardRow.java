package dev.quorate.internal.shard;

import dev.quorate.internal.types.Prefixes;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.List;

/// What a group's state says about a vShard that has moved or is moving. A vShard without a row
/// belongs to the group since the cluster was founded, or was never here.
///
/// The state machine keeps the row like the result of a session write: the row is the name, so it
/// changes in the same durable unit as the data.
///
/// @param epoch the latest move that concerned it
/// @param attempt the latest step of that move
/// @param pieces number of the last piece received; after a hand-over that names its copy, one more
///   than the number of pieces sent
/// @param stampMicros log time of the hand-over, if the vShard was given away; the end of a pause
/// @param earlierEpoch the epoch before it was received, to which the row returns if an attempt
///   fails
public record ShardRow(
        VShardId vshard,
        State state,
        long epoch,
        long attempt,
        long pieces,
        long stampMicros,
        long earlierEpoch) {
    /// Length of [#name()]; different from that of a session write's name.
    static final int BYTES = 1 + 1 + 4 + 5 * 8;

    /// The state of a vShard in one group. The order is part of the format: append only.
    public enum State {
        /// The group owns it.
        OWNED,
        /// The group owns it, and refuses writes while it is about to give it away.
        FROZEN,
        /// Another group owns it. Data that is still here is being removed.
        AWAY,
        /// The group receives it.
        RECEIVING,
        /// The group refuses writes to all vShards; see [ShardChange.Pause].
        PAUSED,
        /// Nothing was written to the vShard since the entry with the index in `attempt`; see
        /// [ShardChange.Mark]. Kept beside the vShard's own row.
        UNCHANGED
    }

    private static final List<State> STATES = List.of(State.values());

    /// The row as the name under which the state machine keeps it.
    public Bytes name() {
        return new BytesWriter()
                .u8(Prefixes.OfEntry.MOVE.code())
                .choice(STATES, state)
                .i32(vshard.value())
                .i64(epoch)
                .i64(attempt)
                .i64(pieces)
                .i64(stampMicros)
                .i64(earlierEpoch)
                .finish();
    }

    /// Whether a kept result is a row.
    public static boolean isOne(Bytes name) {
        return name.length() == BYTES && name.at(0) == Prefixes.OfEntry.MOVE.code();
    }

    static ShardRow of(VShardId vshard, State state, long epoch, long attempt) {
        return new ShardRow(vshard, state, epoch, attempt, 0, 0, 0);
    }

    /// Decodes a name for which [#isOne] is true.
    public static ShardRow of(Bytes name) {
        BytesReader in = new BytesReader(name);
        in.u8();
        State state = in.choice(STATES);
        return new ShardRow(
                new VShardId(in.i32()), state, in.i64(), in.i64(), in.i64(), in.i64(), in.i64());
    }

    /// Whether the vShard was handed over in this move, and not just discarded.
    public boolean isHandedOver(long move) {
        return state == State.AWAY && epoch == move && stampMicros > 0;
    }

    /// Number of pieces in the copy that was handed over, which has this row's attempt; -1 if the
    /// hand-over did not name it.
    public long piecesSent() {
        return pieces - 1;
    }

    ShardRow withCopySent(long copyAttempt, long count) {
        return new ShardRow(
                vshard, state, epoch, copyAttempt, count + 1, stampMicros, earlierEpoch);
    }

    /// Whether the group has received exactly this copy, and not activated it yet.
    public boolean holdsCopy(long move, long copyAttempt, long count) {
        return state == State.RECEIVING
                && epoch == move
                && attempt == copyAttempt
                && pieces == count;
    }

    ShardRow as(State next, long nextEpoch, long nextAttempt) {
        return new ShardRow(vshard, next, nextEpoch, nextAttempt, 0, 0, earlierEpoch);
    }
}
