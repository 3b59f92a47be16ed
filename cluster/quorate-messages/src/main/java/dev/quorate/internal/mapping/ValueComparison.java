package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/// Compares a value with its decoded copy, field by field. It uses reflection, because neither the
/// JSON nor `equals` shows a field that was left out. Thread-safe.
///
/// Collections are compared by their elements, and sets and maps without their order. A null
/// `Optional` may return as an empty one.
public final class ValueComparison {
    /// Deeper parts do not count in the hash by which the elements of sets are paired.
    private static final int HASH_DEPTH = 4;

    private static final String KOTLIN_ORDERS =
            "kotlin\\.comparisons\\.(Natural|Reverse)OrderComparator";

    private final JsonMapping classes;
    private final Map<Class<?>, Layout> layouts = new ConcurrentHashMap<>();

    /// The first part that differs. It contains nothing of the value itself.
    ///
    /// @param path such as `.items[].price`; empty for the whole value
    public record Difference(String path, String what, String remedy) {
        Difference in(String parent) {
            return new Difference(parent + path, what, remedy);
        }

        /// The sentence for a value of a class.
        public String describe(Class<?> root) {
            return root.getSimpleName() + path + " " + what + ": " + remedy;
        }
    }

    /// @param isWritten whether the mapper writes it
    /// @param isCollection whether its declared type admits any collection
    /// @param isIgnored whether an annotation keeps it out of the JSON
    /// @param accessor null unless a module hides the field
    private record Part(
            Field field,
            @Nullable Method accessor,
            boolean isWritten,
            boolean isIgnored,
            boolean isCollection) {}

    /// @param parts null if `equals` or `toString` must compare such objects
    /// @param trustsEquals whether a class with a format of its own may have fields that differ
    private record Layout(@Nullable List<Part> parts, boolean hasEquals, boolean trustsEquals) {}

    /// Creates a comparison for the values of one mapper.
    public ValueComparison(JsonMapping classes) {
        this.classes = classes;
    }

    /// The first difference; null if there is none.
    ///
    /// @param allowsUntyped whether a part that is declared as `Object` may change its class, and
    ///   one that is marked `WRITE_ONLY` or `@JsonIgnore` be left out, as in a reply
    public @Nullable Difference compare(
            @Nullable Object written, @Nullable Object read, boolean allowsUntyped) {
        return new Run(allowsUntyped).compare(written, read, /* isCollection= */ true);
    }

    private Layout layoutOf(Class<?> type) {
        Layout layout = layouts.get(type);
        if (layout == null) {
            layout = inspect(type);
            layouts.put(type, layout);
        }
        return layout;
    }

    private Layout inspect(Class<?> type) {
        boolean hasEquals = TypeGraph.declared(type, "equals", Object.class).isPresent();
        if (TypeGraph.isOfJdk(type) || isTree(type)) {
            // URL.equals asks the DNS, and a tree's tells 5 from 5L
            return new Layout(null, hasEquals && type != URL.class && !isTree(type), false);
        }
        MappedClass mapped = classes.describe(type);
        List<Part> parts = new ArrayList<>();
        try {
            for (Field field : TypeGraph.fieldsOf(type)) {
                if (!MappedClass.isTransient(field)) {
                    parts.add(
                            new Part(
                                    field,
                                    open(field),
                                    mapped.writes(field),
                                    mapped.ignores(field),
                                    field.getGenericType()
                                            .getTypeName()
                                            .matches(
                                                    ".*java\\.(util\\.(Sequenced)?Collection|lang\\.Iterable)\\b.*")));
                }
            }
        } catch (IllegalArgumentException | NoSuchMethodException _) {
            return new Layout(null, hasEquals, false);
        }
        return new Layout(parts, hasEquals, hasEquals && !mapped.isBean() && !type.isRecord());
    }

    /// Makes a field readable through Jackson, to which alone an application opens its packages.
    ///
    /// @return the accessor of a record whose package is not open; null if the field can be read
    /// @throws NoSuchMethodException for another class of such a package
    private static @Nullable Method open(Field field) throws NoSuchMethodException {
        Class<?> owner = field.getDeclaringClass();
        if (owner.getModule().isOpen(owner.getPackageName(), ClassUtil.class.getModule())) {
            ClassUtil.checkAndFixAccess(field, true);
            return null;
        }
        if (!owner.isRecord()) {
            throw new NoSuchMethodException(field.getName());
        }
        Method accessor = owner.getMethod(field.getName());
        ClassUtil.checkAndFixAccess(accessor, true);
        return accessor;
    }

    private static boolean isTree(Class<?> type) {
        return type.getPackageName().endsWith(".jackson.databind.node");
    }

    private static boolean isLeaf(Object value) {
        return value instanceof String
                || value instanceof Long
                || value instanceof Integer
                || value instanceof Boolean
                || value instanceof Double
                || value instanceof Enum;
    }

    /// Whether an object stands for null, as Jackson reads it for some types.
    private static boolean isEmptyWrapper(Object value) {
        return value.equals(Optional.empty())
                || value.equals(OptionalInt.empty())
                || value.equals(OptionalLong.empty())
                || value.equals(OptionalDouble.empty())
                || (value instanceof AtomicReference<?> reference && reference.get() == null)
                || (isTree(value.getClass()) && value.toString().equals("null"));
    }

    /// The class of a container's comparator; null for none, the natural order and its reverse.
    private static @Nullable Class<?> comparatorOf(Object container) {
        Comparator<?> order =
                container instanceof SortedMap<?, ?> map
                        ? map.comparator()
                        : container instanceof SortedSet<?> set ? set.comparator() : null;
        return order == null
                        || order.equals(Comparator.naturalOrder())
                        || order.equals(Comparator.reverseOrder())
                        || order.getClass().getName().matches(KOTLIN_ORDERS)
                ? null
                : order.getClass();
    }

    private static boolean isWriteOnly(Part part) {
        JsonProperty declared =
                part.isWritten() ? null : part.field().getAnnotation(JsonProperty.class);
        return declared != null && declared.access() == JsonProperty.Access.WRITE_ONLY;
    }

    private static Difference notWritten(Part part) {
        return part.isIgnored()
                ? new Difference(
                        "",
                        "is ignored by an annotation, and would be lost",
                        "to store it, remove @JsonIgnore and hide it in the class of your replies;"
                                + " if it is a cache, make it transient, or @Transient in a record")
                : new Difference(
                        "",
                        "is not written",
                        "mark the field with @JsonProperty, remove @JsonIgnore from a getter of its"
                                + " name, or make it transient");
    }

    private static Difference changed() {
        return new Difference(
                "",
                "would return as another value",
                "check its annotations, its accessor and what the constructor does with it");
    }

    private static Object valueOf(Part part, Object owner) {
        Method accessor = part.accessor();
        try {
            return accessor == null ? part.field().get(owner) : accessor.invoke(owner);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /// One comparison.
    private final class Run {
        private final boolean allowsUntyped;

        /// The pairs of objects that are being compared or were equal; they may form cycles.
        private @Nullable IdentityHashMap<Object, Object> paired;

        Run(boolean allowsUntyped) {
            this.allowsUntyped = allowsUntyped;
        }

        @SuppressWarnings("ReferenceEquality") // a short cut
        @Nullable Difference compare(
                @Nullable Object written, @Nullable Object read, boolean isCollection) {
            if (written == read) {
                return null;
            }
            if (written == null || read == null) {
                return written == null && read != null && isEmptyWrapper(read)
                        ? null
                        : new Difference(
                                "",
                                written == null
                                        ? "is null, and would return as a value"
                                        : "would return as null",
                                "remove the annotation that leaves it out, such as @JsonInclude, or"
                                        + " give the class that default");
            }
            if (isLeaf(written) && written.equals(read)) {
                return null;
            }
            if (written instanceof Map<?, ?> map && read instanceof Map<?, ?> other) {
                Difference found = compareMaps(map, other, isCollection);
                return found != null ? found : compareContainers(written, read);
            }
            if (written instanceof Collection<?> all
                    && read instanceof Collection<?> other
                    && (isCollection || !(written instanceof Set) || read instanceof Set)) {
                Difference found = compareAll(all, other, isCollection);
                return found != null ? found : compareContainers(written, read);
            }
            return compareObjects(written, read, isCollection);
        }

        private @Nullable Difference compareObjects(
                Object written, Object read, boolean isCollection) {
            if (written instanceof Optional<?> one && read instanceof Optional<?> other) {
                return compare(one.orElse(null), other.orElse(null), isCollection);
            }
            if (written instanceof AtomicReference<?> one
                    && read instanceof AtomicReference<?> other) {
                return compare(one.get(), other.get(), isCollection);
            }
            if (written instanceof Map.Entry<?, ?> one && read instanceof Map.Entry<?, ?> other) {
                return compareAll(
                        Arrays.asList(one.getKey(), one.getValue()),
                        Arrays.asList(other.getKey(), other.getValue()),
                        isCollection);
            }
            if (written instanceof Object[] all && read instanceof Object[] other) {
                return compareAll(Arrays.asList(all), Arrays.asList(other), isCollection);
            }
            Class<?> type = written.getClass();
            Layout layout = layoutOf(type);
            List<Part> parts = layout.parts();
            if (parts == null && isSameValue(written, read, layout)) {
                return null;
            }
            if (type != read.getClass() && !(written instanceof Enum && read instanceof Enum)) {
                return (allowsUntyped && TypeGraph.isOfJdk(read.getClass()))
                                || (layout.trustsEquals() && written.equals(read))
                        ? null
                        : new Difference(
                                "",
                                "is a %s, and would return as a %s"
                                        .formatted(type.getName(), read.getClass().getName()),
                                "declare its class, or a sealed interface");
            }
            if (parts == null || written instanceof Enum) {
                return changed();
            }
            Difference found = compareFields(written, read, parts);
            return found != null && layout.trustsEquals() && written.equals(read) ? null : found;
        }

        private boolean isSameValue(Object written, Object read, Layout layout) {
            if (written.getClass().isArray()) {
                return Objects.deepEquals(written, read);
            }
            // a Timestamp is a Date, which would lose its nanoseconds
            return layout.hasEquals()
                    ? written.equals(read) && read.equals(written)
                    : (written.getClass() == read.getClass()
                                    || (isTree(written.getClass()) && isTree(read.getClass())))
                            && written.toString().equals(read.toString());
        }

        @SuppressWarnings("ReferenceEquality") // cycles consist of identical objects
        private @Nullable Difference compareFields(Object written, Object read, List<Part> parts) {
            if (!(written instanceof Record)) {
                paired = paired == null ? new IdentityHashMap<>() : paired;
                if (paired.put(written, read) == read) {
                    return null;
                }
            }
            for (Part part : parts) {
                Difference found =
                        allowsUntyped && (part.isIgnored() || isWriteOnly(part))
                                ? null
                                : compare(
                                        valueOf(part, written),
                                        valueOf(part, read),
                                        part.isCollection());
                if (found != null) {
                    if (paired != null) {
                        paired.remove(written);
                    }
                    return (part.isWritten() && !part.isIgnored() ? found : notWritten(part))
                            .in("." + part.field().getName());
                }
            }
            return null;
        }

        /// A comparator also decides which keys are equal, so the same order is not enough.
        private @Nullable Difference compareContainers(Object written, Object read) {
            Class<?> order = allowsUntyped ? null : comparatorOf(written);
            return order == null || order == comparatorOf(read)
                    ? compareExtensions(written, read)
                    : new Difference(
                            "",
                            "would return without its comparator",
                            "use the natural order, or copy it into a LinkedHashMap, LinkedHashSet"
                                    + " or List");
        }

        /// Jackson writes only the elements of a class such as `Cart extends ArrayList`.
        private @Nullable Difference compareExtensions(Object written, Object read) {
            Class<?> base = written.getClass();
            while (!TypeGraph.isOfJdk(base)) {
                base = base.getSuperclass();
            }
            List<Part> parts =
                    base == written.getClass()
                                    || base == Object.class
                                    || Modifier.isAbstract(base.getModifiers())
                                    || written.getClass() != read.getClass()
                            ? null
                            : layoutOf(written.getClass()).parts();
            Difference found = parts == null ? null : compareFields(written, read, parts);
            return found == null
                    ? null
                    : new Difference(
                            found.path(),
                            "is not written",
                            "put the collection into a record, beside this field");
        }

        private @Nullable Difference compareMaps(
                Map<?, ?> written, Map<?, ?> read, boolean isCollection) {
            if (written.size() != read.size()) {
                return new Difference(
                        "[key]",
                        "would merge with another key, or be left out",
                        "give different keys different JSON, and remove @JsonInclude");
            }
            Difference found;
            if (compareInOrder(written.keySet(), read.keySet(), isCollection) == null) {
                found = compareInOrder(written.values(), read.values(), isCollection);
                return found == null ? null : found.in("[]");
            }
            Partners keys = new Partners(read.keySet());
            IdentityHashMap<Object, @Nullable Object> values = new IdentityHashMap<>();
            Iterator<?> readValues = read.values().iterator();
            keys.all.forEach(key -> values.put(key, readValues.next()));
            for (Map.Entry<?, ?> entry : written.entrySet()) {
                found = keys.take(entry.getKey(), isCollection);
                if (found != null) {
                    return found.in("[key]");
                }
                found = compare(entry.getValue(), values.get(keys.last), isCollection);
                if (found != null) {
                    return found.in("[]");
                }
            }
            return read instanceof SortedMap && written instanceof SortedMap ? otherOrder() : null;
        }

        private Difference otherOrder() {
            return new Difference(
                    "",
                    "would return in another order",
                    "a comparator is not stored, so use the natural order or a List");
        }

        private @Nullable Difference compareAll(
                Collection<?> written, Collection<?> read, boolean isCollection) {
            if (written.size() != read.size()) {
                return new Difference(
                        "",
                        "would return with another number of elements",
                        "give different elements different JSON, and let the collection start"
                                + " empty");
            }
            Difference found = compareInOrder(written, read, isCollection);
            if (found == null || written instanceof List || written instanceof Deque) {
                return found == null ? null : found.in("[]");
            }
            Partners elements = new Partners(read);
            for (Object element : written) {
                found = elements.take(element, isCollection);
                if (found != null) {
                    return found.in("[]");
                }
            }
            return read instanceof SortedSet && written instanceof SortedSet ? otherOrder() : null;
        }

        private @Nullable Difference compareInOrder(
                Collection<?> written, Collection<?> read, boolean isCollection) {
            Iterator<?> others = read.iterator();
            for (Object element : written) {
                Difference found = compare(element, others.next(), isCollection);
                if (found != null) {
                    return found;
                }
            }
            return null;
        }

        /// The decoded elements of a set, each of which may match one written element.
        private final class Partners {
            /// What [#take] has matched last.
            @Nullable Object last;

            private final List<Object> all;
            private final Map<Integer, List<@Nullable Object>> byHash = new HashMap<>();

            Partners(Collection<?> read) {
                all = new ArrayList<>(read);
                all.forEach(one ->
                        byHash.computeIfAbsent(hashOf(one, HASH_DEPTH), _ -> new ArrayList<>(1))
                                .add(one));
            }

            /// Null if an element has matched.
            @Nullable Difference take(@Nullable Object written, boolean isCollection) {
                Difference found = null;
                for (var candidates =
                                byHash.getOrDefault(hashOf(written, HASH_DEPTH), List.of())
                                        .iterator();
                        candidates.hasNext(); ) {
                    last = candidates.next();
                    found = compare(written, last, isCollection);
                    if (found == null) {
                        candidates.remove();
                        return null;
                    }
                }
                if (found == null && all.size() == 1) {
                    last = all.get(0);
                    return compare(written, last, isCollection); // it names the field
                }
                return Objects.requireNonNullElse(found, changed());
            }
        }

        /// Equal for values without a difference. `hashCode` would not do: it may be that of the
        /// object's identity.
        private int hashOf(@Nullable Object value, int depth) {
            if (value == null || isEmptyWrapper(value) || depth < 0) {
                return 0;
            }
            if (value instanceof Optional<?> optional) {
                return hashOf(optional.get(), depth);
            }
            if (value instanceof Number number) {
                return Double.hashCode(number.doubleValue());
            }
            Collection<?> elements =
                    value instanceof Map<?, ?> map
                            ? map.keySet()
                            : value instanceof Object[] array
                                    ? Arrays.asList(array)
                                    : value instanceof Collection<?> all ? all : null;
            if (elements != null) {
                // those in a field may lead back to the set, whose size would then count twice
                return depth < HASH_DEPTH - 1
                        ? elements.size()
                        : elements.stream()
                                .mapToInt(one -> 31 * Integer.rotateLeft(hashOf(one, depth - 1), 7))
                                .sum();
            }
            if (value instanceof byte[] bytes) {
                return Arrays.hashCode(bytes);
            }
            Layout layout = layoutOf(value.getClass());
            List<Part> parts = layout.parts();
            if (parts == null || isLeaf(value) || layout.trustsEquals()) {
                return layout.hasEquals() && !(value instanceof Map.Entry) ? value.hashCode() : 0;
            }
            int hash = 0;
            for (Part part : parts) {
                hash = 31 * hash + (part.isIgnored() ? 0 : hashOf(valueOf(part, value), depth - 1));
            }
            return hash;
        }
    }
}
