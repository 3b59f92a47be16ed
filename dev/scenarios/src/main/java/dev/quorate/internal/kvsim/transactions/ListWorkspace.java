package dev.quorate.internal.kvsim.transactions;

import dev.quorate.internal.kvsim.transactions.SlotListMachine.Op;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/// The private copy of a transaction on a [SlotListMachine].
public final class ListWorkspace implements Workspace {
    public static final Function<SlotAccess, ListWorkspace> CREATE = ListWorkspace::new;

    final SlotAccess access;
    private final List<SlotBytes> writes = new ArrayList<>();
    private Map<Integer, ListPrefix> changed = new TreeMap<>();
    private Map<Integer, ListPrefix> savedChanges = Map.of();
    private int savedWrites;

    private ListWorkspace(SlotAccess access) {
        this.access = access;
    }

    static SlotBytes reading(int slot) {
        return new SlotBytes(slot, SlotListMachine.reading(SlotSet.of(slot)));
    }

    ListPrefix read(int slot) {
        ListPrefix own = changed.get(slot);
        return own != null
                ? own
                : Objects.requireNonNull(
                        ListPrefix.decode(access.read(slot, reading(slot).content())).get(slot));
    }

    void append(int slot, long number) {
        ListPrefix before = read(slot);
        writes.add(
                new SlotBytes(
                        slot, Op.OVERWRITE.command(SlotSet.of(slot), number, before.length())));
        changed.put(slot, before.with(number));
    }

    /// Writes a row ahead, which the commit or else the clean-up removes.
    void stage(int slot, long number) {
        Bytes removal = Op.UNSTAGE.command(SlotSet.of(slot), number, 0);
        access.writeAhead(slot, Op.STAGE.command(SlotSet.of(slot), number, 0), removal);
        writes.add(new SlotBytes(slot, removal));
    }

    @Override
    public void savepoint() {
        savedChanges = new TreeMap<>(changed);
        savedWrites = writes.size();
    }

    @Override
    public void rollBack() {
        changed = savedChanges;
        writes.subList(savedWrites, writes.size()).clear();
    }

    @Override
    public List<SlotBytes> writes() {
        return writes;
    }
}
