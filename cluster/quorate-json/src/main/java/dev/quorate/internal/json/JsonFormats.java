package dev.quorate.internal.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.quorate.internal.mapping.BeanShapes;
import dev.quorate.internal.mapping.CompositeKeys;
import dev.quorate.internal.mapping.JsonMapping;
import dev.quorate.internal.mapping.ReportedFields;
import dev.quorate.internal.mapping.TypeGraph;
import dev.quorate.internal.mapping.ValueComparison;
import dev.quorate.internal.types.Hash64;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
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
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DeserializerFactoryConfig;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/// The codecs of entities and services.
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

    private final List<JacksonModule> modules;

    /// False for the mapping before cluster version 7.
    private final boolean isExact;

    private final Supplier<JsonFormats> counterpart;
    private final Map<Use, ValueComparison> comparisons = new ConcurrentHashMap<>();
    private final Supplier<ObjectMapper> replies =
            Exactness.once(() -> ReportedFields.in(current(Use.ROW)).build());
    private final Map<Strictness, ObjectMapper> strict = new ConcurrentHashMap<>();
    private final Map<Use, ObjectMapper> current = new ConcurrentHashMap<>();
    private final Map<Use, ObjectMapper> legacy = new ConcurrentHashMap<>();

    /// Creates the formats.
    ///
    /// @param modules those that the application adds
    public JsonFormats(List<? extends JacksonModule> modules) {
        this.modules = List.copyOf(modules);
        isExact = true;
        counterpart = Exactness.once(() -> new JsonFormats(this));
    }

    /// The former mapping with the same modules.
    private JsonFormats(JsonFormats exact) {
        modules = exact.modules;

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
        } catch (JacksonException | IllegalArgumentException _) {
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
                                        use, _ -> new ValueComparison(new JsonMapping(mapper)))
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
        return serviceCodec(use, type, check, versions, exactness);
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
            TypeCheck check,
            JsonCodec.Evolution versions,
            Exactness<T> exactness) {
        ObjectMapper mapper = current.computeIfAbsent(use, this::currentMapper);
        ValueCheck values =
                ValueCheck.of(mapper, check.hasBeans(), /* findsShared= */ use == Use.STATE);
        // other values may be replies, whose encoding must not fail where earlier releases succeed
        ValueCheck states = use == Use.STATE ? values : null;
        UnaryOperator<JsonGenerator> marks = out -> new OrderWriter(out, use == Use.STATE);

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
                        null,
                        states,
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
                        exactness.with(Codec::strict));
        return new JsonCodec<T>(
                reader(mapper, type),
                writer(mapper, type),
                versions,
                older,
                stricter,
                marks,
                states,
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
                        null,
                        values,
                        exactness.with(Codec::strict));
        return new JsonCodec<T>(
                isExact && (!TypeGraph.isOfJdk(type.getRawClass()) || type.hasGenericTypes())
                        ? readers.apply(replies.get())
                                .withAttribute(JsonCodec.REPLY_CLASSES, new JsonMapping(plain))
                        : readers.apply(plain),
                writer,
                versions,
                null,
                stricter,
                null,
                values,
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
                    JsonMapper.Builder mapper =
                            current(kind.use())
                                    .clearProblemHandlers()
                                    .addHandler(
                                            new UnknownFieldHandler(shapes, /* isStrict= */ true))
                                    .addModule(
                                            new SimpleModule("quorate-unused")
                                                    .setSerializerModifier(
                                                            new UnusedProperties(
                                                                    new AbsentValues(plain),
                                                                    kind.omitsEmpty(),
                                                                    kind.use() == Use.ROW)));
                    if (!kind.keepsDerived()) {
                        mapper.addModule(
                                new SimpleModule("quorate-derived")
                                        .setSerializerModifier(new DerivedProperties(shapes)));
                    }
                    return mapper.build();
                });
    }

    private ObjectMapper currentMapper(Use use) {
        return current(use).build();
    }

    private JsonMapper.Builder current(Use use) {
        JsonMapper.Builder mapper = JsonMapping.keepZones(base(use));
        // a number has no zone, and Jackson misreads some negative ones
        for (Class<?> time :
                List.of(Instant.class, Duration.class, OffsetDateTime.class, ZonedDateTime.class)) {
            mapper.withConfigOverride(
                    time, own -> own.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING)));
        }
        return mapper;
    }

    /// Writes as the releases before cluster version 4 do: maps sorted, times without their zone.
    private ObjectMapper legacyMapper(Use use) {
        return base(use).enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();
    }

    private JsonMapper.Builder base(Use use) {
        StreamReadConstraints.Builder limits =
                StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE);
        if (use != Use.REQUEST) {
            limits.maxNameLength(Integer.MAX_VALUE).maxNumberLength(Integer.MAX_VALUE);
        }
        List<JacksonModule> all = new ArrayList<>(modules);
        all.addFirst(new CollectionsModule(use));
        JsonMapper.Builder mapper = JsonMapping.builder(limits, all, isExact);
        if (use != Use.ROW) {
            mapper.deserializerFactory(
                    new OrderReaders(new DeserializerFactoryConfig(), use == Use.STATE));
        }
        return use == Use.REPLY
                ? mapper
                : mapper.addHandler(
                        new UnknownFieldHandler(
                                new BeanShapes(JsonMapping.builder(limits, all, isExact).build()),
                                /* isStrict= */ false));
    }
}
