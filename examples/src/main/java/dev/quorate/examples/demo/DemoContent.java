package dev.quorate.examples.demo;

import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// What the demo loads and asks.
///
/// @param summary describes the data, for the output
record DemoContent(
        String summary, Map<Table, List<Row>> tables, List<DemoQuestions.Question> questions) {
    static DemoContent of(DemoData data) {
        return new DemoContent(
                String.format(
                        Locale.ROOT,
                        "Data %s:%n  %,d airports, %,d routes, %,d flights, %,d cells of rainfall",
                        data.source(),
                        data.airports().size(),
                        data.routes().size(),
                        data.flights().size(),
                        data.rainfall().values().size()),
                DemoTables.rowsOf(data),
                new DemoQuestions(data).all());
    }
}
