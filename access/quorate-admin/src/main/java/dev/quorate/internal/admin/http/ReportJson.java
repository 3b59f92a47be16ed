package dev.quorate.internal.admin.http;

import dev.quorate.internal.json.ExactValues;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.io.UncheckedIOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// JSON of the admin interface and the command: `snake_case`, indented; unknown fields are ignored,
/// so that versions can differ.
public final class ReportJson {
    static final ObjectMapper MAPPER =
            JsonMapper.builderWithJackson2Defaults()
                    .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .enable(SerializationFeature.INDENT_OUTPUT)
                    .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build();

    /// Built at the first request, so that commands start without it.
    private static final class RequestMapper {
        static final ObjectMapper EXACT = ExactValues.copyOf(MAPPER);
    }

    private ReportJson() {}

    /// Writes a record as JSON.
    public static String write(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JacksonException e) {
            throw new UncheckedIOException(new IOException("cannot write as JSON: " + value, e));
        }
    }

    /// Writes the body of a request, without the fields that are null.
    static String writeRequest(Object body) {
        ObjectNode fields = MAPPER.valueToTree(body);
        fields.properties().removeIf(field -> field.getValue().isNull());
        return write(fields);
    }

    /// Reads a record from JSON.
    ///
    /// @throws IOException if the text is not such a record; the message gives the reason
    public static <T> T read(String json, Class<T> type) throws IOException {
        return read(MAPPER.readerFor(type), json, type);
    }

    /// Reads the body of a request. A misspelt or missing field must not mean its default, and no
    /// text may have control characters, because texts reach logs, settings and terminals.
    static <T> T readRequest(String json, Class<T> type) throws IOException {
        T body = readData(json, type);
        requirePlain(MAPPER.readTree(json));
        return body;
    }

    /// Like [#readRequest], for a body whose texts reach no log.
    static <T> T readData(String json, Class<T> type) throws IOException {
        return read(
                RequestMapper.EXACT
                        .readerFor(type)
                        .withFeatures(
                                DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                                DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                        .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION),
                json,
                type);
    }

    private static void requirePlain(JsonNode value) throws IOException {
        if (value.isString() && !PrintableText.line(value.asString()).equals(value.asString())) {
            throw new IOException(
                    "A text of the request has a line break or another control character; remove"
                            + " it.");
        }
        for (JsonNode part : value) {
            requirePlain(part);
        }
    }

    private static <T> T read(ObjectReader reader, String json, Class<T> type) throws IOException {
        try {
            T value = reader.readValue(json);
            if (value == null) {
                throw new IOException("the JSON document is null");
            }
            return value;
        } catch (JacksonException e) {
            throw new IOException(
                    "invalid JSON for a " + type.getSimpleName() + ": " + e.getOriginalMessage(),
                    e);
        }
    }
}
