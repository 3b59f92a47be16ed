package dev.quorate.tables.graph;

import dev.quorate.query.Budget;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Numbers vertices from 0, and reserves the memory of their state.
final class VertexIds {
    /// A hash entry, and the arrays of a step.
    private static final int VERTEX_BYTES = 104;

    private static final int STEP_BYTES = 16 << 10;

    private final Budget budget;
    private final Map<Object, Integer> numbers = new HashMap<>();
    private final List<Object> ids = new ArrayList<>();
    private long spareBytes;

    VertexIds(Budget budget) {
        this.budget = budget;
    }

    /// The number of a vertex, which is added if it is new.
    int add(Object id) {
        Integer known = numbers.get(id);
        if (known != null) {
            return known;
        }
        for (spareBytes -= VERTEX_BYTES + Values.memoryBytes(id);
                spareBytes < 0;
                spareBytes += STEP_BYTES) {
            budget.reserve(STEP_BYTES);
        }
        numbers.put(id, ids.size());
        ids.add(id);
        return ids.size() - 1;
    }

    /// The number of a vertex; -1 if it is not here.
    int find(Object id) {
        return numbers.getOrDefault(id, -1);
    }

    Object id(int number) {
        return ids.get(number);
    }

    int size() {
        return ids.size();
    }

    static Bytes encode(Object id) {
        return Values.write(new BytesWriter(), id).finish();
    }

    static Object read(BytesReader in) {
        return Objects.requireNonNull(Values.read(in));
    }
}
