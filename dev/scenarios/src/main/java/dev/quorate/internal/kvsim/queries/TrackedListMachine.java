package dev.quorate.internal.kvsim.queries;

import dev.quorate.internal.kvsim.transactions.SlotListMachine;
import dev.quorate.internal.views.LastWrites;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A [ViewedListMachine] that records its last writes. Even and odd numbers are two tables.
final class TrackedListMachine extends ViewedListMachine implements LastWrites.Source {
    static final List<String> TABLES = List.of("even", "odd");

    private final LastWrites lastWrites = new LastWrites();

    TrackedListMachine(Consumer<String> violations, boolean viewsServeSnapshots) {
        super(violations, viewsServeSnapshots);
    }

    static String tableOf(long number) {
        return TABLES.get((int) (number % 2));
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        List<Bytes> results = new ArrayList<>();
        for (Command command : commands) {
            Map<Integer, Integer> before = new HashMap<>();
            lists.forEach((slot, list) -> before.put(slot, list.items.size()));
            results.addAll(super.apply(List.of(command)));
            lists.forEach((slot, list) -> {
                for (int i = before.getOrDefault(slot, 0); i < list.items.size(); i++) {
                    lastWrites.add(
                            tableOf(list.items.get(i).number()),
                            KeySlot.vshardOfSlot(slot),
                            command.index());
                }
            });
        }
        return results;
    }

    @Override
    public LastWrites lastWrites() {
        return lastWrites;
    }

    @Override
    public SlotListMachine empty() {
        return new TrackedListMachine(violations, viewsServeSnapshots);
    }
}
