package dev.quorate.node.json;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.PrintableText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The stored fields that one call has read and its program does not know, and their way back into
/// what it writes (rule V3). Not thread-safe.
///
/// They follow their object wherever the handler puts it. A new object inherits them if it takes
/// the place of one of its class, outside of lists that have changed.
public final class KeptFields {
    /// The unknown fields of one object.
    private static final class Carrier {
        final Class<?> type;
        final List<ReadBack.Unknown> fields = new ArrayList<>();

        Carrier(Class<?> type) {
            this.type = type;
        }

        /// Null if all are retired, which the program is free to lose.
        @Nullable String firstName() {
            return fields.stream()
                    .filter(one -> !one.isRetired())
                    .map(ReadBack.Unknown::name)
                    .findFirst()
                    .orElse(null);
        }
    }

    /// A value or element as it was last read or written.
    ///
    /// @param carriers by JSON pointer
    private record Row(JsonNode tree, Map<String, Carrier> carriers) {}

    private final Map<Object, Row> rows = new HashMap<>();
    private final Set<Carrier> all = new LinkedHashSet<>();

    /// The objects of these rows that the handler has got, with or without a carrier.
    private final IdentityHashMap<Object, @Nullable Carrier> read = new IdentityHashMap<>();

    /// The classes of other objects that it has written, which may be changed copies.
    private final Set<Class<?>> created = new HashSet<>();

    private @Nullable Carrier sent;

    /// Notes what a row has.
    ///
    /// @param row identifies it by `equals`
    public void read(Object row, ReadBack.Result result) {
        WrittenJson json = result.json;
        if (json == null) {
            return;
        }
        Row known = rows.get(row);
        if (known == null) {
            known = new Row(json.tree(), new LinkedHashMap<>());
            for (ReadBack.Unknown field : result.unknown) {
                Class<?> type =
                        Objects.requireNonNull(json.owners().get(field.pointer())).getClass();
                known.carriers()
                        .computeIfAbsent(field.pointer(), _ -> new Carrier(type))
                        .fields
                        .add(field);
            }
            rows.put(row, known);
            all.addAll(known.carriers().values());
        }
        Map<String, Carrier> carriers = known.carriers();
        json.owners().forEach((pointer, owner) -> read.put(owner, carriers.get(pointer)));
    }

    /// Adds the unknown fields to the encoding of a row.
    ///
    /// @param keepsRetired whether other nodes may still use the fields that this program has
    ///   retired
    public Bytes write(
            Object row, Codec<?> codec, Object value, Bytes encoded, boolean keepsRetired) {
        if (all.isEmpty() || !(codec instanceof JsonCodec<?> format)) {
            return encoded;
        }
        WrittenJson json = WrittenJson.of(format.writer(), value);
        Map<String, Carrier> carriers = place(rows.get(row), json);
        rows.put(row, new Row(json.tree(), carriers));
        JsonNode whole = json.tree().deepCopy();
        carriers.forEach((pointer, carrier) -> {
            for (ReadBack.Unknown field : carrier.fields) {
                if (keepsRetired || !field.isRetired()) {
                    var _ =
                            ((ObjectNode) whole.at(pointer))
                                    .putIfAbsent(field.name(), field.value());
                }
            }
        });
        return whole.equals(json.tree()) ? encoded : WrittenJson.encode(whole);
    }

    private Map<String, Carrier> place(@Nullable Row old, WrittenJson json) {
        Map<String, Carrier> placed = new LinkedHashMap<>();
        json.owners()
                .forEach((pointer, owner) -> {
                    Carrier own = read.get(owner);
                    if (own != null) {
                        placed.put(pointer, own);
                    }
                });
        Set<Carrier> followed = Set.copyOf(placed.values());
        json.owners()
                .forEach((pointer, owner) -> {
                    if (read.containsKey(owner)) {
                        return;
                    }
                    Carrier before = old == null ? null : old.carriers().get(pointer);
                    if (old == null || before == null || followed.contains(before)) {
                        created.add(owner.getClass());
                    } else if (before.type == owner.getClass()
                            && hasSameLists(
                                    old.tree(), json.tree(), JsonPointer.compile(pointer))) {
                        placed.put(pointer, before);
                    } else {
                        created.add(before.type);
                    }
                });
        return placed;
    }

    /// Whether the lists on the way to an object have at most gained elements at their end.
    private static boolean hasSameLists(JsonNode old, JsonNode now, JsonPointer way) {
        if (way.matches()) {
            return true;
        }
        if (old.isArray()) {
            return IntStream.range(0, old.size()).allMatch(i -> old.get(i).equals(now.get(i)));
        }
        String name = way.getMatchingProperty();
        return hasSameLists(old.path(name), now.path(name), way.tail());
    }

    /// Notes a message or task, which has no room for unknown fields.
    public void send(Codec<?> codec, Object content) {
        if (!all.isEmpty() && codec instanceof JsonCodec<?> format) {
            for (Object owner : WrittenJson.of(format.writer(), content).owners().values()) {
                Carrier own = read.get(owner);
                if (own != null && own.firstName() != null) {
                    sent = own;
                } else if (!read.containsKey(owner)) {
                    created.add(owner.getClass());
                }
            }
        }
    }

    /// Notes that the rows which pass a test are removed.
    public void remove(Predicate<Object> isRemoved) {
        rows.keySet().removeIf(isRemoved);
    }

    /// Why the call's writes would lose a field; empty if they do not. An object may go with its
    /// fields, unless a new one may be its changed copy.
    public String whyLost() {
        Set<Carrier> stored = new HashSet<>();
        rows.values().forEach(row -> stored.addAll(row.carriers().values()));
        return Stream.concat(
                        Stream.ofNullable(sent),
                        all.stream()
                                .filter(one -> !stored.contains(one) && created.contains(one.type)))
                .filter(one -> one.firstName() != null)
                .findFirst()
                .map(one ->
                        ("the handler copies or replaces a %s, whose stored field \"%s\" this"
                             + " program lacks and would lose: run the program that has it, or"
                             + " retire it with @JsonIgnoreProperties")
                                .formatted(
                                        one.type.getSimpleName(),
                                        PrintableText.line(
                                                Objects.requireNonNull(one.firstName()))))
                .orElse("");
    }
}
