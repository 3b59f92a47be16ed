package dev.quorate.internal.entity.wire;

import dev.quorate.query.Formats;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Some entities of a type, sorted by vShard and key (rule V9).
///
/// @param last up to where the page is complete; null if it has all that was asked for
public record EntityPage(List<Listed> entities, @Nullable Cursor last) {
    /// A page ends after the value with which it reaches this size.
    public static final int BYTES_MAX = 1 << 20;

    public static final EntityPage EMPTY = new EntityPage(List.of(), null);

    public static final Codec<EntityPage> CODEC =
            Formats.of(
                    (out, page) -> {
                        Formats.writeAll(
                                out, page.entities, one -> out.text(one.key).bytes(one.value));
                        Cursor.write(out, page.last);
                    },
                    in ->
                            new EntityPage(
                                    Formats.readAll(in, _ -> new Listed(in.text(), in.bytes())),
                                    Cursor.read(in)));

    /// One entity.
    ///
    /// @param value as stored; the type's initial one if it has only collections or a timer
    public record Listed(String key, Bytes value) {}

    /// The place of a key in the order of pages.
    public record Cursor(int vshard, Bytes key) implements Comparable<Cursor> {
        public static Cursor of(String key) {
            Bytes bytes = Bytes.utf8(key);
            return new Cursor(KeySlot.vshardOf(bytes.toByteArray()).value(), bytes);
        }

        @Override
        public int compareTo(Cursor other) {
            return vshard == other.vshard
                    ? Bytes.compareUnsigned(key, other.key)
                    : Integer.compare(vshard, other.vshard);
        }

        private static void write(BytesWriter out, @Nullable Cursor cursor) {
            out.list(cursor == null ? List.of() : List.of(cursor.key));
        }

        private static @Nullable Cursor read(BytesReader in) {
            return in.list().stream().map(key -> of(key.toUtf8())).findFirst().orElse(null);
        }
    }

    /// What a page lists.
    ///
    /// @param after null for the first page
    /// @param limit of its entities
    public record Selection(
            String type,
            String prefix,
            List<FieldCondition> where,
            @Nullable Cursor after,
            int limit) {
        public static final Codec<Selection> CODEC =
                Formats.of(
                        (out, which) -> {
                            out.text(which.type).text(which.prefix);
                            Formats.writeAll(out, which.where, one -> out.text(one.toString()));
                            Cursor.write(out, which.after);
                            out.i32(which.limit);
                        },
                        in ->
                                new Selection(
                                        in.text(),
                                        in.text(),
                                        Formats.readAll(in, _ -> FieldCondition.parse(in.text())),
                                        Cursor.read(in),
                                        in.i32()));
    }

    /// Merges the pages of different vShards. The result ends where the first of them does.
    public EntityPage and(EntityPage other, int limit) {
        Cursor end =
                last == null || (other.last != null && other.last.compareTo(last) < 0)
                        ? other.last
                        : last;
        NavigableMap<Cursor, Listed> sorted = new TreeMap<>();
        Stream.concat(entities.stream(), other.entities.stream())
                .forEach(one -> sorted.put(Cursor.of(one.key), one));
        List<Listed> kept = new ArrayList<>();
        long bytes = 0;
        for (var one : (end == null ? sorted : sorted.headMap(end, true)).entrySet()) {
            kept.add(one.getValue());
            bytes += one.getValue().value.length();
            if (kept.size() == limit || bytes >= BYTES_MAX) {
                return new EntityPage(kept, one.getKey());
            }
        }
        return new EntityPage(kept, end);
    }
}
