package dev.quorate.internal.node.boundary;

import dev.quorate.api.Outcome;
import dev.quorate.api.StorageFull;
import dev.quorate.internal.boundary.DamagedData;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.query.QueryFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the failures of the application's code, and keeps the recent ones for `health`.
/// Thread-safe.
final class RecentFailures {
    /// Longer than the backoff of a stopped timer, which therefore stays listed.
    static final long LISTED_NANOS = 60_000_000_000L;

    static final int KINDS_MAX = 32;

    private static final Logger LOG = LoggerFactory.getLogger(RecentFailures.class);
    private static final long LOG_NANOS = 1_000_000_000;
    private static final int DEPTH_MAX = 4;
    private static final int TEXT_LENGTH_MAX = 400;

    /// Events that differ only in indexes, counts or groups are of one kind.
    private static final Pattern NUMBERS = Pattern.compile("[ (]g?\\d+\\b");

    private record Latest(String text, long count, long nanos, long loggedNanos) {}

    private final LongSupplier clock;
    private final LinkedHashMap<String, Latest> byKind = new LinkedHashMap<>();

    /// Listed until the node restarts, because the file stays damaged.
    private final AtomicReference<@Nullable String> damage = new AtomicReference<>();

    RecentFailures(LongSupplier clock) {
        this.clock = clock;
    }

    /// Logs at most one failure of a kind per second.
    void add(String event, @Nullable Throwable cause) {
        DamagedData damaged = DamagedData.in(cause);
        if (damaged != null) {
            if (damage.getAndSet(damaged.getMessage()) == null) {
                LOG.error("Damaged data found: replace this node, or restore a backup", cause);
            }
            return;
        }
        if (cause instanceof QueryFailure lost && lost.outcome().code() == Outcome.Code.STOPPING) {
            // a table with a damaged file stops its replica, which is reported
            LOG.warn("{}: {}", event, lost.getMessage());
            return;
        }
        if (cause instanceof StorageFull full) {
            // `health` reports the disk itself
            LOG.debug("{}: {}", event, full.getMessage());
            return;
        }
        String kind =
                NUMBERS.matcher(event).replaceAll("") + (cause == null ? "" : originOf(cause));
        String text =
                PrintableText.line(cause == null ? event : event + ": " + UserCode.describe(cause));
        if (count(kind, text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX)))) {
            try {
                LOG.warn("{}", event, cause);
            } catch (Throwable _) {
                LOG.warn("{}", text); // the methods of the exception are the application's, too
            }
        }
    }

    /// The class of the innermost cause, and a hash of the lines that have thrown it.
    private static String originOf(Throwable failure) {
        Throwable root = failure;
        for (int depth = 0; depth < DEPTH_MAX && root.getCause() != null; depth++) {
            root = root.getCause();
        }
        return root.getClass().getName()
                + Stream.of(root.getStackTrace()).limit(DEPTH_MAX).toList().hashCode();
    }

    private synchronized boolean count(String kind, String text) {
        long now = expire();
        Latest before = byKind.get(kind);
        long count = before == null ? 1 : before.count() + 1;
        long loggedNanos = before == null ? now - LOG_NANOS : before.loggedNanos();
        boolean logs = now - loggedNanos >= LOG_NANOS;
        byKind.putLast(kind, new Latest(text, count, now, logs ? now : loggedNanos));
        if (byKind.size() > KINDS_MAX) {
            byKind.pollFirstEntry();
        }
        return logs;
    }

    private long expire() {
        long now = clock.getAsLong();
        byKind.values().removeIf(one -> now - one.nanos() >= LISTED_NANOS);
        return now;
    }

    /// The latest failure of each kind, and the message of the latest [DamagedData].
    synchronized List<String> list() {
        expire();
        Map<String, Long> counts = new LinkedHashMap<>();
        byKind.values().forEach(one -> counts.merge(one.text(), one.count(), Long::sum));
        List<String> lines = new ArrayList<>();
        counts.forEach(
                (text, count) -> lines.add(count > 1 ? text + " (" + count + " reports)" : text));
        Optional.ofNullable(damage.get()).ifPresent(lines::add);
        return lines;
    }
}
