package dev.quorate.internal.entities;

import dev.quorate.entity.AttemptsExhausted;
import dev.quorate.entity.NestedRefusal;
import dev.quorate.entity.RetryLater;
import dev.quorate.entity.RetryPolicy;
import dev.quorate.entity.Task;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.TaskDefinition;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.observation.ObservedCall;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One attempt at a task. It runs the handler, and turns each way in which that ends into a change
/// of the task's row (rules M7 and M17). Immutable; attempts are compared by identity.
final class TaskAttempt implements Task {
    final Ticket ticket;
    final TaskDefinition definition;
    private final EntityName sender;
    private final OutboxEntry entry;

    /// @param entry with the record of this attempt, if it is logged
    TaskAttempt(Ticket ticket, TaskDefinition definition, OutboxEntry entry) {
        this.ticket = ticket;
        this.definition = definition;
        this.entry = entry;
        sender = ticket.name().owner();
    }

    @Override
    public String id() {
        return entry.key();
    }

    @Override
    public String type() {
        return sender.type();
    }

    @Override
    public String key() {
        return sender.name().toUtf8();
    }

    @Override
    public int attempt() {
        return entry.attempts() + 1;
    }

    TaskProgress progress() {
        return entry.progress();
    }

    String what() {
        return "the task " + definition.name();
    }

    @Override
    public String toString() {
        return "%s of entity %s, %s".formatted(what(), type(), Handlers.keyOf(sender));
    }

    /// Runs the handler, which may block.
    ///
    /// @return gives the change that stores the outcome, and reports a failure. The caller asks it
    ///   only if the attempt was not interrupted
    Supplier<OutboxChange> run(Handlers handlers) {
        if (progress().isRefused()) {
            Action action =
                    progress().phase() == TaskProgress.Phase.REFUSED
                            ? Action.REFUSE
                            : Action.REFUSE_NESTED;
            return () -> orKept(OutboxChange.ending(action, progress().refusal()));
        }
        ObservedCall observed = ObservedCall.NONE;
        try {
            observed =
                    handlers.context()
                            .get()
                            .observer()
                            .begin(
                                    new CallObserver.Subject(
                                            ObservedCall.Work.TASK,
                                            type(),
                                            definition.name(),
                                            this::key,
                                            entry.trace()));
            Write<?> result =
                    observed.callInScope(
                            () -> definition.handler().run(this, handlers.decode(sender, entry)));
            observed.end(null);
            return () -> storing(() -> resultOf(handlers, result));
        } catch (Refusal refusal) {
            observed.end(refusal);
            return () -> storing(() -> refusalOf(handlers, refusal));
        } catch (RetryLater later) {
            observed.endAs("postponed");
            return () ->
                    failure(
                            what() + " asks for a retry: " + later.getMessage(),
                            later.delay(),
                            later.time(),
                            TaskProgress.NONE);
        } catch (Throwable thrown) {
            observed.end(thrown);
            return () -> {
                handlers.code().get().failed(what(), thrown);
                return failure(what() + " threw " + UserCode.describe(thrown));
            };
        }
    }

    /// If an outcome cannot be encoded, a retry would only repeat the task's work.
    private OutboxChange storing(Supplier<OutboxChange> encoder) {
        try {
            return encoder.get();
        } catch (RuntimeException | VirtualMachineError | LinkageError unstorable) {
            return OutboxChange.parking(
                    "%s has run, but its result cannot be stored: %s"
                            .formatted(what(), unstorable.getMessage()));
        }
    }

    private OutboxChange resultOf(Handlers handlers, @Nullable Write<?> result) {
        return resultOf(handlers, sender, result);
    }

    /// A result that cannot be applied now is stored, so that the task does not run again.
    static OutboxChange resultOf(Handlers handlers, EntityName sender, @Nullable Write<?> result) {
        if (result == null) {
            return OutboxChange.ending(Action.FINISH, Bytes.EMPTY);
        }
        Bytes call =
                EntityRequest.Call.of(
                                handlers.type(sender.type()), sender.name().toUtf8(), result, null)
                        .encode();
        return OutboxChange.ending(Action.FINISH, call)
                .orElse(_ -> OutboxChange.ending(Action.STORE, call));
    }

    private OutboxChange refusalOf(Handlers handlers, Refusal refusal) {
        return orKept(refusalOf(handlers, sender, refusal));
    }

    static OutboxChange refusalOf(Handlers handlers, EntityName sender, Refusal refusal) {
        Refusal original = refusal instanceof NestedRefusal nested ? nested.ofCall() : refusal;
        boolean isNested = refusal instanceof NestedRefusal || refusal.isReplyToCall();
        Bytes encoded =
                EntityResult.Refused.of(
                                sender.type(), handlers.type(sender.type()).formats(), original)
                        .encode();
        return OutboxChange.ending(isNested ? Action.REFUSE_NESTED : Action.REFUSE, encoded);
    }

    /// If `onRefused` fails, the refusal is stored, and only it is tried again.
    private OutboxChange orKept(OutboxChange refusal) {
        TaskProgress kept =
                progress()
                        .refused(
                                refusal.action() == Action.REFUSE
                                        ? TaskProgress.Phase.REFUSED
                                        : TaskProgress.Phase.REFUSED_NESTED,
                                refusal.content());
        return refusal.orElse(failure ->
                retry(
                        "it has ended with a refusal, which is not applied yet: " + failure,
                        RetryPolicy.DEFAULT.delayAfter(failures()),
                        Instant.EPOCH,
                        kept));
    }

    /// With that of this attempt. Attempts that never ended do not use up a policy, because they
    /// may not have begun.
    private int failures() {
        return attempt() - progress().unended();
    }

    /// The change after a failure of this attempt, as the class's policy demands.
    OutboxChange failure(String cause) {
        return failure(cause, TaskProgress.NONE);
    }

    /// @param next the record of an attempt that still runs
    OutboxChange failure(String cause, TaskProgress next) {
        return failure(
                cause,
                definition.handler().retryPolicy().delayAfter(failures()),
                Instant.EPOCH,
                next);
    }

    private OutboxChange failure(
            String cause, Duration delay, Instant notBefore, TaskProgress next) {
        if (failures() < definition.handler().retryPolicy().attempts()) {
            return retry(cause, delay, notBefore, next);
        }
        Refusal exhausted = new Refusal(new AttemptsExhausted(attempt(), brief(cause)));
        return orKept(
                OutboxChange.ofTicket(
                        Action.REFUSE,
                        EntityResult.Refused.of(type(), EntityFormats.STANDARD, exhausted)
                                .encode()));
    }

    /// A shortened text may end with half of a surrogate pair, which UTF-8 replaces.
    private static String brief(String cause) {
        return Bytes.utf8(Handlers.shortened(cause)).toUtf8();
    }

    private static OutboxChange retry(
            String cause, Duration delay, Instant notBefore, TaskProgress next) {
        return OutboxChange.ofTicket(
                Action.RESCHEDULE,
                new Reschedule(
                                brief(cause),
                                delay.toNanos() / 1_000,
                                LogTime.micros(notBefore),
                                next)
                        .encode());
    }
}
