package dev.quorate.internal.check;

import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Question;
import dev.quorate.internal.check.CheckMessage.Response;
import dev.quorate.internal.check.CheckMessage.Scanned;
import dev.quorate.internal.check.CheckMessage.Spans;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.check.CheckMessage.Unable;
import dev.quorate.internal.types.Backoff;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Repeats one question until each replica has a final finding or has made no progress for a while.
final class ReplicaPoll {
    /// How long a replica may be silent or behind.
    static final long REPLY_TIMEOUT_NANOS = 10_000_000_000L;

    private static final long PAUSE_NANOS_MIN = 50_000_000;
    private static final long PAUSE_NANOS_MAX = 1_000_000_000;

    private final LedGroup group;
    private final Question question;
    private final boolean awaitsRebuilds;
    private final SortedMap<NodeId, Finding> findings = new TreeMap<>();
    private final SortedMap<NodeId, Long> deadlinesNanos = new TreeMap<>();
    private long askAtNanos;
    private final Backoff backoff = new Backoff(PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);

    /// @param awaitsRebuilds whether to wait for replicas that get a snapshot, however long it
    ///   takes
    ReplicaPoll(LedGroup group, Question question, List<NodeId> nodes, boolean awaitsRebuilds) {
        this.group = group;
        this.question = question;
        this.awaitsRebuilds = awaitsRebuilds;
        askAtNanos = group.now().nanos();
        for (NodeId node : nodes) {
            findings.put(node, new Unable("it does not reply"));
            deadlinesNanos.put(node, askAtNanos + REPLY_TIMEOUT_NANOS);
        }
    }

    /// Asks again if that is due.
    ///
    /// @return whether the poll has ended
    boolean advance() {
        long now = group.now().nanos();
        deadlinesNanos.values().removeIf(deadline -> now - deadline >= 0);
        if (now - askAtNanos >= 0) {
            askAtNanos = now + backoff.nextNanos(now);

            List.copyOf(deadlinesNanos.keySet()).forEach(node -> group.ask(node, question));
        }
        return deadlinesNanos.isEmpty();
    }

    void received(NodeId from, Response response) {
        if (!response.question().equals(question) || !deadlinesNanos.containsKey(from)) {
            return;
        }
        Finding finding = response.finding();
        findings.put(from, finding);
        if (finding == Stage.WORKING || (finding == Stage.REBUILDING && awaitsRebuilds)) {
            deadlinesNanos.put(from, group.now().nanos() + REPLY_TIMEOUT_NANOS);
        } else if (finding != Stage.BEHIND && finding != Stage.REBUILDING) {
            deadlinesNanos.remove(from);
        }
    }

    /// The last finding of each replica.
    SortedMap<NodeId, Finding> findings() {
        return findings;
    }

    /// Why a replica with this last finding has not done what was asked.
    static String reason(Finding finding) {
        return switch (finding) {
            case Unable(String reason) -> reason;
            case Stage.WORKING -> "it has stopped replying";
            case Stage.BEHIND -> "it is too far behind the leader";
            case Stage.REBUILDING -> "it is receiving a snapshot";
            case Stage.MISSED -> "it was restarted or has installed a snapshot meanwhile";
            case Stage.COPIED -> "its reply does not fit the question";
            case Spans _, Scanned _ -> "its reply does not fit the question";
        };
    }
}
