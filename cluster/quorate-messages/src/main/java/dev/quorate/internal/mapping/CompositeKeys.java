package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.quorate.internal.mapping.MappingRules.KeyForm;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.Serializers;

/// Writes and reads the keys of maps that are records, sealed interfaces, lists or other classes of
/// the application; see [MappingRules#keyForm].
public final class CompositeKeys extends SimpleModule {
    /// Attribute of the context with the mapper for keys.
    public static final String MAPPER = "keys";

    private static final long serialVersionUID = 1L;

    /// If false, the result of `toString` is used even if it is read as another key.
    private final boolean isExact;

    private final ObjectMapper plain;

    /// @param plain the same mapper without this module
    CompositeKeys(ObjectMapper plain, boolean isExact) {
        super("quorate-keys");
        this.plain = plain;
        this.isExact = isExact;
    }

    /// How keys of a type are written.
    public static KeyForm formOf(JavaType type, ObjectMapper mapper) {
        Class<?> raw = type.getRawClass();
        if (TypeGraph.isOfJdk(raw)
                || type.isEnumType()
                || type.isArrayType()
                || type.isCollectionLikeType()) {
            return MappingRules.keyForm(type.isEnumType() ? Enum.class : raw, false, false);
        }
        if (raw.isAnnotationPresent(JsonDeserialize.class)) {
            return KeyForm.STANDARD;
        }
        BeanDescription bean = new BeanShapes(mapper).read(type);
        return MappingRules.keyForm(
                raw,
                bean.findJsonValueAccessor() != null || bean.findJsonKeyAccessor() != null,
                textReader(type, mapper) != null);
    }

    private static @Nullable KeyDeserializer textReader(JavaType type, ObjectMapper mapper) {
        try {
            return JDKKeyDeserializers.findStringBasedKeyDeserializer(
                    mapper._deserializationContext(), type);
        } catch (JacksonException | IllegalArgumentException _) {
            return null;
        }
    }

    private KeyForm usedForm(JavaType type) {
        KeyForm form = formOf(type, plain);
        return form == KeyForm.TEXT_OR_JSON && !isExact ? KeyForm.STANDARD : form;
    }

    @Override
    public void setupModule(SetupContext context) {
        JsonMapping classes = new JsonMapping(plain);
        context.addKeyDeserializers((type, _, _) -> {
            KeyForm form = usedForm(type);
            return form == KeyForm.STANDARD
                    ? null
                    : reader(type, form, textReader(type, plain), classes);
        });
        context.addKeySerializers(
                new Serializers.Base() {
                    @Override
                    public @Nullable ValueSerializer<?> findSerializer(
                            SerializationConfig config,
                            JavaType type,
                            BeanDescription.Supplier bean,
                            JsonFormat.Value format) {
                        KeyForm form = usedForm(type);
                        return form == KeyForm.STANDARD
                                ? null
                                : writer(type, form, new ValueComparison(classes));
                    }
                });
    }

    private static ValueSerializer<Object> writer(
            JavaType type, KeyForm form, ValueComparison comparison) {
        return new ValueSerializer<>() {
            @Override
            public void serialize(Object key, JsonGenerator out, SerializationContext provider) {
                ObjectMapper mapper = (ObjectMapper) provider.getAttribute(MAPPER);
                out.writeName(
                        form == KeyForm.TEXT_OR_JSON && isReadBack(key, mapper)
                                ? key.toString()
                                : mapper.writerFor(type)
                                        .withAttribute(MAPPER, mapper)
                                        .writeValueAsString(key));
            }

            private boolean isReadBack(Object key, ObjectMapper mapper) {
                try {
                    Map<?, ?> read =
                            mapper.readerFor(
                                            mapper.getTypeFactory()
                                                    .constructMapType(
                                                            Map.class,
                                                            type,
                                                            mapper.constructType(Integer.class)))
                                    .withAttribute(MAPPER, mapper)
                                    .readValue(mapper.createObjectNode().put(key.toString(), 0));
                    return comparison.compare(
                                    key,
                                    read.keySet().iterator().next(),
                                    /* allowsUntyped= */ false)
                            == null;
                } catch (RuntimeException _) {
                    return false;
                }
            }
        };
    }

    private static KeyDeserializer reader(
            JavaType type, KeyForm form, @Nullable KeyDeserializer text, JsonMapping classes) {
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String name, DeserializationContext context) {
                if (text != null
                        && !MappingRules.isJsonKey(
                                name, form, classes.describe(type.getRawClass()))) {
                    return text.deserializeKey(name, context);
                }
                ObjectMapper mapper = (ObjectMapper) context.getAttribute(MAPPER);
                return mapper.readerFor(type).withAttribute(MAPPER, mapper).readValue(name);
            }
        };
    }
}
