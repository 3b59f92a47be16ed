package dev.quorate.client;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quorate.message.JsonSurrogates;
import java.lang.reflect.Type;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;

/// [JacksonMessages] for Jackson 3. It has the defaults of version 2, which the nodes use.
final class Jackson3Messages implements MessageCodec {
    private final ObjectMapper mapper =
            JsonMapper.builderWithJackson2Defaults()
                    .annotationIntrospector(new SealedNames())
                    .findAndAddModules()
                    .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                    .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                    .disable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                    .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                    .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build();

    /// Names the classes of a sealed interface as nodes do.
    private static final class SealedNames extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
                MapperConfig<?> config, Annotated type) {
            JsonTypeInfo.Value own = super.findPolymorphicTypeInfo(config, type);
            return own == null && type instanceof AnnotatedClass && isInHierarchy(type.getRawType())
                    ? JsonTypeInfo.Value.from(Named.class.getAnnotation(JsonTypeInfo.class))
                    : own;
        }

        @Override
        public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated type) {
            if (type.hasAnnotation(JsonSubTypes.class) || !isInHierarchy(type.getRawType())) {
                return super.findSubtypes(config, type);
            }
            return Stream.of(type.getRawType().getPermittedSubclasses())
                    .map(one -> new NamedType(one, one.getSimpleName()))
                    .toList();
        }

        private static boolean isInHierarchy(Class<?> type) {
            return type.isSealed() && !type.getName().startsWith("java.");
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    private interface Named {}

    @Override
    public String encode(@Nullable Object message) {
        try {
            return mapper.writeValueAsString(message);
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(
                    "the message cannot be written as JSON: " + failure.getOriginalMessage(),
                    failure);
        }
    }

    @Override
    public @Nullable Object decode(String json, Type type) {
        try {
            return mapper.readValue(JsonSurrogates.unescape(json), mapper.constructType(type));
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(
                    "the JSON is no " + type.getTypeName() + ": " + failure.getOriginalMessage(),
                    failure);
        }
    }
}
