package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// The entities of some types whose values have changed, for the indexes of one replica (ADR 103).
/// Not thread-safe.
///
/// Marks are numbered rows, each a list of names, and are written with their entries (rule X3). A
/// *position* is the number of a row: an index at a position reflects the changes in all earlier
/// rows. Row 0 has the id of each type, and row 1 the range of the others.
public final class KeyMarks {
    private static final long IDS = 0;
    private static final long RANGE = 1;
    private static final long START = 2;

    /// A row takes further marks until it has this size, or is frozen.
    private static final int ROW_BYTES = 1 << 10;

    /// An index that is further behind is built again, which bounds the marks.
    private static final long ROWS_MAX = 1 << 18;

    private static final int REMOVALS_MAX = 64;

    private final GroupId group;
    private final LongSupplier random;
    private Map<String, Long> ids;
    private boolean areIdsWritten;

    // the first row that may exist, the first one that is needed, and the open one
    private long oldest = START;
    private long first = START;
    private long next = START;

    private final Set<Bytes> open = new LinkedHashSet<>();
    private int openBytes;
    private boolean isOpenWritten = true;

    /// Whether the open row exists, perhaps without the names of a write that has failed.
    private boolean isOpenStored;

    private long count;

    /// The marks at one moment. Thread-safe.
    ///
    /// @param ids by type. An id changes whenever a change may have had no mark (rule X5)
    /// @param first the earliest position whose later marks are all kept
    /// @param next the position of that moment
    public record Frozen(GroupId group, Map<String, Long> ids, long first, long next) {
        /// Whether the marks lead from a position to this moment.
        public boolean continues(long position) {
            return position >= first && position <= next;
        }

        /// Passes the names in each row from a position on, until the visitor returns false.
        ///
        /// @param rows those of this moment
        /// @return the position that it has reached
        public long visit(RowSource rows, long position, Predicate<List<EntityName>> visitor) {
            long[] reached = {next};
            if (position < next) {
                rows.scan(
                        Rows.marks(group, position),
                        Rows.marks(group, next),
                        (row, names) -> {
                            boolean continues =
                                    visitor.test(
                                            new BytesReader(names)
                                                    .list().stream()
                                                            .map(EntityName::decode)
                                                            .toList());
                            reached[0] = continues ? next : row.longAt(Long.BYTES + 1) + 1;
                            return continues;
                        });
            }
            return reached[0];
        }
    }

    /// Continues the stored marks, as far as they cover all applied entries.
    ///
    /// @param random gives ids
    KeyMarks(
            RowSource stored,
            GroupId group,
            Bytes applied,
            Set<String> types,
            LongSupplier random) {
        this.group = group;
        this.random = random;
        Map<String, Long> known = new TreeMap<>();
        Bytes range = stored.get(Rows.marks(group, RANGE));
        Bytes storedIds = stored.get(Rows.marks(group, IDS));
        if (range != null && storedIds != null) {
            BytesReader in = new BytesReader(range);
            oldest = in.i64();
            first = in.i64();
            next = in.i64() + 1; // an index may have seen the open row
            if (in.bytes().equals(applied)) {
                for (BytesReader each = new BytesReader(storedIds); each.hasMore(); ) {
                    known.put(each.text(), each.i64());
                }
            }
        }
        areIdsWritten = known.keySet().equals(types);
        known.keySet().retainAll(types);
        new TreeSet<>(types).forEach(type -> known.computeIfAbsent(type, _ -> random.getAsLong()));
        ids = Map.copyOf(known);
    }

    /// Removes the marks of a group and the rows of its indexes, if it has any.
    public static void remove(Engine engine, GroupId group) {
        if (engine.get(Rows.marks(group, RANGE)) != null
                || engine.get(Rows.indexes(group)) != null) {
            engine.removeRange(Rows.marks(group, IDS), Rows.generations(group));
        }
    }

    void changed(EntityName name) {
        if (ids.containsKey(name.type())) {
            Bytes encoded = name.encode();
            if (open.add(encoded)) {
                openBytes += encoded.length();
                isOpenWritten = false;
                count++;
            }
        }
    }

    /// Adds the new marks to a write, and removes some that are not needed.
    ///
    /// @param applied identifies the state after the write
    void addTo(WriteSet write, Bytes applied) {
        if (next - first > ROWS_MAX) {
            restart();
        }
        if (!areIdsWritten) {
            BytesWriter out = new BytesWriter();
            new TreeMap<>(ids).forEach((type, id) -> out.text(type).i64(id));
            write.put(Rows.marks(group, IDS), out.finish());
        }
        if (!isOpenWritten) {
            write.put(Rows.marks(group, next), new BytesWriter().list(List.copyOf(open)).finish());
        }
        for (long number = oldest; number < oldestAfterWrite(); number++) {
            write.remove(Rows.marks(group, number));
        }
        write.put(
                Rows.marks(group, RANGE),
                new BytesWriter()
                        .i64(oldestAfterWrite())
                        .i64(first)
                        .i64(next)
                        .bytes(applied)
                        .finish());
    }

    private long oldestAfterWrite() {
        return Math.min(first, oldest + REMOVALS_MAX);
    }

    /// The engine has taken that write.
    void written() {
        oldest = oldestAfterWrite();
        areIdsWritten = true;
        isOpenWritten = true;
        isOpenStored = !open.isEmpty();
        if (openBytes >= ROW_BYTES) {
            closeRow();
        }
    }

    private void closeRow() {
        if (!open.isEmpty()) {
            next += isOpenStored ? 1 : 0;
            isOpenStored = false;
            open.clear();
            openBytes = 0;
            isOpenWritten = true;
        }
    }

    /// Whether the ids must still be written.
    public boolean hasNewIds() {
        return !areIdsWritten;
    }

    /// The rows have changed without marks, so all indexes must be compared with them.
    public void restart() {
        Map<String, Long> others = new TreeMap<>(ids);
        others.replaceAll((_, _) -> random.getAsLong());
        ids = Map.copyOf(others);
        areIdsWritten = false;
        first = next;
    }

    /// A commit of the indexes has this position, so earlier marks may be removed.
    public void committed(long position) {
        first = Math.max(first, position);
    }

    /// Whether rows before a position may still be stored.
    public boolean hasRowsBefore(long position) {
        return oldest < position;
    }

    /// The number of marks since it was opened.
    public long count() {
        return count;
    }

    /// The marks of a view that is opened now, between two writes.
    public Frozen freeze() {
        closeRow();
        return present();
    }

    /// The marks without those of the open row, whose number is [Frozen#next].
    public Frozen present() {
        return new Frozen(group, ids, first, next);
    }

    /// The number of the row that gets the next mark.
    public long openRow() {
        return next;
    }
}
