package dev.quorate.node.remote;

import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterFeature;
import dev.quorate.types.ClusterId;
import dev.quorate.types.Hash64;

/// Translates the positions of watches that clients store (ADR 21). A log index means something
/// else in another cluster, and after a restore or a recovery. So the epoch that a client gets
/// begins with six digits that name the history of the data.
public final class ClientPositions {
    /// Twelve digits remain for the epoch, which is an index in the log of group 0.
    private static final long EPOCHS = 1_000_000_000_000L;

    private final long history;
    private final boolean namesHistory;

    ClientPositions(ClusterId cluster, MetadataView view) {
        long hash = Hash64.of(Bytes.utf8(cluster + " " + ArchiveSettings.lineage(view)));
        history = 100_000L + Math.floorMod(hash, 900_000);
        // a node of an earlier release would take the number for an epoch
        namesHistory = ClusterFeature.CLIENT_PROTOCOL_2.isIn(view.version());
    }

    /// The position as a client gets it.
    public Watch.Position toClient(Watch.Position position) {
        return namesHistory
                ? new Watch.Position(history * EPOCHS + position.epoch(), position.index())
                : position;
    }

    /// The position that a client has sent. One from before cluster version 6 names no history.
    ///
    /// @throws RemoteError if it is of another history
    Watch.Position fromClient(Watch.Position position) {
        long named = position.epoch() / EPOCHS;
        if (named != 0 && named != history) {
            throw new RemoteError(
                    RemoteError.Code.COMPACTED,
                    "this position is of another cluster, or from before a restore or a recovery:"
                            + " read again, and watch from that position");
        }
        return new Watch.Position(position.epoch() % EPOCHS, position.index());
    }
}
