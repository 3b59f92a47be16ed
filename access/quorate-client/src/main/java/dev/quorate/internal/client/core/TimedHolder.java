package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespValue;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One request for a timed lock, and the changes of its end. A request whose caller gets no handle
/// is released, and a change continues without its caller (rule C9).
public final class TimedHolder {
    /// Above all other numbers; it also refuses a request that arrives later.
    private static final long ABANDON = Long.MAX_VALUE;

    private static final long LOGIN_PAUSE_MILLIS = 1_000;

    private final ClientCore core;
    private final String name;
    private final String id;
    private @Nullable RetriedCall request;
    private long lastNumber;
    private long longestMillis;

    TimedHolder(ClientCore core, String name) {
        this.core = core;
        this.name = name;
        id = core.newId();
    }

    /// Asks for the lock. The reply is its token, or nil.
    public void take(long millis, long limitNanos, Consumer<CallEnd> listener) {
        longestMillis = millis;
        request =
                core.call(
                        ClientCommand.of(ClientCommand.Kind.REPEATABLE, "Q.HOLD", name, id, millis),
                        limitNanos,
                        end -> {
                            boolean isMissed =
                                    end instanceof CallEnd.Replied reply
                                            && reply.value() instanceof RespValue.Nil;
                            // an earlier attempt could get the lock after its present holder
                            if (end instanceof CallEnd.InDoubt
                                    || (isMissed && Objects.requireNonNull(request).hadDoubt())) {
                                abandon();
                            }
                            listener.accept(end);
                        });
        request.isTimedRequest = true;
    }

    /// Gives up the request, and releases what it has got or may still get.
    public void abandon() {
        Objects.requireNonNull(request).cancel();
        send(ABANDON, 0, _ -> {});
    }

    /// Lets the lock end so long from now. The reply is 1, or 0 if it has ended already.
    public void keepFor(long millis, Consumer<CallEnd> listener) {
        longestMillis = Math.max(longestMillis, millis);
        send(++lastNumber, millis, listener);
    }

    private void send(long number, long millis, Consumer<CallEnd> listener) {
        send(number, millis, millis == 0 ? longestMillis : 0, listener);
    }

    /// @param leftMillis for how long it is repeated: an outage may outlast the longest deadline
    private void send(long number, long millis, long leftMillis, Consumer<CallEnd> listener) {
        core.callToTheEnd(
                ClientCommand.of(ClientCommand.Kind.REPEATABLE, "Q.KEEP", name, id, number, millis),
                ClientCore.DEADLINE_MAX.toNanos(),
                end -> {
                    boolean hasTimedOut =
                            end instanceof CallEnd.InDoubt
                                    || (end instanceof CallEnd.NotApplied failure
                                            && failure.code().equals("TRYAGAIN"));
                    boolean isLockedOut =
                            end instanceof CallEnd.NotApplied failure && failure.isOfCredentials();
                    long left =
                            leftMillis
                                    - (isLockedOut
                                            ? LOGIN_PAUSE_MILLIS
                                            : ClientCore.DEADLINE_MAX.toMillis());
                    if (hasTimedOut && left > 0 && !core.isClosed()) {
                        send(number, millis, left, _ -> {});
                    } else if (isLockedOut && left > 0 && !core.isClosed()) {
                        core.timers.after(
                                LOGIN_PAUSE_MILLIS * ClientTime.MILLI_NANOS,
                                () -> send(number, millis, left, _ -> {}));
                    }
                    listener.accept(end);
                });
    }
}
