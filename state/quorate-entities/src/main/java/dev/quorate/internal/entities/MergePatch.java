package dev.quorate.internal.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.ExactJson;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.PatchResult;
import dev.quorate.internal.entity.wire.PatchResult.Status;
import dev.quorate.internal.json.ReadBack;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// A JSON Merge Patch (RFC 7396) on the stored value of one entity (rule V10). The old value is
/// never decoded, so it may be invalid.
///
/// @param next the value to store, if the status is [Status#PATCHED]
record MergePatch(PatchResult result, Bytes next) {
    private static final int SHOWN_LENGTH_MAX = 200;

    /// The stored value, as handlers see it; only for an entity that exists.
    static Bytes valueOf(EntityType type, EntityHead head) {
        return Objects.requireNonNullElseGet(
                head.value(), () -> type.value().encode(type.initial().get()));
    }

    /// Applies a request to a copy of the value, and checks the result.
    static MergePatch of(Handlers handlers, EntityRequest.Patch request, EntityHead head) {
        if (head.isAbsent()) {
            return ended(Status.MISSING, "", List.of());
        }
        EntityType type = handlers.type(request.type());
        Bytes stored = valueOf(type, head);
        String revision = PatchResult.revisionOf(stored);
        JsonNode old = ExactJson.ofStored(stored);
        JsonNode merged = merged(old.deepCopy(), ExactJson.parse(request.patch()));
        List<String> differences = new ArrayList<>();
        compare("", old, merged, differences);
        if (differences.isEmpty()) {
            return ended(Status.UNCHANGED, revision, differences);
        }
        if (!request.revision().isEmpty() && !request.revision().equals(revision)) {
            return ended(Status.CONFLICT, revision, List.of());
        }
        Bytes next = ExactJson.write(merged);
        String fault =
                old.isBinary()
                        ? "the stored value is no JSON"
                        : faultOf(handlers, type, old, merged, next, stored);
        return fault.isEmpty()
                ? new MergePatch(new PatchResult(Status.PATCHED, revision, differences), next)
                : ended(Status.INVALID, revision, List.of(Handlers.shortened(fault)));
    }

    private static MergePatch ended(Status status, String revision, List<String> details) {
        return new MergePatch(new PatchResult(status, revision, details), Bytes.EMPTY);
    }

    private static JsonNode merged(JsonNode target, JsonNode patch) {
        if (!(patch instanceof ObjectNode members)) {
            return patch;
        }
        ObjectNode result = target instanceof ObjectNode own ? own : members.objectNode();
        members.forEachEntry((name, value) -> {
            if (value.isNull()) {
                result.remove(name);
            } else {
                result.set(name, merged(result.path(name), value));
            }
        });
        return result;
    }

    private static void compare(String path, JsonNode old, JsonNode next, List<String> found) {
        if (old.isObject() && next.isObject()) {
            Set<String> names = new LinkedHashSet<>(old.propertyNames());
            names.addAll(next.propertyNames());
            for (String name : names) {
                compare(
                        path.isEmpty() ? name : path + "." + name,
                        old.path(name),
                        next.path(name),
                        found);
            }
        } else if (!textOf(old).equals(textOf(next))) {
            found.add(
                    "%s: %s -> %s"
                            .formatted(path.isEmpty() ? "value" : path, shown(old), shown(next)));
        }
    }

    private static String textOf(JsonNode value) {
        return value.isMissingNode() ? "null" : value.toString();
    }

    private static String shown(JsonNode value) {
        String text = textOf(value);
        return text.codePointCount(0, text.length()) > SHOWN_LENGTH_MAX
                ? text.substring(0, text.offsetByCodePoints(0, SHOWN_LENGTH_MAX)) + "…"
                : text;
    }

    /// Empty unless the patch leaves out a field of a primitive type, which would be read as 0 or
    /// false. A field that the old object has lacked, too, does not count.
    private static String zeroed(String path, JsonNode old, JsonNode merged, JsonNode read) {
        if (merged.isMissingNode() || merged.isNull()) {
            return read.isNumber() || read.isBoolean()
                    ? "%s cannot be null or missing, and would be read as %s".formatted(path, read)
                    : "";
        }
        Stream<String> faults =
                merged.isArray()
                        ? IntStream.range(0, merged.size())
                                .filter(i ->
                                        read.path(i)
                                                .propertyNames()
                                                .containsAll(merged.get(i).propertyNames()))
                                .mapToObj(i ->
                                        zeroed(
                                                path + "." + i,
                                                old.path(i),
                                                merged.get(i),
                                                read.path(i)))
                        : read.propertyNames().stream()
                                .filter(name ->
                                        !old.isObject()
                                                || !old.path(name).equals(merged.path(name)))
                                .map(name ->
                                        zeroed(
                                                path + "." + name,
                                                old.path(name),
                                                merged.path(name),
                                                read.path(name)));
        return faults.filter(fault -> !fault.isEmpty()).findFirst().orElse("");
    }

    /// Empty if a handler could have stored the value.
    private static String faultOf(
            Handlers handlers,
            EntityType type,
            JsonNode old,
            JsonNode merged,
            Bytes next,
            Bytes stored) {
        try {
            @Nullable Object value = type.read("", next).<@Nullable Object>value();
            if (value == null) {
                return "a value cannot be null";
            }
            JsonNode read = ExactJson.ofStored(type.value().encodeVerified(value));
            handlers.tables().requireFit(type.name(), "", null, value, () -> stored);
            return zeroed("value", old, merged, read);
        } catch (UnknownCommand | EntityException invalid) {
            return invalid.getCause() instanceof ReadBack.Altered altered
                    ? "its classes would store something else at " + altered.path
                    : String.valueOf(invalid.getMessage());
        }
    }
}
