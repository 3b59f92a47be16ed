package dev.quorate.client;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import dev.quorate.mapping.MappedClass;
import dev.quorate.mapping.RenamedFields;
import dev.quorate.mapping.TypeGraph;
import dev.quorate.mapping.jackson2.CompositeKeys;
import dev.quorate.mapping.jackson2.Jackson2Mapping;
import dev.quorate.mapping.jackson2.ReportedFields;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The mapper for `jackson-databind` 2.15 or later.
final class Jackson2Mapper implements ClientMapper {
    /// Nodes have these modules, and the client uses them if they are present.
    private static final Set<String> STANDARD =
            Set.of("Jdk8Module", "JavaTimeModule", "ParameterNamesModule");

    private final List<Module> all;
    private final ObjectMapper mapper;
    private final Jackson2Mapping classes;

    Jackson2Mapper() {
        this(ObjectMapper.findModules(), List.of());
    }

    private Jackson2Mapper(List<Module> all, List<Object> further) {
        this.all = all;
        mapper =
                Jackson2Mapping.keepZones(
                                Jackson2Mapping.begin(new ObjectMapper(), /* isExact= */ true))
                        .registerModules(all.stream().filter(Jackson2Mapper::isStandard).toList())
                        .registerModules(further.stream().map(Module.class::cast).toList())
                        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                        .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                        .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);
        classes = new Jackson2Mapping(ReportedFields.in(Jackson2Mapping.finish(mapper)));
    }

    private static boolean isStandard(Module module) {
        return module.getClass().getName().startsWith("com.fasterxml.jackson.")
                && STANDARD.contains(module.getClass().getSimpleName());
    }

    @Override
    public ClientMapper with(List<Object> modules) {
        return new Jackson2Mapper(all, modules);
    }

    @Override
    public List<Object> foundModules() {
        return List.copyOf(all.stream().filter(one -> !isStandard(one)).toList());
    }

    @Override
    public boolean hasMixIn(Class<?> type) {
        return mapper.findMixInClassFor(type) != null;
    }

    @Override
    public String whyUnreadable(Type type) {
        return whyUnreadable(mapper.constructType(type), new HashSet<>());
    }

    private String whyUnreadable(JavaType type, Set<JavaType> seen) {
        if (type.isPrimitive() || !seen.add(type)) {
            return "";
        }
        DeserializationConfig config = mapper.getDeserializationConfig();
        List<JavaType> parts = new ArrayList<>(type.getBindings().getTypeParameters());
        try {
            JsonDeserializer<?> reader =
                    ((DefaultDeserializationContext) mapper.getDeserializationContext())
                            .createDummyInstance(config)
                            .findContextualValueDeserializer(type, null);
            boolean isTagged = config.findTypeDeserializer(type) != null;
            if (reader instanceof UnsupportedTypeDeserializer
                    || (reader instanceof AbstractDeserializer && !isTagged)
                    || (reader instanceof BeanDeserializerBase bean
                            && !bean.getValueInstantiator().canInstantiate()
                            && !(isTagged && type.isAbstract()))) {
                return "Jackson 2 cannot create a " + type.getRawClass().getName();
            }
            if (type.getContentType() != null) {
                parts.add(type.getContentType());
            } else if (!TypeGraph.isOfJdk(type.getRawClass()) && !type.isEnumType()) {
                addParts(type, reader, parts);
            }
        } catch (JsonMappingException | IllegalArgumentException failure) {
            return "Jackson 2 cannot read a "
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

    private void addParts(JavaType type, JsonDeserializer<?> reader, List<JavaType> parts) {
        parts.clear();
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
        return classes.describe(type);
    }

    @Override
    public void open(Field field) {
        classes.open(field);
    }

    @Override
    public String write(@Nullable Object value) {
        try {
            return mapper.writer()
                    .withAttribute(CompositeKeys.MAPPER, mapper)
                    .writeValueAsString(value);
        } catch (JsonProcessingException failure) {
            throw new IllegalArgumentException(
                    failure.getOriginalMessage() + Jackson2Mapping.placeOf(failure), failure);
        }
    }

    @Override
    public @Nullable Object read(String json, Type type, RenamedFields unknown) {
        try {
            return mapper.readerFor(mapper.constructType(type))
                    .withAttribute(CompositeKeys.MAPPER, mapper)
                    .withAttribute(RenamedFields.class, unknown)
                    .readValue(json);
        } catch (JsonProcessingException failure) {
            throw new IllegalArgumentException(failure.getOriginalMessage(), failure);
        }
    }
}
