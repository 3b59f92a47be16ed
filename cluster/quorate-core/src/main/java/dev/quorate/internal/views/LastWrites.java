package dev.quorate.internal.views;

import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The log index of the last write to each table and to each vShard of one machine. A query uses it
/// to validate a view in spite of writes to other data (rule Q13). Not replicated; the machine's
/// lane owns it.
public final class LastWrites {
    /// A machine that records every command that changes what its views show, except for the steps
    /// of moves. For other machines, any log entry counts as a change.
    public interface Source {
        /// The writes since the machine was opened; null if it does not record them.
        @Nullable LastWrites lastWrites();
    }

    /// A state from [LaneViews] that knows the rows which its latest writes have replaced.
    public interface OfRows {
        /// Whether no row has met a condition before or after any write since an entry. False if
        /// that is not known.
        boolean isUnwritten(Bytes condition, long sinceIndex);
    }

    private final Map<String, Long> byTable = new HashMap<>();
    private final Map<VShardId, Long> byVShard = new HashMap<>();

    /// Creates an empty record.
    public LastWrites() {}

    /// Records the write of the latest entry.
    public void add(String table, VShardId vshard, long index) {
        byTable.put(table, index);
        byVShard.put(vshard, index);
    }

    /// An index after which none of the tables was written in any of the vShards.
    ///
    /// @param tables empty for all
    public long upperBound(List<String> tables, VShardSet vshards) {
        long inVShards = 0;
        for (VShardId vshard : vshards.toList()) {
            inVShards = Math.max(inVShards, byVShard.getOrDefault(vshard, 0L));
        }
        if (tables.isEmpty()) {
            return inVShards;
        }
        long inTables =
                Collections.max(tables.stream().map(one -> byTable.getOrDefault(one, 0L)).toList());
        return Math.min(inVShards, inTables);
    }
}
