package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.rows.fetch.RowWorkspace;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The entities of one run of a transaction. Only the rows that handlers touch are fetched and
/// committed.
final class EntityCopy implements EntityHost.Copy {
    private final Handlers handlers;
    private final SlotAccess access;
    private final RowWorkspace rows;
    private final EntityWrites writes;

    EntityCopy(Handlers handlers, TimerNotes notes, SlotAccess access) {
        this.handlers = handlers;
        this.access = access;
        rows = new RowWorkspace(access, null);
        writes =
                new EntityWrites(
                        handlers, KeyspaceStore.of(rows, handlers), Handlers.Place.COPY, notes);
    }

    @Override
    public EntityResult execute(EntityRequest.Call call, IntConsumer written) {
        Keyspace keys = rows.keys();
        EntityName name = EntityName.of(call.type(), call.key());
        // locks the slot, so that the time lies after all earlier writes of the entity
        var _ = keys.entities().head(name);
        long micros = access.nextMicros();
        if (!handlers.of(call).isWrite()) {
            return writes.execute(
                    call, handlers.open(call, keys.entities().source(), keys.rows(), micros));
        }
        EntityResult result = writes.apply(call, micros);
        rows.wrote(name.slot());
        written.accept(keys.entities().head(name).version());
        return result;
    }

    @Override
    public @Nullable Bytes keptResult(String scope, String idempotencyKey) {
        return writes.kept(EntityName.ofTransaction(scope, idempotencyKey), access::nextMicros);
    }

    @Override
    public void keepResult(String scope, EntityRequest.Once once, Bytes result) {
        EntityName row = EntityName.ofTransaction(scope, once.key());
        writes.keep(row, result, access.nextMicros() + once.keptMicros());
        rows.wrote(row.slot());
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
