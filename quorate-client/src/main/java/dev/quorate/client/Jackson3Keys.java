package dev.quorate.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.quorate.mapping.MappingRules;
import dev.quorate.mapping.MappingRules.KeyForm;
import dev.quorate.mapping.TypeGraph;
import dev.quorate.mapping.ValueComparison;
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

/// Writes and reads the keys of maps with Jackson 3; see [MappingRules#keyForm].
final class Jackson3Keys extends SimpleModule {
    private static final long serialVersionUID = 1L;

    private final transient Jackson3Mapper owner;

    Jackson3Keys(Jackson3Mapper owner) {
        super("quorate-keys");
        this.owner = owner;
    }

    private KeyForm formOf(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (TypeGraph.isOfJdk(raw)
                || type.isEnumType()
                || type.isArrayType()
                || type.isCollectionLikeType()) {
            return MappingRules.keyForm(type.isEnumType() ? Enum.class : raw, false, false);
        }
        if (TypeGraph.mentions(raw, "com/fasterxml/jackson/databind/annotation/JsonDeserialize;")
                && raw.isAnnotationPresent(JsonDeserialize.class)) {
            return KeyForm.STANDARD;
        }
        BeanDescription bean =
                owner.mapper()._serializationContext().introspectBeanDescription(type);
        return MappingRules.keyForm(
                raw,
                bean.findJsonValueAccessor() != null || bean.findJsonKeyAccessor() != null,
                textReader(type) != null);
    }

    private @Nullable KeyDeserializer textReader(JavaType type) {
        try {
            return JDKKeyDeserializers.findStringBasedKeyDeserializer(
                    owner.mapper()._deserializationContext(), type);
        } catch (JacksonException | IllegalArgumentException none) {
            return null;
        }
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addKeyDeserializers((type, config, bean) -> {
            KeyForm form = formOf(type);
            return form == KeyForm.STANDARD ? null : reader(type, form, textReader(type));
        });
        context.addKeySerializers(
                new Serializers.Base() {
                    @Override
                    public @Nullable ValueSerializer<?> findSerializer(
                            SerializationConfig config,
                            JavaType type,
                            BeanDescription.Supplier bean,
                            JsonFormat.Value format) {
                        KeyForm form = formOf(type);
                        return form == KeyForm.STANDARD ? null : writer(type, form);
                    }
                });
    }

    private ValueSerializer<Object> writer(JavaType type, KeyForm form) {
        ObjectMapper mapper = owner.mapper();
        ValueComparison comparison = new ValueComparison(owner);
        return new ValueSerializer<>() {
            @Override
            public void serialize(Object key, JsonGenerator out, SerializationContext context) {
                out.writeName(
                        form == KeyForm.TEXT_OR_JSON && isReadBack(key)
                                ? key.toString()
                                : mapper.writerFor(type).writeValueAsString(key));
            }

            private boolean isReadBack(Object key) {
                try {
                    Map<?, ?> read =
                            mapper.readerFor(
                                            mapper.getTypeFactory()
                                                    .constructMapType(
                                                            Map.class,
                                                            type,
                                                            mapper.constructType(Integer.class)))
                                    .readValue(mapper.createObjectNode().put(key.toString(), 0));
                    return comparison.compare(
                                    key,
                                    read.keySet().iterator().next(),
                                    /* allowsUntyped= */ false)
                            == null;
                } catch (RuntimeException notItsText) {
                    return false;
                }
            }
        };
    }

    private KeyDeserializer reader(JavaType type, KeyForm form, @Nullable KeyDeserializer text) {
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String name, DeserializationContext context) {
                return text != null
                                && !MappingRules.isJsonKey(
                                        name, form, owner.describe(type.getRawClass()))
                        ? text.deserializeKey(name, context)
                        : owner.mapper().readValue(name, type);
            }
        };
    }
}
