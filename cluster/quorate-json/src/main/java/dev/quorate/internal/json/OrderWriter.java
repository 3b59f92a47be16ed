package dev.quorate.internal.json;

import java.util.Collection;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;

/// Writes the [Ordering] of sets and priority queues, and in states also that of maps.
final class OrderWriter extends JsonGeneratorDelegate {
    private final boolean isState;

    OrderWriter(JsonGenerator out, boolean isState) {
        super(out, /* delegateCopyMethods= */ false);
        this.isState = isState;
    }

    @Override
    public JsonGenerator writeStartObject(Object value) {
        super.writeStartObject(value);
        if (isState
                && value instanceof Map<?, ?> map
                && !(map instanceof OrderReader.UnmarkedMap)) {
            writeRaw(
                    (map instanceof MapWriter.SortedCopy ? Ordering.NONE : Ordering.of(map))
                            .mark());
        }
        return this;
    }

    @Override
    public JsonGenerator writeStartArray(Object value, int size) {
        super.writeStartArray(value, size);
        if (value instanceof Set || value instanceof PriorityQueue) {
            Ordering ordering = Ordering.of((Collection<?>) value);
            if (ordering != Ordering.NONE) {
                writeRaw(ordering.mark());
            }
        }
        return this;
    }
}
