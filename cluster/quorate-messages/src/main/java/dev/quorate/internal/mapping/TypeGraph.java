package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the classes that values of a type can contain, by reflection alone.
public final class TypeGraph {
    private final Set<Class<?>> found = new LinkedHashSet<>();

    private final Set<Type> seen = new HashSet<>();

    private TypeGraph() {}

    /// The classes outside the JDK: the type, its supertypes and known subtypes, and those of all
    /// their fields.
    public static Set<Class<?>> classesOf(Type type) {
        TypeGraph graph = new TypeGraph();
        graph.visit(type);
        return graph.found;
    }

    private void visit(@Nullable Type type) {
        if (type == null || !seen.add(type)) {
            return;
        }
        if (type instanceof ParameterizedType generic) {
            visit(generic.getRawType());
            Stream.of(generic.getActualTypeArguments()).forEach(this::visit);
        } else if (type instanceof GenericArrayType array) {
            visit(array.getGenericComponentType());
        } else if (type instanceof WildcardType wildcard) {
            Stream.of(wildcard.getUpperBounds()).forEach(this::visit);
        } else if (type instanceof TypeVariable<?> variable) {
            Stream.of(variable.getBounds()).forEach(this::visit);
        } else if (type instanceof Class<?> raw) {
            visitClass(raw);
        }
    }

    private void visitClass(Class<?> type) {
        if (type.isArray()) {
            visit(type.getComponentType());
        } else if (!isOfJdk(type)) {
            found.add(type);
            visit(type.getGenericSuperclass());
            // the other classes of a sealed interface cannot take the place of this one
            Stream.of(type.getInterfaces()).filter(one -> !isOfJdk(one)).forEach(found::add);
            if (type.isSealed()) {
                Stream.of(type.getPermittedSubclasses()).forEach(this::visit);
            }
            visitSubtypes(type);
            for (Field field : type.isEnum() ? List.<Field>of() : fieldsOf(type)) {
                visit(field.getGenericType());
                visitSubtypes(field);
            }
        }
    }

    private void visitSubtypes(AnnotatedElement element) {
        JsonSubTypes listed = element.getAnnotation(JsonSubTypes.class);
        if (listed != null) {
            Stream.of(listed.value()).forEach(one -> visit(one.value()));
        }
    }

    /// Whether the JDK defines a class.
    public static boolean isOfJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    /// Whether the Kotlin compiler has made a class.
    public static boolean isKotlin(Class<?> type) {
        return Stream.of(type.getAnnotations())
                .anyMatch(one -> one.annotationType().getName().equals("kotlin.Metadata"));
    }

    /// The fields with the state of an object, apart from those that it inherits from the JDK.
    /// Kotlin's `by lazy` only keeps a derived value.
    public static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> own = type; own != null && !isOfJdk(own); own = own.getSuperclass()) {
            for (Field field : own.getDeclaredFields()) {
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                        && !field.isSynthetic()
                        && !field.getType().getName().equals("kotlin.Lazy")) {
                    fields.add(field);
                }
            }
        }
        return fields;
    }

    /// A public method, unless the class has only that of [Object].
    public static Optional<Method> declared(Class<?> type, String name, Class<?>... parameters) {
        try {
            return Optional.of(type.getMethod(name, parameters))
                    .filter(method -> method.getDeclaringClass() != Object.class);
        } catch (NoSuchMethodException _) {
            return Optional.empty();
        }
    }

    /// The bytes of a class file; empty if its loader does not offer them.
    public static byte[] classFileOf(Class<?> type) {
        try (InputStream in =
                type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return in == null ? new byte[0] : in.readAllBytes();
        } catch (IOException _) {
            return new byte[0];
        }
    }

    /// Whether a class or one of its superclasses refers to a name, such as `a/b/Annotation`. This
    /// also finds annotations whose own class is missing, which reflection leaves out.
    public static boolean mentions(Class<?> type, String name) {
        for (Class<?> own = type; own != null && !isOfJdk(own); own = own.getSuperclass()) {
            if (new String(classFileOf(own), StandardCharsets.ISO_8859_1).contains(name)) {
                return true;
            }
        }
        return false;
    }
}
