package dev.quorate.internal.json;

import dev.quorate.internal.mapping.TypeGraph;
import dev.quorate.internal.mapping.ValueComparison;
import dev.quorate.service.Codec;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/// How the values of a [JsonCodec] are checked for changes. Thread-safe.
///
/// @param comparison null in the mapping before cluster version 7, which compares nothing
/// @param isLossless see [ExactCodec#isLossless]
/// @param loss see [TypeCheck#loss]
/// @param counterpart the same codec in the other mapping, which is created at its first use
record Exactness<T extends @Nullable Object>(
        @Nullable ValueComparison comparison,
        boolean isLossless,
        String loss,
        Supplier<Codec<T>> counterpart) {
    /// These checks for a variant of the codec.
    Exactness<T> with(UnaryOperator<Codec<T>> variant) {
        return new Exactness<T>(
                comparison, isLossless, loss, once(() -> variant.apply(counterpart.get())));
    }

    static <V> Supplier<V> once(Supplier<V> source) {
        AtomicReference<@Nullable V> known = new AtomicReference<>();
        return () -> {
            V value = known.get();
            if (value == null) {
                value = source.get();
                known.set(value);
            }
            return value;
        };
    }

    /// Whether a type consists of records and enums without annotations of Jackson.
    static boolean isPlain(JavaType type) {
        return type.getBindings().getTypeParameters().stream().allMatch(Exactness::isPlain)
                && TypeGraph.classesOf(type.getRawClass()).stream()
                        .allMatch(one ->
                                (one.isRecord() || one.isEnum() || one.isInterface())
                                        && !TypeGraph.mentions(one, "com/fasterxml/jackson/")
                                        && !TypeGraph.mentions(one, "tools/jackson/"));
    }
}
