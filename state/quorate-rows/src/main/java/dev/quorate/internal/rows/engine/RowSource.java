package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// Sorted rows that can be read.
public interface RowSource {
    /// The value of a row, or null.
    @Nullable Bytes get(Bytes key);

    /// Visits rows in order, from `from` inclusive to `to` exclusive, until the visitor returns
    /// false. An inverted range is empty.
    void scan(Bytes from, Bytes to, Engine.Visitor visitor);

    /// Like [#scan], from the last row to the first.
    void scanBack(Bytes from, Bytes to, Engine.Visitor visitor);
}
