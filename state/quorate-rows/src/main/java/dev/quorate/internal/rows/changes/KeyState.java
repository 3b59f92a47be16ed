package dev.quorate.internal.rows.changes;

import dev.quorate.changes.FeedBytes;
import dev.quorate.changes.FeedChange;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.KeyNamespace;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.keyspace.StringPages;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A key or an entity as its row describes it, and the elements that were collected for it.
final class KeyState {
    /// A row's key begins with its kind and its vShard.
    static final int NAME_AT = 3;

    private static final int ELEMENT_AT = NAME_AT + Long.BYTES;
    private static final String STRING = "string";
    private static final String ENTITY = "entity";

    /// Without its parts.
    private final FeedChange head;

    private final List<Collected> parts = new ArrayList<>();

    private record Collected(
            String name, String id, long size, List<FeedChange.Element> elements) {}

    private KeyState(FeedChange head) {
        this.head = head;
    }

    /// The state in a row; null for a row of anything else, such as an element.
    ///
    /// @param value null if the row was removed
    static @Nullable KeyState of(Bytes row, @Nullable Bytes value) {
        if (Rows.isData(row)) {
            return ofKey(row, value == null ? null : Cell.decode(value));
        }
        EntityName name = row.at(0) == Rows.ENTITY ? EntityName.decode(from(row, NAME_AT)) : null;
        if (name == null || name.isInternal()) {
            return null;
        }
        EntityHead entity = EntityHead.decode(value);
        KeyState state =
                new KeyState(
                        new FeedChange(
                                name.type(),
                                0,
                                bytes(name.name()),
                                value == null ? FeedChange.NONE : ENTITY,
                                entity.value() == null ? null : bytes(entity.value()),
                                null,
                                List.of()));
        entity.parts().forEach(part -> state.addPart(row, part.name(), part.stamp(), part.size()));
        return state;
    }

    private static KeyState ofKey(Bytes row, @Nullable Cell cell) {
        Bytes stored = from(row, NAME_AT);
        int database = KeyNamespace.of(stored);
        KeyState state =
                new KeyState(
                        new FeedChange(
                                "",
                                database,
                                bytes(
                                        database == 0
                                                ? stored
                                                : from(stored, KeyNamespace.MARK.length() + 1)),
                                cell == null ? FeedChange.NONE : cell.type().toUtf8(),
                                cell == null || cell.isCollection() ? null : bytes(cell.value()),
                                cell == null || !cell.expires()
                                        ? null
                                        : Instant.EPOCH.plus(
                                                cell.expiryMicros(), ChronoUnit.MICROS),
                                List.of()));
        if (cell != null && cell.isCollection()) {
            state.addPart(row, "", cell.stamp(), cell.isPaged() ? cell.length() : cell.fields());
        }
        return state;
    }

    private void addPart(Bytes row, String name, long stamp, long size) {
        parts.add(new Collected(name, idOf(row, stamp), size, new ArrayList<>()));
    }

    private static String idOf(Bytes row, long stamp) {
        return row.asBuffer().getShort(1) + "-" + Long.toUnsignedString(stamp, Character.MAX_RADIX);
    }

    /// The id of the collection to which an element's row belongs.
    static String collectionOf(Bytes row) {
        return idOf(row, row.longAt(NAME_AT));
    }

    /// The ids of its collections.
    List<String> collections() {
        return parts.stream().map(Collected::id).toList();
    }

    /// Whether it is a string in pages.
    boolean isPaged() {
        return head.type().equals(STRING) && !parts.isEmpty();
    }

    /// Collects the row of an element of one of its collections.
    ///
    /// @param value null if the row was removed
    void add(Bytes row, @Nullable Bytes value) {
        FeedChange.Element element = element(from(row, ELEMENT_AT), value);
        String id = collectionOf(row);
        for (Collected part : parts) {
            if (element != null && part.id().equals(id)) {
                part.elements().add(element);
            }
        }
    }

    /// Null for the rows of a stream's consumer groups.
    private FeedChange.@Nullable Element element(Bytes name, @Nullable Bytes value) {
        ByteBuffer in = name.asBuffer();
        if (head.type().equals("stream") && in.get() != 0) {
            return null;
        }
        FeedBytes shown =
                switch (head.type()) {
                    case "list" -> FeedBytes.of(Long.toString(in.getLong() ^ Long.MIN_VALUE));
                    case "stream" ->
                            FeedBytes.of(
                                    Long.toUnsignedString(in.getLong())
                                            + "-"
                                            + Long.toUnsignedString(in.getLong()));
                    case STRING ->
                            FeedBytes.of(Integer.toString(in.getInt() * StringPages.PAGE_BYTES));
                    default -> bytes(name);
                };
        return new FeedChange.Element(shown, value == null ? List.of() : values(value));
    }

    private List<FeedBytes> values(Bytes value) {
        return switch (head.type()) {
            case "zset" -> List.of(FeedBytes.of(score(value.asBuffer().getDouble())));
            case "stream" -> new BytesReader(value).list().stream().map(KeyState::bytes).toList();
            default -> List.of(bytes(value));
        };
    }

    private static String score(double score) {
        if (Double.isInfinite(score)) {
            return score > 0 ? "inf" : "-inf";
        }
        return Double.toString(score).replaceFirst("\\.0$", "");
    }

    /// The change with the elements since the last call.
    ///
    /// @param hasAllPages whether a page of a string that was not collected is one of zeros
    FeedChange take(boolean hasAllPages) {
        List<FeedChange.Part> taken = new ArrayList<>();
        for (Collected part : parts) {
            taken.add(new FeedChange.Part(part.name(), part.id(), part.size(), part.elements()));
            part.elements().clear();
        }
        FeedBytes value = isPaged() ? whole(taken.getFirst(), hasAllPages) : head.value();
        return new FeedChange(
                head.entity(),
                head.database(),
                head.key(),
                head.type(),
                value,
                head.expires(),
                isPaged() && value != null ? withoutElements(taken.getFirst()) : taken);
    }

    private static List<FeedChange.Part> withoutElements(FeedChange.Part part) {
        return List.of(new FeedChange.Part(part.name(), part.id(), part.size(), List.of()));
    }

    /// The string of some pages; null if others may exist.
    private static @Nullable FeedBytes whole(FeedChange.Part pages, boolean hasAllPages) {
        if (!hasAllPages && pages.elements().size() < StringPages.count((int) pages.size())) {
            return null;
        }
        ByteBuffer all = ByteBuffer.allocate((int) pages.size());
        for (FeedChange.Element page : pages.elements()) {
            page.values()
                    .forEach(content ->
                            all.put(
                                    Integer.parseInt(page.name().toString()),
                                    content.toByteArray()));
        }
        return FeedBytes.of(all.array());
    }

    private static FeedBytes bytes(Bytes content) {
        return FeedBytes.of(content.toByteArray());
    }

    private static Bytes from(Bytes all, int start) {
        return Bytes.read(all.asBuffer().position(start), all.length() - start);
    }
}
