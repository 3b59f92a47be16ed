package dev.quorate.internal.rows.transfer;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The rows in which a replica keeps its [ChangeRecording], beside the group's state and in the
/// same atomic writes. After a crash they end with the same entry as the state, and the replay of
/// the log records the rest again. One lane owns it.
///
/// ```text
/// 0                   header: applied index:8 first:8 end:8 bytes:8, then the recording's own fields
/// 1  first change:8   chunk:  closed time:8 latest time:8 count:4 changes
/// 2  slot:4  start:4  changes that a transaction has written ahead
/// 3  index:8  number:4  changes that another row refers to
/// ```
///
/// From cluster version 6 on, changes that are written ahead are in rows of kind 3. The other rows
/// have a reference in their place, so the end of a transaction copies none: -1:8 count:4 size:4
/// row.
final class StoredRecording {
    /// A chunk ends with the change that makes it exceed this size.
    static final int CHUNK_BYTES = 256 << 10;

    private static final int HEADER = 0;
    private static final int CHUNK = 1;
    private static final int AHEAD = 2;
    private static final int REFERRED = 3;

    /// No change has this time.
    private static final long REFERENCE = -1;

    private final Engine engine;
    private final GroupId group;

    /// The numbers of the oldest change, and of the next one. A replay gives a change the same
    /// number, but may put it into another chunk.
    private long first;

    private long end;
    private long bytes;

    private final Map<Integer, Ahead> ahead = new TreeMap<>();

    /// Changes in the order in which they were written.
    ///
    /// @param closedMicros the changes of later chunks have a later time
    /// @param latestMicros the highest time of its changes
    record Chunk(long start, long closedMicros, long latestMicros, Piece piece) {
        long end() {
            return start + piece.count();
        }
    }

    /// Some changes, as a row has them.
    ///
    /// @param length their size
    /// @param referred the row with the changes; null if they are in `stored`
    record Piece(int count, int length, Bytes stored, @Nullable Bytes referred) {
        static Piece of(List<RowChange> changes) {
            BytesWriter out = new BytesWriter();
            changes.forEach(change -> change.write(out));
            return new Piece(changes.size(), out.length(), out.finish(), null);
        }

        /// @param count gives that of changes which are no reference
        static Piece read(Bytes stored, IntSupplier count) {
            BytesReader in = new BytesReader(stored);
            return in.i64() == REFERENCE
                    ? new Piece(in.i32(), in.i32(), stored, in.rest())
                    : new Piece(count.getAsInt(), stored.length(), stored, null);
        }

        static Piece read(Bytes stored) {
            return read(stored, () -> RowChange.list(stored).size());
        }

        Piece movedTo(Bytes row) {
            return new Piece(
                    count,
                    length,
                    new BytesWriter()
                            .i64(REFERENCE)
                            .i32(count)
                            .i32(length)
                            .raw(row.toByteArray(), row.length())
                            .finish(),
                    row);
        }
    }

    /// The rows that a transaction has written ahead in one slot, and the number of their changes.
    private static final class Ahead {
        final List<Bytes> rows = new ArrayList<>();
        int count;
    }

    private record Timed(long latestMicros, Piece piece) {}

    StoredRecording(Engine engine, GroupId group) {
        this.engine = engine;
        this.group = group;
    }

    /// Reads the stored recording.
    ///
    /// @return the fields that [#writeHeader] got; null unless it ends with this entry
    @Nullable BytesReader load(long appliedIndex) {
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
                row(REFERRED).finish(),
                (row, value) -> {
                    Ahead slot =
                            ahead.computeIfAbsent(
                                    row.asBuffer().getInt(start.length()), _ -> new Ahead());
                    slot.rows.add(row);
                    slot.count += Piece.read(value).count();
                    return true;
                });
        return in;
    }

    /// The slots in which changes are written ahead.
    Set<Integer> slotsAhead() {
        return ahead.keySet();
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
        long closedMicros = in.i64();
        long latestMicros = in.i64();
        int count = in.i32();
        return new Chunk(start, closedMicros, latestMicros, Piece.read(in.rest(), () -> count));
    }

    List<RowChange> changesOf(Chunk chunk) {
        Bytes referred = chunk.piece().referred();
        return referred == null
                ? RowChange.list(chunk.piece().stored())
                : at(chunk.latestMicros(), Objects.requireNonNull(engine.get(referred)));
    }

    private static List<RowChange> at(long micros, Bytes changes) {
        return RowChange.list(changes).stream().map(change -> change.at(micros)).toList();
    }

    /// Removes the oldest chunk.
    void drop(Chunk oldest, WriteSet set) {
        set.remove(chunkRow(first));
        removeReferred(oldest.piece(), set);
        first = oldest.end();
        bytes -= oldest.piece().length();
    }

    private static void removeReferred(Piece piece, WriteSet set) {
        Bytes referred = piece.referred();
        if (referred != null) {
            set.remove(referred);
        }
    }

    /// Counts changes that are not stored, while there is no chunk.
    void skip(ChangeRecording.Taken changes, WriteSet set) {
        for (Timed one : piecesOf(changes, set)) {
            removeReferred(one.piece(), set);
            end += one.piece().count();
        }
        first = end;
    }

    /// Adds changes.
    ///
    /// @param closedMicros all that follow them have a later time
    void append(ChangeRecording.Taken changes, long closedMicros, WriteSet set) {
        List<Timed> pieces = piecesOf(changes, set);
        for (int i = 0; i < pieces.size(); i++) {
            Piece piece = pieces.get(i).piece();
            BytesWriter chunk =
                    new BytesWriter()
                            .i64(i + 1 == pieces.size() ? closedMicros : 0)
                            .i64(pieces.get(i).latestMicros())
                            .i32(piece.count());
            set.put(
                    chunkRow(end),
                    chunk.raw(piece.stored().toByteArray(), piece.stored().length()).finish());
            end += piece.count();
            bytes += piece.length();
        }
    }

    /// The changes in their order. Removes the rows of those that were written ahead.
    private List<Timed> piecesOf(ChangeRecording.Taken changes, WriteSet set) {
        List<Timed> pieces = new ArrayList<>();
        int from = 0;
        for (ChangeRecording.Release release : changes.releases()) {
            pieces.addAll(divide(changes.rows().subList(from, release.position())));
            from = release.position();
            for (Bytes row : Objects.requireNonNull(ahead.remove(release.slot())).rows) {
                Piece piece = Piece.read(Objects.requireNonNull(engine.get(row)));
                pieces.add(
                        new Timed(
                                release.micros(),
                                piece.referred() == null
                                        ? Piece.of(at(release.micros(), piece.stored()))
                                        : piece));
                set.remove(row);
            }
        }
        pieces.addAll(divide(changes.rows().subList(from, changes.rows().size())));
        return pieces;
    }

    /// Adds changes that were written ahead.
    ///
    /// @param refers whether the cluster version allows references
    void writeAhead(
            Map<Integer, List<RowChange>> changes,
            boolean refers,
            long appliedIndex,
            WriteSet set) {
        int number = 0;
        for (Map.Entry<Integer, List<RowChange>> added : changes.entrySet()) {
            Ahead slot = ahead.computeIfAbsent(added.getKey(), _ -> new Ahead());
            for (Timed one : divide(added.getValue())) {
                Piece piece = one.piece();
                if (refers) {
                    Bytes row = row(REFERRED).i64(appliedIndex).i32(number++).finish();
                    set.put(row, piece.stored());
                    piece = piece.movedTo(row);
                }
                slot.rows.add(row(AHEAD).i32(added.getKey()).i32(slot.count).finish());
                slot.count += piece.count();
                set.put(slot.rows.getLast(), piece.stored());
            }
        }
    }

    private static List<Timed> divide(List<RowChange> changes) {
        List<Timed> pieces = new ArrayList<>();
        for (int from = 0, to = 0; from < changes.size(); from = to) {
            BytesWriter out = new BytesWriter();
            long latestMicros = 0;
            for (; to < changes.size() && out.length() < CHUNK_BYTES; to++) {
                changes.get(to).write(out);
                latestMicros = Math.max(latestMicros, changes.get(to).micros());
            }
            pieces.add(
                    new Timed(
                            latestMicros, new Piece(to - from, out.length(), out.finish(), null)));
        }
        return pieces;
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
