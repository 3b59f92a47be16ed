package dev.quorate.internal.json;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Hash64;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.introspect.AnnotatedMember;

/// Checks that a decoded value encodes to all that was stored (rule V2), and finds the stored
/// fields that its classes do not have (rule V3).
public final class ReadBack {
    /// Hashes of encodings that are known to read back, each mixed with the id of its format. They
    /// save the second encoding of all values that this JVM has written or read lately.
    private static final AtomicLongArray KNOWN = new AtomicLongArray(1 << 18);

    private final JsonCodec<?> codec;
    private final WrittenJson again;
    private final Set<String> allowed;
    private final boolean keepsUnknown;
    private final List<Unknown> unknown = new ArrayList<>();

    /// A stored field that the class of its object lacks.
    ///
    /// @param pointer to that object, in the new encoding
    record Unknown(String pointer, String name, JsonNode value, boolean isRetired) {}

    /// A value does not encode to all that was stored.
    public static final class Altered extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        /// Of the first difference.
        public final String path;

        private Altered(String path) {
            super(
                    ("its classes would change what is stored at %s. Keep that code as it was, or"
                                    + " add allowChange(\"%1$s\") if the change is meant")
                            .formatted(path));
            this.path = path;
        }
    }

    /// A decoded value.
    public static final class Result {
        private final @Nullable Object value;
        final @Nullable WrittenJson json;
        final List<Unknown> unknown;

        /// @param json null if the value has the stored encoding
        private Result(@Nullable Object value, @Nullable WrittenJson json, List<Unknown> unknown) {
            this.value = value;
            this.json = json;
            this.unknown = unknown;
        }

        /// Whether the value has exactly the stored encoding, so that no code has added anything.
        public boolean isExact() {
            return json == null;
        }

        /// Whether the stored JSON has fields that the classes lack.
        public boolean hasUnknownFields() {
            return !unknown.isEmpty();
        }

        /// Gives each unknown field that is not retired, with the class of its object.
        public void forEachUnknown(BiConsumer<Class<?>, String> visitor) {
            for (Unknown field : unknown) {
                if (json != null && !field.isRetired()) {
                    visitor.accept(
                            Objects.requireNonNull(json.owners().get(field.pointer())).getClass(),
                            field.name());
                }
            }
        }

        /// The value, as the caller's type.
        @SuppressWarnings({
            "unchecked",
            "TypeParameterUnusedInFormals",
            "NullAway"
        }) // Entity's signatures ensure the types
        public <T extends @Nullable Object> T value() {
            return (T) value;
        }
    }

    private ReadBack(
            JsonCodec<?> codec, WrittenJson again, Set<String> allowed, boolean keepsUnknown) {
        this.keepsUnknown = keepsUnknown;
        this.codec = codec;
        this.again = again;
        this.allowed = allowed;
    }

    /// Decodes stored bytes.
    ///
    /// @param path of the whole value, such as `value`
    /// @param allowed the paths at which it may differ
    /// @param keepsUnknown otherwise a field that the classes lack must be empty
    /// @throws RuntimeException if it cannot be decoded, or something would be lost
    public static Result decode(
            Codec<@Nullable Object> codec,
            Bytes stored,
            String path,
            Set<String> allowed,
            boolean keepsUnknown) {
        if (!(codec instanceof JsonCodec<@Nullable Object> json)) {
            return new Result(codec.decode(stored), null, List.of());
        }
        long hash = Hash64.of(json.evolution().id(), stored);
        if (isKnown(hash)) {
            return new Result(json.decode(stored, /* isWhole= */ false), null, List.of());
        }
        Object value = keepsUnknown ? json.decodeWithoutUnknown(stored) : json.decode(stored);
        if (json.hasEncoding(value, stored)) {
            remember(hash);
            return new Result(value, null, List.of());
        }
        JsonNode tree = WrittenJson.parse(stored.toUtf8());
        ReadBack check =
                new ReadBack(json, WrittenJson.of(json.writer(), value), allowed, keepsUnknown);
        String changed = check.compare(path, "", tree, check.again.tree());
        if (changed != null && !isInFormerMapping(json, value, tree, path, allowed)) {
            throw new Altered(changed);
        }
        return new Result(value, check.again, check.unknown);
    }

    /// Notes an encoding that was decoded to the value from which it came.
    public static void trust(Codec<?> codec, Bytes encoded) {
        if (codec instanceof JsonCodec<?> json) {
            remember(Hash64.of(json.evolution().id(), encoded));
        }
    }

    private static boolean isKnown(long hash) {
        return KNOWN.getOpaque(slotOf(hash)) == (hash | 1);
    }

    private static void remember(long hash) {
        KNOWN.setOpaque(slotOf(hash), hash | 1);
    }

    private static int slotOf(long hash) {
        return (int) (hash >>> Integer.SIZE) & (KNOWN.length() - 1);
    }

    /// Releases before cluster version 7 wrote some keys and times in another form.
    private static boolean isInFormerMapping(
            JsonCodec<?> codec,
            @Nullable Object value,
            JsonNode stored,
            String path,
            Set<String> allowed) {
        JsonCodec<?> former = (JsonCodec<?>) codec.inClusterVersion(ClusterVersion.V5);
        try {
            ReadBack check =
                    new ReadBack(
                            former,
                            WrittenJson.of(former.writer(), value),
                            allowed,
                            /* keepsUnknown= */ true);
            return check.compare(path, "", stored, check.again.tree()) == null
                    && check.unknown.isEmpty();
        } catch (IllegalArgumentException _) {
            return false; // that mapping cannot have written it
        }
    }

    /// The path of the first difference; null for none.
    private @Nullable String compare(String path, String pointer, JsonNode stored, JsonNode now) {
        Object owner = again.owners().get(pointer);
        if (stored.isObject() && now.isObject()) {
            return owner instanceof Map
                    ? compareMaps(path, pointer, stored, now)
                    : compareFields(path, pointer, stored, now);
        }
        if (stored.isArray() && now.isArray() && stored.size() == now.size()) {
            boolean isSet = owner instanceof Set || owner instanceof SortingWriter.SortedElements;
            return isSet
                    ? compareSets(path, pointer, stored, now)
                    : compareLists(path, pointer, stored, now);
        }
        BigDecimal number = WrittenJson.numberOf(stored);
        BigDecimal other = WrittenJson.numberOf(now);
        boolean isSame =
                (number != null && other != null)
                        ? number.compareTo(other) == 0
                        : stored.equals(now)
                                || (stored.isNull() && now.isContainer() && now.isEmpty());
        return isSame ? null : unlessAllowed(path);
    }

    private @Nullable String unlessAllowed(String path) {
        return allowed.contains(path) ? null : path;
    }

    private @Nullable String compareLists(
            String path, String pointer, JsonNode stored, JsonNode now) {
        String changed = null;
        for (int i = 0; i < stored.size() && changed == null; i++) {
            changed = compare(path + "[]", pointer + "/" + i, stored.get(i), now.get(i));
        }
        return changed;
    }

    private @Nullable String compareSets(
            String path, String pointer, JsonNode stored, JsonNode now) {
        Map<JsonNode, Integer> byContent = new HashMap<>();
        Set<Integer> free = new LinkedHashSet<>();
        for (int i = 0; i < now.size(); i++) {
            byContent.put(now.get(i), i);
            free.add(i);
        }
        List<JsonNode> unmatched =
                stored.valueStream().filter(one -> !free.remove(byContent.get(one))).toList();
        for (JsonNode element : unmatched) {
            String changed =
                    take(free, i -> compare(path + "[]", pointer + "/" + i, element, now.get(i)));
            if (changed != null) {
                return changed;
            }
        }
        return null;
    }

    /// Removes the first candidate that has no difference.
    ///
    /// @return null if there is one; otherwise the difference of the first candidate
    private <T> @Nullable String take(Set<T> candidates, Function<T, @Nullable String> comparison) {
        int known = unknown.size();
        String first = null;
        for (Iterator<T> all = candidates.iterator(); all.hasNext(); ) {
            String changed = comparison.apply(all.next());
            if (changed == null) {
                all.remove();
                return null;
            }
            first = first == null ? changed : first;
            unknown.subList(known, unknown.size()).clear();
        }
        return first;
    }

    private @Nullable String compareMaps(
            String path, String pointer, JsonNode stored, JsonNode now) {
        if (stored.size() != now.size()) {
            return unlessAllowed(path);
        }
        Set<String> free = new LinkedHashSet<>();
        now.propertyStream()
                .map(Map.Entry::getKey)
                .filter(key -> !stored.has(key))
                .forEach(free::add);
        for (Map.Entry<String, JsonNode> entry : stored.properties()) {
            Function<String, @Nullable String> values =
                    key ->
                            compare(
                                    path + "[]",
                                    WrittenJson.pointerTo(pointer, key),
                                    entry.getValue(),
                                    now.get(key));
            String changed =
                    now.has(entry.getKey())
                            ? values.apply(entry.getKey())
                            : take(
                                    free,
                                    key ->
                                            isSameKey(entry.getKey(), key)
                                                            || allowed.contains(path + "[key]")
                                                    ? values.apply(key)
                                                    : path + "[key]");
            if (changed != null) {
                return changed;
            }
        }
        return null;
    }

    /// A key of several fields is JSON itself, and may have gained a field. It keeps no unknown
    /// ones.
    private boolean isSameKey(String stored, String now) {
        try {
            JsonNode tree = WrittenJson.parse(now);
            return stored.startsWith("{")
                    && new ReadBack(codec, new WrittenJson(tree, Map.of()), Set.of(), keepsUnknown)
                                    .compare("", "", WrittenJson.parse(stored), tree)
                            == null;
        } catch (RuntimeException _) {
            return false; // a plain key
        }
    }

    private @Nullable String compareFields(
            String path, String pointer, JsonNode stored, JsonNode now) {
        Object owner = again.owners().get(pointer);
        BeanFields fields = owner == null ? null : codec.fieldsOf(owner.getClass()).orElse(null);
        for (Map.Entry<String, JsonNode> field : stored.properties()) {
            String name =
                    fields == null || now.has(field.getKey())
                            ? field.getKey()
                            : fields.aliases().getOrDefault(field.getKey(), field.getKey());
            String own = path + "." + name;
            AnnotatedMember accessor = fields == null ? null : fields.stored().get(name);
            String changed = null;
            if (fields != null && fields.derived().contains(name) && now.has(name)) {
                continue;
            } else if (now.has(name)) {
                changed =
                        compare(
                                own,
                                WrittenJson.pointerTo(pointer, name),
                                field.getValue(),
                                now.get(name));
            } else if (fields == null) {
                changed = field.getValue().isNull() ? null : unlessAllowed(own);
            } else if (accessor == null || fields.retired().contains(name)) {
                unknown.add(
                        new Unknown(
                                pointer, name, field.getValue(), fields.retired().contains(name)));
                changed =
                        keepsUnknown
                                        || !predates(
                                                stored,
                                                now,
                                                field.getValue(),
                                                fields.retired().contains(name))
                                ? null
                                : unlessAllowed(own);
            } else {
                changed = compareOmitted(own, field.getValue(), accessor.getValue(owner));
            }
            if (changed != null) {
                return changed;
            }
        }
        return null;
    }

    /// Whether a message has a retired field and lacks a present one, into which a backfill would
    /// have moved its content.
    private static boolean predates(
            JsonNode stored, JsonNode now, JsonNode field, boolean isRetired) {
        return isRetired
                && !field.isNull()
                && now.propertyStream().anyMatch(one -> !stored.has(one.getKey()));
    }

    /// A field that the new encoding leaves out, since it is empty or has its default.
    private @Nullable String compareOmitted(String path, JsonNode stored, @Nullable Object value) {
        WrittenJson own = WrittenJson.of(codec.writer().forType(Object.class), value);
        ReadBack check = new ReadBack(codec, own, allowed, keepsUnknown);
        String changed = check.compare(path, "", stored, own.tree());
        return changed == null && !check.unknown.isEmpty() ? path : changed;
    }
}
