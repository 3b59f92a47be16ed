package dev.quorate.node.call;

import dev.quorate.entity.EntityType;
import dev.quorate.node.json.JsonShapes;
import dev.quorate.node.json.Shape;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
    private final int storedVersion;
    private final List<String> differences = new ArrayList<>();
    private final Shape merged;

    /// @param stored null if the cluster has none
    ShapeComparison(@Nullable Shape stored, Shape own, Situation situation) {
        this.situation = situation;
        storedVersion = stored == null ? 0 : stored.since();
        merged =
                (stored == null ? active(own) : compare("", stored, own))
                        .since(Math.max(storedVersion, situation.activeVersion()));
    }

    /// The shape of a type in this program.
    static Shape shapeOf(EntityType type) {
        Map<String, Shape> parts = new TreeMap<>();
        parts.put("value", JsonShapes.of(type.value().codec()));
        if (type.adapted() == null) {
            parts.put("initial", JsonShapes.ofValue(type.value().encode(type.initial().get())));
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

    /// A shape without the parts that no stored data can have.
    private Shape active(Shape own) {
        SortedMap<String, Shape> parts = new TreeMap<>();
        own.parts()
                .forEach((name, part) -> {
                    if (isActive(part)) {
                        parts.put(name, active(part));
                    }
                });
        return own.with(parts);
    }

    private boolean isActive(Shape part) {
        return part.since() <= situation.activeVersion() && part.status() != Shape.Status.RETIRED;
    }

    private Shape compare(String path, Shape stored, Shape own) {
        if (situation.changes().allowed().contains(path) || stored.kind().equals(Shape.UNKNOWN)) {
            return active(own);
        }
        // after a rollback, a number that does not fit fails its calls
        if (own.kind().equals(Shape.UNKNOWN)
                || (situation.isRollback() && widens(own.kind(), stored.kind()))) {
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
        SortedMap<String, Shape> parts = new TreeMap<>();
        Set<String> matched = new HashSet<>();
        stored.parts()
                .forEach((name, part) -> {
                    String ownName = nameIn(own, name);
                    Shape next = own.parts().get(ownName);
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
        own.parts()
                .forEach((name, part) -> {
                    if (!matched.contains(name) && isActive(part)) {
                        added(join(path, name), part);
                        parts.put(name, active(part));
                    }
                });
        return own.with(parts);
    }

    private static boolean widens(String stored, String own) {
        return Stream.of(INTEGERS, BOXED_INTEGERS)
                .anyMatch(kinds ->
                        kinds.contains(stored) && kinds.indexOf(own) > kinds.indexOf(stored));
    }

    /// The name of the part that reads what was stored under a name.
    private static String nameIn(Shape own, String stored) {
        return own.parts().containsKey(stored)
                ? stored
                : own.parts().entrySet().stream()
                        .filter(part -> part.getValue().aliases().contains(stored))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(stored);
    }

    private static String join(String path, String name) {
        return path.isEmpty() || name.startsWith("[") ? path + name : path + "." + name;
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
            return stored.with(Shape.Status.RETIRED);
        }
        if (stored.status() == Shape.Status.RETIRED
                && !situation.changes().allowed().contains(path)) {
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
        if (situation.changes().allowed().contains(path)) {
            return null;
        }
        String name = path.substring(Math.max(path.lastIndexOf('.'), path.indexOf(' ')) + 1);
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
        if (isData && situation.isShared() && own.since() <= storedVersion) {
            differ(
                    path,
                    "is new, and other nodes may not know it",
                    "mark it with @Since(%d)".formatted(situation.activeVersion() + 1));
        }
    }

    private void differ(String path, String what, String remedy) {
        if (!situation.changes().allowed().contains(path)) {
            differences.add(
                    "%s %s: %s (or add allowChange(\"%1$s\") if the change is safe)"
                            .formatted(path, what, remedy));
        }
    }
}
