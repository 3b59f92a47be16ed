package dev.quorate.admin.http;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import dev.quorate.node.config.IdText;
import java.io.IOException;

/// Reads ids in request bodies: numbers, or texts such as `n3`.
final class IdFields {
    private IdFields() {}

    private static long read(IdText kind, JsonParser in) throws IOException {
        try {
            return kind.parse(in.getText());
        } catch (IllegalArgumentException invalid) {
            throw JsonMappingException.from(in, invalid.getMessage(), invalid);
        }
    }

    static final class NodeField extends JsonDeserializer<Long> {
        @Override
        public Long deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return read(IdText.NODE, in);
        }
    }

    static final class GroupField extends JsonDeserializer<Long> {
        @Override
        public Long deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return read(IdText.GROUP, in);
        }
    }
}
