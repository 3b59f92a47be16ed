package dev.quorate.internal.json;

import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// How a type is stored, without the names of its classes: what a later program must be able to
/// read. Immutable.
///
/// @param kind such as `long` or `an object`
/// @param since the version of the entity's type that has added it
/// @param aliases its former names; they are not stored
/// @param parts by their stored names
public record Schema(
        String kind,
        Role role,
        Status status,
        int since,
        List<String> aliases,
        SortedMap<String, Schema> parts) {

    /// The kind of a part that has not been examined. It agrees with all others.
    public static final String UNKNOWN = "?";

    /// What a part is to its container. Stored schemas contain the ordinals.
    public enum Role {
        /// A type, its value, or the content of a container.
        CONTENT,
        FIELD,
        /// A constant of an enum, or a class of a sealed interface.
        ALTERNATIVE,
        MESSAGE,
        COLLECTION,
        /// A fact that counts only if both programs have it, such as a part of the initial value.
        FACT
    }

    /// The steps in which a field is removed. Stored schemas contain the ordinals.
    public enum Status {
        USED,
        DEPRECATED,
        RETIRED
    }

    /// Content of version 1 with these parts.
    public static Schema of(String kind, Map<String, Schema> parts) {
        return new Schema(kind, Role.CONTENT, Status.USED, 1, List.of(), new TreeMap<>(parts));
    }

    /// Content of version 1 without parts.
    public static Schema of(String kind) {
        return of(kind, Map.of());
    }

    /// The same schema in another role.
    public Schema as(Role next) {
        return new Schema(kind, next, status, since, aliases, parts);
    }

    /// The same schema with other parts.
    public Schema with(SortedMap<String, Schema> next) {
        return new Schema(kind, role, status, since, aliases, next);
    }

    /// The same schema with another status.
    public Schema with(Status next) {
        return new Schema(kind, role, next, since, aliases, parts);
    }

    /// The same schema in another version.
    public Schema since(int version) {
        return new Schema(kind, role, status, version, aliases, parts);
    }

    /// Appends the schema.
    public BytesWriter writeTo(BytesWriter out) {
        out.text(kind)
                .choice(List.of(Role.values()), role)
                .choice(List.of(Status.values()), status)
                .i32(since)
                .i32(parts.size());
        parts.forEach((name, part) -> part.writeTo(out.text(name)));
        return out;
    }

    /// Reads what [#writeTo] wrote, without the facts about code that 0.4.0 has stored.
    public static Schema read(BytesReader in) {
        String kind = in.text();
        Role role = in.choice(List.of(Role.values()));
        Status status = in.choice(List.of(Status.values()));
        int since = in.i32();
        SortedMap<String, Schema> parts = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            parts.put(in.text(), read(in));
        }
        // it has kept the fields without a getter apart
        parts.getOrDefault("\0more", of(""))
                .parts()
                .forEach((name, part) -> {
                    if (part.role() == Role.FIELD) {
                        parts.put(name, part);
                    }
                });
        parts.keySet().removeIf(name -> name.startsWith("\0"));
        return new Schema(kind, role, status, since, List.of(), parts);
    }
}
