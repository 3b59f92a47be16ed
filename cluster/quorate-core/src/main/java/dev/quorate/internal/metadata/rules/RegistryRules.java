package dev.quorate.internal.metadata.rules;

import static dev.quorate.metadata.MetadataOutcome.Code.CONFLICT;
import static dev.quorate.metadata.MetadataOutcome.Code.EXPIRED;
import static dev.quorate.metadata.MetadataOutcome.Code.LIMIT_REACHED;
import static dev.quorate.metadata.MetadataOutcome.Code.STALE;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_NODE;

import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeSession;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rules for the registry; depend only on the state and log time.
public final class RegistryRules {
    private RegistryRules() {}

    /// The entries that end expired sessions. A pure function of the view: they may be proposed
    /// repeatedly.
    ///
    /// @param nowMicros estimate of log time
    public static List<MetadataEntry> expired(MetadataView view, long nowMicros) {
        List<MetadataEntry> ends = new ArrayList<>();
        for (NodeSession session : view.registry().sessions()) {
            if (session.expiresAtMicros() <= nowMicros) {
                ends.add(
                        new RegistryChange.EndSession(
                                session.boot(), RegistryChange.EndSession.Cause.EXPIRED));
            }
        }
        return ends;
    }

    static MetadataOutcome apply(MetadataDraft draft, RegistryChange change) {
        return switch (change) {
            case RegistryChange.Put put -> put(draft, put);
            case RegistryChange.Remove remove -> remove(draft, remove);
            case RegistryChange.KeepSession keep -> keep(draft, keep);
            case RegistryChange.EndSession end -> end(draft, end);
            case ClientChange client -> ClientRules.apply(draft, client);
        };
    }

    /// Ends the sessions of a node's earlier starts when it restarts or leaves.
    static void fence(MetadataDraft draft, NodeId node, long incarnation) {
        draft.registry = draft.registry.withoutBootsBefore(node, incarnation);
    }

    private static MetadataOutcome put(MetadataDraft draft, RegistryChange.Put put) {
        RegistryValue known = draft.registry.value(put.key());
        Rejected refusal = versionRefusal(put.key(), known, put.expected());
        if (refusal != null) {
            return refusal;
        }
        NodeBoot owner = put.owner();
        if (owner != null) {
            NodeSession session = draft.registry.session(owner.node());
            if (session == null
                    || !session.boot().equals(owner)
                    || session.expiresAtMicros() <= draft.nowMicros) {
                return new Rejected(EXPIRED, "the session of " + owner + " has ended");
            }
        }
        if (put.content().length() > RegistryValue.BYTES_MAX) {
            // earlier releases stop at such an entry, so no replica has another result
            return new Rejected(
                    MetadataOutcome.Code.INVALID,
                    "a value has at most " + RegistryValue.BYTES_MAX + " bytes");
        }
        long created =
                known == null
                        ? IssuedNumbers.token(draft.index, draft.version, draft.settings)
                        : known.createdIndex();
        RegistryValue next =
                new RegistryValue(put.key(), put.content(), owner, created, draft.index);
        if (draft.registry.isFull(next, draft.version)) {
            return new Rejected(
                    LIMIT_REACHED,
                    "the registry is full: at most %d values of %d bytes together"
                            .formatted(RegistryTable.VALUES_MAX, RegistryTable.BYTES_MAX));
        }
        draft.registry = draft.registry.with(next);
        return MetadataDraft.APPLIED;
    }

    private static MetadataOutcome remove(MetadataDraft draft, RegistryChange.Remove remove) {
        RegistryValue known = draft.registry.value(remove.key());
        if (known == null) {
            return MetadataDraft.APPLIED;
        }
        Rejected refusal = versionRefusal(remove.key(), known, remove.expected());
        if (refusal != null) {
            return refusal;
        }
        draft.registry = draft.registry.without(remove.key());
        return MetadataDraft.APPLIED;
    }

    private static @Nullable Rejected versionRefusal(
            RegistryKey key, @Nullable RegistryValue known, long expected) {
        long version = known == null ? RegistryChange.ABSENT : known.changedIndex();
        if (expected == RegistryChange.ANY || expected == version) {
            return null;
        }
        return expected == RegistryChange.ABSENT
                ? new Rejected(CONFLICT, key + " exists already")
                : new Rejected(
                        STALE,
                        known == null
                                ? key + " does not exist any more"
                                : key + " was changed by entry " + version);
    }

    private static MetadataOutcome keep(MetadataDraft draft, RegistryChange.KeepSession keep) {
        NodeBoot boot = keep.boot();
        NodeInfo node = draft.topology.node(boot.node());
        if (node == null || node.state() == NodeState.DECOMMISSIONED) {
            return new Rejected(UNKNOWN_NODE, boot.node() + " is not part of the cluster");
        }
        if (node.incarnation() != boot.incarnation()) {
            return new Rejected(
                    STALE, "the current boot of " + node.id() + " is " + node.incarnation());
        }
        NodeSession known = draft.registry.session(boot.node());
        long until = draft.nowMicros + keep.micros();
        if (known == null || known.expiresAtMicros() < until) {
            draft.registry = draft.registry.with(new NodeSession(boot, until));
        }
        return MetadataDraft.APPLIED;
    }

    private static MetadataOutcome end(MetadataDraft draft, RegistryChange.EndSession end) {
        NodeBoot boot = end.boot();
        NodeSession known = draft.registry.session(boot.node());
        if (known == null || !known.boot().equals(boot)) {
            return MetadataDraft.APPLIED;
        }
        if (end.cause() == RegistryChange.EndSession.Cause.EXPIRED
                && known.expiresAtMicros() > draft.nowMicros) {
            return new Rejected(STALE, "the session of " + boot + " was renewed");
        }
        fence(draft, boot.node(), boot.incarnation() + 1);
        return MetadataDraft.APPLIED;
    }
}
