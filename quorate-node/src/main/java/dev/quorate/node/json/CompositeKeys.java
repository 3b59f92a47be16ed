package dev.quorate.node.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.std.StdKeyDeserializers;
import java.io.IOException;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;

/// Keys of maps that are records, sealed interfaces, lists or other classes of the application: the
/// name of the property is the key's own JSON.
final class CompositeKeys {
    /// Attribute of the context with the mapper for keys.
    static final String MAPPER = "keys";

    private CompositeKeys() {}

    /// Whether keys of this type are written as JSON. Those that Jackson can convert to a text and
    /// back keep that form.
    static boolean isComposite(JavaType type, DeserializationConfig config) {
        Class<?> raw = type.getRawClass();
        if (type.isCollectionLikeType()) {
            return true;
        }
        if (type.isEnumType()
                || type.isArrayType()
                || raw.getName().startsWith("java.")
                || raw.isAnnotationPresent(JsonDeserialize.class)) {
            return false;
        }
        BeanDescription bean = config.introspect(type);
        boolean hasText =
                bean.findJsonValueAccessor() != null
                        || bean.findJsonKeyAccessor() != null
                        || hasOwnToString(raw);
        return !hasText || textReader(type, config) == null;
    }

    private static @Nullable KeyDeserializer textReader(
            JavaType type, DeserializationConfig config) {
        try {
            return StdKeyDeserializers.findStringBasedKeyDeserializer(config, type);
        } catch (JsonMappingException | IllegalArgumentException _) {
            return null;
        }
    }

    private static boolean hasOwnToString(Class<?> type) {
        try {
            var method = type.getMethod("toString");
            // the one that the compiler generates for a record is final
            return method.getDeclaringClass() != Object.class
                    && !(type.isRecord() && Modifier.isFinal(method.getModifiers()));
        } catch (NoSuchMethodException _) {
            return false;
        }
    }

    static JsonSerializer<Object> writer(JavaType type) {
        return new JsonSerializer<>() {
            @Override
            public void serialize(Object key, JsonGenerator out, SerializerProvider provider)
                    throws IOException {
                out.writeFieldName(
                        ((ObjectMapper) provider.getAttribute(MAPPER))
                                .writerFor(type)
                                .writeValueAsString(key));
            }
        };
    }

    static KeyDeserializer reader(JavaType type, DeserializationConfig config) {
        KeyDeserializer older = textReader(type, config);
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String name, DeserializationContext context)
                    throws IOException {
                // older releases wrote the result of toString
                boolean isText = !name.startsWith("{") && !name.startsWith("[");
                return older != null && isText
                        ? older.deserializeKey(name, context)
                        : ((ObjectMapper) context.getAttribute(MAPPER)).readValue(name, type);
            }
        };
    }
}
