package dev.quorate.internal.metadata;

import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeSession;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// A claim of a node or of a client. Both stand in one queue per kind and name, by token.
///
/// @param owner a node such as `n2`, or a session such as `shop#17`
/// @param node the owner, or the node through which a client has made the claim
/// @param expiresAtMicros log time at which the owner's session ends without a renewal
public record QueuedClaim(
        long token, String owner, NodeId node, Bytes value, long expiresAtMicros) {

    /// The kind of elections.
    public static final String ELECTION = "election";

    /// The kind of announcements.
    public static final String SERVICE = "service";

    /// The claims on a name, the oldest first.
    public static List<QueuedClaim> queue(RegistryTable registry, String kind, String name) {
        List<QueuedClaim> queue = new ArrayList<>();
        for (RegistryValue value : registry.valuesOf(kind, name)) {
            NodeBoot owner = value.owner();
            if (owner != null) {
                NodeSession session = registry.session(owner.node());
                queue.add(
                        new QueuedClaim(
                                value.createdIndex(),
                                owner.node().toString(),
                                owner.node(),
                                value.content(),
                                session == null ? 0 : session.expiresAtMicros()));
            }
        }
        for (ClientClaim claim : registry.clients().queue(kind, name)) {
            ClaimSession session =
                    Objects.requireNonNull(registry.clients().session(claim.session()));
            queue.add(
                    new QueuedClaim(
                            claim.token(),
                            session.label(),
                            claim.via(),
                            claim.value(),
                            session.expiresAtMicros()));
        }
        queue.sort(Comparator.comparingLong(QueuedClaim::token));
        return queue;
    }

    /// Whether only the first claim of a kind is granted.
    public static boolean isExclusive(String kind) {
        return kind.equals(ClientClaim.LOCK) || kind.equals(ELECTION);
    }

    /// The token of the timed lock that precedes the claims on a name (rule C15); [Long#MAX_VALUE]
    /// if there is none.
    public static long timedToken(MetadataView view, String kind, String name) {
        return kind.equals(ClientClaim.LOCK)
                ? timedToken(view.registry(), view.version(), view.stampMicros(), name)
                : Long.MAX_VALUE;
    }

    /// Like [#timedToken(MetadataView,String,String)] for a lock, while an entry is applied.
    public static long timedToken(
            RegistryTable registry, int version, long nowMicros, String name) {
        TimedHold hold = registry.clients().newestHold(name);
        return hold != null
                        && hold.isHeld(nowMicros)
                        && ClusterFeature.ONE_LOCK_PER_NAME.isIn(version)
                ? hold.token()
                : Long.MAX_VALUE;
    }

    /// The kinds and names whose claims or timed locks differ between two views. A timed lock also
    /// ends without a change, when log time passes.
    public static Set<RegistryKey> changedQueues(MetadataView before, MetadataView after) {
        Set<RegistryKey> queues = after.registry().queuesChangedSince(before.registry());
        before.registry()
                .clients()
                .holdsEndingBetween(before.stampMicros(), after.stampMicros())
                .forEach(hold -> queues.add(hold.queue()));
        return queues;
    }

    /// The token of the oldest claim on a name; [Long#MAX_VALUE] if there is none.
    public static long firstToken(RegistryTable registry, String kind, String name) {
        long first = registry.clients().firstToken(kind, name);
        for (RegistryValue value : registry.valuesOf(kind, name)) {
            if (value.owner() != null) {
                first = Math.min(first, value.createdIndex());
            }
        }
        return first;
    }
}
