package dev.quorate.internal.transport;

import dev.quorate.api.Outcome.Retry;
import java.io.IOException;

/// The cluster refused an enrolment request.
public final class EnrolmentRefused extends IOException {
    private static final long serialVersionUID = 1;

    private final Retry retry;

    /// For the other packages of this module.
    public EnrolmentRefused(EnrolmentReply.Refusal refusal) {
        super(refusal.sentence());
        retry = refusal.retry();
    }

    /// Whether and where to retry.
    public Retry retry() {
        return retry;
    }
}
