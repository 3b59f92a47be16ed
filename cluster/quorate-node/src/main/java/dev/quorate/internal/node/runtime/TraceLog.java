package dev.quorate.internal.node.runtime;

import dev.quorate.check.Mismatch;
import dev.quorate.internal.core.Trace;
import dev.quorate.node.NodeStatus.Noted;
import dev.quorate.types.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes notable events and refusals of the node and its links to the log, and keeps the latest
/// for the status report. Thread-safe.
public final class TraceLog {
    private static final Logger LOG = LoggerFactory.getLogger("quorate.trace");
    private static final int KEPT = 64;
    private static final long QUIET_MILLIS = 1_000;

    private final Deque<Noted> events = new ArrayDeque<>();
    private final Deque<Noted> refusals = new ArrayDeque<>();
    private long refusedAtMillis;
    private long unlogged;

    /// Records an event of the core.
    void trace(Trace trace) {
        String sentence = sentence(trace);
        switch (trace) {
            case Trace.ApplyStopped _, Trace.InvariantBroken _ -> LOG.error("Halted: {}", sentence);
            case Trace.ReplicaQuarantined _, Trace.ReplicasDiffer _ -> LOG.error("{}", sentence);
            case Trace.SnapshotFailed _,
                    Trace.ClockOff _,
                    Trace.DiskStalled _,
                    Trace.ApplyStalled _ ->
                    LOG.warn("{}", sentence);
            case Trace.MessageRefused _ -> {
                refused(sentence);
                return;
            }
            case Trace.LeaderElected _,
                    Trace.SteppedDown _,
                    Trace.ReplicaCreated _,
                    Trace.ReplicaDestroyed _,
                    Trace.SnapshotInstalled _,
                    Trace.ApplyResumed _,
                    Trace.NodeDismissed _,
                    Trace.NodeTurnedAway _,
                    Trace.Founded _ ->
                    LOG.info("{}", sentence);
        }
        note(events, sentence);
    }

    /// Records a refused connection, frame or message. Logs at most one line a second, so that an
    /// unknown sender cannot fill the disk.
    public void refused(String sentence) {
        long nowMillis = System.currentTimeMillis();
        String line;
        synchronized (this) {
            if (nowMillis - refusedAtMillis < QUIET_MILLIS) {
                unlogged++;
                line = null;
            } else {
                refusedAtMillis = nowMillis;
                line = unlogged == 0 ? sentence : sentence + " (and " + unlogged + " more)";
                unlogged = 0;
            }
        }
        if (line != null) {
            LOG.warn("Refused: {}", line);
        }
        note(refusals, sentence);
    }

    /// Records the loss of a link.
    public void linkDown(NodeId peer, String cause) {
        LOG.info("Link to {} is down: {}", peer, cause);
        note(events, "the link to " + peer + " is down: " + cause);
    }

    /// The latest events, oldest first.
    public List<Noted> events() {
        return copy(events);
    }

    /// The latest refusals, oldest first.
    public List<Noted> refusals() {
        return copy(refusals);
    }

    private synchronized void note(Deque<Noted> memory, String sentence) {
        if (memory.size() == KEPT) {
            memory.removeFirst();
        }
        memory.addLast(new Noted(System.currentTimeMillis(), sentence));
    }

    private synchronized List<Noted> copy(Deque<Noted> memory) {
        return new ArrayList<>(memory);
    }

    private static String sentence(Trace trace) {
        return switch (trace) {
            case Trace.LeaderElected(var group, long term) ->
                    "this node leads " + group + " in term " + term;
            case Trace.SteppedDown(var group, long term) ->
                    "this node no longer leads " + group + ", now in term " + term;
            case Trace.ReplicaCreated(var replica) ->
                    "replica "
                            + replica.self()
                            + " of "
                            + replica.group()
                            + " was created on this node";
            case Trace.ReplicaDestroyed(var group, var replica) ->
                    "replica " + replica + " of " + group + " was removed from this node";
            case Trace.ReplicaQuarantined(var lost) ->
                    "replica %s of %s has lost data and is in quarantine until it is replaced: %s"
                            .formatted(lost.replica(), lost.group(), lost.cause());
            case Trace.SnapshotInstalled(var group, var position, long sizeBytes) ->
                    "%s was restored to %s from a snapshot of %d bytes"
                            .formatted(group, position, sizeBytes);
            case Trace.SnapshotFailed(var group, String cause) ->
                    "a snapshot of " + group + " failed, will retry: " + cause;
            case Trace.ApplyStopped(var group, String cause) ->
                    "apply of " + group + " has stopped on this node: " + cause;
            case Trace.ReplicasDiffer(var group, var mismatches) ->
                    Mismatch.message(group, mismatches);
            case Trace.ApplyResumed(var group) ->
                    "apply of " + group + " continues: this node is the source of a new repair";
            case Trace.Founded(int groups, int nodes) ->
                    "the cluster is founded: " + groups + " groups on " + nodes + " nodes";
            case Trace.NodeDismissed(var state) ->
                    "this node was removed from the cluster; its last state there was " + state;
            case Trace.ClockOff(long micros) ->
                    micros == 0
                            ? "this node's wall clock agrees with most other nodes again"
                            : "this node's wall clock differs from most other nodes by %.3f s: correct it; until then, log time follows the other nodes"
                                    .formatted(-micros / 1e6);
            case Trace.DiskStalled(boolean isStalled) ->
                    isStalled
                            ? "an fsync of the journal does not return; this node hands over its"
                                    + " groups where the other nodes' disks work"
                            : "the journal's disk completes writes again";
            case Trace.ApplyStalled(var group, long index) when index > 0 ->
                    ("%s applies no entries, because a write requires entry %d of the catalog: this"
                                    + " node needs an applier from its builder that has passed it")
                            .formatted(group, index);
            case Trace.ApplyStalled(var group, _) ->
                    "the state machine of "
                            + group
                            + " has completed no batch for seconds; another replica leads and"
                            + " answers reads if it is faster";
            case Trace.NodeTurnedAway(var by, String why) ->
                    by + " refused a link because this node was removed from the cluster: " + why;
            case Trace.MessageRefused(var from, var group, String why) ->
                    "message from " + from + " for " + group + " refused: " + why;
            case Trace.InvariantBroken(var group, String dump) ->
                    "a consensus invariant of "
                            + group
                            + " is violated; its replica on this node has halted: "
                            + dump;
        };
    }
}
