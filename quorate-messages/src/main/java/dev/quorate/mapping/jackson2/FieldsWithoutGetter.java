package dev.quorate.mapping.jackson2;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.VisibilityChecker;
import dev.quorate.mapping.MappingRules;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Makes the fields of [MappingRules#fieldsWithoutGetter] visible to Jackson.
///
/// @hidden
public final class FieldsWithoutGetter extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    private final ObjectMapper plain;
    private final boolean writes;
    private final transient Map<Class<?>, Set<String>> known = new ConcurrentHashMap<>();

    /// @param plain the same mapper without this class
    /// @param writes whether it is for serializers
    FieldsWithoutGetter(ObjectMapper plain, boolean writes) {
        this.plain = plain;
        this.writes = writes;
    }

    private Set<String> namesIn(Class<?> type) {
        return MappingRules.mayHideFields(type)
                ? known.computeIfAbsent(type, this::find)
                : Set.of();
    }

    private Set<String> find(Class<?> type) {
        BeanDescription bean = plain.getSerializationConfig().introspect(plain.constructType(type));
        Set<String> read = new HashSet<>();
        Set<String> written = new HashSet<>();
        for (BeanPropertyDefinition property : bean.findProperties()) {
            (property.couldSerialize() ? written : read).add(property.getInternalName());
        }
        return MappingRules.fieldsWithoutGetter(type, read, written, bean.findPOJOBuilder());
    }

    @Override
    public VisibilityChecker<?> findAutoDetectVisibility(
            AnnotatedClass type, VisibilityChecker<?> usual) {
        Set<String> names = namesIn(type.getRawType());
        if (names.isEmpty()) {
            return usual;
        }
        Class<?> builder =
                plain.getSerializationConfig().getAnnotationIntrospector().findPOJOBuilder(type);
        // data of 0.3.0 may have such a getter's property, so it is still read
        return new Widened(
                usual,
                names,
                getter -> writes && MappingRules.repeatsField(getter, names, builder));
    }

    private static final class Widened extends VisibilityChecker.Std {
        private static final long serialVersionUID = 1L;

        private final transient VisibilityChecker<?> usual;
        private final transient Set<String> names;
        private final transient Predicate<Method> isHidden;

        Widened(VisibilityChecker<?> usual, Set<String> names, Predicate<Method> isHidden) {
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
    }
}
