package dev.quorate.internal.indexes;

import dev.quorate.internal.mapping.KotlinType;
import dev.quorate.internal.mapping.TypeGraph;
import dev.quorate.tables.InvalidInput;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/// The way from a stored value to the component that a column names. Thread-safe.
///
/// @param steps for each part of the name, the accessor in each class that has it
/// @param types of the component; several for the records of a sealed interface
record ComponentPath(List<Map<Class<?>, Method>> steps, Set<Class<?>> types, Set<Class<?>> shown)
        implements ColumnContent {
    /// Names a value that has no components.
    private static final String WHOLE = "value";

    /// @param subject names the column in errors
    /// @throws InvalidInput if there is no such component
    static ComponentPath of(Class<?> root, String name, String subject) {
        List<Map<Class<?>, Method>> steps = new ArrayList<>();
        Set<Class<?>> types = Set.of(root);
        if (name.equals(WHOLE)
                && variantsOf(root).noneMatch(one -> accessorsOf(one).containsKey(WHOLE))) {
            return new ComponentPath(steps, Set.of(boxed(root)), Set.of(boxed(root)));
        }
        for (String part : name.split("\\.", -1)) {
            Map<Class<?>, Method> step = new LinkedHashMap<>();
            Set<String> known = new TreeSet<>();
            for (Class<?> variant : types.stream().flatMap(ComponentPath::variantsOf).toList()) {
                Map<String, Method> accessors = accessorsOf(variant);
                known.addAll(accessors.keySet());
                Method accessor = accessors.get(part);
                if (accessor != null) {
                    // an application opens its packages only to Jackson
                    ClassUtil.checkAndFixAccess(accessor, true);
                    step.put(variant, accessor);
                }
            }
            if (step.isEmpty()) {
                throw new InvalidInput(
                        InvalidInput.Problem.UNKNOWN_COLUMN,
                        subject,
                        "%s has no component %s%s"
                                .formatted(
                                        namesOf(types),
                                        part,
                                        known.isEmpty()
                                                ? (steps.isEmpty()
                                                        ? "; call the column " + WHOLE
                                                        : "")
                                                : ", only " + known));
            }
            steps.add(step);
            types = step.values().stream().map(ComponentPath::typeOf).collect(Collectors.toSet());
        }
        return new ComponentPath(
                steps,
                types,
                steps.getLast().values().stream()
                        .map(ComponentPath::shownBy)
                        .collect(Collectors.toSet()));
    }

    static boolean exists(Class<?> root, String name) {
        return variantsOf(root).anyMatch(one -> accessorsOf(one).containsKey(name));
    }

    private static Class<?> shownBy(Method accessor) {
        if (!Collection.class.isAssignableFrom(accessor.getReturnType())
                || !(accessor.getGenericReturnType() instanceof ParameterizedType generic)) {
            return typeOf(accessor);
        }
        Type element = generic.getActualTypeArguments()[0];
        return (element instanceof WildcardType bounded ? bounded.getUpperBounds()[0] : element)
                        instanceof Class<?> plain
                ? plain
                : Object.class;
    }

    static String namesOf(Set<Class<?>> types) {
        return types.stream()
                .map(Class::getSimpleName)
                .sorted()
                .collect(Collectors.joining(" or "));
    }

    private static Stream<Class<?>> variantsOf(Class<?> type) {
        return type.isSealed() && !type.isEnum()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(ComponentPath::variantsOf)
                : Stream.of(type);
    }

    /// The accessors of a record, or the getters of a class such as Kotlin's.
    private static Map<String, Method> accessorsOf(Class<?> type) {
        Map<String, Method> accessors = new TreeMap<>();
        if (type.isRecord()) {
            Stream.of(type.getRecordComponents())
                    .forEach(one -> accessors.put(one.getName(), one.getAccessor()));
        } else if (!type.isEnum() && !type.getPackageName().startsWith("java.")) {
            for (Method method : type.getMethods()) {
                String name = method.getName();
                if (method.getParameterCount() == 0
                        && !Modifier.isStatic(method.getModifiers())
                        && !name.equals("getClass")
                        && name.matches("(get|is)\\p{Lu}.*")) {
                    String property =
                            name.startsWith("is")
                                    ? name
                                    : Character.toLowerCase(name.charAt(3)) + name.substring(4);
                    accessors.put(property, method);
                    // Kotlin adds a suffix to the getter of a value class
                    if (property.contains("-") && isPlainValue(type, property.split("-", 2)[0])) {
                        accessors.put(property.split("-", 2)[0], method);
                    }
                }
            }
        }
        return accessors;
    }

    /// The getter of a `UInt` gives its bits as an int, which a column would misread.
    private static boolean isPlainValue(Class<?> owner, String property) {
        return TypeGraph.fieldsOf(owner).stream()
                .filter(field -> field.getName().equals(property))
                .map(KotlinType::of)
                .anyMatch(declared ->
                        declared != null && KotlinType.specialNumberIn(declared.type()).isEmpty());
    }

    private static Class<?> typeOf(Method accessor) {
        return accessor.getGenericReturnType() instanceof ParameterizedType generic
                        && generic.getRawType() == Optional.class
                        && generic.getActualTypeArguments()[0] instanceof Class<?> content
                ? content
                : boxed(accessor.getReturnType());
    }

    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    /// The component; null if it is null, empty, or missing in this variant.
    boolean isInRecords() {
        return steps.stream().allMatch(step -> step.keySet().stream().allMatch(Class::isRecord));
    }

    @Override
    public @Nullable Object in(Object root) {
        Object value = root;
        for (Map<Class<?>, Method> step : steps) {
            Method accessor = step.get(value.getClass());
            for (var others = step.entrySet().iterator(); accessor == null && others.hasNext(); ) {
                var other = others.next();
                accessor = other.getKey().isInstance(value) ? other.getValue() : null;
            }
            Object next = accessor == null ? null : invoke(accessor, value);
            value = next instanceof Optional<?> optional ? optional.orElse(null) : next;
            if (value == null) {
                return null;
            }
        }
        return value;
    }

    private static @Nullable Object invoke(Method accessor, Object value) {
        try {
            return accessor.invoke(value);
        } catch (IllegalAccessException | InvocationTargetException failure) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    accessor.getName(),
                    "its accessor has thrown " + ClassUtil.getRootCause(failure));
        }
    }
}
