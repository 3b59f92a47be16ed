package dev.quorate.internal.json;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// Checks the names of fields that an operator has written, against the [Schema] of a type.
public final class SchemaFields {
    private static final Schema ANYTHING = Schema.of(Schema.UNKNOWN);
    private static final String CONTENT = "[]";

    private SchemaFields() {}

    /// The names of the fields on the top level.
    public static List<String> namesIn(Schema schema) {
        return List.copyOf(fieldsOf(schema).keySet());
    }

    /// Checks a path of nested fields.
    ///
    /// @throws IllegalArgumentException if there is no such field
    public static void require(Schema schema, List<String> path) {
        Schema at = schema;
        for (int depth = 1; depth <= path.size(); depth++) {
            at = field(at, path.get(depth - 1), String.join(".", path.subList(0, depth)));
        }
    }

    /// Checks all members of the objects in some JSON.
    ///
    /// @throws IllegalArgumentException if one of them is no field
    public static void require(Schema schema, JsonNode json) {
        require(schema, json, "");
    }

    private static void require(Schema schema, JsonNode json, String prefix) {
        if (json.isArray()) {
            json.forEach(element -> require(schema, element, prefix));
        }
        for (Map.Entry<String, JsonNode> member : json.properties()) {
            String path = prefix + member.getKey();
            require(field(schema, member.getKey(), path), member.getValue(), path + ".");
        }
    }

    private static Schema field(Schema owner, String name, String path) {
        Schema content = owner.parts().get(CONTENT);
        if (content != null) {
            return owner.parts().containsKey("[key]") ? content : field(content, name, path);
        }
        SortedMap<String, Schema> fields = fieldsOf(owner);
        Schema found = fields.get(name);
        if (found == null && !(fields.isEmpty() && JsonSchemas.isOpaque(owner))) {
            throw new IllegalArgumentException(
                    "there is no field \"%s\"%s"
                            .formatted(path, fields.isEmpty() ? "" : ", only " + fields.keySet()));
        }
        return found == null ? ANYTHING : found;
    }

    /// With those of all classes of a sealed type, and those that are unwrapped into it.
    private static SortedMap<String, Schema> fieldsOf(Schema owner) {
        SortedMap<String, Schema> fields = new TreeMap<>();
        owner.parts()
                .forEach((name, part) -> {
                    if (part.role() == Schema.Role.ALTERNATIVE || JsonSchemas.isUnwrapped(part)) {
                        fieldsOf(part)
                                .forEach((inner, own) ->
                                        fields.merge(
                                                inner,
                                                own,
                                                (one, other) ->
                                                        one.equals(other) ? one : ANYTHING));
                    } else if (part.role() == Schema.Role.FIELD) {
                        fields.put(name, part);
                    }
                });
        JsonSchemas.tagOf(owner).ifPresent(tag -> fields.put(tag, Schema.of("String")));
        return fields;
    }
}
