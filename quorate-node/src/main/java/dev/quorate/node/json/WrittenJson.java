package dev.quorate.node.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The JSON of a value, and the Java objects from which its objects and arrays were written.
///
/// @param owners by JSON pointer; a serializer of the application may name none
record WrittenJson(JsonNode tree, Map<String, Object> owners) {
    private static final ObjectMapper TREES =
            new ObjectMapper(
                    JsonFactory.builder()
                            .streamReadConstraints(
                                    StreamReadConstraints.builder()
                                            .maxStringLength(Integer.MAX_VALUE)
                                            .maxNameLength(Integer.MAX_VALUE)
                                            .maxNumberLength(Integer.MAX_VALUE)
                                            .build())
                            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                            .build());

    static WrittenJson of(ObjectWriter writer, @Nullable Object value) {
        Map<String, Object> owners = new LinkedHashMap<>();
        StringWriter text = new StringWriter();
        try (JsonGenerator out = new OwnerRecorder(writer.createGenerator(text), owners)) {
            writer.writeValue(out, value);
        } catch (IOException failure) {
            throw new IllegalArgumentException(
                    "cannot be written as JSON: " + JsonCodec.cause(failure), failure);
        }
        return new WrittenJson(parse(text.toString()), owners);
    }

    /// Numbers keep their text, so that they are written back exactly; see [#numberOf].
    ///
    /// @throws IllegalArgumentException if the text is no JSON
    static JsonNode parse(String json) {
        try (JsonParser in = TREES.createParser(json)) {
            return read(in, in.nextToken());
        } catch (IOException failure) {
            throw new IllegalArgumentException(
                    "cannot be read as JSON: " + JsonCodec.cause(failure), failure);
        }
    }

    private static JsonNode read(JsonParser in, JsonToken first) throws IOException {
        if (first == JsonToken.START_OBJECT) {
            ObjectNode object = TREES.createObjectNode();
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                object.set(name, read(in, in.nextToken()));
            }
            return object;
        }
        if (first == JsonToken.START_ARRAY) {
            ArrayNode array = TREES.createArrayNode();
            for (JsonToken next = in.nextToken();
                    next != JsonToken.END_ARRAY;
                    next = in.nextToken()) {
                array.add(read(in, next));
            }
            return array;
        }
        return first.isNumeric()
                ? TREES.getNodeFactory().rawValueNode(new RawValue(in.getText()))
                : TREES.readTree(in);
    }

    /// Null unless the node is a number from [#parse].
    static @Nullable BigDecimal numberOf(JsonNode node) {
        return node instanceof POJONode number && number.getPojo() instanceof RawValue text
                ? new BigDecimal(text.rawValue().toString())
                : null;
    }

    static Bytes encode(JsonNode tree) {
        try {
            return Bytes.wrap(TREES.writeValueAsBytes(tree));
        } catch (JsonProcessingException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /// The pointer to a field of an object.
    static String pointerTo(String object, String field) {
        return object + "/" + field.replace("~", "~0").replace("/", "~1");
    }

    private static final class OwnerRecorder extends JsonGeneratorDelegate {
        private final Map<String, Object> owners;

        OwnerRecorder(JsonGenerator target, Map<String, Object> owners) {
            super(target, /* delegateCopyMethods= */ false);
            this.owners = owners;
        }

        @Override
        public void writeEndObject() throws IOException {
            recordOwner();
            super.writeEndObject();
        }

        @Override
        public void writeEndArray() throws IOException {
            recordOwner();
            super.writeEndArray();
        }

        private void recordOwner() {
            JsonStreamContext ended = getOutputContext();
            if (ended.getCurrentValue() != null) {
                owners.put(ended.getParent().pathAsPointer().toString(), ended.getCurrentValue());
            }
        }
    }
}
