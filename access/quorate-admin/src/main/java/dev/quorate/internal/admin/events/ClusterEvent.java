package dev.quorate.internal.admin.events;

import dev.quorate.internal.types.RedactableText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Something that has happened in the cluster.
///
/// @param time in ISO 8601, by the clock of the first node that has recorded it
/// @param kind such as `election`; never changes
/// @param subject such as `n2` or `g1 g3`; for a problem, its kind and its subject
/// @param seenBy the nodes that have recorded it
public record ClusterEvent(
        String time, String kind, String subject, String sentence, List<Long> seenBy) {
    static final String STARTED = "node-started";
    static final String STOPPED = "node-stopped";
    static final String PROBLEM_BEGAN = "problem-began";
    static final String PROBLEM_CHANGED = "problem-changed";
    static final String PROBLEM_ENDED = "problem-ended";

    private static final int TEXT_LENGTH_MAX = 400;

    /// The problems that quote users' data. Events that 0.4.0 has stored lack the markers.
    private static final Pattern QUOTING =
            Pattern.compile(
                    "(outbox-failing|outbox-delayed|timers-failing|handler-hung|application-failed"
                            + "|values-unfit|values-unreadable|backfill-failing|index-failed) ");

    /// Nodes notice the same change within this time.
    private static final Duration SAME = Duration.ofSeconds(15);

    public ClusterEvent {
        var _ = Instant.parse(time);
        Objects.requireNonNull(kind);
        subject = shortened(subject);
        boolean isUnmarked =
                QUOTING.matcher(subject).lookingAt() && !RedactableText.isMarked(sentence);
        sentence = shortened(isUnmarked ? RedactableText.mark(sentence) : sentence);
        seenBy = List.copyOf(seenBy);
    }

    static String shortened(String text) {
        if (text.length() <= TEXT_LENGTH_MAX) {
            return text;
        }
        int end = TEXT_LENGTH_MAX - 1;
        return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + "…";
    }

    /// The events of several nodes by time. What different nodes have recorded about the same
    /// change becomes one event.
    public static List<ClusterEvent> merged(Stream<ClusterEvent> events) {
        List<ClusterEvent> all = new ArrayList<>();
        Map<String, Integer> latest = new HashMap<>();
        for (ClusterEvent event :
                events.sorted(Comparator.comparing(ClusterEvent::instant)).toList()) {
            String key = event.kind + " " + event.subject;
            Integer at = latest.get(key);
            if (at != null && all.get(at).isRepeatedBy(event)) {
                all.set(at, all.get(at).alsoSeenBy(event.seenBy));
            } else {
                latest.put(key, all.size());
                all.add(event);
            }
        }
        return all;
    }

    private boolean isRepeatedBy(ClusterEvent later) {
        // only the winner records an election, so those of two nodes are never the same
        return !kind.equals("election")
                && later.seenBy.stream().noneMatch(seenBy::contains)
                && later.instant().isBefore(instant().plus(SAME));
    }

    private ClusterEvent alsoSeenBy(List<Long> others) {
        return new ClusterEvent(
                time,
                kind,
                subject,
                sentence,
                Stream.concat(seenBy.stream(), others.stream()).sorted().toList());
    }

    private Instant instant() {
        return Instant.parse(time);
    }
}
