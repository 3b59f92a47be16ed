package dev.quorate.internal.kvsim.entities;

import dev.quorate.internal.kvsim.entities.ScriptedEntity.Instruction;
import dev.quorate.internal.kvsim.entities.ScriptedEntity.Op;
import dev.quorate.internal.kvsim.entities.ScriptedEntity.Seen;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// What a [ScriptedEntity] must do, on `TreeMap`s.
final class EntityModel {
    private final List<TreeMap<Long, Long>> lists = List.of(new TreeMap<>(), new TreeMap<>());
    private final Set<Long> tags = new TreeSet<>();
    private boolean hasValue;
    private long balance;
    private long fired;

    /// 0 for none.
    private long timer;

    /// The timers that have fired without an exception.
    int timerEvents;

    /// Fires the timer, if it is due.
    EntityModel at(long micros) {
        if (timer != 0 && timer <= micros) {
            lists.getFirst().put(timer % 8, fired++);
            timerEvents++;
            if (timer % 3 == 1) {
                lists.getLast().clear();
            }
            timer = 0;
        }
        return this;
    }

    Seen apply(List<Instruction> steps, long micros) {
        at(micros);
        List<String> reads = new ArrayList<>();
        steps.forEach(step -> execute(step, micros, read -> reads.add(read.toString())));
        return new Seen(micros, balance, reads, state());
    }

    private void execute(Instruction step, long micros, Consumer<Object> read) {
        TreeMap<Long, Long> list = lists.get(step.list());
        long key = step.key();
        hasValue |= Set.of(Op.WAKE, Op.TAG, Op.ADD).contains(step.op());
        switch (step.op()) {
            case PUT -> list.put(key, step.number());
            case FILL ->
                    LongStream.range(key, key + 6).forEach(one -> list.put(one, step.number()));
            case REMOVE -> read.accept(list.remove(key) != null);
            case GET -> read.accept(Optional.ofNullable(list.get(key)));
            case UP ->
                    read.accept(
                            list.subMap(key + 1, key + 6).entrySet().stream().limit(3).toList());
            case DOWN ->
                    read.accept(
                            list.subMap(key - 5, key).reversed().entrySet().stream()
                                    .limit(3)
                                    .toList());
            case CLEAR -> list.clear();
            case WAKE -> timer = micros + step.number();
            case CANCEL -> timer = 0;
            case TAG -> tags.add(key);
            case DELETE -> {
                if (balance == 0) {
                    lists.forEach(Map::clear);
                    tags.clear();
                    hasValue = false;
                    fired = 0;
                    timer = 0;
                }
            }
            case ADD -> balance += step.number();
            case MISUSE ->
                    throw new AssertionError("a handler has caught an error of its handle away");
        }
    }

    boolean exists() {
        return hasValue || lists.stream().anyMatch(list -> !list.isEmpty());
    }

    String state() {
        return List.of(
                        exists(),
                        balance,
                        fired,
                        tags,
                        timer,
                        lists.stream().map(list -> list.size() + "" + list.entrySet()).toList())
                .toString();
    }
}
