package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Numbers the writes of a client, and acknowledges their results, so that the nodes can free them
/// (rule C7). An acknowledgement covers a series up to its oldest open write, so a slow write ends
/// its series. It goes to each connection that has carried such writes, whose node counts them.
final class WriteSeries {
    /// What the nodes keep for a write besides its reply.
    private static final int ROW_BYTES = 256;

    /// Fewer results are left to expire, because an acknowledgement is a log entry.
    private static final int BYTES_MIN = 4 << 10;

    /// More are acknowledged at once, and others after [#DELAY_NANOS].
    private static final int BYTES_MAX = 256 << 10;

    private static final long DELAY_NANOS = ClientTime.SECOND_NANOS;
    private static final long RETRY_NANOS = DELAY_NANOS / 10;

    private final ClientCore core;
    private final Map<NodeConnection, PendingAcks> pending = new LinkedHashMap<>();
    private @Nullable Series current;

    private static final class Series {
        final String id;

        /// When each open write began, by number.
        final NavigableMap<Long, Long> open = new TreeMap<>();

        long lastNumber;

        Series(String id) {
            this.id = id;
        }

        long finishedUpTo() {
            return open.isEmpty() ? lastNumber : open.firstKey() - 1;
        }
    }

    /// The number of one write.
    final class SequenceNumber {
        private final Series series;
        private final long number;

        private SequenceNumber(Series series) {
            this.series = series;
            number = ++series.lastNumber;
            series.open.put(number, core.timers.nanos());
        }

        List<String> words(long expiryMicros) {
            return List.of("SERIES", series.id, Long.toString(number), Long.toString(expiryMicros));
        }

        /// An attempt has ended, and may have left a result with so many bytes.
        void used(NodeConnection connection, long replyBytes) {
            if (core.connections.isOpen(connection)) {
                PendingAcks acks = pending.computeIfAbsent(connection, PendingAcks::new);
                acks.highest.merge(series, number, Math::max);
                acks.bytes += ROW_BYTES + replyBytes;
                acks.plan(DELAY_NANOS);
            }
        }

        /// No further attempt has this number.
        void close() {
            series.open.remove(number);
        }
    }

    /// The results that one connection has not acknowledged.
    private final class PendingAcks {
        final NodeConnection connection;
        final Map<Series, Long> highest = new LinkedHashMap<>();

        /// [#highest] at the last acknowledgement, which is repeated until it covers them.
        final Map<Series, Long> owed = new LinkedHashMap<>();

        final Map<Series, Long> sent = new LinkedHashMap<>();
        long bytes;
        int inFlight;
        ClientTimers.Timer timer = ClientTimers.Timer.NONE;

        PendingAcks(NodeConnection connection) {
            this.connection = connection;
        }

        void plan(long delayNanos) {
            long nanos = bytes >= BYTES_MAX || core.isClosed() ? 0 : delayNanos;
            boolean isPlanned =
                    !timer.equals(ClientTimers.Timer.NONE)
                            && timer.nanos() - core.timers.nanos() <= nanos;
            if (inFlight == 0 && bytes >= BYTES_MIN && !isPlanned) {
                core.timers.cancel(timer);
                timer = core.timers.after(nanos, this::send);
            }
        }

        void send() {
            timer = ClientTimers.Timer.NONE;
            pending.keySet().removeIf(one -> !core.connections.isOpen(one));
            if (!core.connections.isOpen(connection)) {
                return;
            }
            bytes = 0;
            owed.putAll(highest);
            for (Series series : List.copyOf(highest.keySet())) {
                long upTo = series.finishedUpTo();
                if (upTo > sent.getOrDefault(series, 0L)) {
                    inFlight++;
                    connection.send(
                            List.of("Q.ACK", series.id, Long.toString(upTo)),
                            core.timers.nanos(),
                            new Sent(this, series, upTo));
                }
            }
            if (inFlight == 0) {
                planRetry();
            }
        }

        /// Retries acknowledgements that failed or were incomplete.
        void planRetry() {
            if (bytes >= BYTES_MIN) {
                plan(DELAY_NANOS);
            } else if (!core.isClosed()
                    && owed.entrySet().stream()
                            .anyMatch(
                                    one -> one.getValue() > sent.getOrDefault(one.getKey(), 0L))) {
                timer = core.timers.after(RETRY_NANOS, this::send);
            }
        }
    }

    private record Sent(PendingAcks acks, Series series, long upTo)
            implements NodeConnection.Attempt {
        @Override
        public void replied(RespValue reply) {
            if (!(reply instanceof RespValue.Failure failure)
                    || !RetriedCall.RETRIED.contains(failure.code())) {
                acks.sent.put(series, upTo);
                if (upTo >= acks.highest.getOrDefault(series, 0L)) {
                    acks.highest.remove(series);
                    acks.sent.remove(series);
                    acks.owed.remove(series);
                }
            }
            if (--acks.inFlight == 0) {
                acks.planRetry();
            }
        }

        @Override
        public void broke(String cause) {
            acks.inFlight--;
        }
    }

    WriteSeries(ClientCore core) {
        this.core = core;
    }

    /// Numbers a write.
    SequenceNumber next() {
        Series series = current;
        if (series == null
                || (!series.open.isEmpty()
                        && core.timers.nanos() - series.open.firstEntry().getValue()
                                > DELAY_NANOS)) {
            series = new Series(core.newId());
            current = series;
            pending.keySet().removeIf(one -> !core.connections.isOpen(one));
        }
        return new SequenceNumber(series);
    }

    /// Sends the pending acknowledgements at once, because a node has refused a write or the client
    /// closes.
    void flushAcks() {
        pending.values().forEach(acks -> acks.plan(0));
    }

    /// Whether an acknowledgement is under way, or about to be sent.
    boolean isBusy() {
        return pending.values().stream()
                .anyMatch(acks ->
                        core.connections.isOpen(acks.connection)
                                && (acks.inFlight > 0 || acks.bytes >= BYTES_MIN));
    }
}
