package dev.quorate.entities;

import dev.quorate.api.StateMachine;
import dev.quorate.effect.EffectCommands;
import dev.quorate.effect.EffectEvaluator;
import dev.quorate.effect.Evaluation;
import dev.quorate.effect.EvaluationBatch;
import dev.quorate.entities.machine.EntityMachine;
import dev.quorate.entities.machine.HostedEntities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.LogTime;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.message.Message;
import dev.quorate.node.RejectedException;
import dev.quorate.node.call.EntityCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs the handlers of one type without a cluster, on the production machine with its rows on the
/// heap. So encoding, limits and rollback are those of a node. For unit tests; not thread-safe.
///
/// ```java
/// EntityTester<Long> counters = EntityTester.of(COUNTER);
/// assertEquals(2, counters.ask("visits", new Add(2)));
/// counters.advance(Duration.ofHours(1)); // fires the timers that are due
/// ```
///
/// @param <S> the value of the entities
public final class EntityTester<S> {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private final Entity<S> type;
    private final HostedEntities host;
    private final EntityMachine machine;
    private final List<Throwable> failures = new ArrayList<>();
    private long index;
    private long micros = LogTime.micros(START);

    private EntityTester(Entity<S> type) {
        this.type = type;
        host = Entities.of(type).inMemory();
        machine = host.open(new GroupId(1));
        machine.logTo((_, cause) -> failures.add(cause));
        var _ = apply(EffectCommands.MARKER, micros);
    }

    /// Begins without entities, at the start of the year 2030.
    public static <S> EntityTester<S> of(Entity<S> type) {
        return new EntityTester<>(type);
    }

    /// Sends a message. A write takes a microsecond.
    ///
    /// @throws dev.quorate.message.Refusal if the handler throws it
    /// @throws EntityException as on a node, but with the handler's exception as its cause
    /// @throws dev.quorate.api.NotYet if a read would wait
    public <R extends @Nullable Object> R ask(String key, Message<R> message) {
        EntityCall<R> call = EntityCall.of(host, type, key, message, null);
        Bytes request = call.request().encode();
        failures.clear();
        EntityResult result =
                EntityResult.decode(
                        call.handler().isWrite()
                                ? evaluate(request, micros + 1)
                                : machine.query(
                                        request,
                                        new StateMachine.QueryContext(
                                                index, micros, micros, Long.MAX_VALUE)));
        if (result instanceof EntityResult.Failed(EntityException error) && !failures.isEmpty()) {
            throw new EntityException(
                    error.kind(),
                    String.valueOf(error.getMessage()),
                    failures.getLast().getCause());
        }
        return call.reply(result);
    }

    /// Reads an entity as a handler does: `inspect("ada", EntityView::get)`.
    @SuppressWarnings("unchecked") // the view decodes values as S
    public <R extends @Nullable Object> R inspect(String key, Function<EntityView<S>, R> reader) {
        return reader.apply((EntityView<S>) machine.inspect(type.name(), key, micros));
    }

    /// The present time of the log.
    public Instant time() {
        return LogTime.instant(micros);
    }

    /// Lets time pass, and fires each timer at its time.
    ///
    /// @throws EntityException if the handler of a timer has thrown. The timer is retried, as on a
    ///   node, which reports it in `health`
    public void advance(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("time cannot go back: " + duration);
        }
        long endMicros = LogTime.micros(time().plus(duration));
        failures.clear();
        while (machine.tickAtMicros() <= endMicros) {
            var _ = evaluate(null, Math.max(micros + 1, machine.tickAtMicros()));
        }
        micros = Math.max(micros, endMicros);
        if (!failures.isEmpty()) {
            throw new EntityException(
                    EntityException.Kind.HANDLER_FAILED,
                    "a timer has failed: " + failures.getFirst().getMessage(),
                    failures.getFirst());
        }
    }

    /// Does what a leader does.
    ///
    /// @param message null to fire the timers
    /// @return the result of the message
    private Bytes evaluate(@Nullable Bytes message, long stampMicros) {
        List<EvaluationBatch.Input> inputs =
                message == null
                        ? List.of()
                        : List.of(
                                new EvaluationBatch.Input(1, Bytes.EMPTY, message, Long.MAX_VALUE));
        EffectEvaluator evaluator = machine.evaluator();
        evaluator.submit(
                new EvaluationBatch(1, stampMicros, List.of(), inputs, message == null, null));
        Bytes result = Bytes.EMPTY;
        while (evaluator.isBusy()) {
            for (Evaluation evaluation : evaluator.run(0, _ -> false)) {
                switch (evaluation) {
                    case Evaluation.Effect effect -> {
                        effect.parts().forEach(part -> apply(part, micros + 1));
                        result =
                                apply(
                                        effect.command(),
                                        Math.max(micros + 1, effect.revision().micros()));
                    }
                    case Evaluation.TimersEnded(boolean needsTick) -> {
                        if (needsTick) {
                            var _ = apply(Bytes.EMPTY, micros + 1);
                        }
                    }
                    case Evaluation.Rejected rejected ->
                            throw new RejectedException(rejected.outcome());
                    case Evaluation.Skipped _ ->
                            throw new IllegalStateException("a tester has no locks");
                }
            }
        }
        return result;
    }

    private Bytes apply(Bytes command, long stampMicros) {
        micros = stampMicros;
        return machine.apply(List.of(new StateMachine.Command(++index, micros, command)))
                .getFirst();
    }
}
