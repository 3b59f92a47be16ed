package dev.quorate.internal.coordination;

import dev.quorate.api.Outcome;
import java.util.ArrayList;
import java.util.List;

/// Finds out, with linearizable reads of group 0, whether a [ClaimServer]'s view is current. Reads
/// add no entry to the log.
final class ViewConfirmation {
    static final String CUT_OFF =
            "this node cannot confirm that its view of group 0 is current; ask another node";

    private static final long PERIOD_NANOS = CoordinationContext.SECOND_NANOS / 2;

    /// A moment in the series of calls.
    private record Mark(long serial, long nanos) {}

    private record Parked(ServedCall call, Runnable then) {}

    private final CoordinationContext context;
    private final Runnable read;
    private final List<Parked> parked = new ArrayList<>();
    private Mark confirmed = new Mark(0, -ServedCall.REPLY_NANOS);
    private Mark asked = confirmed;
    private boolean isReading;
    private long readIndex = Long.MAX_VALUE;
    private long retryNanos;

    ViewConfirmation(CoordinationContext context, Runnable read) {
        this.context = context;
        this.read = read;
    }

    /// Whether the view has all that was committed when a call arrived.
    boolean covers(ServedCall call) {
        return call.serial <= confirmed.serial;
    }

    /// Whether the view was not confirmed for too long while a call waited.
    boolean isOverdue(ServedCall call) {
        return context.isDue(Math.max(confirmed.nanos, call.arrivalNanos) + ServedCall.REPLY_NANOS);
    }

    /// Notes that the view has an entry which was proposed for a call.
    void sawEntryOf(ServedCall call) {
        confirm(new Mark(call.serial, call.arrivalNanos));
    }

    private void confirm(Mark mark) {
        confirmed =
                new Mark(
                        Math.max(confirmed.serial, mark.serial),
                        Math.max(confirmed.nanos, mark.nanos));
    }

    /// Like [#await], but continues at once if the view covers the call already.
    void when(ServedCall call, Runnable then) {
        if (covers(call)) {
            then.run();
        } else {
            await(call, then);
        }
    }

    /// Continues a call when the view [#covers] it, or fails it.
    void await(ServedCall call, Runnable then) {
        parked.add(new Parked(call, then));
        context.wake();
    }

    void replied(Outcome outcome) {
        isReading = false;
        if (outcome instanceof Outcome.Applied applied) {
            readIndex = applied.at().index();
        } else {
            retryNanos = context.nanos + CoordinationContext.BACKOFF_NANOS;
        }
    }

    /// Continues the calls that are covered now.
    void resume() {
        if (context.view.index() >= readIndex) {
            readIndex = Long.MAX_VALUE;
            confirm(asked);
        }
        List<Parked> all = List.copyOf(parked);
        parked.clear();
        for (Parked one : all) {
            if (one.call.isFinished()) {
                continue;
            }
            if (covers(one.call)) {
                one.then.run();
            } else if (isOverdue(one.call)) {
                one.call.fail(CUT_OFF);
            } else {
                parked.add(one);
            }
        }
    }

    /// Begins a read if one is due.
    ///
    /// @param hasWaits whether calls rely on the view to show changes
    void advance(long lastSerial, boolean hasWaits) {
        if (!isReading
                && readIndex == Long.MAX_VALUE
                && (!parked.isEmpty()
                        || (hasWaits && context.isDue(confirmed.nanos + PERIOD_NANOS)))
                && context.isDue(retryNanos)) {
            isReading = true;
            asked = new Mark(lastSerial, context.nanos);
            read.run();
        }
    }
}
