package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.quorate.message.Transient;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// How a mapper writes and reads one class.
///
/// @param isBean whether it is written property by property
/// @param stored the names in the JSON of the properties that are written and read
/// @param written these and the names of derived properties
/// @param writtenFields the Java names of the properties in `written`
/// @param ignoredFields the Java names of the properties that annotations exclude
public record MappedClass(
        boolean isBean,
        Set<String> stored,
        Set<String> written,
        Set<String> writtenFields,
        Set<String> ignoredFields) {
    /// A class with a format of its own.
    public static final MappedClass OWN_FORMAT =
            new MappedClass(false, Set.of(), Set.of(), Set.of(), Set.of());

    /// A property that a mapper writes.
    ///
    /// @param name in the JSON
    /// @param field its name in Java
    public record Property(String name, String field, boolean isRead) {}

    /// A class that is written property by property.
    ///
    /// @param listed the names in `@JsonIgnoreProperties`
    /// @param skipped those that the reader skips because of other annotations
    public static MappedClass of(
            List<Property> properties, Set<String> listed, Set<String> skipped) {
        Set<String> stored = new HashSet<>();
        Set<String> written = new HashSet<>();
        Set<String> fields = new HashSet<>();
        Set<String> ignored = new HashSet<>(skipped);
        for (Property one : properties) {
            written.add(one.name());
            fields.add(one.field());
            // a property that is written and skipped is lost, and not excluded
            ignored.removeAll(List.of(one.name(), one.field()));
            if (listed.contains(one.name())) {
                ignored.add(one.field());
            } else if (one.isRead()) {
                stored.add(one.name());
            }
        }
        ignored.addAll(listed);
        return new MappedClass(true, stored, written, fields, ignored);
    }

    /// Whether a field has a property that is written.
    public boolean writes(Field field) {
        return !isBean || names(writtenFields, field);
    }

    /// Jackson changes the case of some names, and drops the `is` of others.
    private static boolean names(Set<String> properties, Field field) {
        String name = field.getName();
        return properties.stream()
                .anyMatch(one -> name.equalsIgnoreCase(one) || name.equalsIgnoreCase("is" + one));
    }

    /// Whether a field need not return from the JSON.
    public static boolean isTransient(Field field) {
        return field.isAnnotationPresent(Transient.class);
    }

    /// Whether the application has kept a field out of the JSON on purpose. In a record,
    /// `@JsonIgnore` on a helper such as `isPaid()` also makes Jackson drop the component `paid`,
    /// which is no purpose.
    public boolean ignores(Field field) {
        String name = field.getName();
        Class<?> owner = field.getDeclaringClass();
        if (owner.isRecord()
                && !isMarked(field)
                && Stream.of(owner.getDeclaredMethods())
                        .anyMatch(one ->
                                isMarked(one)
                                        && !one.getName().equals(name)
                                        && isGetterOf(one, name))) {
            return false;
        }
        return isMarked(field) || isTransient(field) || names(ignoredFields, field);
    }

    private static boolean isGetterOf(Method method, String field) {
        return method.getName().equalsIgnoreCase("is" + field)
                || method.getName().equalsIgnoreCase("get" + field);
    }

    private static boolean isMarked(AnnotatedElement member) {
        return member.isAnnotationPresent(JsonIgnore.class);
    }
}
