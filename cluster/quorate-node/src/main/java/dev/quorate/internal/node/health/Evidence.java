package dev.quorate.internal.node.health;

import dev.quorate.internal.types.RedactableText;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.NodeId;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Everything that problems are derived from.
///
/// @param metadata of the gathering node
/// @param reports of the nodes that have answered, the gathering node's first
record Evidence(MetadataView metadata, List<HealthReport> reports, Instant now) {
    private static final int NAMED_MAX = 8;

    HealthReport own() {
        return reports.getFirst();
    }

    boolean hasAnswered(NodeId node) {
        return reports.stream().anyMatch(report -> report.node() == node.value());
    }

    /// Whether the gathering node cannot reach a node, or the node was removed.
    boolean isDown(NodeId node) {
        return metadata.topology().stateOf(node) == NodeState.REMOVED
                || (!hasAnswered(node)
                        && own().millisOf(Symptoms.Kind.UNREACHABLE, node.value()) >= 0);
    }

    /// The longest time for which any node has seen a symptom; -1 if none sees it.
    long millisOf(Symptoms.Kind kind, long subject) {
        return reports.stream()
                .mapToLong(report -> report.millisOf(kind, subject))
                .max()
                .orElse(-1);
    }

    @Nullable Instant since(Symptoms.Kind kind, long subject) {
        return ago(millisOf(kind, subject));
    }

    /// Null for a negative age.
    @Nullable Instant ago(long millis) {
        return millis < 0 ? null : now.minusMillis(millis);
    }

    /// Such as `g1, g2 and 7 more`.
    static String names(Collection<?> all) {
        return all.stream().limit(NAMED_MAX).map(String::valueOf).collect(Collectors.joining(", "))
                + (all.size() > NAMED_MAX ? " and " + (all.size() - NAMED_MAX) + " more" : "");
    }

    /// Joins texts such as `table order, key 17 (…)`, and marks all from the key on.
    static String withMarkedKeys(Stream<String> texts) {
        return texts.map(one -> RedactableText.markAfter(", key ", one))
                .collect(Collectors.joining("; "));
    }
}
