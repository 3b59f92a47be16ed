package dev.quorate.internal.client.core;

/// Decides whether a long poll is repeated after a failure (rule C13). Outages, refused logins and
/// a closed cluster never end it. A missing right does, but only after an operator has had time to
/// correct the rules.
final class PollRetries {
    private static final long PAUSE_NANOS_MAX = 2 * ClientTime.SECOND_NANOS;
    private static final long NO_RIGHT_NANOS_MAX = 60 * ClientTime.SECOND_NANOS;

    private final ClientCore core;
    private ClientTimers.Timer pause = ClientTimers.Timer.NONE;
    private Runnable next = () -> {};
    private int refusals;
    private long firstRefusalNanos;

    PollRetries(ClientCore core) {
        this.core = core;
    }

    /// Plans the next poll, with a backoff after a refusal.
    ///
    /// @return false if no later one can succeed
    boolean retry(CallEnd.NotApplied cause, Runnable poll) {
        if (cause.code().equals("TRYAGAIN")) {
            poll.run();
            return true;
        }
        boolean lacksRight = !cause.isOfCredentials() && cause.code().equals("NOPERM");
        if (refusals == 0 || !lacksRight) {
            firstRefusalNanos = core.timers.nanos();
        }
        boolean mayPass =
                cause.isOfCredentials()
                        || ClusterMap.isClosedRole(cause.code())
                        || (lacksRight
                                && core.timers.nanos() - firstRefusalNanos < NO_RIGHT_NANOS_MAX);
        if (mayPass) {
            refusals = Math.min(refusals + 1, Byte.MAX_VALUE);
            next = poll;
            core.paused.add(this);
            pause =
                    core.timers.after(
                            ClientTimers.backoffNanos(4 + refusals, PAUSE_NANOS_MAX, core.random),
                            this::resume);
        }
        return mayPass;
    }

    /// A poll has got its reply.
    void succeeded() {
        refusals = 0;
    }

    /// Ends the backoff. A closed client does that, so that the poll's listener gets its end.
    void resume() {
        cancel();
        next.run();
    }

    void cancel() {
        core.paused.remove(this);
        core.timers.cancel(pause);
    }
}
