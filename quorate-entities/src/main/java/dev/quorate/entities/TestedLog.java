package dev.quorate.entities;

import dev.quorate.api.StateMachine;
import dev.quorate.effect.EffectCommands;
import dev.quorate.effect.EffectEvaluator;
import dev.quorate.effect.Evaluation;
import dev.quorate.effect.EvaluationBatch;
import dev.quorate.entities.machine.EntityMachine;
import dev.quorate.entities.machine.HostedEntities;
import dev.quorate.entities.machine.TestedOutbox;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One machine on the heap, and what its leader would do, for an [EntityTester]. Not thread-safe.
final class TestedLog implements TestedOutbox.Log {
    final HostedEntities host;
    final EntityMachine machine;
    final TestedOutbox outbox;
    final List<Throwable> failures = new ArrayList<>();
    private long index;
    private long micros;

    TestedLog(HostedEntities host, long startMicros) {
        this.host = host;
        machine = host.open(new GroupId(1));
        machine.logTo((_, cause) -> failures.add(cause));
        outbox = host.testOutbox(machine, this);
        var _ = apply(EffectCommands.MARKER, startMicros);
    }

    long micros() {
        return micros;
    }

    @Override
    public long nextMicros() {
        return ++micros;
    }

    @Override
    public void failed(Throwable cause) {
        failures.add(cause);
    }

    EntityResult query(EntityRequest read) {
        return EntityResult.decode(
                machine.query(
                        read.encode(),
                        new StateMachine.QueryContext(index, micros, micros, Long.MAX_VALUE)));
    }

    void advanceTo(long endMicros) {
        while (machine.tickAtMicros() <= endMicros) {
            var _ = evaluate(null, Math.max(micros + 1, machine.tickAtMicros()));
        }
        micros = Math.max(micros, endMicros);
    }

    @Override
    public void takeDue() {
        advanceTo(micros + 1);
    }

    @Override
    public EntityResult evaluate(EntityRequest request) {
        return EntityResult.decode(evaluate(request.encode(), micros + 1));
    }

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
                new EvaluationBatch(
                        1, stampMicros, List.of(), inputs, message == null, null, _ -> false));
        Bytes result = Bytes.EMPTY;
        while (evaluator.isBusy()) {
            evaluator.beginSlice();
            for (Evaluation evaluation : evaluator.run(0, _ -> false)) {
                switch (evaluation) {
                    case Evaluation.Effect effect -> {
                        effect.parts().forEach(this::apply);
                        result =
                                apply(
                                        effect.command(),
                                        Math.max(micros + 1, effect.revision().micros()));
                    }
                    case Evaluation.TimersEnded(boolean needsTick) -> {
                        if (needsTick) {
                            apply(Bytes.EMPTY);
                        }
                    }
                    case Evaluation.Rejected rejected ->
                            throw new RejectedException(rejected.outcome());
                    case Evaluation.Skipped _, Evaluation.Locked _ ->
                            throw new IllegalStateException("a tester has no locks");
                }
            }
        }
        return result;
    }

    @Override
    public void apply(Bytes command) {
        var _ = apply(command, micros + 1);
    }

    private Bytes apply(Bytes command, long stampMicros) {
        micros = stampMicros;
        return machine.apply(List.of(new StateMachine.Command(++index, micros, command)))
                .getFirst();
    }
}
