package dev.quorate.internal.admin.http;

import dev.quorate.internal.node.config.IdText;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;

/// Reads ids in request bodies: numbers, or texts such as `n3`.
final class IdFields {
    private IdFields() {}

    private static long read(IdText kind, JsonParser in) {
        try {
            return kind.parse(in.getString());
        } catch (IllegalArgumentException invalid) {
            throw DatabindException.from(in, invalid.getMessage(), invalid);
        }
    }

    static final class NodeField extends ValueDeserializer<Long> {
        @Override
        public Long deserialize(JsonParser in, DeserializationContext context) {
            return read(IdText.NODE, in);
        }
    }

    static final class GroupField extends ValueDeserializer<Long> {
        @Override
        public Long deserialize(JsonParser in, DeserializationContext context) {
            return read(IdText.GROUP, in);
        }
    }
}
