package dev.quorate.internal.node.runtime;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeInput;
import java.time.Duration;

/// Counts the reactor's work in plain fields of one thread; published as a record once a second.
public final class ReactorCounters {
    private static final long EVERY_NANOS = Duration.ofSeconds(1).toNanos();

    private long turns;
    private long inputs;
    private long applied;
    private long rejected;
    private long unknown;
    private long publishedNanos;
    private boolean ever;
    private final DurationRecorder writes = new DurationRecorder();
    private final DurationRecorder reads = new DurationRecorder();
    private volatile Snapshot published = new Snapshot(0, 0, 0, 0, 0, 0, 0, 0);

    /// Counts since the node started.
    ///
    /// @param turns of the reactor
    /// @param inputs taken from the mailbox
    /// @param applied requests answered with success
    /// @param rejected requests refused by the core
    /// @param unknown requests whose outcome is unknown
    /// @param pending requests in progress
    /// @param sent messages handed to the links
    /// @param unsent messages that the links did not accept
    public record Snapshot(
            long turns,
            long inputs,
            long applied,
            long rejected,
            long unknown,
            int pending,
            long sent,
            long unsent) {}

    /// Counts one turn.
    ///
    /// @return whether a second has passed and the counts were published
    boolean turn(long nowNanos, int taken, int pending, PeerOutbox outbox) {
        turns++;
        inputs += taken;
        if (ever && nowNanos - publishedNanos < EVERY_NANOS) {
            return false;
        }
        ever = true;
        publishedNanos = nowNanos;
        published =
                new Snapshot(
                        turns,
                        inputs,
                        applied,
                        rejected,
                        unknown,
                        pending,
                        outbox.sent(),
                        outbox.dropped());
        return true;
    }

    void answered(ClientRequest request, Outcome outcome, long nowNanos) {
        switch (request.input()) {
            case NodeInput.Write _, NodeInput.SessionWrite _ ->
                    writes.record(nowNanos - request.sinceNanos());
            case NodeInput.Read _ -> reads.record(nowNanos - request.sinceNanos());
            case NodeInput _ -> {}
        }
        switch (outcome) {
            case Outcome.Applied _ -> applied++;
            case Outcome.Rejected _ -> rejected++;
            case Outcome.Unknown _ -> unknown++;
        }
    }

    /// How long requests took. Any thread.
    public DurationRecorder writes() {
        return writes;
    }

    public DurationRecorder reads() {
        return reads;
    }

    Snapshot published() {
        return published;
    }
}
