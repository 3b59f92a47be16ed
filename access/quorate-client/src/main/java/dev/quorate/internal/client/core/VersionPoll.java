package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The long polls for a value that has a version: the members of a queue, or settings. It may skip
/// states, but never goes back to an older one (rule C11). The next poll begins when the consumer
/// has taken the last value.
public final class VersionPoll {
    /// Above all versions; unlike 0 it makes the node confirm its view.
    private static final long NO_VERSION = 1L << 53;

    private static final long POLL_MILLIS = 10_000;
    private static final long POLL_LIMIT_NANOS = 30 * ClientTime.SECOND_NANOS;

    private final ClientCore core;
    private final List<String> command;
    private final Listener listener;
    private final PollRetries retries;
    private boolean isFirst = true;
    private long version = NO_VERSION;
    private String cluster = "";
    private @Nullable RetriedCall call;
    private boolean isClosed;

    /// The consumer of the values.
    public interface Listener {
        /// Receives the first value or another one, and calls [#poll] for the next.
        void changed(RespValue value);

        /// There is no first value in time. The polls go on.
        default void delayed(CallEnd.NotApplied cause) {}

        /// The first poll was refused, or the polls cannot continue.
        void ended(CallEnd.NotApplied cause);
    }

    VersionPoll(ClientCore core, List<String> command, Listener listener) {
        this.core = core;
        this.command = command;
        this.listener = listener;
        retries = new PollRetries(core);
    }

    /// Waits for another value than the last one.
    public void poll() {
        begin(POLL_LIMIT_NANOS);
    }

    void begin(long limitNanos) {
        if (!isClosed) {
            if (!cluster.equals(core.connections.map.cluster())) {
                version = NO_VERSION; // each cluster has versions of its own
            }
            List<String> words = new ArrayList<>(command);
            words.addAll(
                    List.of(
                            "AFTER",
                            Long.toString(version),
                            "TIMEOUT",
                            Long.toString(POLL_MILLIS)));
            call =
                    core.call(
                            new ClientCommand(ClientCommand.Kind.WAIT, null, words),
                            limitNanos,
                            "",
                            this::replied);
            call.isTiedToCluster = version != NO_VERSION;
        }
    }

    private void replied(CallEnd end) {
        boolean wasFirst = isFirst;
        isFirst = false;
        if (end instanceof CallEnd.NotApplied refusal) {
            // the caller still waits for the first poll, and so gets a wrong password at once
            boolean isOutage = refusal.code().equals("TRYAGAIN");
            if ((wasFirst && !isOutage) || !retries.retry(refusal, this::poll)) {
                listener.ended(refusal);
            } else if (wasFirst) {
                listener.delayed(refusal);
            }
        } else if (end instanceof CallEnd.Replied reply) {
            retries.succeeded();
            cluster = core.connections.map.cluster();
            long last = version;
            version = reply.value().at(0).number();
            if (version == last) {
                poll();
            } else {
                listener.changed(reply.value().at(1));
            }
        }
    }

    /// Ends the polls; the listener is not called again.
    public void close() {
        isClosed = true;
        retries.cancel();
        if (call != null) {
            call.cancel();
        }
    }
}
