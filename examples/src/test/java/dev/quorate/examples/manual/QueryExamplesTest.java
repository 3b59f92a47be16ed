package dev.quorate.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.service.Services;
import dev.quorate.tables.Table;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.store.TableClient;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueryExamplesTest {
    @Test
    void eachFamilyAnswersAsTheManualSays(@TempDir Path directory) {
        try (Quorate node = QueryExamples.start(directory)) {
            Queries all = node.queries().within(Duration.ofMinutes(1));
            TableClient tables = new TableClient(node);
            QueryExamples.write(node);

            assertThat(QueryExamples.byName(all)).extracting(Hit::key).containsExactly("SLC");
            assertThat(QueryExamples.mostDelayed(all).getFirst().getDouble("average"))
                    .isEqualTo(12);
            assertThat(QueryExamples.perState(all).getFirst().getString("a.state")).isEqualTo("UT");
            assertThat(QueryExamples.hubs(all).getFirst().getKey()).isEqualTo("DEN");
            assertThat(QueryExamples.similar(all)).extracting(Hit::key).containsExactly("DEN");
            assertThat(QueryExamples.nearby(all)).extracting(Hit::key).containsExactly("DEN");
            assertThat(QueryExamples.median(tables, all, 1_700_000_000_000L)).isEqualTo(12);
            assertThat(QueryExamples.rainPerColumn(tables, all).getFirst().getDouble("sum"))
                    .isEqualTo(0.5);
            assertThat(QueryExamples.countFlights(node)).isEqualTo(1);
            assertThat(QueryExamples.neverFewer(all)).isTrue();
            Table next = QueryExamples.rewrite(tables);
            assertThat(tables.get(next, "f1")).contains(next.row("f1", "SLC", 12.0));
            assertThat(tables.list()).contains(next).doesNotContain(QueryExamples.FLIGHTS);
        }
    }

    @Test
    void aServiceSumsAllItsKeys(@TempDir Path directory) {
        try (Quorate node = Quorate.startSingle(directory, Services.of(Accounts.ACCOUNTS))) {
            for (int i = 1; i <= 10; i++) {
                node.service(Accounts.ACCOUNTS).write("a" + i, new Accounts.Deposit(i));
            }
            assertThat(QueryExamples.total(node)).isEqualTo(55);
        }
    }
}
