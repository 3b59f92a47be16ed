package dev.quorate.node.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/// Writes the [Ordering] of sets and priority queues, and in states also that of maps.
final class OrderWriter extends JsonGeneratorDelegate {
    private final boolean isState;

    OrderWriter(JsonGenerator out, boolean isState) {
        super(out, /* delegateCopyMethods= */ false);
        this.isState = isState;
    }

    @Override
    public void writeStartObject(Object value) throws IOException {
        super.writeStartObject(value);
        if (isState
                && value instanceof Map<?, ?> map
                && !(map instanceof OrderReader.UnmarkedMap)) {
            writeRaw(
                    (map instanceof MapWriter.SortedCopy ? Ordering.NONE : Ordering.of(map))
                            .mark());
        }
    }

    @Override
    public void writeStartArray(Object value, int size) throws IOException {
        super.writeStartArray(value, size);
        if (value instanceof Set || value instanceof PriorityQueue) {
            Ordering ordering = Ordering.of((Collection<?>) value);
            if (ordering != Ordering.NONE) {
                writeRaw(ordering.mark());
            }
        }
    }
}
