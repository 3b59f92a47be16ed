package dev.quorate.internal.metadata;

import dev.quorate.api.ClusterRole;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;

/// The state of a source that is closed in favor of its standby (rules S6 and S7).
///
/// @param epoch under which the vShards are closed; 0 in the entry whose index becomes the epoch
/// @param closedMicros log time up to which all writes have been; 0 while the vShards close
/// @param standby one that may have been promoted: its seal was seen, or the operator has forced
///   the reopening; otherwise empty
public record HandOverState(Stage stage, long epoch, long closedMicros, String standby)
        implements ClosedState {
    static final int TAG = 2;

    /// The first state of a hand-over.
    public static final HandOverState BEGUN = new HandOverState(Stage.CLOSING, 0, 0, "");

    /// How far it has come. The order is part of the format: append only.
    public enum Stage {
        /// The vShards are being closed.
        CLOSING,
        /// The archive gets the last writes, and a final segment.
        DRAINING,
        /// The final segment is stored. A standby may seal it.
        HANDED_OVER,
        /// The archive's writer tries to append an ordinary segment before a standby seals.
        CANCELLING,
        /// The vShards are being opened.
        REOPENING,
        /// A seal was seen, and the vShards are being closed.
        FENCING,
        /// They are closed, and the standby has taken over.
        SEALED
    }

    /// The state of a cluster that has seen a seal. Its new epoch also closes vShards that an
    /// earlier stage has opened.
    public static HandOverState fencing(String standby) {
        return new HandOverState(Stage.FENCING, 0, 0, standby);
    }

    /// This state at another stage.
    public HandOverState at(Stage next) {
        return new HandOverState(next, epoch, closedMicros, standby);
    }

    /// The state after all vShards are closed.
    public HandOverState draining(long lastWriteMicros) {
        return new HandOverState(Stage.DRAINING, epoch, lastWriteMicros, standby);
    }

    /// The state after a cancellation that does not wait for the archive.
    public HandOverState reopeningByForce() {
        return new HandOverState(
                Stage.REOPENING, epoch, closedMicros, standby.isEmpty() ? "unknown" : standby);
    }

    /// Whether a standby has sealed the archive.
    public boolean isSealed() {
        return stage == Stage.FENCING || stage == Stage.SEALED;
    }

    /// Whether the archive must end with a final segment.
    public boolean endsArchive() {
        return stage == Stage.DRAINING || stage == Stage.HANDED_OVER;
    }

    @Override
    public ClusterRole role() {
        return ClusterRole.HANDED_OVER;
    }

    @Override
    public String refusal() {
        return CauseWords.HANDED_OVER
                + switch (stage) {
                    case CLOSING, DRAINING, HANDED_OVER ->
                            "and serves no clients: promote the standby and use it, or run `quorate"
                                    + " standby hand-over --cancel` here";
                    case CANCELLING, REOPENING -> "and that is being cancelled: try again soon";
                    case FENCING, SEALED -> "which was promoted: use that cluster";
                };
    }

    @Override
    public Bytes encode() {
        return new BytesWriter()
                .u8(TAG)
                .choice(List.of(Stage.values()), stage)
                .i64(epoch)
                .i64(closedMicros)
                .text(standby)
                .finish();
    }

    static HandOverState read(BytesReader in, long index) {
        Stage stage = in.choice(List.of(Stage.values()));
        long epoch = in.i64();
        return new HandOverState(stage, epoch == 0 ? index : epoch, in.i64(), in.text());
    }
}
