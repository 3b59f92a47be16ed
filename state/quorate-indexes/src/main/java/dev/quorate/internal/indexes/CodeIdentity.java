package dev.quorate.internal.indexes;

import dev.quorate.internal.mapping.TypeGraph;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Identifies the code from which the values of an index are derived (rule X10).
final class CodeIdentity {
    private CodeIdentity() {}

    /// The hash of a stored type's classes, with those that are nested in them.
    static long ofClasses(Class<?> type) {
        Set<Class<?>> all = new HashSet<>();
        for (Class<?> one : TypeGraph.classesOf(type)) {
            all.add(one);
            // Kotlin's companions, builders, and the bodies of constants
            all.addAll(List.of(one.getDeclaredClasses()));
            Stream.of(one.isEnum() ? one.getEnumConstants() : new Object[0])
                    .forEach(constant -> all.add(constant.getClass()));
        }
        return all.stream()
                .mapToLong(one -> Hash64.of(Bytes.wrap(TypeGraph.classFileOf(one))))
                .sum();
    }

    /// The hash of the class that has the code of a function. That of a lambda is in the class that
    /// declares it, or in another one of the same source file.
    static long ofFunction(Object function) {
        return Stream.concat(
                        Stream.of(function.getClass()),
                        Stream.of(function.getClass().getNestHost().getNestMembers()))
                .distinct()
                .mapToLong(one -> Hash64.of(Bytes.wrap(TypeGraph.classFileOf(one))))
                .sum();
    }
}
