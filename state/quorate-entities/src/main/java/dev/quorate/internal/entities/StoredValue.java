package dev.quorate.internal.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.entity.Backfill;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A stored value, element, message or task, as the checks of a program see it.
///
/// @param row the entity, or the row of its outbox
/// @param collection empty unless it is an element
/// @param item null unless it waits in an outbox
record StoredValue(EntityName row, String collection, @Nullable OutboxEntry item, Bytes bytes) {

    /// What a program reads it as.
    ///
    /// @param path of the whole value, such as `value`
    /// @param allowed the paths whose meaning the program changes on purpose
    record Decoded(String path, Set<String> allowed, @Nullable Object value) {}

    /// Whether the rows with a stored type have values of the application.
    static boolean areIn(String storedType) {
        EntityName row = EntityName.of(storedType, "");
        return row.isInOutbox()
                ? row.kind().startsWith(OutboxLayout.MESSAGE)
                        || OutboxLayout.isTask(row)
                        || OutboxLayout.isPending(row.kind())
                : !row.isInternal();
    }

    /// Passes on the values of a head; of each collection, until the visitor returns false.
    static void visit(
            EntityName row,
            EntityHead head,
            RowSource source,
            Rows rows,
            Predicate<StoredValue> visitor) {
        OutboxEntry item = row.isInOutbox() ? OutboxEntry.in(head) : null;
        Bytes own = item == null ? head.value() : item.payload();
        if (own != null) {
            var _ = visitor.test(new StoredValue(row, "", item, own));
        }
        int vshard = row.slot() / KeySlot.PER_VSHARD;
        for (EntityHead.Part part : head.parts()) {
            source.scan(
                    rows.field(vshard, part.stamp(), Bytes.EMPTY),
                    rows.field(vshard, part.stamp() + 1, Bytes.EMPTY),
                    (_, element) -> visitor.test(new StoredValue(row, part.name(), null, element)));
        }
    }

    /// The type of its entity.
    String type() {
        return item == null ? row.type() : row.owner().type();
    }

    /// Equal for equal bytes in the same place of any entity.
    long id() {
        String place = item == null ? collection : item.target() + "#" + item.name();
        return Hash64.of(Hash64.of(Bytes.utf8(type() + "#" + place)), bytes);
    }

    /// Such as `entity user, key ada`.
    String where() {
        return "entity %s, %s".formatted(type(), Handlers.keyOf(item == null ? row : row.owner()));
    }

    /// Null if the program has retired its type or collection, or has registered no tasks.
    ///
    /// @throws UnknownCommand if it cannot read it
    @Nullable Decoded decode(Handlers program) {
        if (item != null && item.isTask()) {
            return program.tasks().isRegistered()
                    ? new Decoded(
                            "task " + item.name(),
                            program.tasks().registered().allowedChanges(),
                            program.decode(row.owner(), item))
                    : null;
        }
        EntityType type = program.types().get(item == null ? row.type() : item.target());
        if (type == null || !(collection.isEmpty() || type.collections().containsKey(collection))) {
            return null;
        }
        return item == null
                ? new Decoded(
                        EntityType.pathOf(collection),
                        type.changes().allowed(),
                        type.read(collection, bytes).value())
                : new Decoded(
                        "message " + item.name(),
                        type.changes().allowed(),
                        program.decode(row.owner(), item));
    }

    /// Why a program cannot read it, with its key; empty if it can.
    String failureIn(Handlers program) {
        try {
            var _ = decode(program);
            return "";
        } catch (UnknownCommand unreadable) {
            return where() + ": " + Handlers.shortened(String.valueOf(unreadable.getMessage()));
        }
    }

    /// The value as the program's backfills on JSON would leave it (rule V8).
    StoredValue repaired(Handlers program) {
        EntityType type = item == null ? program.types().get(row.type()) : null;
        Bytes next = bytes;
        for (Backfill backfill : type == null ? List.<Backfill>of() : type.changes().backfills()) {
            if (backfill instanceof Backfill.OfJson json && json.collection().equals(collection)) {
                try {
                    next = json.apply(next);
                } catch (RuntimeException _) {
                    // it would leave the value as it is
                }
            }
        }
        return new StoredValue(row, collection, item, next);
    }
}
