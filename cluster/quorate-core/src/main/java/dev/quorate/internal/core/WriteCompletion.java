package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.types.SlotSet;
import org.jspecify.annotations.Nullable;

/// Completes the request whose entry was applied, and reroutes one whose entry was replaced by
/// another, is stale, or has met a lock.
///
/// @param locked see [Results#locked()]
record WriteCompletion(
        Requests requests,
        Outcome outcome,
        @Nullable SlotSet locked,
        boolean isStale,
        long stampMicros)
        implements GroupWrites.Listener {
    @Override
    public void applied(Request request) {
        if (isStale) {
            requests.retry(request);
        } else if (locked == null) {
            requests.answer(request, outcome);
        } else {
            request.metLock(locked, stampMicros);
            requests.retry(request);
        }
    }

    @Override
    public void replaced(Request request) {
        requests.retry(request); // it may be proposed again
    }
}
