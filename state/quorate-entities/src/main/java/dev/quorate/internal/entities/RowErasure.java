package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EventContent;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Executes the requests of an erasure on the leader (rule V11). Each may be repeated.
record RowErasure(EntityStore store, EntityWrites writes) {
    void apply(EntityRequest.Erase request, long micros) {
        EntityName name = EntityName.of(request.type(), request.key());
        switch (request.part()) {
            case ENTITY -> eraseEntity(name, micros);
            case RESULT -> eraseResult(name.result(request.id()), name.type().isEmpty());
            case MESSAGES ->
                    eraseMessages(
                            Objects.requireNonNull(OutboxLayout.itemOf(name, request.id())),
                            micros);
        }
    }

    /// The outbox goes as a whole, so a task that still runs finds no row for its result.
    private void eraseEntity(EntityName name, long micros) {
        var _ = writes.delete(name);
        StoredHeads heads =
                new StoredHeads(store.source(), store.rows(), name.slot() / KeySlot.PER_VSHARD);
        List<EntityName> outbox = new ArrayList<>();
        for (String type : heads.types(name.type() + EntityName.OUTBOX)) {
            heads.visit(type, name.key(), /* isPrefix= */ false, (row, _) -> outbox.add(row));
        }
        outbox.forEach(row -> store.replace(row, store.head(row), EntityHead.ABSENT));
        store.report(name, EventContent.erased(name.type(), micros));
    }

    private void eraseResult(EntityName row, boolean isOfTransaction) {
        EntityHead result = store.head(row);
        if (!result.isAbsent()) {
            store.replace(row, result, EntityHead.ABSENT);
            EntityName marker = isOfTransaction ? row : KeptResultRows.markerOf(row);
            store.replace(marker, store.head(marker), KeptResultRows.erased(result));
        }
    }

    private void eraseMessages(EntityName item, long micros) {
        OutboxRows rows = new OutboxRows(store);
        for (OutboxEntry next = rows.first(item); next != null; next = rows.first(item)) {
            rows.removeFirst(item, next, micros);
        }
    }
}
