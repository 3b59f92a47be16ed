package dev.quorate.internal.enrolment;

import dev.quorate.metadata.MetadataView;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.function.Predicate;

/// States that a directory belongs to a cluster. Members send it to founders that they do not hear,
/// so that an emptied one founds no second cluster (rule F6 of ADR 2).
///
/// @param name the sender's announced address
/// @param copyOf if the sender has refused to start in another node's directory, that node's name;
///   otherwise empty
/// @param hasMajority whether the sender hears a majority of group 0, and so is not merely left
///   over
public record MemberNotice(ClusterId cluster, String name, String copyOf, boolean hasMajority) {
    /// Interval at which members send it.
    public static final long PERIOD_NANOS = 1_000_000_000;

    /// The notice of a running member.
    public static MemberNotice of(
            ClusterId cluster, String name, MetadataView view, Predicate<NodeId> isHeard) {
        return new MemberNotice(cluster, name, "", MemberSilence.hearsMajority(view, isHeard));
    }

    /// The founders that get this notice now. Only the first one can found a cluster, so the others
    /// get every tenth.
    ///
    /// @param period counts the calls
    public List<String> recipients(
            List<String> founders, MetadataView view, Predicate<NodeId> isHeard, long period) {
        return founders.stream()
                .limit(period % 10 == 0 ? founders.size() : 1)
                .filter(founder -> !founder.equals(name))
                .filter(founder ->
                        view.topology().nodes().stream()
                                .noneMatch(node ->
                                        node.linksAddress().equals(founder)
                                                && isHeard.test(node.id())))
                .toList();
    }
}
