package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.TableReport;
import dev.quorate.internal.node.call.HandlerContext;
import dev.quorate.query.QueryFunction;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The tables of entities on one node. Thread-safe.
public interface TableHost extends AutoCloseable {
    /// For a program without tables.
    TableHost NONE = new TableHost() {};

    /// Checks a value or element that a handler stores (rule X8).
    ///
    /// @param collection empty for the value of the entity
    /// @param key of the element; null for a value
    /// @param stored gives what it replaces, encoded
    /// @throws dev.quorate.entity.EntityException if it does not fit a column
    default void requireFit(
            String type,
            String collection,
            @Nullable Object key,
            Object next,
            Supplier<@Nullable Bytes> stored) {}

    /// Keeps indexes in a directory. Without that, queries only scan.
    default void keepIndexesIn(Path directory) {}

    /// The tables of a machine that has just opened; null if there are none.
    default @Nullable GroupTables open(
            GroupId group, GroupTables.Source machine, Supplier<HandlerContext> context) {
        return null;
    }

    /// The functions of all families of queries.
    default List<QueryFunction<?, ?>> functions() {
        return List.of();
    }

    default TableReport report() {
        return TableReport.NONE;
    }

    /// Removes the indexes of a group whose machine is not open.
    default void discard(GroupId group) {}

    /// Removes the indexes of all other groups.
    default void keepOnly(List<GroupId> hosted) {}

    /// Whether any column has an index.
    default boolean hasIndexes() {
        return false;
    }

    @Override
    default void close() {}
}
