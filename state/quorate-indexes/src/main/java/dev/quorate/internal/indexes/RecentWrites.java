package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.EntityName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// All writes of a replica's indexed entities, from a position up to some frozen rows.
///
/// @param indexes all of the replica
record RecentWrites(long firstPosition, List<EntityWrite> writes, List<ColumnIndex> indexes) {
    /// It knows no write.
    static final RecentWrites NONE = new RecentWrites(Long.MAX_VALUE, List.of(), List.of());

    /// What has happened to each entry since a position. An index at that position may have read
    /// any of the later rows.
    Function<EntityName, Function<ColumnIndex, EntityWrite.Effect>> since(long position) {
        // reading a busy entity once is cheaper than examining its writes
        Map<EntityName, Optional<EntityWrite>> only = new HashMap<>();
        for (EntityWrite write : position < firstPosition ? List.<EntityWrite>of() : writes) {
            if (write.position >= position) {
                only.merge(write.name, Optional.of(write), (_, _) -> Optional.empty());
            }
        }
        return name -> {
            EntityWrite write = only.getOrDefault(name, Optional.empty()).orElse(null);
            return index ->
                    write == null ? new EntityWrite.Unknown() : write.effectOn(index, indexes);
        };
    }
}
