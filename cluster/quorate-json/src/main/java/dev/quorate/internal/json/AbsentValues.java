package dev.quorate.internal.json;

import dev.quorate.internal.mapping.BeanShapes;
import dev.quorate.internal.mapping.KotlinType;
import dev.quorate.service.Since;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.bean.PropertyBasedCreator;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.util.ClassUtil;

/// Decides whether a [Since] property has the value that it gets when the JSON lacks it. The class
/// may supply that value, so an instance is created without the property. Thread-safe.
final class AbsentValues {
    /// @param creator null if the class has a reader of its own
    private record Shape(
            @Nullable ValueInstantiator creator,
            List<SettableBeanProperty> parameters,
            Map<String, AnnotatedMember> accessors) {}

    private final ObjectMapper mapper;
    private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

    AbsentValues(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /// Whether a program without the property loses nothing of this bean.
    boolean isUnused(Object bean, AnnotatedMember property) {
        Object value = property.getValue(bean);
        Object without = copy(bean, other -> other.getMember().equals(property.getMember()));
        // the defaults of added properties may depend on each other
        Object older = copy(bean, other -> versionOf(other) >= versionOf(property));
        if (without == null || older == null) {
            Class<?> type = property.getRawType();
            return value == null
                    || value.equals(
                            type.isPrimitive() ? ClassUtil.defaultValue(type) : Optional.empty());
        }
        // Jackson reads a null Optional as an empty one
        Object read =
                value == null
                                && property.getRawType() == Optional.class
                                && property.getValue(without) != null
                        ? Optional.empty()
                        : value;
        return isSame(read, property.getValue(without)) && isSame(read, property.getValue(older));
    }

    private static boolean isSame(@Nullable Object value, @Nullable Object absent) {
        return Objects.deepEquals(value, absent)
                || (absent == null && Optional.empty().equals(value));
    }

    static int versionOf(AnnotatedMember property) {
        return SinceVersions.valueOf(property.getAnnotation(Since.class));
    }

    /// The bean as its constructor creates it without some properties; null if that is not
    /// possible.
    private @Nullable Object copy(Object bean, Predicate<AnnotatedMember> isAbsent) {
        Shape shape = shapes.computeIfAbsent(bean.getClass(), this::shapeOf);
        ValueInstantiator creator = shape.creator();
        if (creator == null) {
            return null;
        }
        var context = mapper._deserializationContext();
        try {
            var all = shape.parameters().toArray(SettableBeanProperty[]::new);
            var arguments =
                    PropertyBasedCreator.construct(
                                    context, creator, all, /* caseInsensitive= */ false)
                            .startBuilding(null, context, null, /* mayRebind= */ false);
            for (SettableBeanProperty parameter : shape.parameters()) {
                AnnotatedMember accessor = shape.accessors().get(parameter.getName());
                if (accessor != null && !isAbsent.test(accessor)) {
                    arguments.assignParameter(
                            parameter,
                            boxed(accessor.getValue(bean), parameter.getType().getRawClass()));
                }
            }
            Object copy =
                    creator.canCreateFromObjectWith()
                            ? creator.createFromObjectWith(context, all, arguments)
                            : creator.createUsingDefault(context);
            return bean.getClass().isInstance(copy) ? copy : null;
        } catch (ReflectiveOperationException | RuntimeException _) {
            return null;
        }
    }

    /// The getter of a Kotlin value class returns what it wraps, and Kotlin's module needs the
    /// wrapper.
    private static @Nullable Object boxed(@Nullable Object value, Class<?> type)
            throws ReflectiveOperationException {
        for (Method method :
                value == null || type.isInstance(value) || !KotlinType.isValueClass(type)
                        ? new Method[0]
                        : type.getDeclaredMethods()) {
            if (method.getName().equals("box-impl")) {
                ClassUtil.checkAndFixAccess(method, true);
                return method.invoke(null, value);
            }
        }
        return value;
    }

    private Shape shapeOf(Class<?> raw) {
        JavaType type = mapper.constructType(raw);
        var reader = new BeanShapes(mapper).reader(type);
        if (reader == null) {
            return new Shape(null, List.of(), Map.of());
        }

        Map<String, AnnotatedMember> accessors = new HashMap<>();
        for (var property : new BeanShapes(mapper).written(type).findProperties()) {
            AnnotatedMember accessor = property.getAccessor();
            if (accessor != null) {
                accessor.fixAccess(/* force= */ true);
                accessors.put(property.getName(), accessor);
            }
        }
        return new Shape(reader.getValueInstantiator(), parametersOf(reader), accessors);
    }

    /// The properties that a reader passes to its constructor, in their order.
    static List<SettableBeanProperty> parametersOf(BeanDeserializerBase reader) {
        List<SettableBeanProperty> parameters = new ArrayList<>();
        reader.creatorProperties().forEachRemaining(parameters::add);
        return parameters.stream()
                .distinct()
                .sorted(Comparator.comparingInt(SettableBeanProperty::getCreatorIndex))
                .toList();
    }
}
