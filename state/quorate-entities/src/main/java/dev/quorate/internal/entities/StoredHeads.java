package dev.quorate.internal.entities;

import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/// The heads of one vShard, by their stored types.
record StoredHeads(RowSource source, Rows rows, int vshard) {
    /// The stored types that begin with a text.
    List<String> types(String prefix) {
        List<String> found = new ArrayList<>();
        Bytes end = rows.entityFrom(vshard + 1, Bytes.EMPTY);
        for (int known = -1; known < found.size(); ) {
            known = found.size();
            // a type ends with a zero byte
            Bytes from = Bytes.utf8(found.isEmpty() ? prefix : found.getLast() + "\1");
            source.scan(
                    rows.entityFrom(vshard, from),
                    end,
                    (row, _) -> {
                        String type = Rows.entityOf(row).type();
                        if (type.startsWith(prefix)) {
                            found.add(type);
                        }
                        return false;
                    });
        }
        return found;
    }

    /// Visits the heads of a stored type that belong to a key, or to the keys with a prefix, while
    /// the visitor returns true.
    void visit(
            String type,
            String text,
            boolean isPrefix,
            BiPredicate<EntityName, EntityHead> visitor) {
        EntityName key = EntityName.of(type, text);
        // the rows that belong to a key are behind all longer keys
        Bytes first = isPrefix || !key.isInternal() ? key.name() : key.result("").name();
        source.scan(
                rows.entityFrom(vshard, new EntityName(type, first).encode()),
                rows.entityFrom(vshard, Bytes.utf8(type + "\1")),
                (row, head) -> {
                    EntityName name = Rows.entityOf(row);
                    return (isPrefix ? name.key().startsWith(text) : name.key().equals(text))
                            && visitor.test(name, EntityHead.decode(head));
                });
    }
}
