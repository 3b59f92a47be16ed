package dev.quorate.tables;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/// The columns of a table of entities, with their source. The released record [Table] cannot gain a
/// component for it, and tables are equal without regard to it.
final class EntityColumns extends AbstractList<Column> implements RandomAccess {
    final EntitySource source;
    private final List<Column> columns;

    EntityColumns(List<Column> columns, EntitySource source) {
        this.columns = List.copyOf(columns);
        this.source = source;
    }

    @Override
    public Column get(int index) {
        return columns.get(index);
    }

    @Override
    public int size() {
        return columns.size();
    }
}
