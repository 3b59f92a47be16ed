package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The head row of an entity. Its layout does not depend on the application's classes (rule K8).
///
/// @param timerMicros log time of its timer; [Cell#NEVER] for none
/// @param version of its type, which a program needs to use it
/// @param parts its collections that have elements, sorted by name
/// @param value null while it has the initial value
public record EntityHead(long timerMicros, int version, List<Part> parts, @Nullable Bytes value) {
    /// An entity that has no row.
    public static final EntityHead ABSENT = new EntityHead(Cell.NEVER, 1, List.of(), null);

    /// A sorted collection, whose elements are rows like those of a hash.
    ///
    /// @param stamp names these rows. A cleared collection gets a new one, so its later elements
    ///   lie outside the range that is being swept
    /// @param bytes of the keys and values of its elements
    public record Part(String name, long stamp, long size, long bytes) {}

    /// Whether there is nothing to store.
    public boolean isAbsent() {
        return value == null && parts.isEmpty() && timerMicros == Cell.NEVER;
    }

    /// The same entity with another timer.
    public EntityHead withTimer(long micros) {
        return new EntityHead(micros, version, parts, value);
    }

    /// The size of its value and its elements.
    public long bytes() {
        long bytes = value == null ? 0 : value.length();
        for (Part part : parts) {
            bytes += part.bytes();
        }
        return bytes;
    }

    public Bytes encode() {
        BytesWriter out = new BytesWriter().i64(timerMicros).i32(version).i32(parts.size());
        parts.forEach(
                part -> out.text(part.name()).i64(part.stamp()).i64(part.size()).i64(part.bytes()));
        return (value == null ? out : out.bytes(value)).finish();
    }

    /// The timer in a row, which may be null, without decoding the rest.
    public static long timerOf(@Nullable Bytes row) {
        return row == null ? Cell.NEVER : row.asBuffer().getLong();
    }

    /// Decodes a row; [#ABSENT] for null.
    public static EntityHead decode(@Nullable Bytes row) {
        if (row == null) {
            return ABSENT;
        }
        BytesReader in = new BytesReader(row);
        long timerMicros = in.i64();
        int version = in.i32();
        List<Part> parts = new ArrayList<>();
        for (int left = in.count(3 * Long.BYTES); left > 0; left--) {
            parts.add(new Part(in.text(), in.i64(), in.i64(), in.i64()));
        }
        Bytes value = in.hasMore() ? in.bytes() : null;
        in.end();
        return new EntityHead(timerMicros, version, parts, value);
    }
}
