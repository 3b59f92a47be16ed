package dev.quorate.internal.entities;

import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.ExactJson;
import dev.quorate.internal.entity.wire.EntityPage;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.query.Budget;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Reads the part of one group for an [EntityPage] (rule V9).
final class PageReader {
    /// A page ends after so many entities, also if none of them was selected.
    private static final int EXAMINED_MAX = 50_000;

    private final FrozenRows frozen;
    private final EntityType type;
    private final EntityPage.Selection which;
    private final Budget budget;
    private final List<EntityPage.Listed> found = new ArrayList<>();
    private long bytes;
    private int examined;
    private EntityPage.@Nullable Cursor last;

    PageReader(FrozenRows frozen, EntityType type, EntityPage.Selection which, Budget budget) {
        this.frozen = frozen;
        this.type = type;
        this.which = which;
        this.budget = budget;
    }

    EntityPage read(VShardSet mask) {
        EntityPage.Cursor after = which.after();
        for (int vshard = mask.next(0);
                vshard >= 0 && last == null;
                vshard = mask.next(vshard + 1)) {
            Bytes from =
                    after != null && after.vshard() == vshard
                            ? RowOrder.after(rowOf(vshard, after.key()))
                            : rowOf(vshard, Bytes.utf8(which.prefix()));
            // the type ends with a zero byte
            Bytes to = frozen.rows().entityFrom(vshard, Bytes.utf8(type.name() + "\1"));
            frozen.view().scan(from, to, this::examine);
        }
        return new EntityPage(found, last);
    }

    private Bytes rowOf(int vshard, Bytes key) {
        return frozen.rows().entityFrom(vshard, new EntityName(type.name(), key).encode());
    }

    private boolean examine(Bytes row, Bytes head) {
        budget.check();
        String key = Rows.entityOf(row).key();
        if (!key.startsWith(which.prefix())) {
            return false;
        }
        Bytes value = MergePatch.valueOf(type, EntityHead.decode(head));
        if (which.where().isEmpty() || isSelected(ExactJson.ofStored(value))) {
            found.add(new EntityPage.Listed(key, value));
            bytes += value.length();
        }
        if (++examined == EXAMINED_MAX
                || found.size() == which.limit()
                || bytes >= EntityPage.BYTES_MAX) {
            last = EntityPage.Cursor.of(key);
        }
        return last == null;
    }

    private boolean isSelected(JsonNode value) {
        return which.where().stream().allMatch(condition -> condition.holdsFor(value));
    }
}
