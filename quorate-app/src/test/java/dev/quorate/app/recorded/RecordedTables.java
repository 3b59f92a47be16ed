package dev.quorate.app.recorded;

import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.TransactionalState;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import dev.quorate.tables.store.TableClient;
import dev.quorate.tables.store.Tables;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A table, and a service with transactions; from cluster version 4 on.
final class RecordedTables implements RecordedProgram {
    sealed interface Note {}

    record Paid(BigDecimal amount, Instant at, Optional<String> text) implements Note {}

    record Booked(SequencedMap<LocalDate, List<Integer>> days) implements Note {}

    static final class Notes
            implements TransactionalState<Note, String, List<Note>, Map<String, List<Note>>> {
        private final Map<String, List<Note>> notes = new TreeMap<>();

        @Override
        public List<Note> apply(ServiceCommand<Note> note) {
            notes.computeIfAbsent(note.key(), _ -> new ArrayList<>()).add(note.command());
            return List.of();
        }

        @Override
        public List<Note> query(String key, String unused) {
            return List.copyOf(notes.getOrDefault(key, List.of()));
        }

        @Override
        public Map<String, List<Note>> save() {
            return notes;
        }

        @Override
        public Map<String, List<Note>> save(String key) {
            return Map.of(key, query(key, ""));
        }

        @Override
        public void load(Map<String, List<Note>> saved) {
            add(saved);
        }

        @Override
        public Collection<String> keys() {
            return notes.keySet();
        }

        @Override
        public void add(Map<String, List<Note>> saved) {
            saved.forEach((key, list) -> notes.put(key, new ArrayList<>(list)));
        }

        @Override
        public void remove(String key) {
            notes.remove(key);
        }
    }

    private static final Service<Note, String, List<Note>> NOTES =
            Json.service("notes", Notes::new);
    private static final Table PLACES =
            Table.of(
                    "places",
                    Column.text("name"),
                    Column.string("kind"),
                    Column.decimal("price", 2),
                    Column.integer("rank"),
                    Column.shape("at"),
                    Column.vector("v", 2, Column.Search.EUCLIDEAN));

    @Override
    public Quorate start(Path directory) {
        return Quorate.start(
                QuorateConfig.load(directory), Tables.in(directory.resolve("data"), NOTES));
    }

    @Override
    public void write(Quorate node, int i) {
        String key = "k" + i;
        String other = "k" + (i + 1) % KEYS;
        Note paid =
                new Paid(
                        new BigDecimal(i + ".50"),
                        Instant.ofEpochSecond(i, 7),
                        Optional.of("é" + i));
        Note booked =
                new Booked(new LinkedHashMap<>(Map.of(LocalDate.ofEpochDay(i), List.of(i, -1))));
        node.transact(
                List.of(key, other),
                tx -> {
                    tx.write(NOTES, key, paid);
                    return tx.write(NOTES, other, booked);
                });
        Row row =
                PLACES.row(
                        key,
                        "lake number " + i,
                        i % 2 == 0 ? "even" : null,
                        new BigDecimal(i + ".25"),
                        i,
                        Shapes.point(i, -i),
                        new float[] {i, i * i});
        new TableClient(node).put(PLACES, row);
    }

    @Override
    public List<String> read(Quorate node) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            Row row = new TableClient(node).get(PLACES, "k" + i).orElseThrow();
            Stream<String> columns = Stream.of("name", "kind", "price", "rank", "at", "v");
            lines.add(Arrays.deepToString(columns.map(row::get).toArray()));
            lines.add(node.service(NOTES).read("k" + i, "").toString());
        }
        var sum = Relation.of(PLACES).aggregate(Aggregate.sum(Expr.column("price")));
        lines.add("sum " + sum.single(node.queries()).get("sum"));
        lines.add(
                "text " + Text.of(PLACES, "name").search(node.queries(), "13", 1).getFirst().key());
        var nearest = Vectors.of(PLACES, "v").nearest(node.queries(), new float[] {4, 17}, 1);
        lines.add("nearest " + nearest.hits().getFirst().key());
        return lines;
    }
}
