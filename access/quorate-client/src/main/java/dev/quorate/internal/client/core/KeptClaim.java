package dev.quorate.internal.client.core;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An announcement that is made again after each loss of its session, until it is released.
public final class KeptClaim {
    private static final long PAUSE_NANOS_MAX = 2 * ClientTime.SECOND_NANOS;

    private final ClientCore core;
    private final SessionClaim.Spec spec;
    private final Listener listener;
    private @Nullable SessionClaim claim;
    private ClientTimers.Timer pause = ClientTimers.Timer.NONE;
    private int failures;
    private boolean wasMade;
    private boolean wasRetried;
    private boolean isMade;

    /// Gets the outcome of the first attempt.
    public interface Listener {
        /// The announcement exists for the first time.
        void made();

        /// The first attempt was refused, or no attempt can succeed. There is no other.
        void failed(CallEnd.NotApplied cause);

        /// An attempt has failed, and is repeated.
        void retried(CallEnd.NotApplied cause);
    }

    KeptClaim(ClientCore core, SessionClaim.Spec spec, Listener listener) {
        this.core = core;
        this.spec = spec;
        this.listener = listener;
    }

    void claim() {
        claim = core.claim(spec, new Events());
    }

    /// Whether the cluster certainly has it, at the time of the present step.
    public boolean isMade() {
        return isMade;
    }

    /// Ends the announcement; see [SessionClaim#release].
    public void release(Runnable done) {
        isMade = false;
        core.timers.cancel(pause);
        Objects.requireNonNull(claim).release(done);
    }

    private final class Events implements SessionClaim.Listener {
        @Override
        public void given(long token) {
            isMade = true;
            failures = 0;
            if (!wasMade) {
                wasMade = true;
                listener.made();
            }
        }

        @Override
        public void first() {}

        @Override
        public void lost() {
            isMade = false;
            if (!core.isClosed()) {
                pause =
                        core.timers.after(
                                failures == 0
                                        ? 0
                                        : ClientTimers.backoffNanos(
                                                4 + failures, PAUSE_NANOS_MAX, core.random),
                                KeptClaim.this::claim);
            }
        }

        @Override
        public void missed() {
            throw new IllegalStateException("an announcement does not wait");
        }

        @Override
        public void failed(CallEnd.NotApplied cause) {
            boolean isHopeless = cause.code().equals("INVALID") && !cause.isOfLogin();
            boolean isOutage = cause.code().equals("TRYAGAIN");
            if (!wasMade && (isHopeless || !(wasRetried || isOutage))) {
                listener.failed(cause);
                return;
            }
            wasRetried = true;
            if (failures++ == 0 && !core.isClosed()) {
                listener.retried(cause);
            }
            lost();
        }
    }
}
