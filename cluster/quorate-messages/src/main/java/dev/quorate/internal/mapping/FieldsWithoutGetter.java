package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.introspect.VisibilityChecker;

/// Makes the fields of [MappingRules#fieldsWithoutGetter] visible to Jackson.
final class FieldsWithoutGetter extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    private final ObjectMapper plain;

    private final transient Map<Class<?>, Set<String>> known = new ConcurrentHashMap<>();

    /// @param plain the same mapper without this class
    FieldsWithoutGetter(ObjectMapper plain) {
        this.plain = plain;
    }

    private Set<String> namesIn(Class<?> type) {
        return MappingRules.mayHideFields(type)
                ? known.computeIfAbsent(type, this::find)
                : Set.of();
    }

    private Set<String> find(Class<?> type) {
        BeanDescription bean = new BeanShapes(plain).written(plain.constructType(type));
        Set<String> read = new HashSet<>();
        Set<String> written = new HashSet<>();
        for (BeanPropertyDefinition property : bean.findProperties()) {
            (property.couldSerialize() ? written : read).add(property.getInternalName());
        }
        return MappingRules.fieldsWithoutGetter(
                type, read, written, builderOf(bean.getClassInfo()));
    }

    private @Nullable Class<?> builderOf(AnnotatedClass type) {
        var config = plain.deserializationConfig();
        return config.getAnnotationIntrospector().findPOJOBuilder(config, type);
    }

    @Override
    public VisibilityChecker findAutoDetectVisibility(
            MapperConfig<?> config, AnnotatedClass type, VisibilityChecker usual) {
        Set<String> names = namesIn(type.getRawType());
        if (names.isEmpty()) {
            return usual;
        }
        Class<?> builder = builderOf(type);
        // data of 0.3.0 may have such a getter's property, so it is still read
        return new Widened(
                usual,
                names,
                getter ->
                        config instanceof SerializationConfig
                                && MappingRules.repeatsField(getter, names, builder));
    }

    private static final class Widened extends VisibilityChecker {
        private static final long serialVersionUID = 1L;

        private final transient VisibilityChecker usual;
        private final transient Set<String> names;
        private final transient Predicate<Method> isHidden;

        Widened(VisibilityChecker usual, Set<String> names, Predicate<Method> isHidden) {
            super(JsonAutoDetect.Visibility.DEFAULT);
            this.isHidden = isHidden;
            this.usual = usual;
            this.names = names;
        }

        @Override
        public boolean isFieldVisible(AnnotatedField field) {
            return names.contains(field.getName()) || usual.isFieldVisible(field);
        }

        @Override
        public boolean isGetterVisible(AnnotatedMethod method) {
            return usual.isGetterVisible(method) && !isHidden.test(method.getAnnotated());
        }

        @Override
        public boolean isIsGetterVisible(AnnotatedMethod method) {
            return usual.isIsGetterVisible(method);
        }

        @Override
        public boolean isSetterVisible(AnnotatedMethod method) {
            return usual.isSetterVisible(method);
        }

        @Override
        public boolean isCreatorVisible(AnnotatedMember creator) {
            return usual.isCreatorVisible(creator);
        }

        @Override
        public boolean isScalarConstructorVisible(AnnotatedMember creator) {
            return usual.isScalarConstructorVisible(creator);
        }
    }
}
