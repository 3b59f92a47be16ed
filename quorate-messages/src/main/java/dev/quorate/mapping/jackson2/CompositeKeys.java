package dev.quorate.mapping.jackson2;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.std.StdKeyDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.Serializers;
import dev.quorate.mapping.MappingRules;
import dev.quorate.mapping.MappingRules.KeyForm;
import dev.quorate.mapping.TypeGraph;
import dev.quorate.mapping.ValueComparison;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes and reads the keys of maps that are records, sealed interfaces, lists or other classes of
/// the application; see [MappingRules#keyForm].
///
/// @hidden
public final class CompositeKeys extends SimpleModule {
    /// Attribute of the context with the mapper for keys.
    public static final String MAPPER = "keys";

    private static final long serialVersionUID = 1L;

    /// If false, the result of `toString` is used even if it is read as another key.
    private final boolean isExact;

    CompositeKeys(boolean isExact) {
        super("quorate-keys");
        this.isExact = isExact;
    }

    /// How keys of a type are written.
    public static KeyForm formOf(JavaType type, DeserializationConfig config) {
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
        BeanDescription bean = config.introspect(type);
        return MappingRules.keyForm(
                raw,
                bean.findJsonValueAccessor() != null || bean.findJsonKeyAccessor() != null,
                textReader(type, config) != null);
    }

    /// Whether a constructor or factory of a type takes one string.
    public static boolean readsText(JavaType type, DeserializationConfig config) {
        return textReader(type, config) != null;
    }

    private static @Nullable KeyDeserializer textReader(
            JavaType type, DeserializationConfig config) {
        try {
            return StdKeyDeserializers.findStringBasedKeyDeserializer(config, type);
        } catch (JsonMappingException | IllegalArgumentException none) {
            return null;
        }
    }

    private KeyForm usedForm(JavaType type, DeserializationConfig config) {
        KeyForm form = formOf(type, config);
        return form == KeyForm.TEXT_OR_JSON && !isExact ? KeyForm.STANDARD : form;
    }

    @Override
    public void setupModule(SetupContext context) {
        ObjectMapper mapper = context.getOwner();
        Jackson2Mapping classes = new Jackson2Mapping(mapper);
        context.addKeyDeserializers((type, config, bean) -> {
            KeyForm form = usedForm(type, config);
            return form == KeyForm.STANDARD
                    ? null
                    : reader(type, form, textReader(type, config), classes);
        });
        context.addKeySerializers(
                new Serializers.Base() {
                    @Override
                    public @Nullable JsonSerializer<?> findSerializer(
                            SerializationConfig config, JavaType type, BeanDescription bean) {
                        KeyForm form = usedForm(type, mapper.getDeserializationConfig());
                        return form == KeyForm.STANDARD
                                ? null
                                : writer(type, form, new ValueComparison(classes));
                    }
                });
    }

    private static JsonSerializer<Object> writer(
            JavaType type, KeyForm form, ValueComparison comparison) {
        return new JsonSerializer<>() {
            @Override
            public void serialize(Object key, JsonGenerator out, SerializerProvider provider)
                    throws IOException {
                ObjectMapper mapper = (ObjectMapper) provider.getAttribute(MAPPER);
                out.writeFieldName(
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
                } catch (IOException | RuntimeException notItsText) {
                    return false;
                }
            }
        };
    }

    private static KeyDeserializer reader(
            JavaType type, KeyForm form, @Nullable KeyDeserializer text, Jackson2Mapping classes) {
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String name, DeserializationContext context)
                    throws IOException {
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
