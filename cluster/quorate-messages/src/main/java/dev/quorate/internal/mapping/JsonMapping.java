package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.ConstructorDetector;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.DeserializerFactoryConfig;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.StdDateFormat;

/// The JSON of nodes and clients, and how it maps each class. Thread-safe.
///
/// Stored bytes must equal those that Jackson 2 has written, so the mappers have its defaults, and
/// the [MappingRules].
public final class JsonMapping {
    private static final int DEPTH_MAX = 1_000;

    private final ObjectMapper mapper;
    private final Map<Class<?>, MappedClass> known = new ConcurrentHashMap<>();

    /// Describes the classes of a mapper.
    public JsonMapping(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /// Begins the factory of parsers and generators.
    public static JsonFactoryBuilder factory(StreamReadConstraints.Builder limits) {
        // names are the keys of maps: there may be millions, with any hashes
        return JsonFactory.builderWithJackson2Defaults()
                // a pool for each thread would cost every new virtual thread 16 KB
                .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
                .streamReadConstraints(limits.maxNestingDepth(DEPTH_MAX).build())
                .streamWriteConstraints(
                        StreamWriteConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
                .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES)
                .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW);
    }

    /// Begins a mapper.
    ///
    /// @param limits of its parser
    /// @param modules those of the application
    /// @param isExact false for the mapping before cluster version 7, which loses some keys and
    ///   fields
    public static JsonMapper.Builder builder(
            StreamReadConstraints.Builder limits,
            List<? extends JacksonModule> modules,
            boolean isExact) {
        JsonFactory factory = factory(limits).build();
        List<JacksonModule> all = new ArrayList<>(modules);
        all.add(moduleOf(new NullElements()));
        if (isExact) {
            ObjectMapper plain = builder(factory, all).build();
            all.add(
                    new SimpleModule("quorate-singletons")
                            .setDeserializerModifier(new Singletons()));
            all.add(moduleOf(new FieldsWithoutGetter(plain)));
        }
        // a later module takes precedence, as Kotlin's does for keys that are value classes
        all.addFirst(new CompositeKeys(builder(factory, all).build(), isExact));
        return builder(factory, all);
    }

    private static JacksonModule moduleOf(AnnotationIntrospector rules) {
        return new SimpleModule(rules.getClass().getName()) {
            private static final long serialVersionUID = 1L;

            @Override
            public void setupModule(SetupContext context) {
                context.insertAnnotationIntrospector(rules);
            }
        };
    }

    private static JsonMapper.Builder builder(JsonFactory factory, List<JacksonModule> modules) {
        return JsonMapper.builder(factory)
                .configureForJackson2()
                .enable(MapperFeature.DETECT_PARAMETER_NAMES)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(SerializationFeature.FAIL_ON_ORDER_MAP_BY_INCOMPARABLE_KEY)
                .defaultDateFormat(new StdDateFormat().withZeroOffsetAsZ(false))
                .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .constructorDetector(
                        ConstructorDetector.DEFAULT.withAllowImplicitWithDefaultConstructor(false))
                .changeDefaultVisibility(usual ->
                        usual.withCreatorVisibility(JsonAutoDetect.Visibility.ANY)
                                .withScalarConstructorVisibility(JsonAutoDetect.Visibility.ANY))
                .deserializerFactory(new StoredReaders(new DeserializerFactoryConfig()))
                .annotationIntrospector(new SealedTypes())
                .accessorNaming(new AccessorNames())
                // stored values may name any class; clients cannot send such types (rule C6)
                .polymorphicTypeValidator(
                        BasicPolymorphicTypeValidator.builder()
                                .allowIfSubType(Object.class)
                                .build())
                .addModule(new StoredForms())
                .addModule(
                        new SimpleModule("quorate-records")
                                .setDeserializerModifier(new RecordCreators()))
                .addModules(modules);
    }

    /// The field at which a failure has occurred, such as ` at items[].price`; empty if it names
    /// none.
    public static String placeOf(@Nullable Throwable failure) {
        if (!(failure instanceof JacksonException mapping) || mapping.getPath().isEmpty()) {
            return "";
        }
        return " at "
                + mapping.getPath().stream()
                        .limit(8)
                        .map(one ->
                                one.getPropertyName() == null || one.from() instanceof Map
                                        ? "[]"
                                        : "." + one.getPropertyName())
                        .collect(Collectors.joining())
                        .replaceFirst("^\\.", "");
    }

    /// Lets times keep their zones and offsets.
    public static JsonMapper.Builder keepZones(JsonMapper.Builder mapper) {
        return mapper.enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
    }

    /// The description of a class.
    public MappedClass describe(Class<?> type) {
        MappedClass mapped = known.get(type);
        if (mapped == null) {
            mapped = inspect(mapper.constructType(type));
            known.put(type, mapped);
        }
        return mapped;
    }

    private MappedClass inspect(JavaType type) {
        BeanShapes shapes = new BeanShapes(mapper);
        if (shapes.writer(type) == null) {
            return MappedClass.OWN_FORMAT;
        }
        BeanDescription bean = shapes.written(type);
        JsonIgnoreProperties.Value listed =
                mapper.serializationConfig()
                        .getDefaultPropertyIgnorals(type.getRawClass(), bean.getClassInfo());
        BeanDescription read = shapes.read(type);
        read.findProperties(); // collects the ignored names
        return MappedClass.of(
                bean.findProperties().stream()
                        .filter(BeanPropertyDefinition::couldSerialize)
                        .map(one ->
                                new MappedClass.Property(
                                        one.getName(),
                                        one.getInternalName(),
                                        one.couldDeserialize()))
                        .toList(),
                listed == null ? Set.of() : listed.getIgnored(),
                read.getIgnoredPropertyNames());
    }
}
