package dev.quorate.examples.demo;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.json.JsonMapper;

/// Reads the objects of a JSON file: a single one, an array of them, or one on each line.
final class JsonRecords {
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .build();

    private final DecodedFile file;
    private final JsonParser parser;
    private final BiConsumer<String, FileRecord> elements;

    private JsonRecords(
            DecodedFile file, JsonParser parser, BiConsumer<String, FileRecord> elements) {
        this.file = file;
        this.parser = parser;
        this.elements = elements;
    }

    /// Converts each object.
    ///
    /// @param elements gets each element of an array in an object: the array's name, and a record
    ///   with one field of that name
    static <T> List<T> read(
            DecodedFile file,
            Function<FileRecord, T> convert,
            BiConsumer<String, FileRecord> elements) {
        try (JsonParser parser = JSON.createParser(file.text().toCharArray())) {
            return new JsonRecords(file, parser, elements).objects(convert);
        } catch (JacksonException failure) {
            int line = failure.getLocation() == null ? 1 : failure.getLocation().getLineNr();
            throw file.malformed("JSON", line, failure);
        }
    }

    private <T> List<T> objects(Function<FileRecord, T> convert) {
        List<T> objects = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            if (token == JsonToken.START_OBJECT) {
                objects.add(convert.apply(object()));
            } else if (token.isScalarValue()) {
                throw new BadDataFile(file.path(), line(), "expected a JSON object");
            }
        }
        if (objects.isEmpty()) {
            throw new BadDataFile(file.path(), 1, "the file has no JSON objects");
        }
        return objects;
    }

    private FileRecord object() {
        int line = line();
        Map<String, String> fields = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = FileRecord.nameOf(parser.currentName());
            if (fields.containsKey(name)) {
                throw new BadDataFile(file.path(), line(), "the object repeats " + name);
            }
            JsonToken first = parser.nextToken();
            int start = (int) parser.currentTokenLocation().getCharOffset();
            if (first == JsonToken.START_ARRAY) {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    elements.accept(
                            name, new FileRecord(file.path(), line(), Map.of(name, value())));
                }
            }
            String value = value();
            fields.put(
                    name,
                    first.isStructStart()
                            ? file.text()
                                    .substring(
                                            start, (int) parser.currentLocation().getCharOffset())
                            : value);
        }
        return new FileRecord(file.path(), line, fields);
    }

    /// The current value as text; a nested one is skipped and gives its closing bracket.
    private String value() {
        return parser.hasToken(JsonToken.VALUE_NULL) ? "" : parser.skipChildren().getString();
    }

    private int line() {
        return parser.currentTokenLocation().getLineNr();
    }
}
