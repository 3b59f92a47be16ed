package dev.quorate.internal.json;

import dev.quorate.internal.mapping.JsonMapping;
import dev.quorate.types.Bytes;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.util.RawValue;

/// The JSON of a value, and the Java objects from which its objects and arrays were written.
///
/// @param owners by JSON pointer; a serializer of the application may name none
record WrittenJson(JsonNode tree, Map<String, Object> owners) {
    private static final ObjectMapper TREES =
            JsonMapper.builder(
                            JsonMapping.factory(
                                            StreamReadConstraints.builder()
                                                    .maxStringLength(Integer.MAX_VALUE)
                                                    .maxNameLength(Integer.MAX_VALUE)
                                                    .maxNumberLength(Integer.MAX_VALUE))
                                    .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                                    .build())
                    .configureForJackson2()
                    .build();

    static WrittenJson of(ObjectWriter writer, @Nullable Object value) {
        Map<String, Object> owners = new LinkedHashMap<>();
        StringWriter text = new StringWriter();
        try (JsonGenerator out = new OwnerRecorder(writer.createGenerator(text), owners)) {
            writer.writeValue(out, value);
        } catch (JacksonException failure) {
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
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(
                    "cannot be read as JSON: " + JsonCodec.cause(failure), failure);
        }
    }

    private static JsonNode read(JsonParser in, JsonToken first) {
        if (first == JsonToken.START_OBJECT) {
            ObjectNode object = TREES.createObjectNode();
            for (String name = in.nextName(); name != null; name = in.nextName()) {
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
                ? TREES.getNodeFactory().rawValueNode(new RawValue(in.getString()))
                : TREES.readTree(in);
    }

    /// Null unless the node is a number from [#parse].
    static @Nullable BigDecimal numberOf(JsonNode node) {
        return node instanceof POJONode number && number.getPojo() instanceof RawValue text
                ? new BigDecimal(text.rawValue().toString())
                : null;
    }

    static Bytes encode(JsonNode tree) {
        return Bytes.wrap(TREES.writeValueAsBytes(tree));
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
        public JsonGenerator writeEndObject() {
            recordOwner();
            return super.writeEndObject();
        }

        @Override
        public JsonGenerator writeEndArray() {
            recordOwner();
            return super.writeEndArray();
        }

        private void recordOwner() {
            TokenStreamContext ended = streamWriteContext();
            if (ended.currentValue() != null) {
                owners.put(ended.getParent().pathAsPointer().toString(), ended.currentValue());
            }
        }
    }
}
