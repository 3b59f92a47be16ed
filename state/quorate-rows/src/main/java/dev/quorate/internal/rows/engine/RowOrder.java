package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.Comparator;

/// Order of rows: by unsigned bytes, a prefix before its extensions.
public enum RowOrder implements Comparator<Bytes> {
    /// The only order.
    UNSIGNED;

    @Override
    public int compare(Bytes a, Bytes b) {
        return Bytes.compareUnsigned(a, b);
    }

    /// The first name after a name.
    public static Bytes after(Bytes name) {
        byte[] next = new byte[name.length() + 1];
        name.copyTo(next, 0);
        return Bytes.wrap(next);
    }
}
