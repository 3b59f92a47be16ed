package dev.quorate.kv.engine;

import dev.quorate.types.Bytes;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// Cache of the rows that were used last, shared by all groups of a node, so that a busy group gets
/// the memory that idle ones do not need. It has sections with two halves each: when the newer half
/// is full, the older one is dropped. A row that is used again moves to the newer half.
///
/// Thread-safe, if only one thread at a time uses a [Part] and no row belongs to two parts.
final class RecentRows {
    /// So many that threads rarely wait for each other.
    private static final int SECTIONS = 16;

    /// A value that needs more than one of this many parts of a section is not kept.
    private static final int LARGE = 8;

    /// Instead of a part: the cache does not have the row.
    private static final int UNKNOWN = 0;

    private final Section[] sections = new Section[SECTIONS];
    private final AtomicInteger parts = new AtomicInteger();

    private static final class Section {
        private final long bytesMax;
        private RowTable newer = new RowTable();
        private RowTable older = new RowTable();

        Section(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        /// The number of a row in the newer half; [RowTable#NONE] if it is not in the cache.
        private int find(int part, Bytes key) {
            int row = newer.find(key);
            if (row == RowTable.NONE) {
                int old = older.find(key);
                if (old != RowTable.NONE && older.owner(old) == part) {
                    put(part, key, older.value(old));
                    row = newer.find(key);
                }
            }
            return row == RowTable.NONE || newer.owner(row) != part ? RowTable.NONE : row;
        }

        /// @param read reads the row if it is not in the cache
        Optional<Bytes> get(int part, Bytes key, Function<Bytes, Optional<Bytes>> read) {
            synchronized (this) {
                int row = find(part, key);
                if (row != RowTable.NONE) {
                    return newer.value(row);
                }
            }
            Optional<Bytes> value = read.apply(key);
            synchronized (this) {
                put(part, key, value);
            }
            return value;
        }

        synchronized void replace(int part, Bytes key, Optional<Bytes> value) {
            // without promoting the old value, which could swap the halves and hide the row
            if (newer.find(key) != RowTable.NONE || older.find(key) != RowTable.NONE) {
                put(part, key, value);
            }
        }

        private void put(int part, Bytes key, Optional<Bytes> value) {
            if (value.map(Bytes::length).orElse(0) > bytesMax / LARGE) {
                newer.put(UNKNOWN, key, Optional.empty());
            } else {
                newer.put(part, key, value);
            }
            if (newer.bytes() > bytesMax / 2) {
                RowTable full = newer;
                newer = older;
                newer.clear();
                older = full;
            }
        }
    }

    /// @param bytesMax memory
    RecentRows(long bytesMax) {
        for (int i = 0; i < SECTIONS; i++) {
            sections[i] = new Section(bytesMax / SECTIONS);
        }
    }

    private Section section(Bytes key) {
        int hash = key.hashCode();
        return sections[(hash ^ hash >>> 16) & (SECTIONS - 1)];
    }

    /// The cached rows of one user of an engine. What is left of a part that is not used any more
    /// is displaced like other old rows.
    final class Part {
        private final int number = parts.incrementAndGet();

        /// The value of a row, empty if there is none.
        ///
        /// @param read reads it if it is not in the cache
        Optional<Bytes> get(Bytes key, Function<Bytes, Optional<Bytes>> read) {
            return section(key).get(number, key, read);
        }

        /// Updates a row if it is in the cache. Rows that are written and not read, such as the
        /// results of session writes, would displace those that are read.
        void replace(Bytes key, Optional<Bytes> value) {
            section(key).replace(number, key, value);
        }
    }
}
