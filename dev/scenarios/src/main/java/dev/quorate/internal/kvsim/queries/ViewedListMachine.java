package dev.quorate.internal.kvsim.queries;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.Viewable;
import dev.quorate.internal.kvsim.transactions.SlotListMachine;
import dev.quorate.query.Budget;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A [SlotListMachine] with views, which report any use after their end or that of their machine.
class ViewedListMachine extends SlotListMachine implements Viewable<ViewedListMachine.View> {
    final Consumer<String> violations;
    final boolean viewsServeSnapshots;
    private int openViews;

    /// @param viewsServeSnapshots whether a snapshot keeps views instead of its locks
    ViewedListMachine(Consumer<String> violations, boolean viewsServeSnapshots) {
        this.violations = violations;
        this.viewsServeSnapshots = viewsServeSnapshots;
    }

    /// A number in the list of a slot, as one value.
    static long item(int slot, long number) {
        return number * KeySlot.COUNT + slot;
    }

    static int slotOf(long item) {
        return (int) (item % KeySlot.COUNT);
    }

    /// All items, also of vShards that the group does not own.
    List<Long> items() {
        List<Long> items = new ArrayList<>();
        lists.forEach(
                (slot, list) -> list.items.forEach(one -> items.add(item(slot, one.number()))));
        return items;
    }

    static List<Long> within(List<Long> items, VShardSet mask) {
        return new ArrayList<>(
                items.stream()
                        .filter(item -> mask.contains(slotOf(item) / KeySlot.PER_VSHARD))
                        .sorted()
                        .toList());
    }

    int openViews() {
        return openViews;
    }

    /// The empty query lists all items.
    @Override
    public Bytes query(Bytes query, QueryContext context) {
        return query.isEmpty() ? ItemQueries.ITEMS.encode(items()) : super.query(query, context);
    }

    @Override
    public SlotListMachine empty() {
        return new ViewedListMachine(violations, viewsServeSnapshots);
    }

    @Override
    public View view() {
        openViews++;
        return viewsServeSnapshots ? new SnapshotView() : new View();
    }

    @Override
    public void close() {
        if (openViews > 0) {
            violations.accept("a machine was closed before its views");
        }
    }

    /// The items at one moment.
    class View implements AutoCloseable {
        private final List<Long> items = items();
        private boolean isClosed;

        List<Long> read(VShardSet mask, Budget budget) {
            try {
                budget.check();
                return within(items, mask);
            } finally {
                if (isClosed) {
                    violations.accept("a view was closed while a query read it");
                }
            }
        }

        @Override
        public void close() {
            if (isClosed) {
                violations.accept("a view was closed twice");
            }
            isClosed = true;
            openViews--;
        }
    }

    private final class SnapshotView extends View implements MaskedReader {
        @Override
        public Bytes read(Bytes query, SlotSet mask) {
            throw new UnsupportedOperationException(
                    "this scenario reads snapshots through Queries, never through MaskedReader");
        }
    }
}
