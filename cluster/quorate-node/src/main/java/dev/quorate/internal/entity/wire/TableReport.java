package dev.quorate.internal.entity.wire;

import java.util.List;

/// The tables of entities on one node, as JSON over the links.
///
/// @param bytes the size of the files of all indexes
/// @param failures why indexes are stopped, or were repaired within the last hour
/// @param unfit stored values that do not fit their columns, at most one for each column
/// @param isOutdated whether an index that has served before is being compared with its entities
public record TableReport(
        List<Index> indexes,
        long bytes,
        List<String> failures,
        List<String> unfit,
        boolean isOutdated) {
    /// No tables.
    public static final TableReport NONE = new TableReport(List.of(), 0, List.of(), List.of());

    /// Without outdated indexes.
    public TableReport(List<Index> indexes, long bytes, List<String> failures, List<String> unfit) {
        this(indexes, bytes, failures, unfit, /* isOutdated= */ false);
    }

    /// The index of one column, in all replicas of the node.
    ///
    /// @param name such as `customer.city`
    /// @param doneRows how many of the `rows` are indexed
    /// @param buildingSeconds for how long it has been incomplete; negative if it is ready
    public record Index(String name, long rows, long doneRows, long buildingSeconds) {
        /// From 0 to 1; only a ready index has 1.
        public double progress() {
            return buildingSeconds < 0 ? 1 : Math.min(0.99, (double) doneRows / Math.max(1, rows));
        }
    }
}
