package dev.quorate.entities;

import dev.quorate.api.StateMachine;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.Evaluation;
import dev.quorate.internal.effect.EvaluationBatch;
import dev.quorate.internal.entities.EntityMachine;
import dev.quorate.internal.entities.HostedEntities;
import dev.quorate.internal.entities.SampleStore;
import dev.quorate.internal.entities.TestedOutbox;
import dev.quorate.internal.entities.TestedValues;
import dev.quorate.internal.entity.Backfill;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.node.call.ProgramRecord;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One machine on the heap, and what its leader would do, for an [EntityTester]. Not thread-safe.
final class TestedLog implements TestedOutbox.Log {
    final HostedEntities host;
    final EntityMachine machine;
    final TestedOutbox outbox;
    final List<Throwable> failures = new ArrayList<>();
    private final SampleStore samples;
    private final ProgramSchemas shapes;

    /// The digests of the programs that have had these rows.
    private final Set<Long> programs = new HashSet<>();

    private final Set<ProgramRecord.Step> ended = new HashSet<>();
    private long index;
    private long micros;

    TestedLog(HostedEntities host, long startMicros) {
        this(host, startMicros, null);
    }

    /// @param former the log whose rows it continues; null for none
    private TestedLog(HostedEntities host, long startMicros, @Nullable TestedLog former) {
        this.host = host;
        samples = former == null ? SampleStore.onHeap() : former.samples;
        shapes = new ProgramSchemas(host);
        programs.add(shapes.digest());
        host.keepSamplesIn(samples);
        machine = host.open(new GroupId(1));
        machine.logTo((_, cause) -> failures.add(cause));
        outbox = host.testOutbox(machine, this);
        if (former == null) {
            var _ = apply(EffectCommands.MARKER, startMicros);
        } else {
            index = former.index;
            micros = startMicros;
            ByteArrayOutputStream copy = new ByteArrayOutputStream();
            try (var rows = former.machine.checkpoint()) {
                rows.writeTo(copy::write);
            }
            machine.restore(index, new ByteArrayInputStream(copy.toByteArray())::read);
        }
    }

    /// A copy of these rows with another program, after the checks of a start.
    TestedLog deploy(HostedEntities next) {
        machine.takeSamples();
        host.saveSamples();
        TestedLog deployed = new TestedLog(next, micros, this);
        boolean hasRun = programs.contains(deployed.shapes.digest());
        List<String> all =
                new ArrayList<>(
                        hasRun
                                ? List.of()
                                : deployed.shapes.differencesFrom(
                                        shapes.asBackup(), /* isShared= */ true, ended::contains));
        next.types()
                .forEach((name, type) ->
                        type.changes().required().stream()
                                .filter(one ->
                                        !ended.contains(ProgramRecord.Step.backfill(name, one)))
                                .filter(_ -> machine.sizes().containsKey(name))
                                .forEach(one ->
                                        all.add(
                                                "entity %s requires the backfill %s: call backfill() first"
                                                        .formatted(name, one))));
        refuse(
                ProgramSchemas.sentence(
                        "the tester stores",
                        all.isEmpty() ? next.differencesInSamples(hasRun) : all));
        deployed.programs.addAll(programs);
        ended.stream().filter(step -> deployed.knows(step)).forEach(deployed.ended::add);
        return deployed;
    }

    private boolean knows(ProgramRecord.Step backfill) {
        EntityType type = host.types().get(backfill.type());
        return type != null
                && (type.changes().backfill(backfill.name()) != null
                        || type.changes().required().contains(backfill.name()));
    }

    /// @throws EntityException unless the refusal is empty
    static void refuse(String refusal) {
        if (!refusal.isEmpty()) {
            throw new EntityException(EntityException.Kind.UNSTORABLE, refusal);
        }
    }

    /// See [EntityTester#backfill].
    void backfill(EntityType type) {
        for (Backfill backfill : type.changes().backfills()) {
            for (String key : new TestedValues(machine).keysOf(type.name())) {
                try {
                    var _ =
                            EntityCall.valueOf(
                                    type,
                                    evaluate(
                                            new EntityRequest.Fill(
                                                    type.name(), key, backfill.name())));
                } catch (EntityException failure) {
                    throw new EntityException(
                            failure.kind(),
                            "key " + key + ": " + failure.getMessage(),
                            failures.isEmpty() ? failure : failures.getLast().getCause());
                }
            }
            ended.add(ProgramRecord.Step.backfill(type.name(), backfill.name()));
        }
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
