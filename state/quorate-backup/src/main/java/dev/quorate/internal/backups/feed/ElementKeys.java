package dev.quorate.internal.backups.feed;

import dev.quorate.changes.FeedChange;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.json.Schema;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.metadata.MetadataView;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/// Adds the keys of entities' elements as JSON. It reads their types from the schemas in group 0,
/// so the node needs no classes. One thread owns it.
final class ElementKeys {
    private static final JsonMapper JSON = JsonMapper.shared();

    private final MetadataView view;
    private final Map<String, Optional<Schema>> types = new HashMap<>();

    ElementKeys(MetadataView view) {
        this.view = view;
    }

    FeedChange addTo(FeedChange change) {
        if (change.entity().isEmpty() || change.parts().isEmpty()) {
            return change;
        }
        Optional<Schema> type =
                types.computeIfAbsent(
                        change.entity(),
                        name -> Optional.ofNullable(ProgramSchemas.stored(view, name)));
        List<FeedChange.Part> parts =
                change.parts().stream()
                        .map(part ->
                                type.map(schema -> schema.parts().get("collection " + part.name()))
                                        .map(collection -> collection.parts().get("key"))
                                        .map(key -> addTo(part, key))
                                        .orElse(part))
                        .toList();
        return new FeedChange(
                change.entity(),
                change.database(),
                change.key(),
                change.type(),
                change.value(),
                change.expires(),
                parts);
    }

    private static FeedChange.Part addTo(FeedChange.Part part, Schema key) {
        return new FeedChange.Part(
                part.name(),
                part.id(),
                part.size(),
                part.elements().stream().map(element -> addTo(element, key)).toList());
    }

    private static FeedChange.Element addTo(FeedChange.Element element, Schema key) {
        StringWriter text = new StringWriter();
        ByteBuffer in = ByteBuffer.wrap(element.name().toByteArray());
        try (JsonGenerator out = JSON.createGenerator(text)) {
            write(key, in, out);
        } catch (RuntimeException _) {
            return element; // it was written before the key's type has changed
        }
        return in.hasRemaining() ? element : element.withKey(text.toString());
    }

    private static void write(Schema key, ByteBuffer in, JsonGenerator out) {
        if (!key.parts().isEmpty()) {
            writeRecord(key, in, out);
            return;
        }
        switch (Objects.requireNonNull(EntityFormats.readKey(key.kind(), in))) {
            case Number number -> out.writeNumber(number.longValue());
            case Boolean flag -> out.writeBoolean(flag);
            case byte[] bytes -> out.writeBinary(bytes);
            case Object other -> out.writeString(other.toString());
        }
    }

    /// A record has a part for each position, and one for each name whose kind is that position.
    private static void writeRecord(Schema key, ByteBuffer in, JsonGenerator out) {
        out.writeStartObject();
        for (int number = 1; key.parts().containsKey("component " + number); number++) {
            String position = "component " + number;
            out.writeName(
                    key.parts().entrySet().stream()
                            .filter(part -> part.getValue().kind().equals(position))
                            .map(Map.Entry::getKey)
                            .findFirst()
                            .orElse(position));
            write(Objects.requireNonNull(key.parts().get(position)), in, out);
        }
        out.writeEndObject();
    }
}
