package dev.quorate.internal.kvsim.entities;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// An entity that executes random scripts, and reports all that it reads. Its handler catches
/// everything.
public final class ScriptedEntity {
    static final List<Sorted<Long, Long>> LISTS =
            List.of(Sorted.of("a", Long.class, Long.class), Sorted.of("b", Long.class, Long.class));

    /// The state of one entity.
    ///
    /// @param due the time of the last timer that was set
    public record Value(long balance, long fired, long due, Set<Long> tags) {
        static final Value NEW = new Value(0, 0, 0, Set.of());
    }

    enum Op {
        PUT,
        FILL,
        REMOVE,
        GET,
        UP,
        DOWN,
        CLEAR,
        WAKE,
        CANCEL,
        TAG,
        DELETE,
        ADD,
        MISUSE
    }

    enum Ending {
        RETURN,
        REFUSE,
        THROW
    }

    record Instruction(Op op, int list, long key, long number) {}

    record Run(List<Instruction> steps, Ending ending) implements Write<Seen> {}

    record Look() implements Read<Seen> {}

    /// @param reads what each step has read
    /// @param state the whole entity afterwards
    record Seen(long micros, long balance, List<String> reads, String state) {}

    private ScriptedEntity() {}

    /// The type, without its timer. The caller provides the handlers that report to one run.
    ///
    /// @param writes calls [#run]
    static Entity<Value> type(BiFunction<EntityHandle<Value>, Run, Seen> writes) {
        return Entity.of("scripted", Value.NEW)
                .with(LISTS.get(0))
                .with(LISTS.get(1))
                .onWrite(Run.class, writes)
                .onRead(Look.class, (entity, _) -> seen(entity, List.of()));
    }

    static Seen run(EntityHandle<Value> entity, Run run) {
        List<String> reads = new ArrayList<>();
        Seen seen;
        try {
            for (Instruction step : run.steps()) {
                execute(entity, step, read -> reads.add(read.toString()));
            }
            seen = seen(entity, reads);
        } catch (RuntimeException | Error swallowed) {
            seen = new Seen(0, 0, reads, "caught");
        }
        return switch (run.ending()) {
            case RETURN -> seen;
            case REFUSE -> throw new Refusal(seen);
            case THROW -> throw new IllegalStateException("as scripted");
        };
    }

    private static void execute(
            EntityHandle<Value> entity, Instruction step, Consumer<Object> read) {
        Sorted<Long, Long> list = LISTS.get(step.list());
        long key = step.key();
        Value old = entity.get();
        switch (step.op()) {
            case PUT -> entity.put(list, key, step.number());
            case FILL ->
                    LongStream.range(key, key + 6)
                            .forEach(one -> entity.put(list, one, step.number()));
            case REMOVE -> read.accept(entity.remove(list, key));
            case GET -> read.accept(entity.get(list, key));
            case UP ->
                    read.accept(entity.range(list).after(key).through(key + 5).limit(3).entries());
            case DOWN ->
                    read.accept(
                            entity.range(list)
                                    .from(key - 5)
                                    .before(key)
                                    .descending()
                                    .limit(3)
                                    .entries());
            case CLEAR -> entity.clear(list);
            case WAKE -> {
                long due = LogTime.micros(entity.time()) + step.number();
                entity.wakeAt(LogTime.instant(due));
                entity.set(new Value(old.balance(), old.fired(), due, old.tags()));
            }
            case CANCEL -> entity.cancelTimer();
            case TAG -> {
                // as in a hash set, the order differs between replicas
                List<Long> tags = new ArrayList<>(old.tags());
                tags.add(key);
                Collections.rotate(tags, System.identityHashCode(tags));
                entity.set(
                        new Value(
                                old.balance(), old.fired(), old.due(), new LinkedHashSet<>(tags)));
            }
            case DELETE -> {
                if (old.balance() == 0) {
                    entity.delete();
                }
            }
            case ADD ->
                    entity.set(
                            new Value(
                                    old.balance() + step.number(),
                                    old.fired(),
                                    old.due(),
                                    old.tags()));
            case MISUSE -> entity.put(Sorted.of("undeclared", Long.class, Long.class), key, key);
        }
    }

    /// A third of the timers clear a collection.
    static void fire(EntityHandle<Value> entity) {
        Value old = entity.get();
        entity.set(new Value(old.balance(), old.fired() + 1, old.due(), old.tags()));
        entity.put(LISTS.getFirst(), old.due() % 8, old.fired());
        if (old.due() % 3 == 1) {
            entity.clear(LISTS.getLast());
        }
    }

    private static Seen seen(EntityView<Value> entity, List<String> reads) {
        Value value = entity.get();
        return new Seen(
                LogTime.micros(entity.time()),
                value.balance(),
                reads,
                List.of(
                                entity.exists(),
                                value.balance(),
                                value.fired(),
                                new TreeSet<>(value.tags()),
                                entity.timer().map(LogTime::micros).orElse(0L),
                                LISTS.stream()
                                        .map(list ->
                                                entity.size(list)
                                                        + ""
                                                        + entity.range(list).entries())
                                        .toList())
                        .toString());
    }
}
