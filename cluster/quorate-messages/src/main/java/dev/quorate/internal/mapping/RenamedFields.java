package dev.quorate.internal.mapping;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Notices a reply whose sender names a field differently. A field that only the sender has is a
/// later addition, and one that only the receiver has gets its default; but both in one object
/// would fill a renamed field with that default. One instance serves one decoding.
public final class RenamedFields {
    /// Classes with these annotations may lack fields in their JSON, or have others.
    private static final List<String> OMISSIONS =
            List.of("dev/quorate/service/Since", "JsonInclude", "JsonUnwrapped", "JsonAlias");

    private static final ClassValue<Boolean> MAY_OMIT =
            new ClassValue<>() {
                @Override
                protected Boolean computeValue(Class<?> type) {
                    return OMISSIONS.stream().anyMatch(one -> TypeGraph.mentions(type, one));
                }
            };

    private final Map<Class<?>, Set<String>> unknown = new LinkedHashMap<>(0);

    /// Notes a name in the JSON for which a class has no property.
    public void unknown(Class<?> type, String name) {
        unknown.computeIfAbsent(type, _ -> new HashSet<>()).add(name);
    }

    /// Checks the decoded JSON.
    ///
    /// @param tree gives the same JSON as maps and lists
    /// @throws IllegalArgumentException if an object has an unknown field, and lacks a known one
    public void check(JsonMapping classes, Supplier<@Nullable Object> tree) {
        unknown.forEach((type, names) -> names.removeAll(classes.describe(type).written()));
        unknown.values().removeIf(Set::isEmpty);
        if (!unknown.isEmpty()) {
            visit(tree.get(), classes);
        }
    }

    private void visit(@Nullable Object json, JsonMapping classes) {
        if (json instanceof Map<?, ?> object) {
            unknown.forEach((type, names) ->
                    checkObject(object.keySet(), type, names, classes.describe(type)));
            object.values().forEach(one -> visit(one, classes));
        } else if (json instanceof List<?> all) {
            all.forEach(one -> visit(one, classes));
        }
    }

    private static void checkObject(
            Set<?> keys, Class<?> type, Set<String> names, MappedClass mapped) {
        List<String> extra = names.stream().filter(keys::contains).sorted().toList();
        // one further key may name the class; with more, it is an object of another class
        if (extra.isEmpty()
                || keys.stream()
                                .filter(key ->
                                        !names.contains(key) && !mapped.written().contains(key))
                                .count()
                        > 1) {
            return;
        }
        for (String missing : new TreeSet<>(mapped.stored())) {
            for (String sent : keys.contains(missing) ? List.<String>of() : extra) {
                if (letters(sent).equals(letters(missing))
                        || !(MAY_OMIT.get(type) || isOptional(type, missing))) {
                    throw new IllegalArgumentException(
                            "%s expects the field \"%s\", and the JSON has %s instead: use the same class, with the same annotations, as the program that has written it"
                                    .formatted(type.getName(), missing, extra));
                }
            }
        }
    }

    private static boolean isOptional(Class<?> type, String name) {
        return TypeGraph.fieldsOf(type).stream()
                .anyMatch(one -> one.getName().equals(name) && one.getType() == Optional.class);
    }

    private static String letters(String name) {
        return name.replaceAll("[-_. ]", "").toLowerCase(Locale.ROOT);
    }
}
