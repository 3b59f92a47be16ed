package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.DeserializerFactoryConfig;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import dev.quorate.service.Codec;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The mappers of services. Their modules are fixed, so the format does not depend on the class
/// path.
public final class JsonFormats {
    /// What is encoded.
    public enum Use {
        /// Commands and queries, which every release must be able to read: they have the parser's
        /// default limits.
        REQUEST,
        /// Answers; without limits.
        REPLY,
        /// States; without limits, and maps keep their kind of order.
        STATE
    }

    private static final Logger LOG = LoggerFactory.getLogger(JsonFormats.class);

    private final List<Module> modules;
    private final Map<Use, ObjectMapper> current = new ConcurrentHashMap<>();
    private final Map<Use, ObjectMapper> legacy = new ConcurrentHashMap<>();

    /// Creates the formats.
    ///
    /// @param modules those that the application adds
    public JsonFormats(List<? extends Module> modules) {
        this.modules = List.copyOf(modules);
    }

    /// The codec of a type.
    ///
    /// @param name what has that type, for messages
    /// @throws IllegalArgumentException if its values would not be decoded again
    public <T extends @Nullable Object> Codec<T> codec(Use use, JavaType type, String name) {
        ObjectMapper mapper = current.computeIfAbsent(use, this::currentMapper);
        TypeCheck check = TypeCheck.of(mapper, type, name);
        check.warnings().forEach(warning -> LOG.warn("Type may not load back equal: {}", warning));
        SinceVersions versions = new SinceVersions(mapper, check.version());
        Codec<T> older =
                JsonCodec.of(
                        legacy.computeIfAbsent(use, this::legacyMapper),
                        type,
                        versions,
                        null,
                        out -> out);
        return JsonCodec.of(
                mapper, type, versions, older, out -> new OrderWriter(out, use == Use.STATE));
    }

    private ObjectMapper currentMapper(Use use) {
        ObjectMapper mapper =
                base(use)
                        .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
        // a number has no zone, and Jackson misreads some negative ones
        for (Class<?> time :
                List.of(Instant.class, Duration.class, OffsetDateTime.class, ZonedDateTime.class)) {
            mapper.configOverride(time)
                    .setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
        }
        return mapper;
    }

    /// Writes as the releases before cluster version 4 do: maps sorted, times without their zone.
    private ObjectMapper legacyMapper(Use use) {
        return base(use).enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
    }

    private ObjectMapper base(Use use) {
        StreamReadConstraints.Builder limits =
                StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE);
        if (use != Use.REQUEST) {
            limits.maxNameLength(Integer.MAX_VALUE).maxNumberLength(Integer.MAX_VALUE);
        }
        // names are the keys of maps: there may be millions, with any hashes
        JsonFactory factory =
                JsonFactory.builder()
                        .streamReadConstraints(limits.build())
                        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                        .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                        .build();
        OrderReaders readers = new OrderReaders(new DeserializerFactoryConfig(), use == Use.STATE);
        return new ObjectMapper(factory, null, new DefaultDeserializationContext.Impl(readers))
                .setAnnotationIntrospector(new SealedTypes())
                .registerModules(
                        new CollectionsModule(use),
                        new Jdk8Module(),
                        new JavaTimeModule(),
                        new ParameterNamesModule())
                .registerModules(modules)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }
}
