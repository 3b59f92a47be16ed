package dev.quorate.internal.enrolment;

import dev.quorate.internal.placement.NodeSteps;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.KeyOwner;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides how a member replies to the [Inquiry] of a node that has proved the cluster's secret
/// (rules F1 and F4 of ADR 2). Not thread-safe.
public final class AdmissionPolicy {
    private static final long SECOND_NANOS = 1_000_000_000;

    /// The decision about an inquiry.
    public sealed interface Verdict {}

    /// Send the founder its ticket and a certificate.
    ///
    /// @param authority hash of the CA whose key goes with them
    public record HandTicket(NodeId node, Bytes authority) implements Verdict {}

    /// Decide again with a view that group 0 has confirmed.
    public record ConfirmView() implements Verdict {}

    /// Propose the entry, and decide again when it is applied.
    ///
    /// @param replaced the member that it removes; null for none
    public record Register(MetadataEntry entry, @Nullable NodeId replaced) implements Verdict {}

    /// Send the node a certificate and its peers: group 0 has added it.
    public record Certify(NodeId node, CaCertificate signer) implements Verdict {}

    /// Report that a live member has the node's name, and send the sentence.
    public record NameInUse(String sentence) implements Verdict {}

    /// Send this reply.
    public record Decline(InquiryReply reply) implements Verdict {}

    private final ClusterId cluster;
    private final NodeId self;
    private final List<Bytes> founderKeys;
    private final long replaceAfterNanos;
    private final MemberSilence silence = new MemberSilence();

    /// @param founderKeys the keys that this node's ticket pins, by id; none if it had no ticket
    /// @param replaceAfterNanos how long a member must be silent before its name is given away
    public AdmissionPolicy(
            ClusterId cluster, NodeId self, List<Bytes> founderKeys, long replaceAfterNanos) {
        this.cluster = cluster;
        this.self = self;
        this.founderKeys = List.copyOf(founderKeys);
        this.replaceAfterNanos = replaceAfterNanos;
    }

    /// Records which other members answer; called every [MemberSilence#PERIOD_NANOS].
    public void observe(MetadataView view, Predicate<NodeId> isHeard, long nowNanos) {
        silence.observe(view, node -> node.equals(self) || isHeard.test(node), nowNanos);
    }

    /// Decides with a view that may be outdated or empty, and so without a majority.
    ///
    /// @param authority hash of the CA whose key this node signs with; empty if it has none
    public Verdict decideAlone(MetadataView view, Bytes authority, Inquiry inquiry) {
        if (inquiry.cluster() != null && !inquiry.cluster().equals(cluster)) {
            return notYet("it belongs to cluster " + cluster + ", not to that of cluster.id");
        }
        if (authority.isEmpty()) {
            return notYet("it does not have the CA's key");
        }
        int place = founderKeys.indexOf(inquiry.key());
        if (place < 0) {
            return new ConfirmView();
        }
        NodeId founder = new NodeId(place + 1L);
        if (view.founded() && !isUnused(view, founder)) {
            return new Decline(new InquiryReply.KeySpent());
        }
        return inquiry.claim().isObserver()
                ? notYet("this node is a founder, and cannot become an observer")
                : new HandTicket(founder, authority);
    }

    /// Decides after [ConfirmView].
    public Verdict decide(MetadataView confirmed, Inquiry inquiry) {
        return switch (confirmed.ownerOf(inquiry.key())) {
            case KeyOwner.Unknown _ -> register(confirmed, inquiry);
            case KeyOwner.Member(NodeId node) when isUnused(confirmed, node) ->
                    certify(confirmed, node, inquiry);
            case KeyOwner.Member _, KeyOwner.Arriving _, KeyOwner.Revoked _ ->
                    new Decline(new InquiryReply.KeySpent());
        };
    }

    /// Whether the node belongs to the cluster and has never run: only then may an empty directory
    /// have its identity (rule R7).
    private static boolean isUnused(MetadataView view, NodeId node) {
        NodeInfo known = view.topology().node(node);
        return known != null && known.incarnation() == 0 && !view.isRevoked(node);
    }

    private static Verdict certify(MetadataView view, NodeId node, Inquiry inquiry) {
        NodeInfo known = view.topology().node(node);
        CaCertificate signer = view.trust().signer();
        if (known == null || signer == null || known.state() != NodeState.JOINING) {
            return notYet("it does not have the ticket of this founder");
        }
        // the node was configured differently when group 0 added it
        return known.isObserver() == inquiry.claim().isObserver()
                        && known.linksAddress().equals(inquiry.name())
                ? new Certify(node, signer)
                : new Decline(new InquiryReply.KeySpent());
    }

    private Verdict register(MetadataView view, Inquiry inquiry) {
        // group 0 rejects the entry if another node got this id first, perhaps with the same name
        NodeId next = new NodeId(view.topology().nextNodeId());
        for (NodeInfo member : view.topology().nodes()) {
            if (member.linksAddress().equals(inquiry.name()) && !view.isRevoked(member.id())) {
                return replace(
                        view,
                        member,
                        new TopologyChange.Join(inquiry.claim().succeeding(member).node(next)));
            }
        }
        return view.topology().nodes().reversed().stream()
                .filter(member -> member.linksAddress().equals(inquiry.name()))
                .findFirst()
                .map(revoked -> succeed(revoked, inquiry.claim().succeeding(revoked).node(next)))
                .orElseGet(() ->
                        new Register(
                                new TopologyChange.Join(inquiry.claim().node(next)),
                                /* replaced= */ null));
    }

    /// A member whose key is revoked cannot return, so its removal needs no wait and no check.
    private static Register succeed(NodeInfo revoked, NodeInfo successor) {
        MetadataEntry join = new TopologyChange.Join(successor);
        return revoked.state() == NodeState.DRAINING || revoked.state() == NodeState.DECOMMISSIONED
                ? new Register(join, /* replaced= */ null)
                : new Register(
                        new MetadataEntry.Batch(
                                List.of(new TopologyChange.StartDecommission(revoked.id()), join)),
                        revoked.id());
    }

    private Verdict replace(MetadataView view, NodeInfo member, MetadataEntry join) {
        NodeId old = member.id();
        List<NodeId> silent = new ArrayList<>(silence.silent(view));
        if (!silent.remove(old)) {
            return new NameInUse(
                    "two live nodes have the name %s: member %s still answers"
                            .formatted(member.linksAddress(), old));
        }
        if (silence.silentNanos(view, old) < replaceAfterNanos) {
            return notYet(
                    "member %s has this name, and is replaced after %d s of silence"
                            .formatted(old, Math.ceilDiv(replaceAfterNanos, SECOND_NANOS)));
        }
        List<NodeSteps.Blocker> blockers = NodeSteps.removalBlockers(view, old, silent);
        if (!blockers.isEmpty()) {
            return notYet(
                    "member %s has this name, and is not replaced: %s"
                            .formatted(old, blockers.getFirst().sentence()));
        }
        String reason = "replaced by an empty node with its name";
        MetadataEntry removal =
                NodeSteps.removal(old, reason, silent, MetadataEntry.DenyNode.Care.SAFE);
        return new Register(new MetadataEntry.Batch(List.of(removal, join)), old);
    }

    private static Verdict notYet(String cause) {
        return new Decline(new InquiryReply.NotYet(cause));
    }
}
