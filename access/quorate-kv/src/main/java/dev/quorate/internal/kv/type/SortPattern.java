package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The argument of `BY` or `GET` in `SORT`: `#` for the element itself, or a key in which the
/// element replaces the first `*`, perhaps followed by `->` and a field.
final class SortPattern {
    /// One character for each byte.
    private final String text;

    private final int star;
    private final int arrow;
    private final Database database;

    /// @param database of the sorted key: a pattern or an element may spell the prefix of another
    SortPattern(Bytes pattern, Database database) {
        this.database = database;
        text = chars(pattern);
        star = text.indexOf('*');
        int found = text.indexOf("->", star + 1);
        arrow = found < 0 || found + 2 == text.length() ? text.length() : found;
    }

    boolean namesKeys() {
        return star >= 0;
    }

    /// The values for some elements; empty where there is none.
    ///
    /// @param size limits their total size
    List<Optional<Bytes>> values(
            Keyspace keys, List<Bytes> elements, long now, Elements.Collected size) {
        List<Bytes> named = new ArrayList<>();
        if (namesKeys()) {
            Elements.Collected names = new Elements.Collected(keys.semantics());
            elements.forEach(element ->
                    names.add(
                            bytes(
                                    text.substring(0, star)
                                            + chars(element)
                                            + text.substring(star + 1, arrow))));
            named = names.items;
            Objects.requireNonNull(keys.held()).use(named);
        }
        List<Optional<Bytes>> values = new ArrayList<>();
        for (int i = 0; i < elements.size(); i++) {
            Bytes own = text.equals("#") ? elements.get(i) : null;
            Optional<Bytes> value =
                    Optional.ofNullable(namesKeys() ? value(keys, named.get(i), now) : own);
            size.add(value.orElse(Bytes.EMPTY));
            values.add(value);
        }
        return values;
    }

    private @Nullable Bytes value(Keyspace keys, Bytes key, long now) {
        Cell cell = Database.of(key).equals(database) ? keys.live(key, now) : null;
        if (cell == null) {
            return null;
        }
        if (arrow == text.length()) {
            return Cell.isNoString(cell) ? null : StringValue.whole(keys, key, cell);
        }
        return cell.isHash()
                ? keys.elements().field(key, cell, bytes(text.substring(arrow + 2)))
                : null;
    }

    private static String chars(Bytes bytes) {
        return new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1);
    }

    private static Bytes bytes(String chars) {
        return Bytes.wrap(chars.getBytes(StandardCharsets.ISO_8859_1));
    }
}
