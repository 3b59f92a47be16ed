package dev.quorate.tables.relation;

import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.Expr.constant;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.query.Budget;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.ScanFilter;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The filters that an engine gets for a plan.
class PushdownTest {
    private static final Table TABLE = Table.of("t", Column.integer("n"));
    private static final PlanNode SCAN = new PlanNode.Scan(TABLE, VShardSet.ALL);
    private static final Expr KEY = column(Column.KEY);

    /// Has ten rows, and ignores the filters.
    private static final class RecordingEngine implements Scannable {
        final List<ScanFilter> filters = new ArrayList<>();

        @Override
        public Cursor scan(Table table, VShardSet vshards, Budget budget) {
            List<Row> rows = IntStream.range(0, 10).mapToObj(i -> TABLE.row("k" + i, i)).toList();
            return Scannable.cursorOf(table, rows.iterator(), budget);
        }

        @Override
        public Cursor scan(Table table, VShardSet vshards, ScanFilter filter, Budget budget) {
            filters.add(filter);
            return scan(table, vshards, budget);
        }
    }

    /// The filters of a gather, in the order of the scans.
    private static List<ScanFilter> filtersOf(PlanNode plan) {
        RecordingEngine engine = new RecordingEngine();
        var _ = RelationFunctions.GATHER.run(engine, VShardSet.ALL, plan, CallerBudget.INSTANCE);
        return engine.filters;
    }

    private static List<String> keysOf(Expr condition) {
        return filtersOf(new PlanNode.Filter(SCAN, condition)).getFirst().keys();
    }

    private static long passing(ScanFilter filter) {
        return LongStream.range(0, 1_000)
                .filter(n -> filter.tests().stream().allMatch(test -> test.passes().test(n)))
                .count();
    }

    @Test
    void equalitiesAndListsOfKeysBecomeLookups() {
        assertThat(keysOf(KEY.eq("a"))).containsExactly("a");
        assertThat(keysOf(column("n").gt(1).and(constant("a").eq(KEY)))).containsExactly("a");
        assertThat(keysOf(KEY.in(List.of("b", "a", "b")).or(KEY.eq("c"))))
                .containsExactly("a", "b", "c");
        assertThat(keysOf(KEY.eq("a").and(KEY.eq("b")))).isEmpty();
    }

    @Test
    void otherConditionsOnKeysNeedAllRows() {
        assertThat(keysOf(KEY.eq("a").or(column("n").eq(1)))).isNull();
        assertThat(keysOf(KEY.eq("a").not())).isNull();
        assertThat(keysOf(KEY.eq(KEY))).isNull();
    }

    @Test
    void aStreamLooksUpARenamedKey() {
        RecordingEngine engine = new RecordingEngine();
        PlanNode renamed =
                new PlanNode.Project(SCAN, List.of("n", "id"), List.of(column("n"), KEY));
        PlanNode plan = new PlanNode.Filter(renamed, column("id").eq("k3"));

        assertThat(RelationFunctions.SCAN.run(engine, VShardSet.ALL, plan, CallerBudget.INSTANCE))
                .toIterable()
                .hasSize(1);
        assertThat(engine.filters.getFirst().keys()).containsExactly("k3");
    }

    @Test
    void noConditionPassesALimit() {
        PlanNode first = new PlanNode.Sort(SCAN, List.of(), 3, null);
        PlanNode plan = new PlanNode.Filter(first, KEY.eq("k7").and(column("n").gt(5)));

        assertThat(filtersOf(plan)).containsExactly(ScanFilter.NONE);
        assertThat(Pushdown.narrowScans(plan)).isEqualTo(plan);
    }

    @Test
    void aJoinFiltersItsLeftSideUnlessItReturnsRowsWithoutAMatch() {
        PlanNode right = new PlanNode.Filter(SCAN, column("n").between(2, 4));
        for (JoinKind kind : JoinKind.values()) {
            List<ScanFilter> filters =
                    filtersOf(
                            new PlanNode.Join(
                                    SCAN, right, kind, List.of("n"), List.of("n"), Expr.TRUE));

            assertThat(passing(filters.getFirst())).isEqualTo(3);
            if (List.of(JoinKind.LEFT, JoinKind.FULL, JoinKind.ANTI).contains(kind)) {
                assertThat(filters.getLast()).isEqualTo(ScanFilter.NONE);
            } else {
                assertThat(passing(filters.getLast())).isBetween(3L, 100L);
            }
        }
    }
}
