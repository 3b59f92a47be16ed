package dev.quorate.kv.transfer;

import dev.quorate.backup.RowChange;
import dev.quorate.kv.engine.Engine;
import dev.quorate.kv.engine.WriteSet;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows in which a replica keeps its [ChangeRecording], beside the group's state and in the
/// same atomic writes. After a crash they end with the same entry as the state, and the replay of
/// the log records the rest again. One lane owns it.
///
/// ```text
/// 0                   header: applied index:8 first:8 end:8 bytes:8, then the recording's own fields
/// 1  first change:8   chunk:  closed time:8 latest time:8 count:4 changes
/// 2  slot:4  start:4  changes that a transaction has written ahead
/// ```
final class StoredRecording {
    /// A chunk ends with the change that makes it exceed this size.
    static final int CHUNK_BYTES = 256 << 10;

    private static final int HEADER = 0;
    private static final int CHUNK = 1;
    private static final int AHEAD = 2;

    private final Engine engine;
    private final GroupId group;

    /// The numbers of the oldest change, and of the next one. A replay gives a change the same
    /// number, but may put it into another chunk.
    private long first;

    private long end;
    private long bytes;

    private final Map<Integer, SavedAhead> savedAhead = new TreeMap<>();

    /// Changes in the order in which they were written.
    ///
    /// @param closedMicros the changes of later chunks have a later time
    /// @param latestMicros the highest time of its changes
    record Chunk(long start, long closedMicros, long latestMicros, int count, Bytes changes) {
        long end() {
            return start + count;
        }
    }

    /// The rows for the first `count` changes of a list.
    private static final class SavedAhead {
        final List<RowChange> changes;
        final List<Bytes> rows = new ArrayList<>();
        int count;

        SavedAhead(List<RowChange> changes) {
            this.changes = changes;
        }
    }

    StoredRecording(Engine engine, GroupId group) {
        this.engine = engine;
        this.group = group;
    }

    /// Reads the stored recording.
    ///
    /// @param ahead receives the changes that were written ahead, by slot
    /// @return the fields that [#writeHeader] got; null unless it ends with this entry
    @Nullable BytesReader load(long appliedIndex, Map<Integer, List<RowChange>> ahead) {
        Bytes header = engine.get(row(HEADER).finish());
        BytesReader in = header == null ? null : new BytesReader(header);
        if (in == null || in.i64() != appliedIndex) {
            return null;
        }
        first = in.i64();
        end = in.i64();
        bytes = in.i64();
        Bytes start = row(AHEAD).finish();
        engine.scan(
                start,
                Rows.end(group),
                (row, value) -> {
                    int slot = row.asBuffer().getInt(start.length());
                    List<RowChange> changes = ahead.computeIfAbsent(slot, _ -> new ArrayList<>());
                    changes.addAll(RowChange.list(value));
                    SavedAhead saved =
                            savedAhead.computeIfAbsent(slot, _ -> new SavedAhead(changes));
                    saved.rows.add(row);
                    saved.count = changes.size();
                    return true;
                });
        return in;
    }

    long first() {
        return first;
    }

    long end() {
        return end;
    }

    /// Size of the chunks.
    long bytes() {
        return bytes;
    }

    /// The chunk with a change from [#first] to before [#end], whose write is complete.
    Chunk chunk(long number) {
        Chunk found = chunkAt(number);
        for (long start = first; found == null; ) {
            Chunk earlier = Objects.requireNonNull(chunkAt(start));
            found = earlier.end() > number ? earlier : null;
            start = earlier.end();
        }
        return found;
    }

    private @Nullable Chunk chunkAt(long start) {
        Bytes row = engine.get(chunkRow(start));
        if (row == null) {
            return null;
        }
        BytesReader in = new BytesReader(row);
        return new Chunk(start, in.i64(), in.i64(), in.i32(), in.rest());
    }

    /// Removes the oldest chunk.
    void drop(Chunk oldest, WriteSet set) {
        set.remove(chunkRow(first));
        first = oldest.end();
        bytes -= oldest.changes().length();
    }

    /// Counts changes that are not stored, while there is no chunk.
    void skip(int count) {
        end += count;
        first = end;
    }

    /// Adds changes.
    ///
    /// @param closedMicros all that follow them have a later time
    void append(List<RowChange> changes, long closedMicros, WriteSet set) {
        divide(
                changes,
                0,
                (from, to, encoded) -> {
                    long latestMicros =
                            changes.subList(from, to).stream()
                                    .mapToLong(RowChange::micros)
                                    .max()
                                    .orElseThrow();
                    BytesWriter chunk =
                            new BytesWriter()
                                    .i64(to == changes.size() ? closedMicros : 0)
                                    .i64(latestMicros)
                                    .i32(to - from);
                    set.put(
                            chunkRow(end),
                            chunk.raw(encoded.toByteArray(), encoded.length()).finish());
                    end += to - from;
                    bytes += encoded.length();
                });
    }

    /// Makes the stored changes that were written ahead equal to these. A list may only grow.
    @SuppressWarnings("ReferenceEquality") // another list is that of another transaction
    void writeAhead(Map<Integer, List<RowChange>> ahead, WriteSet set) {
        savedAhead
                .entrySet()
                .removeIf(saved -> {
                    boolean hasEnded = ahead.get(saved.getKey()) != saved.getValue().changes;
                    if (hasEnded) {
                        saved.getValue().rows.forEach(set::remove);
                    }
                    return hasEnded;
                });
        ahead.forEach((slot, changes) -> {
            SavedAhead saved = savedAhead.computeIfAbsent(slot, _ -> new SavedAhead(changes));
            divide(
                    changes,
                    saved.count,
                    (from, _, encoded) -> {
                        saved.rows.add(row(AHEAD).i32(slot).i32(from).finish());
                        set.put(saved.rows.getLast(), encoded);
                    });
            saved.count = changes.size();
        });
    }

    private interface Part {
        void accept(int from, int to, Bytes encoded);
    }

    private static void divide(List<RowChange> changes, int start, Part parts) {
        for (int from = start, to = start; from < changes.size(); from = to) {
            BytesWriter out = new BytesWriter();
            while (to < changes.size() && out.length() < CHUNK_BYTES) {
                changes.get(to++).write(out);
            }
            parts.accept(from, to, out.finish());
        }
    }

    void writeHeader(long appliedIndex, Consumer<BytesWriter> fields, WriteSet set) {
        BytesWriter out = new BytesWriter().i64(appliedIndex).i64(first).i64(end).i64(bytes);
        fields.accept(out);
        set.put(row(HEADER).finish(), out.finish());
    }

    /// Removes the rows of any recording of the group.
    ///
    /// @throws dev.quorate.api.StorageFull if the engine has no room for that
    static void remove(Engine engine, GroupId group) {
        boolean[] exists = {false};
        engine.scan(
                Rows.recording(group),
                Rows.end(group),
                (_, _) -> {
                    exists[0] = true;
                    return false;
                });
        if (exists[0]) {
            engine.removeRange(Rows.recording(group), Rows.end(group));
        }
    }

    private Bytes chunkRow(long number) {
        return row(CHUNK).i64(number).finish();
    }

    private BytesWriter row(int kind) {
        Bytes start = Rows.recording(group);
        return new BytesWriter().raw(start.toByteArray(), start.length()).u8(kind);
    }
}
