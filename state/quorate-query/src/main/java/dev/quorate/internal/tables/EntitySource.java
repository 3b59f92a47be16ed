package dev.quorate.internal.tables;

import dev.quorate.tables.Column;
import dev.quorate.tables.ValueType;
import dev.quorate.types.Bytes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the caller of a query knows about a table of entities, beside its columns. It is not sent.
public interface EntitySource {
    /// The column with the stored values.
    Column RECORD = Column.of("_record", ValueType.BYTES);

    /// The name of the table.
    String name();

    /// The classes of a column's components, or of their elements. It is `Object` for a computed
    /// column, and none for one that shows no component.
    Set<Class<?>> classesOf(String column);

    /// Whether some index has a column.
    boolean isIndexed(String column);

    /// Whether aggregates count values that do not fit as null; otherwise they fail.
    boolean countsUnfitAsNull();

    /// Whether [#derive] can compute a column.
    boolean isInRecord(String column);

    /// This source for one row, which decodes its value of [#RECORD] only once.
    EntitySource ofRow(Bytes record);

    /// The value of a column for the record of [#ofRow].
    ///
    /// @throws InvalidInput if it does not fit
    @Nullable Object derive(Column column);
}
