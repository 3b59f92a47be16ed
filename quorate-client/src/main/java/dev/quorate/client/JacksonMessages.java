package dev.quorate.client;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import dev.quorate.message.JsonSurrogates;
import java.lang.reflect.Type;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The default codec. It needs `jackson-databind` 2.15 or later, and uses the modules of Jackson
/// that are on the class path, such as those for `java.time`, `Optional` and Kotlin.
final class JacksonMessages implements MessageCodec {
    private final ObjectMapper mapper =
            new ObjectMapper()
                    .setAnnotationIntrospector(new SealedNames())
                    .findAndRegisterModules()
                    .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                    .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                    .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                    .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                    .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /// Names the classes of a sealed interface as nodes do.
    private static final class SealedNames extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public @Nullable TypeResolverBuilder<?> findTypeResolver(
                MapperConfig<?> config, AnnotatedClass type, JavaType base) {
            TypeResolverBuilder<?> own = super.findTypeResolver(config, type, base);
            return own == null && isHierarchy(type)
                    ? new StdTypeResolverBuilder()
                            .init(JsonTypeInfo.Id.NAME, null)
                            .inclusion(JsonTypeInfo.As.PROPERTY)
                            .typeProperty("type")
                    : own;
        }

        @Override
        public @Nullable List<NamedType> findSubtypes(Annotated type) {
            List<NamedType> own = super.findSubtypes(type);
            return own == null && isHierarchy(type)
                    ? Stream.of(type.getRawType().getPermittedSubclasses())
                            .map(one -> new NamedType(one, one.getSimpleName()))
                            .toList()
                    : own;
        }

        private static boolean isHierarchy(Annotated type) {
            return type.getRawType().isSealed() && !type.getRawType().getName().startsWith("java.");
        }
    }

    @Override
    public String encode(@Nullable Object message) {
        try {
            return mapper.writeValueAsString(message);
        } catch (JsonProcessingException failure) {
            throw new IllegalArgumentException(
                    "the message cannot be written as JSON: " + failure.getOriginalMessage(),
                    failure);
        }
    }

    @Override
    public @Nullable Object decode(String json, Type type) {
        try {
            return mapper.readValue(JsonSurrogates.unescape(json), mapper.constructType(type));
        } catch (JsonProcessingException failure) {
            throw new IllegalArgumentException(
                    "the JSON is no " + type.getTypeName() + ": " + failure.getOriginalMessage(),
                    failure);
        }
    }
}
