package dev.quorate.app.output;

import dev.quorate.changes.FeedBytes;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedTransaction;
import java.io.StringWriter;
import java.util.Objects;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/// A transaction of the change feed as one line of JSON in ASCII. Bytes that are not UTF-8 become
/// `{"base64": …}`.
public final class FeedJson {
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private FeedJson() {}

    /// The line, without its end.
    public static String line(FeedTransaction transaction) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            out.writeStartObject();
            out.writeStringProperty("position", transaction.position());
            out.writeStringProperty("time", transaction.time().toString());
            out.writeBooleanProperty("snapshot", transaction.isSnapshot());
            if (transaction.isPartial()) {
                out.writeBooleanProperty("partial", true);
            }
            out.writeArrayPropertyStart("changes");
            for (FeedChange change : transaction.changes()) {
                write(change, out);
            }
            out.writeEndArray();
            out.writeEndObject();
        }
        return text.toString();
    }

    private static void write(FeedChange change, JsonGenerator out) {
        out.writeStartObject();
        if (change.entity().isEmpty()) {
            out.writeNumberProperty("database", change.database());
        } else {
            out.writeStringProperty("entity", change.entity());
        }
        out.writeName("key");
        write(change.key(), out);
        out.writeStringProperty("type", change.type());
        if (change.value() != null) {
            out.writeName("value");
            write(change.value(), out);
        }
        if (change.expires() != null) {
            out.writeStringProperty("expires", change.expires().toString());
        }
        if (!change.parts().isEmpty()) {
            out.writeArrayPropertyStart("parts");
            for (FeedChange.Part part : change.parts()) {
                write(part, out);
            }
            out.writeEndArray();
        }
        out.writeEndObject();
    }

    private static void write(FeedChange.Part part, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("name", part.name());
        out.writeStringProperty("id", part.id());
        out.writeNumberProperty("size", part.size());
        out.writeArrayPropertyStart("elements");
        for (FeedChange.Element element : part.elements()) {
            out.writeStartArray();
            write(element.name(), out);
            for (FeedBytes value : element.values()) {
                write(value, out);
            }
            out.writeEndArray();
        }
        out.writeEndArray();
        if (part.elements().stream().anyMatch(element -> element.key() != null)) {
            out.writeArrayPropertyStart("keys");
            for (FeedChange.Element element : part.elements()) {
                try (JsonParser key = JSON.createParser(Objects.toString(element.key(), "null"))) {
                    key.nextToken();
                    out.copyCurrentStructure(key);
                }
            }
            out.writeEndArray();
        }
        out.writeEndObject();
    }

    private static void write(FeedBytes content, JsonGenerator out) {
        if (content.isText()) {
            out.writeString(content.toString());
        } else {
            out.writeStartObject();
            out.writeBinaryProperty("base64", content.toByteArray());
            out.writeEndObject();
        }
    }
}
