package dev.quorate.node.call;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityType;
import dev.quorate.node.json.JsonShapes;
import dev.quorate.node.json.Shape;
import dev.quorate.node.json.ShapeFacts;
import dev.quorate.types.Bytes;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the shape of an entity's type with the stored one (ADR 97). Pure.
final class ShapeComparison {
    private static final List<String> INTEGERS = List.of("byte", "short", "int", "long");
    private static final List<String> BOXED_INTEGERS = List.of("Byte", "Short", "Integer", "Long");

    /// What a comparison depends on, beside the shapes.
    ///
    /// @param activeVersion of the type; later parts cannot be stored yet, and may still change
    /// @param isShared whether the cluster has other nodes, which may run the earlier program
    /// @param isRollback whether this program has run in the cluster before
    record Situation(
            EntityType.Changes changes, int activeVersion, boolean isShared, boolean isRollback) {}

    private final Situation situation;
    private final Shape own;
    private final Allowances allowances;
    private final int storedVersion;
    private final List<String> differences = new ArrayList<>();
    private final Shape merged;

    /// Whether the present part is in a message, and whether such values wait in outboxes.
    private boolean isInMessage;

    private boolean waits;

    /// @param stored null if the cluster has none
    ShapeComparison(@Nullable Shape stored, Shape own, Situation situation) {
        this.situation = situation;
        this.own = own;
        storedVersion = stored == null ? 0 : stored.since();
        allowances = new Allowances(situation.changes().allowed(), stored, own);
        merged =
                allowances
                        .recordIn(stored == null ? active(own) : compare("", stored, own))
                        .since(Math.max(storedVersion, situation.activeVersion()));
    }

    /// The initial value in the former mapping, since a shape of 0.3.0 has that. If that mapping
    /// cannot write it, 0.3.0 has not run the program.
    private static Bytes initialOf(EntityType type) {
        Object initial = type.initial().get();
        try {
            return type.value().inLog().encode(initial);
        } catch (EntityException _) {
            return type.value().encode(initial);
        }
    }

    /// The shape of a type in this program.
    static Shape shapeOf(EntityType type) {
        Map<String, Shape> parts = new TreeMap<>();
        parts.put("value", JsonShapes.of(type.value().codec()));
        if (type.adapted() == null) {
            parts.put("initial", JsonShapes.ofValue(initialOf(type)));
        }
        type.collections()
                .forEach((name, formats) ->
                        parts.put(
                                "collection " + name,
                                Shape.of(
                                                "a collection",
                                                Map.of(
                                                        "key",
                                                        keyOf(formats.declared().keyType()),
                                                        "element",
                                                        JsonShapes.of(formats.values().codec())))
                                        .as(Shape.Role.COLLECTION)));
        type.handlers()
                .forEach((name, handler) -> {
                    Shape content = JsonShapes.of(handler.messages().codec());
                    String kind =
                            (handler.isWrite() ? "a write with " : "a read with ") + content.kind();
                    parts.put(
                            "message " + name,
                            Shape.of(kind, content.parts())
                                    .since(content.since())
                                    .as(Shape.Role.MESSAGE));
                });
        return Shape.of("a type", parts);
    }

    /// The components of a key are stored by position, so they may be renamed, but not swapped.
    private static Shape keyOf(Class<?> type) {
        if (!type.isRecord()) {
            return Shape.of(MethodType.methodType(type).wrap().returnType().getSimpleName());
        }
        Map<String, Shape> parts = new TreeMap<>();
        RecordComponent[] components = type.getRecordComponents();
        for (int i = 0; i < components.length; i++) {
            String position = "component " + (i + 1);
            parts.put(position, keyOf(components[i].getType()));
            parts.put(components[i].getName(), Shape.of(position).as(Shape.Role.FACT));
        }
        return Shape.of("a record of " + components.length + " components", parts);
    }

    /// What this program would misread, each with the way out.
    List<String> differences() {
        return differences;
    }

    /// The shape to store, if there are no differences.
    Shape merged() {
        return merged;
    }

    /// In place of a [#merged] shape that is too large: the hashes of the value, collections and
    /// messages.
    Shape hashed() {
        SortedMap<String, Shape> parts = new TreeMap<>(merged.parts());
        parts.replaceAll((name, part) ->
                !own.parts().containsKey(name) || part.role() == Shape.Role.FACT
                        ? part
                        : ShapeFacts.with(
                                Shape.of(Shape.UNKNOWN).as(part.role()).since(part.since()),
                                ShapeFacts.HASH,
                                ShapeFacts.hashOf(Objects.requireNonNull(own.parts().get(name)))));
        return merged.with(parts);
    }

    /// A shape without the parts that no stored data can have.
    private Shape active(Shape own) {
        SortedMap<String, Shape> parts = new TreeMap<>();
        own.parts()
                .forEach((name, part) -> {
                    if (isActive(part)) {
                        parts.put(name, active(part));
                    }
                });
        putPending(own, parts, Set.of());
        return own.with(parts);
    }

    /// @param stored the names of the fields that the stored shape has
    private void putPending(Shape own, SortedMap<String, Shape> parts, Set<String> stored) {
        ShapeFacts.partsOf(own)
                .forEach((name, part) -> {
                    if (part.role() == Shape.Role.FIELD
                            && part.since() > situation.activeVersion()
                            && !stored.contains(name)) {
                        parts.put(ShapeFacts.PENDING + name, FactComparison.pending(part));
                    }
                });
    }

    private boolean isActive(Shape part) {
        return part.since() <= situation.activeVersion() && part.status() != Shape.Status.RETIRED;
    }

    private Shape compare(String path, Shape stored, Shape own) {
        if (allowances.admit(path) || allowances.admitGenerated(path, stored, own)) {
            return active(own);
        }
        if (stored.kind().equals(Shape.UNKNOWN) || own.kind().equals(Shape.UNKNOWN)) {
            return compareHashes(path, stored, own);
        }
        // after a rollback, a number that does not fit fails its calls
        if (situation.isRollback() && widens(own.kind(), stored.kind())) {
            return stored;
        }
        if (!own.kind().equals(stored.kind()) && !widens(stored.kind(), own.kind())) {
            differ(
                    path,
                    "was %s, and is %s now".formatted(stored.kind(), own.kind()),
                    own.role() == Shape.Role.FIELD
                            ? "keep it, and add another field with @Since"
                            : "keep it as it was");
            return stored;
        }
        boolean wasInMessage = isInMessage;
        boolean waited = waits;
        isInMessage |= own.role() == Shape.Role.MESSAGE;
        waits |= stored.parts().containsKey(ShapeFacts.WAITS);
        FactComparison facts = new FactComparison(stored, own);
        facts.check((what, remedy) -> differ(path, what, remedy));
        if (isStored()) {
            facts.checkCode((what, remedy) -> differ(path, what, remedy));
        }
        SortedMap<String, Shape> parts = facts.merged(this::isActive);
        SortedMap<String, Shape> more = new TreeMap<>();
        // a part stays where the stored shapes of 0.3.0 have it
        compareParts(path, facts)
                .forEach((name, part) ->
                        (own.parts().containsKey(name)
                                                || (stored.parts().containsKey(name)
                                                        && !ShapeFacts.moreOf(own)
                                                                .containsKey(name))
                                        ? parts
                                        : more)
                                .put(name, part));
        putPending(own, parts, ShapeFacts.partsOf(stored).keySet());
        ShapeFacts.putMore(parts, more);
        isInMessage = wasInMessage;
        waits = waited;
        return own.with(parts);
    }

    /// Of a part beyond the limits of a shape, only an equal one is known to be safe.
    private Shape compareHashes(String path, Shape stored, Shape own) {
        String before = ShapeFacts.in(stored, ShapeFacts.HASH);
        String now = ShapeFacts.in(own, ShapeFacts.HASH);
        boolean wasExamined = before != null || stored.parts().containsKey(ShapeFacts.FORMAT);
        if (wasExamined
                && (before == null || !before.equals(now == null ? ShapeFacts.hashOf(own) : now))) {
            differ(
                    path,
                    "has changed, and is too large or too deep for a comparison",
                    "keep it as it was");
        }
        return stored.kind().equals(Shape.UNKNOWN) ? active(own) : stored;
    }

    private SortedMap<String, Shape> compareParts(String path, FactComparison both) {
        SortedMap<String, Shape> ownParts = ShapeFacts.partsOf(both.own());
        SortedMap<String, Shape> parts = new TreeMap<>();
        Set<String> matched = new HashSet<>();
        ShapeFacts.partsOf(both.stored())
                .forEach((name, part) -> {
                    String ownName = nameIn(ownParts, name);
                    Shape next = ownParts.get(ownName);
                    matched.add(ownName);
                    if (!ownName.equals(name)
                            && part.role() != Shape.Role.MESSAGE
                            && situation.isShared()) {
                        differ(
                                join(path, name),
                                "is renamed, and other nodes do not know its new name",
                                "keep its stored name with @JsonProperty(\"%s\")".formatted(name));
                    }
                    Shape kept =
                            next == null
                                    ? missing(join(path, name), part)
                                    : follow(join(path, name), part, next);
                    if (kept != null) {
                        parts.put(ownName, kept);
                    }
                });
        ownParts.forEach((name, part) -> {
            if (matched.contains(name)) {
                return;
            }
            Shape pending = both.stored().parts().get(ShapeFacts.PENDING + name);
            if (pending != null) {
                comparePending(join(path, name), new FactComparison(pending, part));
            } else if (both.areStored() && isStored()) {
                requireDefault(join(path, name), part);
            }
            // the same program has these parts under 0.3.0, whose shapes lack them
            if (isActive(part)
                    && (both.areStored() || !ShapeFacts.moreOf(both.own()).containsKey(name))) {
                added(join(path, name), part);
            }
            if (isActive(part)) {
                parts.put(
                        name,
                        part.role() == Shape.Role.FIELD
                                ? ShapeFacts.with(active(part), ShapeFacts.OMITTED, "")
                                : active(part));
            }
        });
        return parts;
    }

    /// Whether values of the present part outlive a call.
    private boolean isStored() {
        return !isInMessage || waits;
    }

    /// A constructor may derive the value of an absent field, which shows as its conversion.
    private void comparePending(String path, FactComparison both) {
        int known = differences.size();
        both.checkDefault((what, remedy) -> differ(path, what, remedy));
        if (differences.size() == known && isStored()) {
            both.checkCode((what, remedy) -> differ(path, what, remedy));
        }
    }

    private void requireDefault(String path, Shape added) {
        String value = Objects.requireNonNullElse(ShapeFacts.in(added, ShapeFacts.DEFAULT), "");
        if (value.equals(ShapeFacts.REFUSED)) {
            differ(
                    path,
                    "is new, and its class refuses the stored data, which lacks it",
                    "give it a default, or accept null");
        } else if (value.endsWith(ShapeFacts.VARIES)
                || String.valueOf(ShapeFacts.in(added, ShapeFacts.DEFAULT_CODE))
                        .endsWith(ShapeFacts.VARIES)) {
            differ(
                    path,
                    "is new, and stored data would get another default at each read",
                    "make its default a constant, or null");
        }
    }

    private static boolean widens(String stored, String own) {
        return Stream.of(INTEGERS, BOXED_INTEGERS)
                .anyMatch(kinds ->
                        kinds.contains(stored) && kinds.indexOf(own) > kinds.indexOf(stored));
    }

    /// The name of the part that reads what was stored under a name.
    private static String nameIn(Map<String, Shape> own, String stored) {
        return own.containsKey(stored)
                ? stored
                : own.entrySet().stream()
                        .filter(part -> part.getValue().aliases().contains(stored))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(stored);
    }

    private static String join(String path, String name) {
        return path.isEmpty() || name.startsWith("[") || name.startsWith("(")
                ? path + name
                : path + "." + name;
    }

    /// A field is deprecated before it is retired, so that no node still relies on it.
    private Shape follow(String path, Shape stored, Shape own) {
        if (own.status() == Shape.Status.RETIRED) {
            if (stored.status() == Shape.Status.USED && situation.isShared()) {
                differ(
                        path,
                        "is dropped while other nodes may still read it",
                        "first deploy a program that marks it @Deprecated and does not rely on it");
            }
            if (stored.status() != Shape.Status.RETIRED
                    && FactComparison.isCompared(stored)
                    && isStored()) {
                differ(path, "is dropped from equals, " + FactComparison.MERGES, "keep the field");
            }
            return stored.with(Shape.Status.RETIRED);
        }
        if (stored.status() == Shape.Status.RETIRED && !allowances.admit(path)) {
            if (own.status() == Shape.Status.USED) {
                differ(
                        path,
                        "was retired, so entities written since then lack it",
                        "run the program that has retired it, or give the field a new name");
            }
            return stored;
        }
        return compare(path, stored, own);
    }

    /// @return what stays in the stored shape; null for nothing
    private @Nullable Shape missing(String path, Shape stored) {
        if (allowances.admit(path)) {
            return null;
        }
        // an older program fails the tasks that use a later field, and so misreads none
        if (situation.isRollback() && stored.since() > situation.activeVersion()) {
            return stored;
        }
        String name =
                path.substring(Math.max(path.lastIndexOf('.'), path.indexOf(' ')) + 1)
                        .replaceFirst("(.*\\()?(.*)\\)$", "$2");
        boolean isGivenUp =
                situation.isRollback()
                        || situation
                                .changes()
                                .retired()
                                .contains(path.substring(path.indexOf(' ') + 1));
        String remedy =
                switch (stored.role()) {
                    case FACT -> "";
                    case MESSAGE ->
                            isGivenUp
                                    ? ""
                                    : "if its class was renamed, add alias(NewClass.class, \"%s\");"
                                            + " if it was removed, add retire(\"%1$s\")";
                    case COLLECTION ->
                            isGivenUp ? "" : "keep the name; if it was removed, add retire(\"%s\")";
                    case FIELD ->
                            "if it was renamed, keep its stored name with @JsonProperty(\"%s\"); to"
                                    + " remove it, mark it @Deprecated in one deployment, and add"
                                    + " @JsonIgnoreProperties(\"%1$s\") to its class in the next";
                    case ALTERNATIVE, CONTENT -> "keep \"%s\", because stored data may have it";
                };
        if (!remedy.isEmpty()) {
            differ(path, "is missing", remedy.formatted(name));
        }
        return stored.role() == Shape.Role.MESSAGE || stored.role() == Shape.Role.FACT
                ? null
                : stored;
    }

    /// An addition needs a new version, so that it is not stored before all nodes can read it.
    private void added(String path, Shape own) {
        boolean isData = own.role() == Shape.Role.FIELD || own.role() == Shape.Role.ALTERNATIVE;
        String remedy =
                "mark it with @Since(%d)"
                        .formatted(Math.max(storedVersion, situation.activeVersion()) + 1);
        if (waits && own.role() == Shape.Role.FIELD && own.since() <= storedVersion) {
            differ(
                    path,
                    "is new, and would be null or 0 in those that wait in outboxes",
                    "let the handler expect that, and " + remedy);
        } else if (isData && situation.isShared() && own.since() <= storedVersion) {
            differ(path, "is new, and other nodes may not know it", remedy);
        }
    }

    private void differ(String path, String what, String remedy) {
        if (!allowances.admit(path)) {
            differences.add(
                    "%s %s: %s (%s)".formatted(path, what, remedy, allowances.offerFor(path)));
        }
    }
}
