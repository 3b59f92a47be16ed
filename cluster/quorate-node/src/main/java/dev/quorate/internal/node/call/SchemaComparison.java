package dev.quorate.internal.node.call;

import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.json.JsonSchemas;
import dev.quorate.internal.json.Schema;
import dev.quorate.types.Bytes;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the schema of an entity's type with the stored one (rule V1). It refuses only what
/// loses a stored name or its structure; whether values fit is left to the checks of the data.
/// Pure.
final class SchemaComparison {
    private static final List<String> INTEGERS = List.of("Byte", "Short", "Integer", "Long");

    /// Divides a kind into the use of a message, the structure, and what annotations add to that.
    private static final Pattern FORM =
            Pattern.compile(
                    "(?s)(a (?:read|write) with |)(an object|a map|a list|a set|one of several|).*?"
                            + "((?:, unwrapped|, named in | written as | at position ).*|)");

    private static final Pattern ANY_KIND =
            Pattern.compile(
                    "\\?|a format of the application.*|the type that encloses.*|an Optional.*");

    /// What a comparison depends on, beside the schemas.
    ///
    /// @param activeVersion of the type; no data has the parts of later ones
    /// @param dropped the paths of the fields that the cluster no longer writes
    /// @param isShared whether the cluster has other nodes, which may run the earlier program
    /// @param hasRun whether this program has run in the cluster before (rule V6)
    record Situation(
            EntityType.Changes changes,
            int activeVersion,
            Set<String> dropped,
            boolean isShared,
            boolean hasRun) {}

    private final Situation situation;
    private final List<String> differences = new ArrayList<>();
    private final SortedSet<String> retired = new TreeSet<>();
    private final SortedSet<String> renamed = new TreeSet<>();
    private final Schema merged;

    /// Whether the present part is in the element of a set, or the key of a map.
    private boolean isCompared;

    /// @param stored null if the cluster has none
    SchemaComparison(@Nullable Schema stored, Schema own, Situation situation) {
        this.situation = situation;
        merged = compare("", Objects.requireNonNullElse(stored, Schema.of(own.kind())), own);
    }

    /// The initial value in the former mapping, which stored schemas have, unless that mapping
    /// cannot write it.
    private static Bytes initialOf(EntityType type) {
        Object initial = type.initial().get();
        try {
            return type.value().inLog().encode(initial);
        } catch (EntityException _) {
            return type.value().encode(initial);
        }
    }

    /// The schema of a type in this program.
    static Schema shapeOf(EntityType type) {
        Map<String, Schema> parts = new TreeMap<>();
        parts.put("value", JsonSchemas.of(type.value().codec()));
        if (type.adapted() == null) {
            parts.put("initial", JsonSchemas.ofValue(initialOf(type)));
        }
        type.collections()
                .forEach((name, formats) ->
                        parts.put(
                                "collection " + name,
                                Schema.of(
                                                "a collection",
                                                Map.of(
                                                        "key",
                                                        keyOf(formats.declared().keyType()),
                                                        "element",
                                                        JsonSchemas.of(formats.values().codec())))
                                        .as(Schema.Role.COLLECTION)));
        type.handlers()
                .forEach((name, handler) -> {
                    Schema content = JsonSchemas.of(handler.messages().codec());
                    String kind =
                            (handler.isWrite() ? "a write with " : "a read with ") + content.kind();
                    parts.put(
                            "message " + name,
                            Schema.of(kind, content.parts())
                                    .since(content.since())
                                    .as(Schema.Role.MESSAGE));
                });
        return Schema.of("a type", parts);
    }

    /// The components of a key are stored by position, so they may be renamed, but not swapped.
    private static Schema keyOf(Class<?> type) {
        if (!type.isRecord()) {
            return Schema.of(MethodType.methodType(type).wrap().returnType().getSimpleName());
        }
        Map<String, Schema> parts = new TreeMap<>();
        RecordComponent[] components = type.getRecordComponents();
        for (int i = 0; i < components.length; i++) {
            String position = "component " + (i + 1);
            parts.put(position, keyOf(components[i].getType()));
            parts.put(components[i].getName(), Schema.of(position).as(Schema.Role.FACT));
        }
        return Schema.of("a record of " + components.length + " components", parts);
    }

    /// What this program would misread, each with the way out.
    List<String> differences() {
        return differences;
    }

    /// The paths of the stored fields that this program retires.
    SortedSet<String> retired() {
        return retired;
    }

    /// The stored paths that this program reads by an alias, and writes under another name.
    SortedSet<String> renamed() {
        return renamed;
    }

    /// The schema to store: all names that stored data may have.
    Schema merged() {
        return merged;
    }

    private Schema compare(String path, Schema stored, Schema own) {
        if (!reads(path, stored, own)) {
            differ(
                    path,
                    "was %s, and is %s now".formatted(stored.kind(), own.kind()),
                    "keep it as it was");
            return situation.hasRun() ? stored : own;
        }
        if (own.kind().equals(Schema.UNKNOWN)) {
            return stored;
        }
        // the parts of an enum that becomes a text, for example, mean nothing to that
        if (!structureOf(stored).equals(structureOf(own))) {
            return situation.hasRun() ? stored : own;
        }
        SortedMap<String, Schema> parts = new TreeMap<>(own.parts());
        parts.values().removeIf(part -> part.status() == Schema.Status.RETIRED);
        boolean wasCompared = isCompared;
        isCompared |= own.kind().startsWith("a set") || path.endsWith("[key]");
        parts.forEach((name, part) -> {
            if (!stored.parts().containsKey(name) && part.aliases().isEmpty()) {
                added(join(path, name), part, own);
            }
        });
        stored.parts()
                .forEach((name, part) -> {
                    Schema kept = follow(join(path, name), name, part, own);
                    if (kept != null) {
                        parts.put(name, kept);
                    }
                });
        isCompared = wasCompared;
        return (situation.hasRun() ? stored : own).with(parts);
    }

    /// An earlier program cannot keep a constant or subtype that it lacks, tell elements apart by
    /// an unknown field, or see to which unwrapped object one belongs. So those must wait until all
    /// nodes have them.
    private void added(String path, Schema own, Schema container) {
        boolean isFlattened =
                Stream.concat(Stream.of(container), container.parts().values().stream())
                        .anyMatch(one -> one.kind().contains(", unwrapped"));
        boolean needsAllNodes =
                own.role() == Schema.Role.FIELD
                        ? isFlattened || (isCompared && situation.isShared())
                        : own.role() == Schema.Role.ALTERNATIVE && situation.isShared();
        if (needsAllNodes && own.since() <= situation.activeVersion()) {
            differ(
                    path,
                    "is new, and the earlier program could not keep it",
                    "mark it with @Since(%d)".formatted(situation.activeVersion() + 1));
        }
    }

    private static String structureOf(Schema schema) {
        return schema.kind()
                .replaceFirst("(?s)(, unwrapped| written as | at position ).*", "")
                .replace("a set", "a list");
    }

    /// Whether a kind may read what another one has stored.
    private static boolean reads(String path, Schema stored, Schema own) {
        String before = stored.kind();
        String now = own.kind();
        if (before.equals(now)
                || ANY_KIND.matcher(before).matches()
                || ANY_KIND.matcher(now).matches()) {
            return true;
        }
        // keys and initial values are not read back
        if (path.matches("(?s)collection [^.]*\\.key(\\..*)?")) {
            return INTEGERS.contains(before) && INTEGERS.indexOf(now) > INTEGERS.indexOf(before);
        }
        if (own.role() == Schema.Role.FACT) {
            return before.equals("null") && now.equals("[]");
        }
        return formOf(before).equals(formOf(now))
                || formOf(before).replace("a set", "a list").equals(formOf(now));
    }

    private static String formOf(String kind) {
        Matcher parts = FORM.matcher(kind);
        return parts.matches() ? parts.group(1) + parts.group(2) + parts.group(3) : kind;
    }

    private static String join(String path, String name) {
        return path.isEmpty() || name.startsWith("[") ? path + name : path + "." + name;
    }

    /// @return what stays in the stored schema; null for nothing
    private @Nullable Schema follow(String path, String name, Schema stored, Schema container) {
        Schema own = container.parts().get(name);
        boolean isDropped =
                stored.status() == Schema.Status.RETIRED || situation.dropped().contains(path);
        if (stored.since() > situation.activeVersion()) {
            return own == null && situation.hasRun() ? stored : own;
        }
        if (own == null) {
            return missing(path, name, stored, container, isDropped);
        }
        if (own.status() == Schema.Status.RETIRED) {
            if (!isDropped) {
                retired.add(path);
            }
            return stored;
        }
        if (isDropped && own.status() == Schema.Status.USED) {
            differences.add(
                    path
                            + " was retired, so entities written since then lack it: run the"
                            + " program that has retired it, or give the field a new name");
        }
        return isDropped ? stored : compare(path, stored, own);
    }

    private @Nullable Schema missing(
            String path, String name, Schema stored, Schema container, boolean isDropped) {
        if (container.parts().values().stream().anyMatch(part -> part.aliases().contains(name))) {
            if (situation.isShared() && !isDropped) {
                differ(
                        path,
                        "is renamed, and other nodes do not know its new name",
                        "keep its stored name with @JsonProperty(\"%s\")".formatted(name));
            }
            renamed.add(path);
            return stored;
        }
        String own = name.substring(name.indexOf(' ') + 1);
        boolean isRetired = situation.changes().retired().contains(own);
        String remedy =
                switch (stored.role()) {
                    case FACT, CONTENT -> "";
                    case MESSAGE ->
                            isRetired || stored.kind().startsWith("a read")
                                    ? ""
                                    : "if its class was renamed, add alias(NewClass.class, \"%s\"); if it was removed, add retire(\"%1$s\")"
                                            .formatted(own);
                    case COLLECTION ->
                            isRetired
                                    ? ""
                                    : "keep the name; if it was removed, add retire(\"%s\")"
                                            .formatted(own);
                    case FIELD ->
                            "if it was renamed, keep its stored name with @JsonProperty(\"%s\"); if it was removed, add @JsonIgnoreProperties(\"%1$s\") to its class"
                                    .formatted(name);
                    case ALTERNATIVE ->
                            "keep \"%s\", because stored data may have it".formatted(name);
                };
        if (!remedy.isEmpty()) {
            differ(path, "is missing", remedy);
        }
        boolean isForgotten =
                isAllowed(path) || (remedy.isEmpty() && stored.role() != Schema.Role.COLLECTION);
        return isForgotten && !situation.hasRun() ? null : stored;
    }

    /// An initial value is allowed to change as a whole, too.
    private boolean isAllowed(String path) {
        return situation.changes().allowed().stream()
                .anyMatch(one ->
                        one.equals(path)
                                || (one.startsWith("initial") && path.startsWith(one + ".")));
    }

    private void differ(String path, String what, String remedy) {
        if (!situation.hasRun() && !isAllowed(path)) {
            differences.add(
                    "%s %s: %s (or add allowChange(\"%1$s\") if the change is meant)"
                            .formatted(path, what, remedy));
        }
    }
}
