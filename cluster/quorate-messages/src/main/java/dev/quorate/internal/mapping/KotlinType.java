package dev.quorate.internal.mapping;

import java.lang.reflect.Field;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The type of a property as Kotlin declares it. Java's reflection shows a `UInt` or a value class
/// as the type that it wraps. This uses `kotlin-reflect`, which Jackson's module for Kotlin brings.
///
/// @param type null for a type parameter
public record KotlinType(@Nullable Class<?> type) {
    /// The type of the property that a field backs; null if Kotlin has not declared it.
    public static @Nullable KotlinType of(Field field) {
        if (!TypeGraph.isKotlin(field.getDeclaringClass())) {
            return null;
        }
        ClassLoader loader = field.getDeclaringClass().getClassLoader();
        try {
            Object property =
                    loader.loadClass("kotlin.reflect.jvm.ReflectJvmMapping")
                            .getMethod("getKotlinProperty", Field.class)
                            .invoke(null, field);
            return property == null
                    ? null
                    : of(
                            loader,
                            Objects.requireNonNull(
                                    get(loader, "KCallable", "getReturnType", property)));
        } catch (ReflectiveOperationException | LinkageError _) {
            return null;
        }
    }

    private static KotlinType of(ClassLoader loader, Object type)
            throws ReflectiveOperationException {
        Object classifier = get(loader, "KType", "getClassifier", type);
        Class<?> kotlinClass = loader.loadClass("kotlin.reflect.KClass");
        return new KotlinType(
                kotlinClass.isInstance(classifier)
                        ? (Class<?>)
                                loader.loadClass("kotlin.jvm.JvmClassMappingKt")
                                        .getMethod("getJavaClass", kotlinClass)
                                        .invoke(null, classifier)
                        : null);
    }

    private static @Nullable Object get(
            ClassLoader loader, String owner, String getter, Object target)
            throws ReflectiveOperationException {
        return loader.loadClass("kotlin.reflect." + owner).getMethod(getter).invoke(target);
    }

    /// Whether a class is a value class of Kotlin.
    public static boolean isValueClass(Class<?> type) {
        return Stream.of(type.getAnnotations())
                .anyMatch(one -> one.annotationType().getName().equals("kotlin.jvm.JvmInline"));
    }

    /// The name of Kotlin's own value class that a class is or wraps, such as `UInt`; empty for
    /// none. Such a class gives the bits of its field another meaning.
    public static String specialNumberIn(@Nullable Class<?> type) {
        if (type == null || !isValueClass(type)) {
            return "";
        }
        if (type.getName().startsWith("kotlin.")) {
            return type.getSimpleName();
        }
        KotlinType wrapped =
                TypeGraph.fieldsOf(type).stream().findFirst().map(KotlinType::of).orElse(null);
        return wrapped == null ? "" : specialNumberIn(wrapped.type());
    }
}
