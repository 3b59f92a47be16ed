package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespValue;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Changes a setting: reads it, and writes on the condition that it still has that version. So no
/// copy of the write is applied twice, or after a later change.
public final class SettingChange {
    private final ClientCore core;
    private final String name;
    private final @Nullable String before;
    private final String after;
    private final long untilNanos;
    private final Consumer<CallEnd> listener;
    private @Nullable RetriedCall call;

    SettingChange(
            ClientCore core,
            String name,
            @Nullable String before,
            String after,
            long limitNanos,
            Consumer<CallEnd> listener) {
        this.core = core;
        this.name = name;
        this.before = before;
        this.after = after;
        this.listener = listener;
        untilNanos = core.timers.nanos() + limitNanos;
    }

    void read() {
        send(ClientCommand.of(ClientCommand.Kind.PLAIN, "Q.GETSETTING", name), this::wasRead);
    }

    private void wasRead(CallEnd.Replied reply) {
        String value = reply.value().at(1).text();
        if (before != null && !before.equals(value)) {
            end(reply, 0);
        } else if (after.equals(value)) {
            end(reply, 1);
        } else {
            send(
                    ClientCommand.of(
                            ClientCommand.Kind.REPEATABLE,
                            "Q.PUTSETTING",
                            name,
                            after,
                            reply.value().at(0).number(),
                            core.newId()),
                    this::wasWritten);
            Objects.requireNonNull(call).isTiedToCluster = true;
        }
    }

    private void wasWritten(CallEnd.Replied reply) {
        if (reply.value().number() == 1) {
            end(reply, 1);
        } else if (Objects.requireNonNull(call).hadDoubt()) {
            listener.accept(
                    new CallEnd.InDoubt(
                            "a reply was lost, and another writer has changed the setting "
                                    + name
                                    + " since"));
        } else {
            read();
        }
    }

    private void end(CallEnd.Replied last, long result) {
        listener.accept(
                new CallEnd.Replied(new RespValue.Int(result), last.sent(), last.address()));
    }

    private void send(ClientCommand command, Consumer<CallEnd.Replied> then) {
        call =
                core.call(
                        command,
                        untilNanos - core.timers.nanos(),
                        end -> {
                            if (end instanceof CallEnd.Replied reply) {
                                then.accept(reply);
                            } else {
                                listener.accept(end);
                            }
                        });
    }

    /// Stops the attempts; the listener is not called.
    public void cancel() {
        Objects.requireNonNull(call).cancel();
    }
}
