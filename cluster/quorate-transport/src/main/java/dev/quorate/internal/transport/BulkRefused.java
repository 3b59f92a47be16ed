package dev.quorate.internal.transport;

import dev.quorate.api.Outcome.Retry;

/// A server's refusal of a transfer. The receiver gets its code, retry class and message.
public final class BulkRefused extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient BulkFailure failure;

    /// Creates a refusal.
    ///
    /// @param sentence reason, for the log of the receiver
    public BulkRefused(BulkFailure.Code code, Retry retry, String sentence) {
        super(sentence);
        this.failure = new BulkFailure(code, retry, sentence);
    }

    /// The refusal as sent to the receiver.
    public BulkFailure failure() {
        return failure;
    }
}
