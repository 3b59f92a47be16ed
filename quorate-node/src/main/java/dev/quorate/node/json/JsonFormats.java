package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.DeserializerFactoryConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerFactory;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.DeserializerFactory;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import dev.quorate.mapping.TypeGraph;
import dev.quorate.mapping.ValueComparison;
import dev.quorate.mapping.jackson2.BeanShapes;
import dev.quorate.mapping.jackson2.CompositeKeys;
import dev.quorate.mapping.jackson2.Jackson2Mapping;
import dev.quorate.mapping.jackson2.ReportedFields;
import dev.quorate.mapping.jackson2.SealedTypes;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The mappers of services. Their modules are fixed; [ClassPathModules] has the exception.
public final class JsonFormats {
    /// What is encoded.
    public enum Use {
        /// Commands and queries, which every release must be able to read: they have the parser's
        /// default limits.
        REQUEST,
        /// Answers; without limits.
        REPLY,
        /// States; without limits, and maps keep their kind of order.
        STATE,
        /// Everything of entities; sets and maps without an order of their own are sorted.
        ROW
    }

    /// @param keepsDerived whether getters without a field are written, because a reader may use
    ///   them
    /// @param omitsEmpty whether the output is only for a digest
    private record Strictness(Use use, boolean keepsDerived, boolean omitsEmpty) {}

    private static final Logger LOG = LoggerFactory.getLogger(JsonFormats.class);

    private static final AtomicLong CODECS = new AtomicLong();

    private final List<Module> modules;
    private final boolean areFound;
    private final @Nullable ClassPathModules fallback;

    /// False for the mapping before cluster version 7.
    private final boolean isExact;

    private final Supplier<JsonFormats> counterpart;
    private final Map<Use, ValueComparison> comparisons = new ConcurrentHashMap<>();
    private final Supplier<ObjectMapper> replies =
            Exactness.once(() -> ReportedFields.in(currentMapper(Use.ROW)));
    private final Map<Strictness, ObjectMapper> strict = new ConcurrentHashMap<>();
    private final Map<Use, ObjectMapper> current = new ConcurrentHashMap<>();
    private final Map<Use, ObjectMapper> legacy = new ConcurrentHashMap<>();

    /// Creates the formats.
    ///
    /// @param modules those that the application adds
    public JsonFormats(List<? extends Module> modules) {
        this(modules, /* areFound= */ false, /* fallback= */ null);
    }

    /// @param areFound whether the modules are from the class path
    /// @param fallback reads what these formats cannot
    JsonFormats(
            List<? extends Module> modules, boolean areFound, @Nullable ClassPathModules fallback) {
        this.modules = List.copyOf(modules);
        this.areFound = areFound;
        this.fallback = fallback;
        isExact = true;
        counterpart = Exactness.once(() -> new JsonFormats(this));
    }

    /// The former mapping with the same modules.
    private JsonFormats(JsonFormats exact) {
        modules = exact.modules;
        areFound = exact.areFound;
        fallback = exact.fallback;
        isExact = false;
        counterpart = () -> exact;
    }

    /// Why a codec cannot store any value of its type completely; empty if it can.
    public static String lossOf(Codec<?> codec) {
        return codec instanceof JsonCodec<?> json ? json.exactness().loss() : "";
    }

    /// The same value of a [Use#ROW], with the sets and maps sorted whose declared types have no
    /// order. Bytes that cannot be decoded stay as they are.
    public static Bytes sorted(Codec<@Nullable Object> codec, Bytes encoded) {
        boolean isFlat = true;
        for (int at = 1; at < encoded.length() && isFlat; at++) {
            isFlat = encoded.at(at) != '[' && encoded.at(at) != '{';
        }
        if (isFlat || !(codec instanceof JsonCodec<@Nullable Object> json)) {
            return encoded;
        }
        try {
            return Bytes.wrap(
                    json.writer()
                            .withAttribute(SortingWriter.Scope.class, SortingWriter.Scope.ALL)
                            .writeValueAsBytes(json.decode(encoded)));
        } catch (JsonProcessingException | IllegalArgumentException _) {
            return encoded;
        }
    }

    /// Whether the application has added any modules.
    public boolean hasModules() {
        return !modules.isEmpty();
    }

    /// A class as these formats see it: their modules change types such as `Optional`.
    public JavaType typeOf(Use use, Class<?> type) {
        return current.computeIfAbsent(use, this::currentMapper).constructType(type);
    }

    /// The codec of a type.
    ///
    /// @param name what has that type, for messages
    /// @throws IllegalArgumentException if its values would not be decoded again
    public <T extends @Nullable Object> Codec<T> codec(Use use, JavaType type, String name) {
        ObjectMapper mapper = current.computeIfAbsent(use, this::currentMapper);
        TypeCheck check = TypeCheck.of(mapper, type, name);
        if (isExact) {
            check.warnings()
                    .forEach(warning -> LOG.warn("Type may not load back equal: {}", warning));
        }
        Exactness<T> exactness =
                new Exactness<T>(
                        isExact
                                ? comparisons.computeIfAbsent(
                                        use, _ -> new ValueComparison(new Jackson2Mapping(mapper)))
                                : null,
                        !isExact || (!check.hasUntyped() && Exactness.isPlain(type)),
                        check.loss(),
                        Exactness.once(() -> this.<T>counterpartOf(use, type, name)));
        ObjectMapper content =
                strictMapper(
                        new Strictness(use, check.hasUntyped(), /* omitsEmpty= */ use == Use.STATE),
                        mapper);
        var versions =
                new JsonCodec.Evolution(
                        new SinceVersions(mapper, check.version()),
                        use == Use.STATE ? check.retiredFields() : check.writtenFields(),
                        writer(content, type),
                        new ConcurrentHashMap<>(),
                        Hash64.of(0, CODECS.incrementAndGet()));
        if (use == Use.ROW) {
            return rowCodec(mapper, content, type, check, versions, exactness);
        }
        return serviceCodec(use, type, name, check, versions, exactness);
    }

    /// The former mapping does not accept all types. No older node can host the others.
    private <T extends @Nullable Object> Codec<T> counterpartOf(
            Use use, JavaType type, String name) {
        try {
            return counterpart.get().<T>codec(use, type, name);
        } catch (IllegalArgumentException _) {
            return this.<T>codec(use, type, name);
        }
    }

    private <T extends @Nullable Object> Codec<T> serviceCodec(
            Use use,
            JavaType type,
            String name,
            TypeCheck check,
            JsonCodec.Evolution versions,
            Exactness<T> exactness) {
        ObjectMapper mapper = current.computeIfAbsent(use, this::currentMapper);
        ValueCheck values =
                ValueCheck.of(mapper, check.hasBeans(), /* findsShared= */ use == Use.STATE);
        // other values may be replies, whose encoding must not fail where earlier releases succeed
        ValueCheck states = use == Use.STATE ? values : null;
        UnaryOperator<JsonGenerator> marks = out -> new OrderWriter(out, use == Use.STATE);
        Function<Bytes, @Nullable T> other =
                fallback == null ? _ -> null : fallback.<T>reader(use, type, name);
        ObjectMapper old = legacy.computeIfAbsent(use, this::legacyMapper);
        ObjectMapper exact =
                strictMapper(
                        new Strictness(use, check.hasUntyped(), /* omitsEmpty= */ false), mapper);
        Codec<T> older =
                new JsonCodec<T>(
                        reader(old, type),
                        writer(old, type),
                        versions,
                        null,
                        null,
                        out -> out,
                        states,
                        other,
                        exactness.with(Codec::legacy));
        Codec<T> stricter =
                new JsonCodec<T>(
                        reader(exact, type),
                        writer(exact, type),
                        versions,
                        older,
                        null,
                        marks,
                        values,
                        _ -> null,
                        exactness.with(Codec::strict));
        return new JsonCodec<T>(
                reader(mapper, type),
                writer(mapper, type),
                versions,
                older,
                stricter,
                marks,
                states,
                other,
                exactness);
    }

    /// Both variants write the same bytes; only the strict one refuses unknown fields.
    private <T extends @Nullable Object> Codec<T> rowCodec(
            ObjectMapper plain,
            ObjectMapper exact,
            JavaType type,
            TypeCheck check,
            JsonCodec.Evolution versions,
            Exactness<T> exactness) {
        ObjectWriter writer =
                writer(exact, type)
                        .withAttribute(
                                SortingWriter.Scope.class,
                                isExact
                                        ? SortingWriter.Scope.UNORDERED
                                        : SortingWriter.declaresOrder(type)
                                                ? SortingWriter.Scope.PROPERTIES
                                                : SortingWriter.Scope.ALL);
        ValueCheck values = ValueCheck.of(plain, check.hasBeans(), /* findsShared= */ false);
        Function<ObjectMapper, ObjectReader> readers =
                mapper ->
                        check.hasFixedNames()
                                ? reader(mapper, type).withAttribute(JsonCodec.FIXED_NAMES, true)
                                : reader(mapper, type);
        Codec<T> stricter =
                new JsonCodec<T>(
                        readers.apply(exact),
                        writer,
                        versions,
                        null,
                        null,
                        out -> out,
                        values,
                        _ -> null,
                        exactness.with(Codec::strict));
        return new JsonCodec<T>(
                isExact && (!TypeGraph.isOfJdk(type.getRawClass()) || type.hasGenericTypes())
                        ? readers.apply(replies.get())
                                .withAttribute(JsonCodec.REPLY_CLASSES, new Jackson2Mapping(plain))
                        : readers.apply(plain),
                writer,
                versions,
                null,
                stricter,
                out -> out,
                values,
                _ -> null,
                exactness);
    }

    private static ObjectReader reader(ObjectMapper mapper, JavaType type) {
        return mapper.readerFor(type)
                .withAttribute(CompositeKeys.MAPPER, mapper)
                .withAttribute(InputReader.class, new InputReader(mapper, type));
    }

    private static ObjectWriter writer(ObjectMapper mapper, JavaType type) {
        return mapper.writerFor(type).withAttribute(CompositeKeys.MAPPER, mapper);
    }

    private ObjectMapper strictMapper(Strictness kind, ObjectMapper plain) {
        return strict.computeIfAbsent(
                kind,
                _ -> {
                    BeanShapes shapes = new BeanShapes(plain);
                    ObjectMapper mapper =
                            currentMapper(kind.use())
                                    .clearProblemHandlers()
                                    .addHandler(
                                            new UnknownFieldHandler(shapes, /* isStrict= */ true));
                    var writers =
                            mapper.getSerializerFactory()
                                    .withSerializerModifier(
                                            new UnusedProperties(
                                                    new AbsentValues(plain),
                                                    kind.omitsEmpty(),
                                                    kind.use() == Use.ROW));
                    return mapper.setSerializerFactory(
                            kind.keepsDerived()
                                    ? writers
                                    : writers.withSerializerModifier(
                                            new DerivedProperties(shapes)));
                });
    }

    private ObjectMapper currentMapper(Use use) {
        ObjectMapper mapper = Jackson2Mapping.keepZones(base(use));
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
        DeserializerFactory readers =
                use == Use.ROW
                        ? BeanDeserializerFactory.instance
                        : new OrderReaders(new DeserializerFactoryConfig(), use == Use.STATE);
        ObjectMapper mapper =
                Jackson2Mapping.begin(
                                new ObjectMapper(
                                        factory,
                                        null,
                                        new DefaultDeserializationContext.Impl(readers)),
                                isExact)
                        .registerModules(
                                new CollectionsModule(use),
                                new Jdk8Module(),
                                new JavaTimeModule(),
                                new ParameterNamesModule())
                        .registerModules(modules)
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        if (areFound) {
            // the release that found modules did not use their annotations, which can rename
            // properties
            mapper.setAnnotationIntrospector(new SealedTypes());
        }
        if (isExact) {
            Jackson2Mapping.finish(mapper);
        }
        return use == Use.REPLY
                ? mapper
                : mapper.addHandler(
                        new UnknownFieldHandler(new BeanShapes(mapper), /* isStrict= */ false));
    }
}
