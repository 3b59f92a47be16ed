package dev.quorate.client;

import dev.quorate.internal.client.resp.RespValue;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/// A change of a watched key. Refused writes have no event.
public final class ClientEvent {
    private final RespValue event;
    private final MessageCodec codec;

    /// What has changed the key.
    public enum Kind {
        /// A write was applied, alone or in a transaction.
        WRITE,
        /// A timer has fired.
        TIMER,
        /// A command of a service has thrown, and may have changed its key.
        FAILED
    }

    ClientEvent(RespValue event, MessageCodec codec) {
        this.event = event;
        this.codec = codec;
    }

    /// What has changed the key.
    public Kind kind() {
        return Kind.valueOf(event.at(0).text().toUpperCase(Locale.ROOT));
    }

    /// The log time of the change.
    public Instant time() {
        return Instant.EPOCH.plus(event.at(1).number(), ChronoUnit.MICROS);
    }

    /// The write, if it has this class, or one that this sealed interface permits.
    public <M> Optional<M> message(Class<M> type) {
        return new NamedJson(event.at(2).text(), event.at(3).text(), codec).as(type);
    }

    /// The reply to the write; empty if it was null, or this is no write.
    public <R> Optional<R> reply(Class<R> type) {
        return kind() == Kind.WRITE
                ? Optional.ofNullable(codec.decode(event.at(4).text(), type)).map(type::cast)
                : Optional.empty();
    }

    @Override
    public String toString() {
        return (kind() + " " + event.at(2).text() + " " + event.at(3).text()).strip();
    }
}
