package dev.quorate.internal.check;

import dev.quorate.check.Mismatch;
import dev.quorate.internal.check.CheckMessage.AskResults;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Response;
import dev.quorate.internal.check.CheckMessage.Spans;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Compares the replicas' running digests of results from time to time, while entries are applied.
/// Appends nothing to the log, so an idle group stays asleep.
final class ResultComparison {
    /// Results that differ.
    ///
    /// @param stampMicros log time of the end of their span
    record Found(long stampMicros, List<Mismatch> mismatches) {}

    private record Bounds(long firstIndex, long lastIndex, long lastMicros) {}

    private final LedGroup group;
    private final long everyNanos;
    private @Nullable ReplicaPoll poll;
    private long comparedIndex;
    private long dueNanos;
    private long doubtMicros;

    ResultComparison(LedGroup group, long everyNanos) {
        this.group = group;
        this.everyNanos = everyNanos;
        dueNanos = group.now().nanos();
    }

    /// Log time of the last results that differed between programs with different formats; 0 for
    /// none.
    long doubtMicros() {
        return doubtMicros;
    }

    boolean isRunning() {
        return poll != null;
    }

    void received(NodeId from, Response response) {
        if (poll != null) {
            poll.received(from, response);
        }
    }

    /// Does what is due, and returns what that has found.
    List<Found> advance() {
        if (poll == null
                && group.appliedIndex() > comparedIndex
                && group.now().nanos() - dueNanos >= 0
                && group.nodes().size() > 1) {
            poll =
                    new ReplicaPoll(
                            group,
                            new AskResults(comparedIndex),
                            group.nodes(),
                            /* awaitsRebuilds= */ false);
            dueNanos = group.now().nanos() + everyNanos;
        }
        if (poll == null || !poll.advance()) {
            return List.of();
        }
        SortedMap<NodeId, Finding> findings = poll.findings();
        poll = null;
        return compare(findings);
    }

    private List<Found> compare(SortedMap<NodeId, Finding> findings) {
        Map<Bounds, SortedMap<NodeId, ResultSpan>> comparable = new LinkedHashMap<>();
        TreeSet<Long> applied = new TreeSet<>();
        findings.forEach((node, finding) -> {
            if (finding instanceof Spans(long appliedIndex, List<ResultSpan> spans)) {
                applied.add(appliedIndex);
                for (ResultSpan span : spans) {
                    Bounds bounds =
                            new Bounds(span.firstIndex(), span.lastIndex(), span.lastMicros());
                    comparable.computeIfAbsent(bounds, _ -> new TreeMap<>()).put(node, span);
                }
            }
        });
        if (!applied.isEmpty()) {
            // the last span of a slower replica may have been incomplete, so it is asked for again
            comparedIndex = applied.size() == 1 ? applied.first() : applied.first() - 1;
        }
        List<Found> found = new ArrayList<>();
        comparable.forEach((bounds, replicas) -> {
            // nearly always equal, and this runs on the reactor
            Digests first = replicas.firstEntry().getValue().digests();
            if (!replicas.values().stream().allMatch(span -> span.digests().equals(first))) {
                compareByFormat(bounds.lastMicros(), replicas, found);
            }
        });
        return found;
    }

    private void compareByFormat(
            long micros, SortedMap<NodeId, ResultSpan> replicas, List<Found> found) {
        Map<Long, SortedMap<NodeId, Digests>> byFormat = new TreeMap<>();
        replicas.forEach((node, span) ->
                byFormat.computeIfAbsent(span.format(), _ -> new TreeMap<>())
                        .put(node, span.digests()));
        if (byFormat.size() > 1) {
            doubtMicros = Math.max(doubtMicros, micros);
        }
        for (SortedMap<NodeId, Digests> alike : byFormat.values()) {
            List<Mismatch> mismatches = Mismatch.between(alike);
            if (!mismatches.isEmpty()) {
                found.add(new Found(micros, mismatches));
            }
        }
    }
}
