package dev.quorate.internal.enrolment;

import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Replaces a node's key by overlap (ADR 12): stages the next key in group 0, waits until every
/// node has it on disk, switches to it, and confirms it, which ends the old key.
///
/// The next key exists only in memory until the switch. After a restart, a staged key is therefore
/// confirmed if the node uses it, and otherwise abandoned. One instance per process; not
/// thread-safe.
public final class KeyRotation {
    /// How long the other nodes may take to store the next key.
    public static final long STORE_NANOS = 10_000_000_000L;

    /// Time between switch and confirmation, in which links replace their connections.
    public static final long OVERLAP_NANOS = 3_000_000_000L;

    /// What the node does next.
    public sealed interface Step {}

    /// No rotation is in progress.
    public record Idle() implements Step {}

    /// Nothing is due yet.
    public record Wait() implements Step {}

    /// Propose an entry to group 0. It may be lost, repeated or late.
    public record Propose(NodeKeyChange entry) implements Step {}

    /// Ask nodes whether they have a key on disk, and pass each that has to [#stored].
    public record Ask(List<NodeId> nodes, Bytes key) implements Step {}

    /// Get a certificate for the next key, save both atomically, and then present them.
    public record Switch(Bytes key) implements Step {}

    /// The rotation has failed, and the node keeps its key.
    public record GiveUp(String cause) implements Step {}

    private final NodeId self;
    private final Set<NodeId> storing = new TreeSet<>();

    /// The hash of the key that waits for the switch; empty for none.
    private Bytes next = Bytes.EMPTY;

    private long giveUpNanos;
    private long confirmNanos;

    /// Creates the state of a node that has just started.
    public KeyRotation(NodeId self, long nowNanos) {
        this.self = self;
        confirmNanos = nowNanos;
    }

    /// Begins to rotate to a key that was never used. Call it only after [Idle].
    public void begin(Bytes key, long nowNanos) {
        next = key;
        storing.clear();
        giveUpNanos = nowNanos + STORE_NANOS;
    }

    /// A node has replied that it has a staged key on disk.
    public void stored(NodeId node, Bytes key) {
        if (key.equals(next)) {
            storing.add(node);
        }
    }

    /// Decides the next step.
    ///
    /// @param used the hash of the key that this node has on disk, and presents
    public Step step(MetadataView view, Bytes used, long nowNanos) {
        Bytes staged = view.identities().stagedKey(self);
        if (next.equals(used)) {
            next = Bytes.EMPTY;
            confirmNanos = nowNanos + OVERLAP_NANOS;
        }
        if (staged.equals(used)) {
            return nowNanos - confirmNanos < 0
                    ? new Wait()
                    : new Propose(new NodeKeyChange.Confirm(self, used));
        }
        if (!next.isEmpty() && nowNanos - giveUpNanos >= 0) {
            return giveUp(obstacle(view));
        }
        if (!staged.isEmpty() && !staged.equals(next)) {
            return new Propose(new NodeKeyChange.Abandon(self, staged));
        }
        if (next.isEmpty()) {
            return new Idle();
        }
        if (staged.isEmpty()) {
            return new Propose(new NodeKeyChange.Stage(self, used, next));
        }
        List<NodeId> missing = missing(view);
        return missing.isEmpty() ? new Switch(next) : new Ask(missing, next);
    }

    private Step giveUp(String cause) {
        next = Bytes.EMPTY;
        return new GiveUp(cause);
    }

    private String obstacle(MetadataView view) {
        if (!view.identities().stagedKey(self).equals(next)) {
            return "group 0 has not accepted the new key: see `quorate health`";
        }
        return missing(view).isEmpty()
                ? "no certificate was issued or saved for the new key: see the node's log"
                : missing(view).stream().map(NodeId::toString).collect(Collectors.joining(", "))
                        + " did not store the new key; retry when all nodes run: see `quorate"
                        + " health`";
    }

    /// This node counts, too: at its start it compares its key with those that it has stored.
    private List<NodeId> missing(MetadataView view) {
        return view.topology().nodes().stream()
                .filter(node -> node.state() != NodeState.DECOMMISSIONED)
                .map(NodeInfo::id)
                .filter(node -> !view.isRevoked(node) && !storing.contains(node))
                .toList();
    }
}
