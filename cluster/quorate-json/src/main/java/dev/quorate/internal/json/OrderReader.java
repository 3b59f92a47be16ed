package dev.quorate.internal.json;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.ReaderBasedJsonParser;
import tools.jackson.core.json.UTF8StreamJsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/// Reads a map or collection into a class with the [Ordering] that it was written with. Without a
/// mark it gets the class that Jackson chooses, as in all releases.
final class OrderReader extends DelegatingDeserializer {
    /// Attribute of the context that gives the parsed byte at a position, or -1; parsers skip white
    /// space.
    static final String SOURCE = "source";

    private static final long serialVersionUID = 1L;

    private final Class<?> declared;

    /// A map in a state of an older release, which has sorted it and did not record its class. It
    /// is still sorted in replies.
    static final class UnmarkedMap extends LinkedHashMap<Object, Object> {
        private static final long serialVersionUID = 1L;
    }

    OrderReader(ValueDeserializer<?> plain, Class<?> declared) {
        super(plain);
        this.declared = declared;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> plain) {
        return new OrderReader(plain, declared);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) {
        Object empty = null;
        if ((in instanceof UTF8StreamJsonParser || in instanceof ReaderBasedJsonParser)
                && in.currentToken().isStructStart()
                && context.getAttribute(SOURCE) instanceof LongToIntFunction source) {
            TokenStreamLocation start = in.currentTokenLocation();
            long next = Math.max(start.getByteOffset(), start.getCharOffset()) + 1;
            Ordering ordering = Ordering.ofMark((byte) source.applyAsInt(next));
            empty = Map.class.isAssignableFrom(declared) ? map(ordering) : collection(ordering);
        }
        return declared.isInstance(empty)
                ? deserialize(in, context, empty)
                : super.deserialize(in, context);
    }

    private @Nullable Object map(@Nullable Ordering ordering) {
        return switch (ordering) {
            case null -> declared == Map.class ? new UnmarkedMap() : null;
            case INSERTION -> new LinkedHashMap<>();
            case ASCENDING, DESCENDING -> new TreeMap<>(ordering.comparator());
            case NONE -> new HashMap<>();
        };
    }

    private @Nullable Object collection(@Nullable Ordering ordering) {
        return switch (ordering) {
            case null -> null;
            case INSERTION -> new LinkedHashSet<>();
            case ASCENDING, DESCENDING ->
                    Queue.class.isAssignableFrom(declared)
                            ? new PriorityQueue<>(ordering.comparator())
                            : new TreeSet<>(ordering.comparator());
            case NONE -> null;
        };
    }
}
