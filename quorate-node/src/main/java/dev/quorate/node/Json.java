package dev.quorate.node;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import dev.quorate.service.Codec;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceState;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Services whose commands, answers and states are stored as JSON: records, sealed interfaces of
/// records, strings, numbers, collections, and whatever else Jackson can convert.
///
/// A record may get new components later: older versions of the program ignore them, and in older
/// data they are null or 0. The classes of a sealed interface are distinguished by their simple
/// names, which must not change.
public final class Json {
    /// For commands, which every release must be able to read. No command is large enough for the
    /// default limit of strings, so only the other limits matter to them.
    private static final ObjectMapper MAPPER = mapper(StreamReadConstraints.builder());

    /// For states and results: what a replica has written must be readable, or the move of a key
    /// would halt its target.
    private static final ObjectMapper OWN_DATA =
            mapper(
                    StreamReadConstraints.builder()
                            .maxNameLength(Integer.MAX_VALUE)
                            .maxNumberLength(Integer.MAX_VALUE));

    private Json() {}

    private static ObjectMapper mapper(StreamReadConstraints.Builder limits) {
        JsonFactory factory =
                JsonFactory.builder()
                        .streamReadConstraints(limits.maxStringLength(Integer.MAX_VALUE).build())
                        .build();
        return JsonMapper.builder(factory)
                .findAndAddModules()
                .annotationIntrospector(new SealedTypes())
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .build();
    }

    /// Defines a service; see [Service#of].
    ///
    /// @param state creates the empty state of a group; its class must name the types of commands,
    ///   queries, answers and saved states
    public static <
                    C,
                    Q extends @Nullable Object,
                    A extends @Nullable Object,
                    S extends @Nullable Object>
            Service<C, Q, A> service(
                    String name, Supplier<? extends ServiceState<C, Q, A, S>> state) {
        Class<?> type = state.get().getClass();
        JavaType[] types = MAPPER.constructType(type).findTypeParameters(ServiceState.class);
        return Service.of(
                name,
                state,
                new Service.Codecs<>(
                        codec(MAPPER, types[0]),
                        codec(MAPPER, types[1]),
                        codec(OWN_DATA, types[2]),
                        codec(OWN_DATA, types[3])));
    }

    /// The format of one type.
    public static <T> Codec<T> codec(Class<T> type) {
        return codec(MAPPER, MAPPER.constructType(type));
    }

    private static <T extends @Nullable Object> Codec<T> codec(ObjectMapper mapper, JavaType type) {
        return new JsonCodec<>(mapper.readerFor(type), mapper.writerFor(type));
    }

    private record JsonCodec<T extends @Nullable Object>(ObjectReader reader, ObjectWriter writer)
            implements Codec<T> {
        @Override
        public Bytes encode(T value) {
            try {
                return Bytes.wrap(writer.writeValueAsBytes(value));
            } catch (JsonProcessingException failure) {
                throw new IllegalArgumentException(
                        "cannot be written as JSON: " + failure.getOriginalMessage(), failure);
            }
        }

        @Override
        public long digest(Bytes encoded) {
            return JsonDigest.of(encoded);
        }

        @Override
        public T decode(Bytes encoded) {
            try {
                return reader.readValue(encoded.toByteArray());
            } catch (java.io.IOException failure) {
                String why =
                        failure instanceof JsonProcessingException json
                                ? json.getOriginalMessage()
                                : failure.getMessage();
                throw new IllegalArgumentException("cannot be read as JSON: " + why, failure);
            }
        }
    }

    /// Adds the property `type` to values of sealed interfaces without annotations of their own.
    private static final class SealedTypes extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public @Nullable TypeResolverBuilder<?> findTypeResolver(
                MapperConfig<?> config, AnnotatedClass type, JavaType base) {
            TypeResolverBuilder<?> annotated = super.findTypeResolver(config, type, base);
            return annotated != null || !type.getRawType().isSealed()
                    ? annotated
                    : new StdTypeResolverBuilder()
                            .init(JsonTypeInfo.Id.NAME, null)
                            .inclusion(JsonTypeInfo.As.PROPERTY)
                            .typeProperty("type");
        }

        @Override
        public @Nullable List<NamedType> findSubtypes(Annotated type) {
            List<NamedType> annotated = super.findSubtypes(type);
            if (annotated != null || !type.getRawType().isSealed()) {
                return annotated;
            }
            List<NamedType> permitted = new ArrayList<>();
            for (Class<?> one : type.getRawType().getPermittedSubclasses()) {
                permitted.add(new NamedType(one, one.getSimpleName()));
            }
            return permitted;
        }
    }
}
