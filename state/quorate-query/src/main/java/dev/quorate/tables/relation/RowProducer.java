package dev.quorate.tables.relation;

import dev.quorate.tables.RowValues;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import java.util.function.Consumer;

/// Passes rows to a consumer. A row is valid only during the call.
interface RowProducer {
    void forEach(Consumer<RowValues> consumer);

    static RowProducer decoding(Iterable<Bytes> rows) {
        return consumer -> rows.forEach(row -> consumer.accept(Values.decode(row)));
    }
}
