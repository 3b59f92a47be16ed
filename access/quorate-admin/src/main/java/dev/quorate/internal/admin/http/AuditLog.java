package dev.quorate.internal.admin.http;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Writes the lines of `audit.log`. Those of requests without a valid credential are rate-limited,
/// so that they cannot push the others out of the file. Thread-safe.
final class AuditLog {
    static final int UNKNOWN_PER_PERIOD = 20;
    static final long PERIOD_NANOS = 60_000_000_000L;
    private static final int UNKNOWN_LENGTH_MAX = 256;

    private final Consumer<String> lines;
    private final LongSupplier nanos;
    private long periodNanos;
    private int unknown;
    private long omitted;

    AuditLog(Consumer<String> lines, LongSupplier nanos) {
        this.lines = lines;
        this.nanos = nanos;
        periodNanos = nanos.getAsLong();
    }

    /// Logs the request of a known user.
    ///
    /// @param request address, method and path
    void known(String user, String request, int status, String body) {
        lines.accept(
                "%s from %s: %d%s"
                        .formatted(
                                user,
                                printable(request),
                                status,
                                status < 300 ? object(body) : ""));
    }

    /// Logs a request that was refused for lack of a valid credential.
    synchronized void unknown(String request, int status) {
        if (nanos.getAsLong() - periodNanos >= PERIOD_NANOS) {
            periodNanos = nanos.getAsLong();
            unknown = 0;
        }
        if (unknown == UNKNOWN_PER_PERIOD) {
            omitted++;
            return;
        }
        unknown++;
        String note =
                omitted > 0
                        ? " (" + omitted + " before were not logged)"
                        : unknown == UNKNOWN_PER_PERIOD
                                ? " (more in this minute are only counted)"
                                : "";
        omitted = 0;
        lines.accept(
                "unknown user from %s: %d%s"
                        .formatted(
                                printable(
                                        request.substring(
                                                0, Math.min(request.length(), UNKNOWN_LENGTH_MAX))),
                                status,
                                note));
    }

    /// Only for accepted requests: a refused body may hold a secret that was pasted by mistake.
    private static String object(String body) {
        String line = body.strip().replaceAll("\\s+", " ");
        return line.isEmpty() || line.matches("\\{ ?}") ? "" : " " + printable(line);
    }

    private static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }
}
