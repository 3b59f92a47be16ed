package dev.quorate.client;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quorate.mapping.MappedClass;
import dev.quorate.mapping.RenamedFields;
import dev.quorate.mapping.TypeGraph;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.util.ClassUtil;

/// The mapper for Jackson 3. It has the defaults of version 2, which the nodes use.
final class Jackson3Mapper implements ClientMapper {
    private final List<JacksonModule> all;
    private final ObjectMapper mapper;
    private final Map<Class<?>, MappedClass> known = new ConcurrentHashMap<>();

    Jackson3Mapper() {
        this(MapperBuilder.findModules(), List.of());
    }

    private Jackson3Mapper(List<JacksonModule> all, List<Object> further) {
        this.all = all;
        ObjectMapper plain = builder(further, new Jackson3Rules(null)).build();
        // a later module takes precedence, as Kotlin's does on the nodes for keys that are value
        // classes
        mapper =
                builder(
                                Stream.concat(Stream.of(new Jackson3Keys(this)), further.stream())
                                        .toList(),
                                new Jackson3Rules(plain))
                        .addHandler(new Reporter())
                        .build();
    }

    private static JsonMapper.Builder builder(List<Object> further, Jackson3Rules rules) {
        return JsonMapper.builderWithJackson2Defaults()
                .annotationIntrospector(rules)
                .addModule(Jackson3Rules.months())
                .addModules(further.stream().map(JacksonModule.class::cast).toList())
                .addModule(Jackson3Rules.nullElements())
                .addModule(
                        new SimpleModule("quorate-singletons")
                                .setDeserializerModifier(new Jackson3Singletons()))
                .enable(MapperFeature.DETECT_PARAMETER_NAMES)
                .disable(MapperFeature.FIX_FIELD_NAME_UPPER_CASE_PREFIX)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    private static final class Reporter extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser in,
                ValueDeserializer<?> reader,
                Object bean,
                String name) {
            if (context.getAttribute(RenamedFields.class) instanceof RenamedFields fields) {
                fields.unknown(bean instanceof Class<?> named ? named : bean.getClass(), name);
            }
            return false;
        }
    }

    ObjectMapper mapper() {
        return mapper;
    }

    @Override
    public ClientMapper with(List<Object> modules) {
        return new Jackson3Mapper(all, modules);
    }

    @Override
    public List<Object> foundModules() {
        return List.copyOf(all);
    }

    @Override
    public boolean hasMixIn(Class<?> type) {
        return mapper.serializationConfig().findMixInClassFor(type) != null;
    }

    @Override
    public String whyDifferent(Class<?> type) {
        return Jackson3Rules.whyDifferent(type);
    }

    @Override
    public String whyUnreadable(Type type) {
        return TypeGraph.classesOf(type).stream()
                .map(Jackson3Rules::whyDifferent)
                .filter(why -> !why.isEmpty())
                .findFirst()
                .orElseGet(() -> whyUnreadable(mapper.constructType(type), new HashSet<>()));
    }

    private String whyUnreadable(JavaType type, Set<JavaType> seen) {
        if (type.isPrimitive() || !seen.add(type)) {
            return "";
        }
        List<JavaType> parts = new ArrayList<>();
        try {
            DeserializationContext context = mapper._deserializationContext();
            ValueDeserializer<?> reader = context.findContextualValueDeserializer(type, null);
            boolean isTagged = context.findTypeDeserializer(type) != null;
            if (reader instanceof UnsupportedTypeDeserializer
                    || (reader instanceof AbstractDeserializer && !isTagged)
                    || (reader instanceof BeanDeserializerBase bean
                            && !bean.getValueInstantiator().canInstantiate()
                            && !(isTagged && type.isAbstract()))) {
                return "Jackson 3 cannot create a " + type.getRawClass().getName();
            }
            if (type.getContentType() != null) {
                parts.addAll(type.getBindings().getTypeParameters());
                parts.add(type.getContentType());
            } else if (!TypeGraph.isOfJdk(type.getRawClass()) && !type.isEnumType()) {
                addParts(type, reader, parts);
            }
        } catch (JacksonException | IllegalArgumentException failure) {
            return "Jackson 3 cannot read a "
                    + type.getRawClass().getName()
                    + ": "
                    + failure.getMessage();
        }
        return parts.stream()
                .map(one -> whyUnreadable(one, seen))
                .filter(why -> !why.isEmpty())
                .findFirst()
                .orElse("");
    }

    private void addParts(JavaType type, ValueDeserializer<?> reader, List<JavaType> parts) {
        if (reader instanceof BeanDeserializerBase bean) {
            bean.properties()
                    .forEachRemaining(property -> {
                        if (property.getAnnotation(JsonDeserialize.class) == null
                                && property.getAnnotation(JsonTypeInfo.class) == null) {
                            parts.add(property.getType());
                        }
                    });
        }
        if (type.getRawClass().isSealed()) {
            Stream.of(type.getRawClass().getPermittedSubclasses())
                    .map(mapper::constructType)
                    .forEach(parts::add);
        }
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
        SerializationContext writers = mapper._serializationContext();
        try {
            if (!((Object) writers.findValueSerializer(type) instanceof BeanSerializerBase)) {
                return MappedClass.OWN_FORMAT;
            }
        } catch (JacksonException unmapped) {
            return MappedClass.OWN_FORMAT;
        }
        BeanDescription bean = writers.introspectBeanDescription(type);
        JsonIgnoreProperties.Value listed =
                mapper.serializationConfig()
                        .getDefaultPropertyIgnorals(type.getRawClass(), bean.getClassInfo());
        BeanDescription read = mapper._deserializationContext().introspectBeanDescription(type);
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

    @Override
    public String write(@Nullable Object value) {
        try {
            return mapper.writeValueAsString(value);
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(
                    failure.getOriginalMessage() + " at " + failure.getPathReference(), failure);
        }
    }

    @Override
    public @Nullable Object read(String json, Type type, RenamedFields unknown) {
        try {
            return mapper.readerFor(mapper.constructType(type))
                    .withAttribute(RenamedFields.class, unknown)
                    .readValue(json);
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(failure.getOriginalMessage(), failure);
        }
    }
}
