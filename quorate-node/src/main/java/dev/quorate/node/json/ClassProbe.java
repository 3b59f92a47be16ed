package dev.quorate.node.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyBasedCreator;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import dev.quorate.mapping.TypeGraph;
import dev.quorate.mapping.jackson2.BeanShapes;
import dev.quorate.mapping.jackson2.CompositeKeys;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAccessor;
import java.util.Currency;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds out what a class does with a field that is null or absent, by creating instances as the
/// reader would. Kotlin's types and defaults, and checks in constructors, show in no other way.
final class ClassProbe {
    private static final int DEPTH_MAX = 6;
    private static final Instant TIME = Instant.parse("2001-02-03T04:05:06.007Z");

    /// A value for the common classes of the JDK.
    private static final List<Object> SAMPLES =
            List.of(
                    "a",
                    true,
                    'a',
                    (byte) 1,
                    (short) 1,
                    1,
                    1L,
                    1f,
                    1d,
                    BigDecimal.ONE,
                    BigInteger.ONE,
                    new UUID(1, 1),
                    URI.create("urn:a"),
                    Locale.ROOT,
                    Currency.getInstance("EUR"),
                    ZoneOffset.UTC,
                    Period.ofDays(1),
                    Duration.ofMillis(1_001),
                    TIME,
                    TIME.atOffset(ZoneOffset.UTC),
                    TIME.atZone(ZoneOffset.UTC),
                    LocalDateTime.ofInstant(TIME, ZoneOffset.UTC),
                    LocalDate.ofInstant(TIME, ZoneOffset.UTC),
                    LocalTime.ofInstant(TIME, ZoneOffset.UTC),
                    Year.of(2001),
                    YearMonth.of(2001, 2),
                    Optional.empty());

    /// Tried for classes that are not read property by property.
    private static final List<String> JSON =
            List.of("[]", "{}", "1", "\"a\"", "\"a@example.com\"", "\"--02-03\"");

    private static final List<String> TEXTS = List.of("a", "a@example.com", "1", "EUR", "NO", "");

    private final ObjectMapper mapper;
    private final Map<JavaType, String> texts = new HashMap<>();
    private final Map<JavaType, Optional<Object>> samples = new HashMap<>();
    private final Map<Class<?>, CodeHash> constructors = new HashMap<>();
    private int depth;

    ClassProbe(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /// A value of a class of the JDK; null for other classes.
    static @Nullable Object plainSample(Class<?> type) {
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        return SAMPLES.stream().filter(boxed::isInstance).findFirst().orElse(null);
    }

    /// The facts [ShapeFacts#NULL] and [ShapeFacts#DEFAULT] of a property; if its class refuses all
    /// samples, only what Jackson knows.
    Map<String, Shape> factsOf(JavaType owner, String property, AnnotatedMember accessor) {
        if (sampleOf(owner) == null) {
            BeanDeserializerBase reader = new BeanShapes(mapper).reader(owner);
            SettableBeanProperty read = reader == null ? null : reader.findProperty(property);
            // Jackson demands only what a constructor takes
            return read instanceof CreatorProperty && read.isRequired()
                    ? Map.of(ShapeFacts.DEFAULT, ShapeFacts.of(ShapeFacts.REFUSED))
                    : Map.of();
        }
        Map<String, Shape> facts = new TreeMap<>();
        if (!accessor.getType().isPrimitive()) {
            facts.put(
                    ShapeFacts.NULL,
                    ShapeFacts.of(
                            create(owner, property, /* isNull= */ true) == null
                                    ? ShapeFacts.REFUSED
                                    : ShapeFacts.ACCEPTED));
        }
        String first = defaultOf(owner, property, accessor);
        facts.put(
                ShapeFacts.DEFAULT,
                ShapeFacts.of(
                        first == null
                                ? ShapeFacts.REFUSED
                                : constructorsOf(owner)
                                        + " "
                                        + (first.equals(defaultOf(owner, property, accessor))
                                                ? first
                                                : ShapeFacts.VARIES)));
        return facts;
    }

    /// Null if the class needs the property.
    private @Nullable String defaultOf(JavaType owner, String property, AnnotatedMember accessor) {
        Object bean = create(owner, property, /* isNull= */ false);
        if (bean == null) {
            return null;
        }
        try {
            accessor.fixAccess(/* force= */ true);
            return switch (accessor.getValue(bean)) {
                case null -> "null";
                case Optional<?> optional when optional.isEmpty() -> "null";
                case Boolean flag -> flag.toString();
                case Enum<?> constant -> mapper.writeValueAsString(constant);
                // two calls may get the same date or millisecond
                case Object time when isTime(time) && constructorsOf(owner).varies() ->
                        ShapeFacts.VARIES;
                case Object other ->
                        JsonShapes.shortened(
                                mapper.writerFor(accessor.getType())
                                        .withAttribute(CompositeKeys.MAPPER, mapper)
                                        .writeValueAsString(other));
            };
        } catch (IOException | RuntimeException _) {
            return "a value that cannot be written";
        }
    }

    /// Lombok puts the defaults of a builder into methods of their own.
    private CodeHash constructorsOf(JavaType owner) {
        return constructors.computeIfAbsent(
                owner.getRawClass(),
                type ->
                        CodeHash.of(
                                type,
                                name -> name.equals("<init>") || name.startsWith("$default$")));
    }

    private static boolean isTime(Object value) {
        return (value instanceof TemporalAccessor && !value.toString().startsWith("1970"))
                || (value instanceof Long number && number > TIME.getEpochSecond());
    }

    private @Nullable Object sampleOf(JavaType type) {
        if (!samples.containsKey(type) && depth < DEPTH_MAX) {
            samples.put(type, Optional.empty()); // for recursive types
            depth++;
            samples.put(type, Optional.ofNullable(makeUp(type)));
            depth--;
        }
        return samples.getOrDefault(type, Optional.empty()).orElse(null);
    }

    private @Nullable Object makeUp(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (raw.isEnum()) {
            return Stream.of(raw.getEnumConstants()).findFirst().orElse(null);
        }
        if (raw.isArray()) {
            return Array.newInstance(raw.componentType(), 0);
        }
        if (raw == EnumSet.class) {
            return emptySetOf(type.getContentType().getRawClass());
        }
        Object sample =
                TypeGraph.isOfJdk(raw)
                        ? plainSample(raw)
                        : raw.isSealed() && type.isAbstract()
                                ? Stream.of(raw.getPermittedSubclasses())
                                        .map(one -> sampleOf(mapper.constructType(one)))
                                        .filter(Objects::nonNull)
                                        .findFirst()
                                        .orElse(null)
                                : createAny(type);
        for (Iterator<String> tried = JSON.iterator(); sample == null && tried.hasNext(); ) {
            try {
                sample =
                        mapper.readerFor(type)
                                .withAttribute(CompositeKeys.MAPPER, mapper)
                                .readValue(tried.next());
            } catch (IOException | RuntimeException _) {
                // the next one may fit
            }
        }
        return sample;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // it is the class of an enum
    private static Object emptySetOf(Class<?> constants) {
        return EnumSet.noneOf((Class) constants);
    }

    /// Also chooses the text that the class accepts.
    private @Nullable Object createAny(JavaType type) {
        for (String text : TEXTS) {
            texts.put(type, text);
            Object bean = create(type, "", /* isNull= */ false);
            if (bean != null) {
                return bean;
            }
        }
        return null;
    }

    /// An instance with samples, in which one property is null or absent; null if the class refuses
    /// it.
    private @Nullable Object create(JavaType type, String changed, boolean isNull) {
        BeanDeserializerBase reader = new BeanShapes(mapper).reader(type);
        if (reader == null) {
            return null;
        }
        DeserializationContext context =
                ((DefaultDeserializationContext) mapper.getDeserializationContext())
                        .createDummyInstance(mapper.getDeserializationConfig());
        try {
            Object bean =
                    instantiate(reader, context, changed, isNull, texts.getOrDefault(type, "a"));
            SettableBeanProperty setter = reader.findProperty(changed);
            if (isNull
                    && setter != null
                    && !(setter instanceof CreatorProperty)
                    && setter.getMember() instanceof AnnotatedMethod method
                    && method.getParameterCount() == 1) {
                setter.set(bean, setter.getNullValueProvider().getNullValue(context));
            }
            return reader instanceof BuilderBasedDeserializer ? build(bean) : bean;
        } catch (Exception | AssertionError | LinkageError _) {
            return null;
        }
    }

    private Object instantiate(
            BeanDeserializerBase reader,
            DeserializationContext context,
            String changed,
            boolean isNull,
            String text)
            throws IOException {
        ValueInstantiator creator = reader.getValueInstantiator();
        if (!creator.canCreateFromObjectWith()) {
            return creator.createUsingDefault(context);
        }
        SettableBeanProperty[] parameters =
                AbsentValues.parametersOf(reader).toArray(SettableBeanProperty[]::new);
        var arguments =
                PropertyBasedCreator.construct(
                                context, creator, parameters, /* caseInsensitive= */ false)
                        .startBuilding(null, context, null);
        for (SettableBeanProperty parameter : parameters) {
            if (!parameter.getName().equals(changed)) {
                arguments.assignParameter(
                        parameter,
                        parameter.getType().hasRawClass(String.class)
                                ? text
                                : sampleOf(parameter.getType()));
            } else if (isNull) {
                arguments.assignParameter(
                        parameter, parameter.getNullValueProvider().getNullValue(context));
            }
        }
        return creator.createFromObjectWith(context, parameters, arguments);
    }

    private Object build(Object builder) throws Exception {
        BeanDescription bean =
                mapper.getDeserializationConfig()
                        .introspect(mapper.constructType(builder.getClass()));
        var names = bean.findPOJOBuilderConfig();
        AnnotatedMethod build =
                bean.findMethod(names == null ? "build" : names.buildMethodName, null);
        build.fixAccess(/* force= */ true);
        return build.callOn(builder);
    }
}
