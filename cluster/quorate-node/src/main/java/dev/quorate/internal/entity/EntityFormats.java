package dev.quorate.internal.entity;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.json.JsonFormats;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.message.Message;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;

/// Creates the JSON formats of one entity type. Thread-safe.
public final class EntityFormats {
    /// Without further modules of Jackson.
    public static final EntityFormats STANDARD = new EntityFormats(List.of());

    private final JsonFormats json;

    private final Map<Class<?>, StoredType> lenient = new ConcurrentHashMap<>();

    /// Creates the formats with further modules of Jackson.
    public EntityFormats(List<JacksonModule> modules) {
        json = new JsonFormats(modules);
    }

    /// Whether they have no further modules of Jackson.
    public boolean isStandard() {
        return !json.hasModules();
    }

    /// For what a program must understand completely, because it may write it back.
    public StoredType strict(Class<?> type, String what) {
        if (type.getTypeParameters().length > 0) {
            throw new EntityException(
                    EntityException.Kind.UNSTORABLE,
                    what
                            + " has the generic class "
                            + type.getName()
                            + ", whose type arguments are not known: wrap it in a record");
        }
        Codec<Object> codec = codec(typeOf(type), what).strict();
        String loss = JsonFormats.lossOf(codec);
        if (!loss.isEmpty()) {
            throw new EntityException(
                    EntityException.Kind.UNSTORABLE, "cannot be stored as JSON: " + loss);
        }
        return StoredType.of(what, codec, EntityLimits.VALUE_BYTES);
    }

    /// The format of the replies to a class of messages.
    public StoredType reply(Class<?> message, String what, int bytesMax) {
        JavaType[] declared = typeOf(message).findTypeParameters(Message.class);
        return StoredType.of(what, ExactCodec.of(codec(declared[0], what)).withAnyText(), bytesMax);
    }

    /// The format of a value that is only reported, such as the reason of a refusal.
    public StoredType lenient(Class<?> type) {
        return lenient.computeIfAbsent(
                type,
                _ -> {
                    String what = "a " + type.getSimpleName();
                    return StoredType.of(what, codec(typeOf(type), what), EntityLimits.VALUE_BYTES);
                });
    }

    private Codec<Object> codec(JavaType type, String what) {
        try {
            return json.codec(JsonFormats.Use.ROW, type, what);
        } catch (IllegalArgumentException refused) {
            throw new EntityException(
                    EntityException.Kind.UNSTORABLE,
                    refused.getMessage()
                            + (isStandard()
                                    ? ". Classes that need a module of Jackson, as Kotlin's do, get"
                                            + " it from Entity.of"
                                    : ""),
                    refused);
        }
    }

    private JavaType typeOf(Class<?> type) {
        return json.typeOf(JsonFormats.Use.ROW, type);
    }

    /// The class of a value; for an enum constant with a body, that of its enum.
    public static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    /// Reads a sorted key, or a component of one, that is no record; null for an unknown class.
    ///
    /// @param className its simple name
    public static @Nullable Object readKey(String className, ByteBuffer in) {
        return OrderedKeys.readPlain(className, in);
    }

    /// The bytes with which the keys of a collection begin if they have these first components.
    ///
    /// @throws EntityException if the keys have no such components
    public static Bytes prefixOf(EntityType.Elements collection, List<Object> values) {
        Class<?> type = collection.declared().keyType();
        List<Class<?>> components =
                type.isRecord()
                        ? Stream.of(type.getRecordComponents())
                                .<Class<?>>map(one ->
                                        MethodType.methodType(one.getType()).wrap().returnType())
                                .toList()
                        : List.of();
        BytesWriter out = new BytesWriter();
        for (int i = 0; i < values.size(); i++) {
            Class<?> component = i < components.size() ? components.get(i) : Void.class;
            Object value =
                    component == Long.class && values.get(i) instanceof Integer number
                            ? (Object) number.longValue()
                            : values.get(i);
            if (!component.isInstance(value)) {
                throw new EntityException(
                        EntityException.Kind.UNSTORABLE,
                        "the keys of collection %s have the components %s, which do not begin with %s"
                                .formatted(
                                        collection.declared().name(),
                                        components.stream().map(Class::getSimpleName).toList(),
                                        values.stream()
                                                .map(one -> one.getClass().getSimpleName())
                                                .toList()));
            }
            OrderedKeys.of(component).writer().accept(value, out);
        }
        return out.finish();
    }
}
