package dev.quorate.internal.core;

import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.session.FirstShare;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;

/// Marks the writes that a leader appends, so that all replicas check them against all their
/// vShards (rule H1).
///
/// @param seenVersion the cluster version at the node's start; its view may still be older
/// @param hasOwnRouting see [dev.quorate.api.StateMachineFactory#hasOwnRouting]
public record CheckedWrites(int seenVersion, boolean hasOwnRouting) {
    /// The input that proposes a request to a data group.
    RaftInput.Propose proposal(Request request, MetadataView view) {
        boolean isPlain = request.entry() == null;
        if (!(isPlain ? !hasOwnRouting : request.entry() instanceof GroupEntry.SessionWrite)
                || !ClusterFeature.ALL_VSHARDS_CHECKED.isIn(
                        Math.max(seenVersion, view.version()))) {
            return request.proposal();
        }
        FirstShare share =
                FirstShare.of(
                        view.founded() ? Founding.firstGroups(view.settings()) : 0,
                        request.group());
        Bytes payload =
                isPlain
                        ? SessionCommand.checkedPlain(request.payload(), share)
                        : SessionCommand.checked(request.payload(), share);
        return new RaftInput.Propose(request.id(), Entry.Kind.SESSION_COMMAND, payload, 0);
    }
}
