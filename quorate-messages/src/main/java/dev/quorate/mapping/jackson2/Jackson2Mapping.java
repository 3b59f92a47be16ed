package dev.quorate.mapping.jackson2;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.quorate.mapping.MappedClass;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Configures a mapper of Jackson 2.15 or later with the [MappingRules], and describes how it maps
/// classes. Thread-safe.
///
/// @hidden
public final class Jackson2Mapping implements MappedClass.Source {
    private final ObjectMapper mapper;
    private final Map<Class<?>, MappedClass> known = new ConcurrentHashMap<>();

    /// Describes the classes of a mapper.
    public Jackson2Mapping(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /// The first step, before any modules.
    ///
    /// @param isExact false for the mapping before cluster version 7, which loses some keys and
    ///   fields
    public static ObjectMapper begin(ObjectMapper mapper, boolean isExact) {
        return mapper.setAnnotationIntrospector(new SealedTypes())
                .registerModule(new CompositeKeys(isExact))
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    /// The last step of the exact mapping, which depends on the modules.
    public static ObjectMapper finish(ObjectMapper mapper) {
        mapper.registerModule(
                new SimpleModule("quorate-singletons").setDeserializerModifier(new Singletons()));
        ObjectMapper plain = mapper.copy();
        var usual = mapper.getSerializationConfig().getAnnotationIntrospector();
        return mapper.setAnnotationIntrospectors(
                new AnnotationIntrospectorPair(
                        new FieldsWithoutGetter(plain, /* writes= */ true), usual),
                new AnnotationIntrospectorPair(
                        new FieldsWithoutGetter(plain, /* writes= */ false), usual));
    }

    /// The field at which a failure has occurred, such as ` at items[].price`; empty if it names
    /// none.
    public static String placeOf(@Nullable Throwable failure) {
        if (!(failure instanceof JsonMappingException mapping) || mapping.getPath().isEmpty()) {
            return "";
        }
        return " at "
                + mapping.getPath().stream()
                        .limit(8)
                        .map(one ->
                                one.getFieldName() == null || one.getFrom() instanceof Map
                                        ? "[]"
                                        : "." + one.getFieldName())
                        .collect(Collectors.joining())
                        .replaceFirst("^\\.", "");
    }

    /// Lets times keep their zones and offsets.
    public static ObjectMapper keepZones(ObjectMapper mapper) {
        return mapper.enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
    }

    @Override
    public MappedClass describe(Class<?> type) {
        MappedClass mapped = known.get(type);
        if (mapped == null) {
            mapped = inspect(mapper.constructType(type));
            known.put(type, mapped);
        }
        return mapped;
    }

    private MappedClass inspect(JavaType type) {
        if (new BeanShapes(mapper).writer(type) == null) {
            return MappedClass.OWN_FORMAT;
        }
        BeanDescription bean = mapper.getSerializationConfig().introspect(type);
        JsonIgnoreProperties.Value listed =
                mapper.getSerializationConfig()
                        .getDefaultPropertyIgnorals(type.getRawClass(), bean.getClassInfo());
        BeanDescription read = mapper.getDeserializationConfig().introspect(type);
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

    @Override
    public void open(Field field) {
        ClassUtil.checkAndFixAccess(field, true);
    }
}
