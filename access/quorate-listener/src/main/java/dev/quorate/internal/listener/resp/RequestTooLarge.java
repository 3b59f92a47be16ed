package dev.quorate.internal.listener.resp;

import dev.quorate.types.Bytes;
import java.util.List;

/// A request exceeds a limit. The parser discards the rest of it, so the connection stays usable.
public final class RequestTooLarge extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<Bytes> start;

    RequestTooLarge(long limit, String unit, List<Bytes> start) {
        super(
                "ERR request exceeds " + limit + " " + unit + ": divide it into smaller ones",
                null,
                false,
                false);
        this.start = start;
    }

    /// The first two words of the request, as far as they were received.
    public List<Bytes> start() {
        return start;
    }
}
