package dev.quorate.internal.json;

import dev.quorate.internal.types.PrintableText;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The stored fields that one call has met and its program does not know, and their way back into
/// what it writes (rule V3). Not thread-safe.
///
/// They follow their Java object, and stay in their place if a new object of its class takes that,
/// as a column does in an `UPDATE`. A call is rejected if a new object could be the changed copy of
/// another one.
public final class KeptFields {
    /// The unknown fields of one object.
    ///
    /// @param row in which it was stored
    /// @param pointer to it in that row
    private record Carrier(
            Object row, String pointer, Class<?> type, List<ReadBack.Unknown> fields) {}

    /// A value or element as it was last read or written.
    ///
    /// @param carriers by JSON pointer
    private record Row(JsonNode tree, Map<String, Carrier> carriers) {}

    private final Map<Object, Row> rows = new HashMap<>();
    private final List<Carrier> all = new ArrayList<>();

    /// The objects of these rows that the handler has got, with or without a carrier.
    private final IdentityHashMap<Object, @Nullable Carrier> read = new IdentityHashMap<>();

    /// The classes of other objects that it has written, except in the place of a carrier.
    private final Set<Class<?>> created = new HashSet<>();

    /// By class, the one whose place a changed object has taken.
    private final Map<Class<?>, Carrier> replaced = new HashMap<>();

    private @Nullable Carrier lost;

    /// Notes what a row has.
    ///
    /// @param row identifies it by `equals`
    /// @param keepsRetired whether the fields that this program has retired are still needed
    public void read(Object row, ReadBack.Result result, boolean keepsRetired) {
        WrittenJson json = Objects.requireNonNull(result.json);
        Map<String, Carrier> carriers =
                rows.computeIfAbsent(
                                row,
                                _ -> new Row(json.tree(), carriersOf(row, result, keepsRetired)))
                        .carriers();
        json.owners().forEach((pointer, owner) -> read.put(owner, carriers.get(pointer)));
    }

    private Map<String, Carrier> carriersOf(
            Object row, ReadBack.Result result, boolean keepsRetired) {
        Map<String, Object> owners = Objects.requireNonNull(result.json).owners();
        Map<String, Carrier> carriers = new LinkedHashMap<>();
        for (ReadBack.Unknown field : result.unknown) {
            if (keepsRetired || !field.isRetired()) {
                Class<?> type = Objects.requireNonNull(owners.get(field.pointer())).getClass();
                carriers.computeIfAbsent(
                                field.pointer(),
                                pointer -> new Carrier(row, pointer, type, new ArrayList<>()))
                        .fields()
                        .add(field);
            }
        }
        all.addAll(carriers.values());
        return carriers;
    }

    /// Adds the unknown fields to the encoding of a row.
    public Bytes write(Object row, Codec<?> codec, Object value, Bytes encoded) {
        if (all.isEmpty() || !(codec instanceof JsonCodec<?> format)) {
            return encoded;
        }
        WrittenJson json = WrittenJson.of(format.writer(), value);
        Row old = rows.get(row);
        Map<String, Carrier> carriers = new LinkedHashMap<>();
        json.owners()
                .forEach((pointer, owner) -> {
                    Carrier own =
                            read.containsKey(owner)
                                    ? read.get(owner)
                                    : inherit(old, json.tree(), pointer, owner.getClass());
                    if (own != null) {
                        carriers.put(pointer, own);
                    }
                });
        rows.put(row, new Row(json.tree(), carriers));
        JsonNode whole = json.tree().deepCopy();
        carriers.forEach((pointer, carrier) -> {
            for (ReadBack.Unknown field : carrier.fields()) {
                var _ = ((ObjectNode) whole.at(pointer)).putIfAbsent(field.name(), field.value());
            }
        });
        return carriers.isEmpty() ? encoded : WrittenJson.encode(whole);
    }

    /// The carrier whose place a new object takes; null for none.
    private @Nullable Carrier inherit(
            @Nullable Row old, JsonNode now, String pointer, Class<?> type) {
        Carrier before = old == null ? null : old.carriers().get(pointer);
        if (old == null || before == null) {
            created.add(type);
            return null;
        }
        if (before.type() != type || !hasSameLists(old.tree(), now, JsonPointer.compile(pointer))) {
            created.add(before.type());
            return null;
        }
        if (!old.tree().at(pointer).equals(now.at(pointer))) {
            Carrier other = replaced.put(type, before);
            lost = other == null || other.equals(before) ? lost : before; // they may have swapped
        }
        return before;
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
        for (Object owner : ownersIn(codec, content)) {
            Carrier own = read.get(owner);
            lost = own == null ? lost : own;
            if (!read.containsKey(owner)) {
                created.add(owner.getClass());
            }
        }
    }

    /// Whether a changed object of a class has taken the place of one with a carrier.
    public boolean hasReplaced(Class<?> type) {
        return replaced.containsKey(type);
    }

    /// The Java objects of which a value consists.
    public static Collection<Object> ownersIn(Codec<?> codec, @Nullable Object content) {
        return codec instanceof JsonCodec<?> format
                ? WrittenJson.of(format.writer(), content).owners().values()
                : List.of();
    }

    /// Notes that the rows which pass a test are removed.
    public void remove(Predicate<Object> isRemoved) {
        rows.keySet().removeIf(isRemoved);
    }

    /// Whether a new object may be the copy of one that has gone, or was replaced.
    private boolean mayBeCopied(Carrier carrier) {
        Row row = rows.get(carrier.row());
        Carrier former = replaced.get(carrier.type());
        return (row != null && carrier.equals(row.carriers().get(carrier.pointer())))
                ? (carrier.equals(former) && created.contains(carrier.type()))
                : (former != null || created.contains(carrier.type()));
    }

    /// Why the call's writes may lose a field, or give it to another object; empty if they do not.
    public String whyLost() {
        return Stream.concat(Stream.ofNullable(lost), all.stream().filter(this::mayBeCopied))
                .findFirst()
                .map(one -> whyLost(one.type(), one.fields().getFirst().name()))
                .orElse("");
    }

    /// The sentence for a write that may lose a field of a class.
    public static String whyLost(Class<?> type, String field) {
        return ("the write copies or replaces a %s, whose stored field \"%s\" this program lacks"
                        + " and may lose: run the program that has it, or complete a rollout that"
                        + " retires it with @JsonIgnoreProperties")
                .formatted(type.getSimpleName(), PrintableText.line(field));
    }
}
