package dev.quorate.internal.admin.events;

import dev.quorate.internal.node.health.Problem;
import dev.quorate.node.ClusterView;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Derives the events of one node from its successive views and lists of problems. It has no clock
/// and does no I/O. Not thread-safe.
final class EventRules {
    private static final int NAMED_MAX = 8;

    private final NodeId self;
    private final Map<GroupId, Long> ledTerms = new HashMap<>();
    private final Set<NodeId> down = new HashSet<>();

    /// The sentences of the problems that have begun and not ended, by the subject of their events.
    private final Map<String, String> open = new LinkedHashMap<>();

    /// When the latest events of changes were recorded, by their sentences.
    private final Map<String, Instant> changes = new HashMap<>();

    /// The problems of the last list, by the subject of their events.
    private Map<String, Problem> listed = Map.of();

    private @Nullable Map<NodeId, String> members;
    private final boolean lacksStop;

    /// @param earlier the events that the node has recorded before its start
    EventRules(NodeId self, List<ClusterEvent> earlier) {
        this.self = self;
        for (ClusterEvent event : earlier) {
            switch (event.kind()) {
                case ClusterEvent.PROBLEM_BEGAN -> open.put(event.subject(), event.sentence());
                case ClusterEvent.PROBLEM_ENDED, ClusterEvent.PROBLEM_CHANGED ->
                        open.remove(event.subject());
                default -> {}
            }
        }
        lacksStop = !earlier.isEmpty() && !earlier.getLast().kind().equals(ClusterEvent.STOPPED);
    }

    ClusterEvent started(Instant now, String build) {
        return event(
                now,
                ClusterEvent.STARTED,
                self,
                "Node %d started with version %s.%s"
                        .formatted(
                                self.value(),
                                build,
                                lacksStop
                                        ? " Its last run recorded no stop, as after a crash."
                                        : ""));
    }

    ClusterEvent stopped(Instant now) {
        return event(now, ClusterEvent.STOPPED, self, "Node %d stopped.".formatted(self.value()));
    }

    /// The events since the last view.
    ///
    /// @param isCurrent false while the node may still replay old changes of membership
    List<ClusterEvent> ofView(Instant now, ClusterView view, boolean isCurrent) {
        List<ClusterEvent> events = new ArrayList<>();
        if (isCurrent) {
            addMembership(now, view, events);
        }
        for (ClusterView.Node node : view.nodes()) {
            NodeId id = node.id();
            boolean hasStopped = node.reach() == ClusterView.Reach.LEFT;
            if (id.equals(self) || node.state().equals("decommissioned")) {
                continue;
            }
            if ((hasStopped || node.reach() == ClusterView.Reach.DEAD) && down.add(id)) {
                events.add(
                        event(
                                now,
                                "node-down",
                                id,
                                (hasStopped
                                                ? "Node %d is down: it has announced its stop."
                                                : "Node %d is down, or unreachable.")
                                        .formatted(id.value())));
            } else if (node.reach() == ClusterView.Reach.ALIVE && down.remove(id)) {
                events.add(event(now, "node-up", id, "Node %d is up again.".formatted(id.value())));
            }
        }
        addElections(now, view, events);
        return events;
    }

    private void addMembership(Instant now, ClusterView view, List<ClusterEvent> events) {
        Map<NodeId, String> before = members;
        Map<NodeId, String> after = new TreeMap<>();
        view.nodes().forEach(node -> after.put(node.id(), node.state()));
        members = after;
        if (before == null) {
            return;
        }
        after.forEach((id, state) -> {
            if (!before.containsKey(id)) {
                events.add(
                        event(
                                now,
                                "node-joined",
                                id,
                                "Node %d joined the cluster.".formatted(id.value())));
            } else if (!state.equals(before.get(id))) {
                events.add(
                        event(
                                now,
                                "node-" + state,
                                id,
                                "Node %d is now %s.".formatted(id.value(), state)));
            }
        });
        before.keySet().stream()
                .filter(id -> !after.containsKey(id))
                .forEach(id ->
                        events.add(
                                event(
                                        now,
                                        "node-removed",
                                        id,
                                        "Node %d was removed from the cluster."
                                                .formatted(id.value()))));
    }

    /// One event for all groups, so that the failure of a node with many does not fill the list.
    private void addElections(Instant now, ClusterView view, List<ClusterEvent> events) {
        List<ClusterView.Group> won = new ArrayList<>();
        for (ClusterView.Group group : view.groups()) {
            if (self.equals(group.leader())
                    && group.term() > ledTerms.getOrDefault(group.id(), -1L)) {
                ledTerms.put(group.id(), group.term());
                won.add(group);
            }
        }
        if (!won.isEmpty()) {
            List<ClusterView.Group> named = won.stream().limit(NAMED_MAX).toList();
            events.add(
                    event(
                            now,
                            "election",
                            named.stream()
                                    .map(group -> group.id().toString())
                                    .collect(Collectors.joining(" ")),
                            "Node %d became the leader of %s%s."
                                    .formatted(
                                            self.value(),
                                            named.stream()
                                                    .map(group ->
                                                            group.id()
                                                                    + " (term "
                                                                    + group.term()
                                                                    + ")")
                                                    .collect(Collectors.joining(", ")),
                                            won.size() > NAMED_MAX
                                                    ? " and " + (won.size() - NAMED_MAX) + " more"
                                                    : "")));
        }
    }

    /// The events since the last list of problems.
    ///
    /// @param silent members that have not reported: their problems are missing, not solved
    List<ClusterEvent> ofProblems(Instant now, List<Problem> problems, List<NodeId> silent) {
        List<ClusterEvent> events = new ArrayList<>();
        Map<String, Problem> present = new LinkedHashMap<>();
        for (Problem problem : problems) {
            present.putIfAbsent(
                    ClusterEvent.shortened(problem.kind().label() + " " + problem.subject()),
                    problem);
        }
        // the new problems come last, so that they head a list with the newest first
        for (String subject : List.copyOf(open.keySet())) {
            if (!present.containsKey(subject)
                    && silent.stream().noneMatch(id -> subject.endsWith(" " + id))) {
                boolean isReplaced = isReplaced(listed.get(subject), present);
                events.add(
                        event(
                                now,
                                isReplaced
                                        ? ClusterEvent.PROBLEM_CHANGED
                                        : ClusterEvent.PROBLEM_ENDED,
                                subject,
                                (isReplaced ? "Replaced by another problem: " : "Ended: ")
                                        + open.remove(subject)));
            }
        }
        present.forEach((subject, problem) -> {
            if (open.putIfAbsent(subject, problem.sentence()) == null) {
                events.add(event(now, ClusterEvent.PROBLEM_BEGAN, subject, problem.sentence()));
            }
        });
        listed = present;
        return events;
    }

    private boolean isReplaced(@Nullable Problem gone, Map<String, Problem> present) {
        return gone != null
                && present.entrySet().stream()
                        .anyMatch(one ->
                                !open.containsKey(one.getKey()) && one.getValue().overlaps(gone));
    }

    /// A change in bulk has many requests, so there is at most one event a minute for each user and
    /// type.
    List<ClusterEvent> ofChange(Instant now, String verb, String user, String type) {
        changes.values().removeIf(time -> time.plusSeconds(60).isBefore(now));
        String sentence = "The user %s %s entities of type %s.".formatted(user, verb, type);
        return changes.putIfAbsent(sentence, now) == null
                ? List.of(event(now, "entities-" + verb, type + " by " + user, sentence))
                : List.of();
    }

    /// Whether a problem has begun and not ended.
    boolean hasOpenProblems() {
        return !open.isEmpty();
    }

    ClusterEvent event(Instant now, String kind, Object subject, String sentence) {
        return new ClusterEvent(
                now.truncatedTo(ChronoUnit.MILLIS).toString(),
                kind,
                subject.toString(),
                sentence,
                List.of(self.value()));
    }
}
