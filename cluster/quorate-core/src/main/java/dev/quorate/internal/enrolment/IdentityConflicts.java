package dev.quorate.internal.enrolment;

import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The copied directories, emptied ones and second clusters that one node has met lately (ADR 2).
/// Each is listed for as long as it is met again. Not thread-safe.
public final class IdentityConflicts {
    private static final long KEPT_NANOS = 30_000_000_000L;

    /// A refused start is reported once, and supervisors repeat it after up to five minutes.
    private static final long START_KEPT_NANOS = 600_000_000_000L;

    private static final int COUNT_MAX = 32;

    /// What is wrong.
    public enum Kind {
        /// A node has refused to start in a copy, or waits for its peers.
        COPY_NOT_STARTED,
        /// A link was refused, because one end runs in a copy.
        COPY_RUNS,
        /// A node without data has the name of a member.
        EMPTIED,
        /// A node with this cluster's name and secret belongs to another cluster.
        SECOND_CLUSTER,
        /// The loss of one directory during a partition would found a second cluster.
        SOLE_FOUNDER,
        /// A member was recovered without this node, which still runs.
        RECOVERED_APART
    }

    /// One conflict.
    ///
    /// @param subject the name or id of the node that causes it
    public record Conflict(Kind kind, String subject, String sentence) {}

    private record Sighting(Conflict conflict, long untilNanos, Predicate<MetadataView> lasts) {}

    private final ClusterId cluster;
    private final boolean mayYield;
    private String whyYields = "";
    private long yieldsUntilNanos;
    private final List<Sighting> sightings = new ArrayList<>();

    /// @param mayYield whether this node has founded its cluster, and no `cluster.id` confirms that
    ///   this was meant
    public IdentityConflicts(ClusterId cluster, boolean mayYield) {
        this.mayYield = mayYield;
        this.cluster = cluster;
    }

    /// Takes the notice of a node that lists this one as a founder. If that belongs to another
    /// working cluster, this founder has founded again, and yields.
    public void noticed(MemberNotice other, long nowNanos) {
        if (mayYield && other.hasMajority() && !other.cluster().equals(cluster)) {
            whyYields =
                    "this node has founded cluster %s beside the working cluster %s of %s, and refuses clients: empty its directory to rejoin, or set cluster.id to the first id to keep it"
                            .formatted(cluster, other.cluster(), other.name());
            yieldsUntilNanos = nowNanos + KEPT_NANOS;
        }
        met(other, cluster, other.cluster(), nowNanos);
    }

    /// Takes the notice with which a listed founder has replied.
    public void replied(MemberNotice founder, long nowNanos) {
        met(founder, founder.cluster(), cluster, nowNanos);
    }

    /// Why this node refuses clients; empty if it does not.
    public String whyYields(long nowNanos) {
        return nowNanos - yieldsUntilNanos < 0 ? whyYields : "";
    }

    private void met(MemberNotice other, ClusterId newer, ClusterId older, long nowNanos) {
        String name = other.name();
        if (!other.copyOf().isEmpty()) {
            add(
                    new Conflict(
                            Kind.COPY_NOT_STARTED,
                            name,
                            "%s has refused to start in a copy of the directory of %s."
                                    .formatted(name, other.copyOf())),
                    nowNanos + START_KEPT_NANOS,
                    view -> named(view, name).findAny().isEmpty());
        } else if (!other.cluster().equals(cluster)) {
            add(
                    new Conflict(
                            Kind.SECOND_CLUSTER,
                            name,
                            "%s belongs to another cluster: a listed founder of cluster %s is now in the second cluster %s."
                                    .formatted(name, older, newer)),
                    nowNanos + KEPT_NANOS,
                    _ -> true);
        }
    }

    /// Takes the inquiry of a node without data.
    public void inquired(Inquiry inquiry, long nowNanos) {
        add(
                new Conflict(
                        Kind.EMPTIED,
                        inquiry.name(),
                        "A node with an empty directory has the name of the member "
                                + inquiry.name()
                                + "."),
                nowNanos + KEPT_NANOS,
                view ->
                        named(view, inquiry.name())
                                .anyMatch(node -> !node.spkiPin().equals(inquiry.key())));
    }

    /// Takes the refusal of a link to or from a node whose directory is not its latest one.
    public void refused(NodeId copy, String cause, long nowNanos) {
        add(
                new Conflict(Kind.COPY_RUNS, copy.toString(), "A link was refused: " + cause + "."),
                nowNanos + KEPT_NANOS,
                view -> !view.isRevoked(copy));
    }

    /// Takes the refusal of a member that a recovery has made a cluster of its own.
    public void recoveredApart(NodeId member, long nowNanos) {
        add(
                new Conflict(
                        Kind.RECOVERED_APART,
                        Long.toString(member.value()),
                        "Node %d was recovered without nodes that still run, and may serve outdated data as a second cluster."
                                .formatted(member.value())),
                nowNanos + Long.MAX_VALUE / 2,
                view -> view.topology().node(member) != null && !view.isRevoked(member));
    }

    /// A link to a member is up, so it belongs to this cluster.
    public void linked(NodeId member) {
        sightings.removeIf(one ->
                one.conflict().kind() == Kind.RECOVERED_APART
                        && one.conflict().subject().equals(Long.toString(member.value())));
    }

    /// The conflicts that last.
    public List<Conflict> current(MetadataView view, long nowNanos) {
        sightings.removeIf(one -> nowNanos - one.untilNanos() >= 0);
        return sightings.stream()
                .filter(one -> one.lasts().test(view))
                .map(Sighting::conflict)
                .toList();
    }

    private void add(Conflict conflict, long untilNanos, Predicate<MetadataView> lasts) {
        sightings.removeIf(one ->
                one.conflict().kind() == conflict.kind()
                        && one.conflict().subject().equals(conflict.subject()));
        if (sightings.size() == COUNT_MAX) {
            sightings.removeFirst();
        }
        sightings.add(new Sighting(conflict, untilNanos, lasts));
    }

    private static Stream<NodeInfo> named(MetadataView view, String name) {
        return view.topology().nodes().stream()
                .filter(node -> node.linksAddress().equals(name) && !view.isRevoked(node.id()));
    }
}
