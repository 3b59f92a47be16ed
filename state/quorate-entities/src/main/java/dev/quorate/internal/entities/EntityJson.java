package dev.quorate.internal.entities;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.types.Bytes;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/// An entity as JSON, for operators. Values appear as they are stored, without their handlers.
final class EntityJson {
    private static final ObjectMapper JSON = JsonMapper.shared();

    private EntityJson() {}

    /// @param elementsMax of each collection
    static EntityResult of(ReadHandle entity, int elementsMax) {
        try {
            return new EntityResult.Value(
                    EntityChecks.require(
                            Bytes.utf8(tree(entity, elementsMax).toString()),
                            EntityLimits.READ_REPLY_BYTES,
                            "the entity"));
        } catch (EntityException tooLarge) {
            return new EntityResult.Failed(
                    new EntityException(
                            tooLarge.kind(),
                            "the elements cannot be shown in one reply: choose a lower limit",
                            tooLarge));
        }
    }

    private static ObjectNode tree(ReadHandle entity, int elementsMax) {
        ObjectNode all =
                JSON.createObjectNode()
                        .put("type", entity.type.name())
                        .put("key", entity.key())
                        .put("exists", entity.exists());
        put(all, "value", entity.value);
        all.put("timer", entity.timer().map(Instant::toString).orElse(null));
        ObjectNode collections = all.putObject("collections");
        entity.type
                .collections()
                .forEach((name, formats) -> {
                    ArrayNode elements =
                            collections
                                    .putObject(name)
                                    .put("size", entity.size(formats.declared()))
                                    .putArray("elements");
                    for (Map.Entry<Bytes, Bytes> row :
                            entity.scan(RowRange.all(entity, formats).limit(elementsMax))) {
                        ObjectNode element = elements.addObject();
                        Object key = formats.keys().decode(row.getKey());
                        put(
                                element,
                                "key",
                                entity.type.formats().lenient(key.getClass()).encode(key));
                        put(element, "value", row.getValue());
                    }
                });
        return all;
    }

    /// The codec of an adapted service may write other bytes than JSON; they appear in Base64.
    private static void put(ObjectNode parent, String name, @Nullable Bytes stored) {
        if (stored == null) {
            parent.putNull(name);
        } else if (isJson(stored)) {
            parent.putRawValue(name, new RawValue(stored.toUtf8()));
        } else {
            parent.put(name, stored.toByteArray());
        }
    }

    private static boolean isJson(Bytes stored) {
        try {
            return !JSON.readTree(stored.toUtf8()).isMissingNode();
        } catch (JacksonException _) {
            return false;
        }
    }
}
