package dev.quorate.client;

import dev.quorate.mapping.MappedClass;
import dev.quorate.mapping.RenamedFields;
import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One version of Jackson with some modules, configured with the mapping of the nodes. Thread-safe.
interface ClientMapper extends MappedClass.Source {
    /// This mapper with further modules from [#foundModules].
    ClientMapper with(List<Object> modules);

    /// The modules on the class path that this mapper does not have.
    List<Object> foundModules();

    /// Whether a module has added annotations to a class.
    boolean hasMixIn(Class<?> type);

    /// Why nodes map a class in a way that this mapper cannot see; empty if they do not.
    default String whyDifferent(Class<?> type) {
        return "";
    }

    /// Why values of a type would be misread, or not be read at all; empty if they are read.
    String whyUnreadable(Type type);

    /// Encodes a value.
    ///
    /// @throws IllegalArgumentException if it cannot be JSON
    String write(@Nullable Object value);

    /// Decodes a value.
    ///
    /// @param unknown receives the fields that their classes lack
    /// @throws IllegalArgumentException if the JSON is no such value
    @Nullable Object read(String json, Type type, RenamedFields unknown);
}
