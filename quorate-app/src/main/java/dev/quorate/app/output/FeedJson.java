package dev.quorate.app.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.quorate.changes.FeedBytes;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedTransaction;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Objects;

/// A transaction of the change feed as one line of JSON in ASCII. Bytes that are not UTF-8 become
/// `{"base64": …}`.
public final class FeedJson {
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private FeedJson() {}

    /// The line, without its end.
    public static String line(FeedTransaction transaction) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            out.writeStartObject();
            out.writeStringField("position", transaction.position());
            out.writeStringField("time", transaction.time().toString());
            out.writeBooleanField("snapshot", transaction.isSnapshot());
            if (transaction.isPartial()) {
                out.writeBooleanField("partial", true);
            }
            out.writeArrayFieldStart("changes");
            for (FeedChange change : transaction.changes()) {
                write(change, out);
            }
            out.writeEndArray();
            out.writeEndObject();
        }
        return text.toString();
    }

    private static void write(FeedChange change, JsonGenerator out) throws IOException {
        out.writeStartObject();
        if (change.entity().isEmpty()) {
            out.writeNumberField("database", change.database());
        } else {
            out.writeStringField("entity", change.entity());
        }
        out.writeFieldName("key");
        write(change.key(), out);
        out.writeStringField("type", change.type());
        if (change.value() != null) {
            out.writeFieldName("value");
            write(change.value(), out);
        }
        if (change.expires() != null) {
            out.writeStringField("expires", change.expires().toString());
        }
        if (!change.parts().isEmpty()) {
            out.writeArrayFieldStart("parts");
            for (FeedChange.Part part : change.parts()) {
                write(part, out);
            }
            out.writeEndArray();
        }
        out.writeEndObject();
    }

    private static void write(FeedChange.Part part, JsonGenerator out) throws IOException {
        out.writeStartObject();
        out.writeStringField("name", part.name());
        out.writeStringField("id", part.id());
        out.writeNumberField("size", part.size());
        out.writeArrayFieldStart("elements");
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
            out.writeArrayFieldStart("keys");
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

    private static void write(FeedBytes content, JsonGenerator out) throws IOException {
        if (content.isText()) {
            out.writeString(content.toString());
        } else {
            out.writeStartObject();
            out.writeBinaryField("base64", content.toByteArray());
            out.writeEndObject();
        }
    }
}
