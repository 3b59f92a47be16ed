package dev.quorate.node.json;

import dev.quorate.types.BytesWriter;
import dev.quorate.types.Hash64;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The parts of a [Shape] that describe how its JSON is read, beyond names and kinds (ADR 109).
/// They have the role [Shape.Role#FACT], which 0.3.0 skips, and a name that no property can have.
public final class ShapeFacts {
    private static final String PREFIX = "\0";

    /// The annotations, type ids and custom code that apply to a part. Every examined part has it.
    public static final String FORMAT = PREFIX + "format";

    /// In place of parts that lie beyond the limits of a shape: their hash.
    public static final String HASH = PREFIX + "hash";

    /// Holds the fields and subtypes that 0.3.0 does not know, and would miss in its own shape.
    public static final String MORE = PREFIX + "more";

    /// Followed by something that the type reads, and that every later one must read, too.
    public static final String READS = PREFIX + "reads ";

    /// Followed by the Java name of a field, constant or subtype; the kind is its stored name.
    public static final String NAME = PREFIX + "name ";

    /// Whether a field may be null: [#ACCEPTED] or [#REFUSED].
    public static final String NULL = PREFIX + "null";

    /// What a field gets if the JSON lacks it: [#REFUSED], or a hash of its class, a space and the
    /// value.
    public static final String DEFAULT = PREFIX + "default";

    /// The hash of the code of a default. A sample shows only one of its results.
    public static final String DEFAULT_CODE = PREFIX + "default code";

    /// Begins a [#DEFAULT_CODE] that uses other fields.
    public static final String DERIVED = "derived ";

    /// In [#DEFAULT], for a value such as the present time.
    public static final String VARIES = "a value that varies";

    /// Followed by the name of a field whose version is not active; it has that field's facts. A
    /// value that equals the default is stored without the field, and so without activating its
    /// version.
    public static final String PENDING = PREFIX + "pending ";

    /// The hash of what the constructor, setter and getter do with a field; empty if they pass it
    /// on unchanged.
    public static final String CONVERSION = PREFIX + "conversion";

    /// The `equals` of a class in the elements of a set or the keys of a map.
    public static final String EQUALITY = PREFIX + "equality";

    /// The [#EQUALITY] of a generated `equals`, and of any other that compares field by field.
    public static final String BY_FIELDS = "an equals that compares its fields";

    /// How that `equals` treats a field: [#EXACTLY], the hash of other code, or empty for not at
    /// all.
    public static final String COMPARED = PREFIX + "compared";

    /// See [#COMPARED].
    public static final String EXACTLY = "exactly";

    /// The `compareTo` of a class in the elements of a sorted set or the keys of a sorted map.
    public static final String ORDER = PREFIX + "order";

    /// Followed by an entry of `allowChange` that is used up.
    public static final String ALLOWED = PREFIX + "allowed ";

    /// Stored JSON may lack this field.
    public static final String OMITTED = PREFIX + "omitted";

    /// Values of this message or task wait in outboxes.
    public static final String WAITS = PREFIX + "waits";

    /// The digests of the earlier shapes of a task.
    public static final String EARLIER = PREFIX + "earlier";

    /// Kinds of [#NULL] and [#DEFAULT].
    public static final String ACCEPTED = "accepted";

    /// See [#ACCEPTED].
    public static final String REFUSED = "refused";

    private ShapeFacts() {}

    /// Whether a part has the name of one of these facts.
    public static boolean isFact(String name) {
        return name.startsWith(PREFIX);
    }

    /// A fact with a value.
    public static Shape of(String value) {
        return Shape.of(value).as(Shape.Role.FACT);
    }

    /// The value of a fact; null if the shape lacks it.
    public static @Nullable String in(Shape shape, String name) {
        Shape fact = shape.parts().get(name);
        return fact == null ? null : fact.kind();
    }

    /// The same shape with a fact.
    public static Shape with(Shape shape, String name, String value) {
        SortedMap<String, Shape> parts = new TreeMap<>(shape.parts());
        parts.put(name, of(value));
        return shape.with(parts);
    }

    /// The parts in [#MORE].
    public static SortedMap<String, Shape> moreOf(Shape shape) {
        Shape more = shape.parts().get(MORE);
        return more == null ? new TreeMap<>() : more.parts();
    }

    /// All fields, subtypes and other parts that are no facts of this class.
    public static SortedMap<String, Shape> partsOf(Shape shape) {
        SortedMap<String, Shape> parts = new TreeMap<>(shape.parts());
        parts.keySet().removeIf(ShapeFacts::isFact);
        parts.putAll(moreOf(shape));
        return parts;
    }

    /// Adds [#MORE] to some parts, unless it would be empty.
    public static void putMore(SortedMap<String, Shape> parts, Map<String, Shape> more) {
        if (!more.isEmpty()) {
            parts.put(MORE, Shape.of("further parts", more).as(Shape.Role.FACT));
        }
    }

    /// The same shape without the facts whose names pass a test, at any depth.
    public static Shape without(Shape shape, Predicate<String> isDropped) {
        SortedMap<String, Shape> parts = new TreeMap<>();
        shape.parts()
                .forEach((name, part) -> {
                    if (!isDropped.test(name)) {
                        parts.put(name, without(part, isDropped));
                    }
                });
        return shape.with(parts);
    }

    /// A hash of a shape, which a mere recompilation does not change.
    public static String hashOf(Shape shape) {
        return Long.toHexString(
                Hash64.of(
                        without(shape, name -> name.startsWith(DEFAULT))
                                .writeTo(new BytesWriter())
                                .finish()));
    }
}
