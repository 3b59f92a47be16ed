package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The long polls of one watch. It keeps the position, so it continues on any node without a gap.
/// The next poll begins when the consumer has taken the last changes.
public final class ChangeStream {
    private static final long POLL_MILLIS = 5_000;
    private static final long POLL_LIMIT_NANOS = 30 * ClientTime.SECOND_NANOS;

    private final ClientCore core;
    private final String type;
    private final String key;
    private final Listener listener;
    private final PollRetries retries;
    private String position;
    private @Nullable RetriedCall call;
    private boolean isClosed;

    /// The consumer of a watch.
    public interface Listener {
        /// Receives the events of `Q.CHANGES`, possibly none, and calls [#poll] for the next ones.
        void changed(List<RespValue> events, String position);

        /// The watch cannot continue.
        void ended(CallEnd.NotApplied cause);
    }

    ChangeStream(ClientCore core, String type, String key, String position, Listener listener) {
        this.core = core;
        this.type = type;
        this.key = key;
        this.position = position;
        this.listener = listener;
        retries = new PollRetries(core);
    }

    /// Asks for the changes after those that were delivered.
    public void poll() {
        if (isClosed) {
            return;
        }
        ClientCommand command =
                ClientCommand.onKey(
                        ClientCommand.Kind.WAIT,
                        "Q.CHANGES",
                        type,
                        key,
                        position,
                        "TIMEOUT",
                        Long.toString(POLL_MILLIS));
        call = core.call(command, POLL_LIMIT_NANOS, "", this::replied);
    }

    private void replied(CallEnd end) {
        if (end instanceof CallEnd.NotApplied refusal) {
            if (!retries.retry(refusal, this::poll)) {
                listener.ended(refusal);
            }
        } else if (end instanceof CallEnd.Replied reply) {
            retries.succeeded();
            if (reply.value() instanceof RespValue.Failure gone) {
                listener.ended(new CallEnd.NotApplied(gone.code(), gone.message()));
            } else {
                position = reply.value().at(0).text();
                listener.changed(reply.value().at(1).items(), position);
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
