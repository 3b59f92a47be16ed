package dev.quorate.internal.kv.type;

import static dev.quorate.internal.rows.keyspace.StringPages.PAGE_BYTES;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.StringPages;
import dev.quorate.types.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The string of a key, for one command, whether it is in the key's row or in [StringPages]. Only
/// the pages that the command uses are read and written.
///
/// A change is [#edit], any [#write]s, and [#save]. No row changes before that, and nothing throws
/// after its first one.
public final class StringValue {
    private static final byte[] NONE = {};

    private final Keyspace keys;
    private final Bytes key;
    private final @Nullable Cell cell;
    private int length;

    /// The whole string while it is edited, unless it will be paged.
    private byte @Nullable [] edited;

    /// The pages that were used singly, each in full length, and the numbers of the changed ones.
    private final Map<Integer, byte[]> pages = new HashMap<>();

    private final SortedSet<Integer> changed = new TreeSet<>();

    private StringValue(Keyspace keys, Bytes key, @Nullable Cell cell) {
        this.keys = keys;
        this.key = key;
        this.cell = cell;
        this.length = cell == null ? 0 : cell.length();
    }

    /// The string in a key's cell; empty if there is none.
    ///
    /// @throws dev.quorate.internal.rows.keyspace.RefusedWrite if the key has another type
    public static StringValue of(Keyspace keys, Bytes key, @Nullable Cell cell) {
        if (Cell.isNoString(cell)) {
            throw Elements.wrongType();
        }
        return new StringValue(keys, key, cell);
    }

    /// All bytes of a string.
    public static Bytes whole(Keyspace keys, Bytes key, Cell string) {
        return string.isPaged()
                ? Bytes.wrap(keys.elements().readPages(key, string, 0, string.length()))
                : string.value();
    }

    /// Whether a key has this string. A string of another length is not read.
    public static boolean isEqual(Keyspace keys, Bytes key, @Nullable Cell string, Bytes expected) {
        return string != null
                && string.length() == expected.length()
                && whole(keys, key, string).equals(expected);
    }

    /// Whether a string of this length is written in pages, for which it needs a stamp.
    public static boolean needsPages(Keyspace keys, int length) {
        return length > StringPages.UNPAGED_BYTES_MAX && keys.semantics().pagesStrings();
    }

    /// Replaces the value of a key, whatever its type.
    ///
    /// @param old its present value if the caller has read it, or null
    public static void set(
            Keyspace keys,
            Bytes key,
            Bytes value,
            long expiryMicros,
            @Nullable Cell old,
            long now) {
        if (!needsPages(keys, value.length())) {
            keys.put(key, new Cell(value, expiryMicros));
            return;
        }
        int count = StringPages.count(value.length());
        // the old pages are overwritten, which saves their sweep, unless most would be removed
        boolean overwrites = old != null && old.isPaged() && old.fields() <= 2L * count;
        long stamp = old != null && overwrites ? old.stamp() : keys.newStamp(key, now);
        long oldCount = old != null && overwrites ? old.fields() : 0;
        Cell string = Cell.paged(stamp, value.length(), expiryMicros);
        byte[] content = value.toByteArray();
        for (int page = 0; page < Math.max(count, oldCount); page++) {
            int from = Math.min(content.length, page * PAGE_BYTES);
            Bytes row =
                    StringPages.stored(content, from, Math.min(content.length, from + PAGE_BYTES));
            store(keys, key, string, page, row, oldCount);
        }
        keys.put(key, string);
    }

    /// @param row null for a page of zeros
    /// @param oldCount the pages that may have rows
    private static void store(
            Keyspace keys, Bytes key, Cell string, int page, @Nullable Bytes row, long oldCount) {
        if (row != null) {
            keys.elements().putField(key, string, StringPages.name(page), row);
        } else if (page < oldCount) {
            keys.elements().removeField(key, string, StringPages.name(page));
        }
    }

    public int length() {
        return length;
    }

    /// Reads a range, which has zeros behind the end of the string.
    public byte[] read(int from, int count) {
        int present = Math.clamp((long) length - from, 0, count);
        if (present == 0) {
            return new byte[count];
        }
        boolean isPaged = cell != null && cell.isPaged();
        if (cell != null
                && isPaged
                && count == present
                && count > PAGE_BYTES
                && changed.isEmpty()) {
            return keys.elements().readPages(key, cell, from, count);
        }
        byte[] range = new byte[count];
        if (edited != null) {
            System.arraycopy(edited, from, range, 0, present);
        } else if (cell != null && !isPaged && length == cell.length() && changed.isEmpty()) {
            cell.value().asBuffer().get(from, range, 0, present);
        } else {
            for (int done = 0; done < present; ) {
                int at = (from + done) % PAGE_BYTES;
                int part = Math.min(present - done, PAGE_BYTES - at);
                System.arraycopy(page((from + done) / PAGE_BYTES), at, range, done, part);
                done += part;
            }
        }
        return range;
    }

    private byte[] page(int number) {
        byte[] page = pages.get(number);
        if (page == null) {
            page =
                    cell != null && cell.isPaged() && number < cell.fields()
                            ? keys.elements().readPages(key, cell, number * PAGE_BYTES, PAGE_BYTES)
                            : new byte[PAGE_BYTES];
            pages.put(number, page);
        }
        return page;
    }

    /// Begins a change, and adds zeros if the string is shorter than this.
    public void edit(int lengthMin) {
        length = Math.max(length, lengthMin);
        if (cell != null && cell.isPaged()) {
            return;
        }
        byte[] old = cell == null ? NONE : cell.value().toByteArray();
        if (needsPages(keys, length)) {
            write(0, old);
        } else {
            edited = Arrays.copyOf(old, length);
        }
    }

    /// Replaces a range within the string.
    public void write(int from, byte[] part) {
        if (edited != null) {
            System.arraycopy(part, 0, edited, from, part.length);
            return;
        }
        for (int done = 0; done < part.length; ) {
            int number = (from + done) / PAGE_BYTES;
            int at = (from + done) % PAGE_BYTES;
            int count = Math.min(part.length - done, PAGE_BYTES - at);
            if (count == PAGE_BYTES) {
                pages.put(number, new byte[PAGE_BYTES]); // the old one is not read
            }
            System.arraycopy(part, done, page(number), at, count);
            changed.add(number);
            done += count;
        }
    }

    /// Stores the change. The key keeps its expiry.
    public void save(long now) {
        long expiryMicros = cell == null ? Cell.NEVER : cell.expiryMicros();
        if (edited != null) {
            keys.put(key, new Cell(Bytes.wrap(edited), expiryMicros));
            return;
        }
        Cell old = cell != null && cell.isPaged() ? cell : null;
        Cell string =
                Cell.paged(
                        old == null ? keys.newStamp(key, now) : old.stamp(), length, expiryMicros);
        for (int number : changed) {
            store(
                    keys,
                    key,
                    string,
                    number,
                    StringPages.stored(page(number), 0, PAGE_BYTES),
                    old == null ? 0 : old.fields());
        }
        keys.put(key, string);
    }
}
