package dev.quorate.metadata;

import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Moves of vShards between groups in progress.
///
/// @param rows by ascending vShard, one for each at most
/// @param merges groups that are removed after their vShards have moved, ascending
/// @param abandoned cancelled moves whose target has not discarded its copy yet, in the order of
///   their cancellation
public record VShardMoves(List<Row> rows, List<Merge> merges, List<Row> abandoned) {
    /// No moves.
    public static final VShardMoves EMPTY = new VShardMoves(List.of(), List.of());

    /// A group that gives all its vShards to another one and is then removed.
    public record Merge(GroupId group, GroupId into) {}

    /// One move, with everything that a driver needs to continue it.
    ///
    /// @param epoch index of the entry that began it; the target owns the vShard under this epoch
    /// @param cancelling whether it is to be abandoned
    public record Row(
            VShardId vshard,
            GroupId source,
            GroupId target,
            long epoch,
            long pauseBudgetMicros,
            boolean cancelling) {
        /// Identifies a move, whether or not it is being cancelled.
        public static final Comparator<Row> ORDER =
                Comparator.comparing(Row::vshard).thenComparingLong(Row::epoch);

        public Row {
            GroupInfo.requireNotNegative("epoch", epoch);
            GroupInfo.requireNotNegative("pause budget", pauseBudgetMicros);
        }
    }

    public VShardMoves {
        rows = List.copyOf(rows);
        for (int i = 1; i < rows.size(); i++) {
            if (rows.get(i - 1).vshard().value() >= rows.get(i).vshard().value()) {
                throw new IllegalArgumentException("vShards that move must ascend");
            }
        }
        abandoned = List.copyOf(abandoned);
        merges = List.copyOf(merges);
        for (int i = 1; i < merges.size(); i++) {
            if (merges.get(i - 1).group().compareTo(merges.get(i).group()) >= 0) {
                throw new IllegalArgumentException("groups that are merged must ascend");
            }
        }
    }

    /// Moves of which none was abandoned.
    public VShardMoves(List<Row> rows, List<Merge> merges) {
        this(rows, merges, List.of());
    }

    /// The move of the vShard; null for none.
    public @Nullable Row row(VShardId vshard) {
        for (Row row : rows) {
            if (row.vshard().equals(vshard)) {
                return row;
            }
        }
        return null;
    }

    public VShardMoves with(Row row) {
        List<Row> next = new ArrayList<>(without(row.vshard()).rows);
        next.add(row);
        next.sort(Comparator.comparingInt(other -> other.vshard().value()));
        return new VShardMoves(next, merges, abandoned);
    }

    public VShardMoves without(VShardId vshard) {
        return row(vshard) == null
                ? this
                : new VShardMoves(
                        rows.stream().filter(row -> !row.vshard().equals(vshard)).toList(),
                        merges,
                        abandoned);
    }

    /// The merge that removes the group; null for none.
    public @Nullable Merge mergeOf(GroupId group) {
        for (Merge merge : merges) {
            if (merge.group().equals(group)) {
                return merge;
            }
        }
        return null;
    }

    /// Whether a vShard is moving from or to the group.
    public boolean involves(GroupId group) {
        return rows.stream()
                .anyMatch(row -> row.source().equals(group) || row.target().equals(group));
    }

    public VShardMoves with(Merge merge) {
        List<Merge> next = new ArrayList<>(merges);
        next.add(merge);
        next.sort(Comparator.comparing(Merge::group));
        return new VShardMoves(rows, next, abandoned);
    }

    public VShardMoves withoutMergeOf(GroupId group) {
        return new VShardMoves(
                rows,
                merges.stream().filter(merge -> !merge.group().equals(group)).toList(),
                abandoned);
    }

    public VShardMoves withAbandoned(Row row) {
        List<Row> next = new ArrayList<>(abandoned);
        next.add(row);
        return new VShardMoves(without(row.vshard()).rows, merges, next);
    }

    public VShardMoves withoutAbandoned(Predicate<Row> isDone) {
        return new VShardMoves(rows, merges, abandoned.stream().filter(isDone.negate()).toList());
    }
}
