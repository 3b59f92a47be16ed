package dev.quorate.internal.entities;

import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.rows.fetch.FetchedRows;
import dev.quorate.internal.rows.fetch.RowWorkspace;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.transaction.SlotBytes;
import java.util.List;
import java.util.stream.Stream;

/// The workspace of a [MessageDelivery] that takes locks.
final class LockedDelivery implements Workspace, MessageDelivery.Copy {
    private final SlotAccess access;
    private final RowWorkspace rows;
    private final EntityStore store;

    LockedDelivery(Handlers handlers, SlotAccess access) {
        this.access = access;
        rows = new RowWorkspace(access, null);
        store = KeyspaceStore.of(rows, handlers);
    }

    @Override
    public EntityStore store() {
        return store;
    }

    @Override
    public long nextMicros() {
        return access.nextMicros();
    }

    @Override
    public void undoMessage() {
        rows.rollBack();
    }

    @Override
    public void endMessage(int slot) {
        rows.wrote(slot);
        rows.savepoint();
    }

    @Override
    public void prefetch(Stream<EntityName> names) {
        var _ = access.read(names.map(FetchedRows::fetching).toList());
    }

    @Override
    public void savepoint() {
        rows.savepoint();
    }

    @Override
    public void rollBack() {
        rows.rollBack();
    }

    @Override
    public List<SlotBytes> writes() {
        return rows.writes();
    }
}
