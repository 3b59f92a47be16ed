package dev.quorate.kv.resp;

/// A request exceeds a limit. The parser discards the rest of it, so the connection stays usable.
public final class RequestTooLarge extends Exception {
    private static final long serialVersionUID = 1L;

    RequestTooLarge(long limit, String unit) {
        super(
                "ERR request exceeds " + limit + " " + unit + ": divide it into smaller ones",
                null,
                false,
                false);
    }
}
