package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.Deferral;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A write that a dispatcher makes about the row of a ticket.
///
/// @param isConditional whether the row must still have the ticket's time. The result of any
///   attempt counts, but only the first failure
/// @param fallback gives the change that replaces this one after a failure; null to repeat it until
///   it is applied
record OutboxChange(
        Action action,
        Bytes content,
        boolean isConditional,
        @Nullable Function<String, OutboxChange> fallback) {
    /// A change that holds whichever attempt has caused it.
    static OutboxChange ending(Action action, Bytes content) {
        return new OutboxChange(action, content, /* isConditional= */ false, null);
    }

    /// A change that holds only while the ticket lasts.
    static OutboxChange ofTicket(Action action, Bytes content) {
        return new OutboxChange(action, content, /* isConditional= */ true, null);
    }

    static OutboxChange deferral(Deferral deferral) {
        return ofTicket(Action.DEFER, deferral.encode());
    }

    static OutboxChange parking(String cause) {
        return ofTicket(Action.PARK, Bytes.utf8(Handlers.shortened(cause)));
    }

    /// Logs that an attempt of this process has ended without an outcome. The task may have another
    /// time by now.
    static OutboxChange releasing(TaskProgress logged) {
        return ending(
                Action.LOG_ATTEMPT,
                logged.ended(TaskProgress.Phase.IDLE).write(new BytesWriter()).finish());
    }

    static OutboxChange logging(TaskProgress next) {
        return ofTicket(Action.LOG_ATTEMPT, next.write(new BytesWriter()).finish());
    }

    /// The same change, which is sent only once because it runs a handler.
    OutboxChange orElse(Function<String, OutboxChange> afterFailure) {
        return new OutboxChange(action, content, isConditional, afterFailure);
    }

    /// @param dueMicros the time of the row when it was taken
    EntityRequest.Outbox requestFor(EntityName row, long dueMicros) {
        EntityName owner = row.owner();
        return new EntityRequest.Outbox(
                owner.type(),
                owner.name().toUtf8(),
                OutboxLayout.idOf(row),
                action,
                isConditional ? dueMicros : 0,
                content);
    }
}
