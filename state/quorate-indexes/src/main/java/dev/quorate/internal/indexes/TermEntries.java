package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The entries of the ordered indexes in some rows.
record TermEntries(GroupId group, RowSource rows) implements StoredEntries {
    @Override
    public void visit(
            ColumnIndex index,
            int vshard,
            @Nullable Bytes after,
            @Nullable Bytes last,
            Visitor visitor)
            throws IOException {
        TermLayout layout = new TermLayout(group, index);
        Map<String, Long> hashes = new LinkedHashMap<>();
        rows.scan(
                layout.entryFrom(vshard, after == null ? Bytes.EMPTY : RowOrder.after(after)),
                last == null
                        ? layout.entryFrom(vshard + 1, Bytes.EMPTY)
                        : layout.entryFrom(vshard, RowOrder.after(last)),
                (row, entry) -> {
                    hashes.put(layout.keyOfEntry(row), TermLayout.hashIn(entry));
                    return true;
                });
        for (Map.Entry<String, Long> one : hashes.entrySet()) {
            visitor.entry(one.getKey(), one.getValue());
        }
    }

    @Override
    public int firstUsed(ColumnIndex index, int vshard) {
        TermLayout layout = new TermLayout(group, index);
        int[] first = {VShardId.COUNT};
        rows.scan(
                layout.entryFrom(vshard, Bytes.EMPTY),
                layout.entryFrom(VShardId.COUNT, Bytes.EMPTY),
                (row, _) -> {
                    first[0] = layout.vshardOfEntry(row);
                    return false;
                });
        return first[0];
    }
}
