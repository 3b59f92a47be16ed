package dev.quorate.internal.json;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quorate.internal.mapping.BeanShapes;
import dev.quorate.internal.mapping.CompositeKeys;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.deser.impl.SetterlessProperty;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.util.ClassUtil;

/// Refuses values that would be decoded to different ones, although [TypeCheck] accepts their type:
/// an undeclared subclass, a list with two getters, and a getter that changes its field's value. A
/// suspect object is encoded and decoded alone, and refused only if it then differs. In states it
/// also finds mutable objects that are in two places. Thread-safe.
final class ValueCheck {
    /// @param field null unless the getter has a scalar field of its name and type
    /// @param isFilled whether the reader adds to the collection that the getter returns
    private record CheckedProperty(
            String name,
            String place,
            AnnotatedMember getter,
            @Nullable AnnotatedMember field,
            boolean isFilled) {}

    /// @param isTagged whether the JSON names the class of a value
    /// @param hasIds whether objects may form cycles
    private record CheckedBean(
            boolean isBean,
            boolean isTagged,
            boolean hasIds,
            boolean isMutable,
            List<CheckedProperty> properties) {}

    /// Properties with these annotations are not written as their type suggests, and not checked.
    private static final List<Class<? extends Annotation>> CUSTOM =
            List.of(
                    JsonSerialize.class,
                    JsonDeserialize.class,
                    JsonTypeInfo.class,
                    JsonIdentityInfo.class,
                    JsonIgnoreProperties.class);

    private final ObjectMapper mapper;
    private final boolean hasBeans;
    private final boolean findsShared;
    private final Map<JavaType, CheckedBean> beans = new ConcurrentHashMap<>();

    /// @param hasBeans false for plain records, which are never refused
    private ValueCheck(ObjectMapper mapper, boolean hasBeans, boolean findsShared) {
        this.mapper = mapper;
        this.hasBeans = hasBeans;
        this.findsShared = findsShared;
    }

    /// Null if there is nothing to check.
    static @Nullable ValueCheck of(ObjectMapper mapper, boolean hasBeans, boolean findsShared) {
        return hasBeans || findsShared ? new ValueCheck(mapper, hasBeans, findsShared) : null;
    }

    /// The check for values that are decoded anew for each command, so that all replicas see the
    /// same objects.
    @Nullable ValueCheck allowingShared() {
        return of(mapper, hasBeans, /* findsShared= */ false);
    }

    /// @throws IOException with the first part of the value that would change
    void check(@Nullable Object value, JavaType type) throws IOException {
        SeenObjects seen = new SeenObjects(findsShared);
        visit(value, type, "the state", seen);
        seen.requireUnshared();
    }

    private void visit(@Nullable Object value, JavaType type, String place, SeenObjects seen)
            throws IOException {
        if (value == null || isScalar(type)) {
            return;
        }
        seen.addIfContainer(value, place);
        JavaType content = type.getContentType();
        if (content == null) {
            visitBean(value, type, place, seen);
            return;
        }
        switch (value) {
            case Map<?, ?> map -> {
                visitAll(map.keySet(), type.getKeyType(), place, seen);
                visitAll(map.values(), content, place, seen);
            }
            case Collection<?> elements -> visitAll(elements, content, place, seen);
            case Object[] elements -> visitAll(Arrays.asList(elements), content, place, seen);
            case Optional<?> optional -> visit(optional.orElse(null), content, place, seen);
            case AtomicReference<?> reference -> visit(reference.get(), content, place, seen);
            default -> {}
        }
    }

    private void visitAll(Collection<?> values, JavaType type, String place, SeenObjects seen)
            throws IOException {
        if (!isScalar(type)) {
            for (Object value : values) {
                visit(value, type, place, seen);
            }
        }
    }

    private void visitBean(Object value, JavaType declared, String place, SeenObjects seen)
            throws IOException {
        CheckedBean bean = beanOf(declared);
        if (!declared.hasRawClass(value.getClass()) && (bean.isTagged() || bean.isBean())) {
            if (hasBeans
                    && !bean.isTagged()
                    && reloaded(value, declared).getClass() != value.getClass()) {
                throw new IOException(
                        "%s would load as its declared class %s; declare a sealed type, or add @JsonTypeInfo"
                                .formatted(value.getClass().getName(), declared.toCanonical()));
            }
            bean =
                    beanOf(
                            mapper.getTypeFactory()
                                    .constructSpecializedType(
                                            declared,
                                            value.getClass(),
                                            /* relaxedCompatibilityCheck= */ true));
        }
        if (bean.hasIds() && !seen.addIdentified(value)) {
            return;
        }
        if (bean.isMutable()) {
            seen.addMutable(value, place);
        }
        for (CheckedProperty property : bean.properties()) {
            Object content = property.getter().getValue(value);
            AnnotatedMember field = property.field();
            if (field != null
                    && !Objects.equals(field.getValue(value), content)
                    && !Objects.equals(
                            field.getValue(value), field.getValue(reloaded(value, declared)))) {
                throw refusal(
                        value,
                        property,
                        "its getter does not return the field's value; rename the getter");
            }
            if (property.isFilled()
                    && content instanceof Collection<?> elements
                    && isShared(value, bean, elements)
                    && property.getter().getValue(reloaded(value, declared))
                            instanceof Collection<?> loaded
                    && loaded.size() != elements.size()) {
                throw refusal(
                        value,
                        property,
                        "another property has the same collection; add @JsonIgnore to this getter");
            }
            visit(content, property.getter().getType(), property.place(), seen);
        }
    }

    @SuppressWarnings("ReferenceEquality") // equal collections load independently
    private static boolean isShared(Object value, CheckedBean bean, Object collection) {
        return bean.properties().stream()
                        .filter(one -> one.getter().getValue(value) == collection)
                        .count()
                > 1;
    }

    private static IOException refusal(Object value, CheckedProperty property, String why) {
        return new IOException(
                "%s.%s would not load back equal: %s"
                        .formatted(value.getClass().getName(), property.name(), why));
    }

    private Object reloaded(Object value, JavaType type) throws IOException {
        byte[] json =
                mapper.writerFor(type)
                        .withAttribute(CompositeKeys.MAPPER, mapper)
                        .writeValueAsBytes(value);
        return mapper.readerFor(type).withAttribute(CompositeKeys.MAPPER, mapper).readValue(json);
    }

    private CheckedBean beanOf(JavaType type) {
        CheckedBean bean = beans.get(type);
        if (bean == null) {
            bean = inspect(type);
            beans.put(type, bean);
        }
        return bean;
    }

    private CheckedBean inspect(JavaType type) {
        BeanShapes shapes = new BeanShapes(mapper);
        var reader = shapes.reader(type);
        var writer = shapes.writer(type);
        boolean isTagged = mapper._deserializationContext().findTypeDeserializer(type) != null;
        // for an abstract type, the application has chosen the class that is read
        if (reader == null || writer == null || type.isAbstract()) {
            return new CheckedBean(false, isTagged, false, false, List.of());
        }
        Set<String> written = new HashSet<>();
        writer.properties().forEachRemaining(property -> written.add(property.getName()));
        var description = shapes.written(type);
        List<CheckedProperty> properties = new ArrayList<>();
        for (BeanPropertyDefinition property : description.findProperties()) {
            AnnotatedMember getter = property.getAccessor();
            var setter = reader.findProperty(property.getFullName());
            if (getter == null
                    || setter == null
                    || (!hasBeans && isScalar(getter.getType()))
                    || !written.contains(property.getName())
                    || CUSTOM.stream().anyMatch(getter::hasAnnotation)) {
                continue;
            }
            getter.fixAccess(/* force= */ true);
            AnnotatedMember scalar = null;
            for (var field : description.getClassInfo().fields()) {
                if (field.getName().equals(property.getInternalName())
                        && isScalar(field.getType())
                        && field.getType().equals(getter.getType())
                        && field.getAnnotated().trySetAccessible()) {
                    scalar = field;
                }
            }
            properties.add(
                    new CheckedProperty(
                            property.getName(),
                            type.getRawClass().getSimpleName() + "." + property.getName(),
                            getter,
                            scalar,
                            hasBeans && setter instanceof SetterlessProperty));
        }
        return new CheckedBean(
                true,
                isTagged,
                writer.usesObjectId(),
                SeenObjects.isAssignable(type.getRawClass()),
                properties);
    }

    private static boolean isScalar(JavaType type) {
        return type.isPrimitive()
                || type.isEnumType()
                || type.hasRawClass(String.class)
                || type.hasRawClass(BigDecimal.class)
                || ClassUtil.primitiveType(type.getRawClass()) != null;
    }
}
