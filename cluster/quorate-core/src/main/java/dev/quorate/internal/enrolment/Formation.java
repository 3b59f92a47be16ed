package dev.quorate.internal.enrolment;

import dev.quorate.internal.placement.ReplicationFactor;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Takes a node from an empty directory into a cluster: it asks all founders in rounds, until one
/// admits it or it founds the cluster itself (rules F1, F2 and F5 of ADR 2, and F6 of ADR 2).
///
/// A state machine for one key and one process. The caller passes on inquiries and replies, and
/// calls [#step] after each and at the time that [Sleep] names. Not thread-safe.
public final class Formation {
    /// Longest time for which a round waits for replies.
    public static final long ROUND_NANOS = 6_000_000_000L;

    /// Time after its start in which the first founder founds nothing. Members of an existing
    /// cluster need it to miss their founder, and to send a [MemberNotice].
    public static final long OBJECTION_NANOS = 5_000_000_000L;

    private static final int WITNESSES_MAX = 8;
    private static final long PAUSE_NANOS = 500_000_000;

    /// What the caller does next.
    public sealed interface Step {}

    /// Make the key durable, then call [#keySaved].
    public record SaveKey() implements Step {}

    /// Send the inquiry to these nodes, and pass each result to [#replied].
    public record Inquire(long round, List<String> founders) implements Step {}

    /// Do nothing before this time, unless there is an input.
    public record Sleep(long untilNanos) implements Step {}

    /// Save the grant, and start the node. The last step.
    public record Enter(InquiryReply.Admitted admission) implements Step {}

    /// Delete the key, and begin again with a new one. The last step.
    public record DiscardKey() implements Step {}

    /// Fail the start: the configuration is wrong. The last step.
    public record Abort(String sentence) implements Step {}

    /// Create the cluster, and save this node's ticket, which is the decision. The last step.
    ///
    /// @param founders in the order of the list, which is that of their ids
    public record FoundCluster(List<Inquiry> founders) implements Step {
        /// The founders' records.
        public List<NodeInfo> nodes() {
            List<NodeInfo> nodes = new ArrayList<>();
            for (Inquiry founder : founders) {
                nodes.add(founder.claim().node(new NodeId(nodes.size() + 1L)));
            }
            return nodes;
        }

        /// The founding entry. Groups of fewer than three founders grow when nodes join.
        public MetadataEntry.Batch entry(ClusterId cluster, int groups, CaCertificate authority) {
            int replicas = Math.min(ReplicationFactor.FAULT_TOLERANT, founders.size());
            MetadataEntry.Batch batch =
                    Founding.batch(cluster, nodes(), groups, replicas, authority);
            return Founding.withFirstVersion(
                    Founding.growingTo(ReplicationFactor.FAULT_TOLERANT, batch), nodes());
        }
    }

    private final Inquiry own;
    private final Map<String, InquiryReply> replies = new LinkedHashMap<>();

    /// Why each founder keeps this node waiting, by its latest result.
    private final Map<String, String> obstacles = new LinkedHashMap<>();

    /// Unlisted members of an existing cluster. They are asked like founders, and forbid a founding
    /// until they are empty themselves.
    private final Set<String> witnesses = new LinkedHashSet<>();

    private final long startedNanos;
    private List<String> asked = List.of();
    private boolean isSaving;
    private boolean isKeySaved;
    private long round;
    private boolean isRoundOpen;
    private boolean isCancelled;
    private long dueNanos;

    /// The founders' keys if all were empty in the previous round; otherwise none.
    private List<Bytes> emptyBefore = List.of();

    private @Nullable Step last;

    /// @param own this node's inquiry
    public Formation(Inquiry own, long nowNanos) {
        this.own = own;
        startedNanos = nowNanos;
        dueNanos = nowNanos;
        own.founders().forEach(founder -> obstacles.put(founder, "no reply yet"));
    }

    /// The next step. After a last step, it returns that step again.
    public Step step(long nowNanos) {
        if (!isKeySaved) {
            boolean isFirstCall = !isSaving;
            isSaving = true;
            return isFirstCall ? new SaveKey() : new Sleep(nowNanos + PAUSE_NANOS);
        }
        boolean isComplete = replies.size() == asked.size();
        if (last == null && isRoundOpen && (isComplete || nowNanos - dueNanos >= 0)) {
            endRound(nowNanos);
        }
        if (last != null) {
            return last;
        }
        if (nowNanos - dueNanos < 0) {
            return new Sleep(dueNanos);
        }
        replies.clear();
        isRoundOpen = true;
        isCancelled = false;
        dueNanos = nowNanos + ROUND_NANOS;
        asked = Stream.concat(own.founders().stream(), witnesses.stream()).toList();
        return new Inquire(++round, asked);
    }

    /// Records that the key is durable.
    public void keySaved() {
        isKeySaved = true;
    }

    /// Replies to the inquiry of another node, or to this node's own.
    public InquiryReply reply(Inquiry inquiry) {
        if (!isKeySaved || last != null) {
            return new InquiryReply.NotYet("it is starting");
        }
        // the first founder may count this reply, so no admission that is under way may follow it
        isCancelled |= inquiry.isFromFirstFounder() && !inquiry.key().equals(own.key());
        return new InquiryReply.Empty(own);
    }

    /// Takes the notice of a member that misses this founder.
    public void noticed(MemberNotice member) {
        boolean isRelevant =
                own.isFromFirstFounder()
                        && member.copyOf().isEmpty()
                        && !own.founders().contains(member.name())
                        && (own.cluster() == null || own.cluster().equals(member.cluster()));
        if (isRelevant) {
            witnesses.add(member.name());
            if (witnesses.size() > WITNESSES_MAX) {
                dismiss(witnesses.iterator().next());
            }
        }
    }

    private void dismiss(String witness) {
        witnesses.remove(witness);
        obstacles.remove(witness);
    }

    /// Takes the result of an inquiry; that of an earlier round is ignored.
    public void replied(long ofRound, String founder, InquiryReply reply) {
        if (ofRound != round || !isRoundOpen || last != null) {
            return;
        }
        replies.put(founder, reply);
        obstacles.put(founder, obstacle(founder, reply));
        if (reply instanceof InquiryReply.Admitted admitted && !isCancelled) {
            last = new Enter(admitted);
        } else if (reply instanceof InquiryReply.KeySpent) {
            last = new DiscardKey();
        } else if (reply instanceof InquiryReply.Empty && !own.founders().contains(founder)) {
            dismiss(founder);
        }
    }

    /// For whom this node waits and why, as a sentence.
    public String waitingFor() {
        String named =
                obstacles.entrySet().stream()
                        .filter(one -> !one.getValue().isEmpty())
                        .map(one -> one.getKey() + " (" + one.getValue() + ")")
                        .collect(Collectors.joining(", "));
        if (!witnesses.isEmpty()) {
            return "waiting to rejoin the existing cluster of %s with an empty directory: %s. If that cluster is gone, restart this node"
                    .formatted(
                            String.join(", ", witnesses), named.isEmpty() ? "no reply yet" : named);
        }
        return "waiting for "
                + (named.isEmpty() ? own.founders().getFirst() + " to found the cluster" : named);
    }

    private void endRound(long nowNanos) {
        isRoundOpen = false;
        dueNanos = nowNanos + PAUSE_NANOS;
        List<Inquiry> empty = new ArrayList<>();
        int denials = 0;
        for (String founder : own.founders()) {
            InquiryReply reply = replies.get(founder);
            if (reply == null) {
                obstacles.put(founder, "no reply in time");
            } else if (reply instanceof InquiryReply.Denied) {
                denials++;
            } else if (reply instanceof InquiryReply.Empty(Inquiry other)
                    && obstacle(founder, reply).isEmpty()) {
                empty.add(other);
            }
        }
        boolean mayFound = own.isFromFirstFounder() && empty.size() == own.founders().size();
        mayFound &= witnesses.isEmpty() && nowNanos - startedNanos >= OBJECTION_NANOS;
        List<Bytes> keys = mayFound ? empty.stream().map(Inquiry::key).toList() : List.of();
        if (2 * denials > own.founders().size()) {
            last = new Abort("most founders refuse this node, which was " + waitingFor());
        } else if (mayFound && keys.equals(emptyBefore)) {
            last = new FoundCluster(List.copyOf(empty));
        } else if (mayFound) {
            dueNanos = nowNanos;
        }
        emptyBefore = keys;
    }

    /// Why the reply neither admits this node nor allows a founding; empty if it does.
    private String obstacle(String founder, InquiryReply reply) {
        return switch (reply) {
            case InquiryReply.Empty(Inquiry other) -> disagreement(founder, other);
            case InquiryReply.NotYet(String cause) -> cause;
            case InquiryReply.Denied(String cause) -> cause;
            case InquiryReply.Admitted _, InquiryReply.KeySpent _ -> "it is admitting this node";
        };
    }

    private String disagreement(String founder, Inquiry other) {
        if (!other.name().equals(founder)) {
            return "the node there is named " + other.name() + ": correct its links.announce";
        }
        if (founder.equals(own.name()) && !other.key().equals(own.key())) {
            return "two live nodes have this name: stop one, or change its links.announce";
        }
        if (!other.founders().equals(own.founders())) {
            return "its cluster.founders differs: " + String.join(",", other.founders());
        }
        if (other.cluster() != null || own.cluster() != null) {
            return "it is empty, and cluster.id forbids a new cluster";
        }
        return other.claim().isObserver() ? "it is an observer, which cannot be a founder" : "";
    }
}
