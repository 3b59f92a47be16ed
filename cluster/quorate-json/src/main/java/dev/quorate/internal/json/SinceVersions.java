package dev.quorate.internal.json;

import dev.quorate.internal.mapping.BeanShapes;
import dev.quorate.service.Since;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/// Finds the version of a service that a value needs, from the [Since] annotations of the parts
/// that it uses. Thread-safe.
final class SinceVersions {
    private record Member(AnnotatedMember accessor, int version) {}

    /// @param version of the class itself
    private record Shape(int version, List<Member> members) {}

    private final ObjectMapper mapper;
    private final int newest;
    private final AbsentValues absent;
    private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

    /// @param newest the highest version in the declared type
    SinceVersions(ObjectMapper mapper, int newest) {
        this.mapper = mapper;
        this.newest = newest;
        absent = new AbsentValues(mapper);
    }

    int newest() {
        return newest;
    }

    int of(@Nullable Object value) {
        return newest == 1 ? 1 : of(value, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    private int of(@Nullable Object value, Set<Object> seen) {
        if (value == null || !seen.add(value)) {
            return 1;
        }
        return switch (value) {
            case Optional<?> optional -> of(optional.orElse(null), seen);
            case Collection<?> elements ->
                    elements.stream().mapToInt(one -> of(one, seen)).max().orElse(1);
            case Object[] elements -> of(Arrays.asList(elements), seen);
            case Map<?, ?> map -> Math.max(of(map.keySet(), seen), of(map.values(), seen));
            case Enum<?> constant -> ofConstant(constant);
            default -> ofMembers(value, seen);
        };
    }

    private int ofMembers(Object value, Set<Object> seen) {
        Shape shape = shapes.computeIfAbsent(value.getClass(), this::shapeOf);
        int version = shape.version();
        for (Member member : shape.members()) {
            Object content = member.accessor().getValue(value);
            if (member.version() == 1 || !absent.isUnused(value, member.accessor())) {
                version = Math.max(version, Math.max(member.version(), of(content, seen)));
            }
        }
        return version;
    }

    private Shape shapeOf(Class<?> type) {
        List<Member> members = new ArrayList<>();
        if (!type.getName().startsWith("java.") && !type.isArray()) {
            BeanDescription bean = new BeanShapes(mapper).written(mapper.constructType(type));
            for (BeanPropertyDefinition property : bean.findProperties()) {
                AnnotatedMember accessor = property.getAccessor();
                if (accessor != null) {
                    accessor.fixAccess(/* force= */ true);
                    members.add(new Member(accessor, valueOf(accessor.getAnnotation(Since.class))));
                }
            }
        }
        return new Shape(ofClass(type), members);
    }

    /// The version of a class, or of one that it extends or implements.
    static int ofClass(@Nullable Class<?> type) {
        if (type == null) {
            return 1;
        }
        int own = Math.max(valueOf(type.getAnnotation(Since.class)), ofClass(type.getSuperclass()));
        return Arrays.stream(type.getInterfaces())
                .mapToInt(SinceVersions::ofClass)
                .reduce(own, Math::max);
    }

    static int ofConstant(Enum<?> constant) {
        Class<?> type = constant.getDeclaringClass();
        try {
            return Math.max(
                    ofClass(type),
                    valueOf(type.getField(constant.name()).getAnnotation(Since.class)));
        } catch (NoSuchFieldException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static int valueOf(@Nullable Since since) {
        return since == null ? 1 : Math.max(1, since.value());
    }
}
