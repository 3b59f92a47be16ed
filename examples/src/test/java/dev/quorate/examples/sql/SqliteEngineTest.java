package dev.quorate.examples.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.examples.sql.SqlSchema.Column;
import dev.quorate.examples.sql.SqlSchema.Table;
import dev.quorate.kvsim.EngineSimulation;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.node.Quorate;
import dev.quorate.sim.StateMachineContract;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The engine of the SQL database in the test kit, and its statements on one node.
class SqliteEngineTest {
    private static final Table PEOPLE =
            new Table("people", 1, List.of(new Column("name", 1), new Column("age", 1)));

    @TempDir Path directory;

    private int nodes;

    private static SqlRequest put(String name, int age) {
        return new SqlRequest.Put("people", 1, List.of(name, Integer.toString(age)));
    }

    @Test
    void theEngineKeepsTheContract() {
        SqlSchema schema = new SqlSchema();
        schema.changed(
                new CatalogChange(1, 1, SqlSchema.FORMAT.encode(PEOPLE), /* author= */ null));
        int ofAda = KeySlot.vshardOf(SqlRequest.keyOf("people", "ada")).value();
        List<Bytes> commands =
                Stream.of(
                                put("ada", 36),
                                put("bob", 40),
                                put("Zoë", 7),
                                new SqlRequest.Clear("people", "age_1", List.of(ofAda)),
                                new SqlRequest.Delete("people", "bob"),
                                put("Zoë", 8))
                        .map(request -> Bytes.wrap(request.encode()))
                        .toList();
        StateMachineContract.check(
                () -> SqlDatabase.engines(schema).in(directory.resolve("node " + ++nodes)),
                commands);
    }

    /// Each person is inserted once.
    private static final class People implements EngineSimulation.Model {
        private final Map<String, Outcome> written = new TreeMap<>();
        private long index;
        private int next;

        @Override
        public void next(EngineSimulation.Client client) {
            if (index == 0) {
                index = client.propose(SqlSchema.FORMAT.encode(PEOPLE).toByteArray());
            }
            String name = "p" + next++;
            written.put(
                    name,
                    client.session()
                            .requiring(index)
                            .write(SqlRequest.keyOf("people", name), put(name, 1).encode()));
        }

        @Override
        public void check(EngineSimulation.Client client) {
            assertThat(written).isNotEmpty();
            written.forEach((name, outcome) -> {
                byte[] row =
                        client.read(
                                SqlRequest.keyOf("people", name),
                                new SqlRequest.Get("people", name).encode());
                if (!(outcome instanceof Outcome.Unknown)) {
                    assertThat(row.length > 0)
                            .as(name)
                            .isEqualTo(outcome instanceof Outcome.Applied);
                }
            });
        }
    }

    @Test
    void noRowIsLostUnderFaults() {
        EngineSimulation.of(SqlSchema::new, SqlDatabase::engines, People::new).seeds(1, 2).run();
    }

    @Test
    void statementsSeeTheChangesOfTheirTable() {
        SqlSchema schema = new SqlSchema();
        try (Quorate node =
                Quorate.builder(directory)
                        .applier(schema, 0)
                        .machines(SqlDatabase.engines(schema))
                        .start()) {
            SqlDatabase database = new SqlDatabase(node, schema);
            """
            select people ada = failed: there is no table people
            create people name age = ok
            create people0 name age = ok
            create people name = failed: there is a table people
            insert people ada 36 = ok
            insert people bob 40 = ok
            insert people0 eve 1000 = ok
            insert people eve 1 2 = failed: there are more values than columns
            sum people age = 76
            add people town = ok
            insert people bob 41 "Köln' = ok
            select people bob = {name=bob, age=41, town="Köln'}
            drop people name = failed: the primary key stays
            drop people age = ok
            add people age = ok
            select people ada = {name=ada}
            sum people age = 0
            sum people0 age = 1000
            delete people ada = ok
            select people ada = none
            """
                    .lines()
                    .map(line -> line.split(" = ", 2))
                    .forEach(step ->
                            assertThat(database.answer(step[0])).as(step[0]).isEqualTo(step[1]));
            byte[] bob =
                    node.shards()
                            .read(
                                    SqlRequest.keyOf("people", "bob"),
                                    new SqlRequest.Get("people", "bob").encode(),
                                    ReadLevel.LINEARIZABLE)
                            .join();
            assertThat(Bytes.wrap(bob).toUtf8()).contains("town").doesNotContain("age");
        }
    }
}
