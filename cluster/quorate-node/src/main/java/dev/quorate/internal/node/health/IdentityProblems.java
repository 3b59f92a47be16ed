package dev.quorate.internal.node.health;

import dev.quorate.internal.enrolment.IdentityConflicts.Conflict;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.types.NodeId;
import java.util.List;

/// The problems of copied and emptied directories. Pure.
final class IdentityProblems {
    private IdentityProblems() {}

    static List<Problem> of(Evidence evidence) {
        return evidence.reports().stream()
                .flatMap(report -> report.conflicts().stream())
                .distinct()
                .map(IdentityProblems::of)
                .toList();
    }

    private static Problem of(Conflict conflict) {
        String subject = conflict.subject();
        String sentence = conflict.sentence();
        return switch (conflict.kind()) {
            case COPY_NOT_STARTED ->
                    Kind.DIRECTORY_COPIED.warning(
                            subject,
                            sentence,
                            "Give a new node an empty directory. If the node has moved, set"
                                    + " links.moved-from to its former address.");
            case COPY_RUNS ->
                    Kind.DIRECTORY_COPIED.critical(
                            subject,
                            sentence,
                            "Stop one of the two processes: `quorate nodes` has the address of the"
                                + " one that the cluster uses. Never start the other again. Only if"
                                + " the one that you keep is still refused after its restart, run"
                                + " `quorate nodes remove "
                                    + subject
                                    + "`, and let it join with an empty"
                                    + " directory.");
            case EMPTIED ->
                    Kind.DIRECTORY_EMPTIED.warning(
                            subject,
                            sentence,
                            "If it has the wrong volume or name, stop it. Otherwise it replaces the"
                                    + " member; its log says what it waits for.");
            case SECOND_CLUSTER ->
                    Kind.SECOND_CLUSTER.critical(
                            subject,
                            sentence,
                            "Check which one has your data: usually the founder has lost its"
                                + " directory. Stop the nodes of the other, move their directories"
                                + " away, and start them with the right cluster.id.");
            case RECOVERED_APART ->
                    Kind.SECOND_CLUSTER.critical(
                            new NodeId(Long.parseLong(subject)),
                            sentence,
                            "Stop it, run `quorate nodes remove %s`, and let it join with an empty directory. If it has the data that you want instead, stop the other nodes."
                                    .formatted(subject));
            case SOLE_FOUNDER ->
                    Kind.CLUSTER_ID_MISSING.warning(
                            subject,
                            sentence,
                            "Set cluster.id to this id on all nodes, and restart the founder.");
        };
    }
}
