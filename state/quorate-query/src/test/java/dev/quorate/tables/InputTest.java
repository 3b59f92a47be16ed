package dev.quorate.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.tables.relation.Accumulator;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import dev.quorate.tables.search.Sphere;
import dev.quorate.tables.search.Text;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks of input, orders and distances, which need no node.
class InputTest {
    private static final Table TABLE =
            Table.of(
                    "t",
                    Column.vector("v", 2, Column.Search.COSINE),
                    Column.real("r"),
                    Column.decimal("d", 2),
                    Column.string("s"));

    private static void refused(InvalidInput.Problem problem, String subject, Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        InvalidInput.class,
                        invalid -> {
                            assertThat(invalid.problem()).isEqualTo(problem);
                            assertThat(invalid.subject()).isEqualTo(subject);
                        });
    }

    @Test
    void badInputIsNamed() {
        refused(
                InvalidInput.Problem.WRONG_DIMENSION,
                "v",
                () -> TABLE.row("k", new float[3], 1, 1, ""));
        refused(
                InvalidInput.Problem.NOT_FINITE,
                "v",
                () -> TABLE.row("k", new float[] {1, Float.NaN}, 1, 1, ""));
        refused(
                InvalidInput.Problem.OUT_OF_RANGE,
                "v",
                () -> TABLE.row("k", new float[2], 1, 1, ""));
        refused(
                InvalidInput.Problem.NOT_FINITE,
                "r",
                () -> TABLE.row("k", null, Double.NaN, 1, ""));
        refused(
                InvalidInput.Problem.OUT_OF_RANGE,
                "d",
                () -> TABLE.row("k", null, 1, new BigDecimal("0.125"), ""));
        refused(InvalidInput.Problem.WRONG_TYPE, "s", () -> TABLE.row("k", null, 1, 1, "\ud83d"));
        refused(InvalidInput.Problem.WRONG_TYPE, "constant", () -> Expr.constant("\ud83d"));
        refused(InvalidInput.Problem.WRONG_TYPE, "t\ud83d", () -> Table.of("t\ud83d"));
        refused(
                InvalidInput.Problem.INVALID_NAME,
                "s",
                () -> TABLE.placedBy("s").row("{a}k", null, 1, 1, "b"));
        refused(
                InvalidInput.Problem.INVALID_SHAPE,
                "shape",
                () -> Shapes.parse("POLYGON ((0 0, 1 1, 1 0, 0 1, 0 0))"));
        refused(InvalidInput.Problem.INVALID_SHAPE, "point", () -> Shapes.point(50, 120));
        refused(
                InvalidInput.Problem.UNKNOWN_COLUMN,
                "x",
                () -> Relation.of(TABLE).where(Expr.column("x").gt(1)));
        refused(
                InvalidInput.Problem.WRONG_TYPE,
                "s",
                () -> Relation.of(TABLE).aggregate(Aggregate.sum(Expr.column("s"))));
        refused(InvalidInput.Problem.WRONG_TYPE, "s", () -> Text.of(TABLE, "s"));
    }

    @Test
    void rowsThatMayBeEqualAreNotPaged() {
        Relation all = Relation.of(Table.of("t", Column.integer("n")));
        Relation pairs = all.join(JoinKind.INNER, all.as("b"), "n", "b.n");
        for (Relation ambiguous :
                List.of(all.select("n"), all.union(all), pairs.select("_key", "n"))) {
            refused(InvalidInput.Problem.UNKNOWN_COLUMN, "after", () -> nextPage(ambiguous));
        }
        for (Relation unique : List.of(all, all.select("n").distinct(), pairs)) {
            assertThat(nextPage(unique).columns()).isEqualTo(unique.columns());
        }
    }

    private static Relation nextPage(Relation rows) {
        return rows.orderBy(SortKey.ascending("n"))
                .after(new Row(rows.columns(), Tuple.copyOf(_ -> null, rows.columns().size())));
    }

    /// Rule Q9: otherwise results would depend on placement.
    @Test
    void nanAndNullComeLastInBothDirections() {
        List<Column> columns = List.of(Column.real("r"), Column.string("_key"));
        List<Tuple> rows =
                List.of(
                        Tuple.of(null, "a"),
                        Tuple.of(Double.NaN, "b"),
                        Tuple.of(0.0, "d"),
                        Tuple.of(-0.0, "e"),
                        Tuple.of(0.0, "c"),
                        Tuple.of(1.0, "f"));

        assertThat(rows.stream().sorted(SortKey.order(List.of(SortKey.ascending("r")), columns)))
                .map(row -> row.get(1))
                .containsExactly("c", "d", "e", "f", "b", "a");
        assertThat(rows.stream().sorted(SortKey.order(List.of(SortKey.descending("r")), columns)))
                .map(row -> row.get(1))
                .containsExactly("f", "c", "d", "e", "b", "a");
    }

    @Test
    void floatingSumsAreCompensated() {
        Accumulator sum =
                Aggregate.sum(Expr.column("r")).accumulators(List.of(Column.real("r"))).get();
        Stream.of(1e16, 1.0, 1.0, -1e16).map(Tuple::of).forEach(sum::add);
        assertThat(sum.result()).isEqualTo(2.0);
    }

    @Test
    void distancesAreMetresOnASphereAlsoAcrossTheAntimeridian() {
        double degree = 111_195.08;
        assertThat(Sphere.distance(Shapes.point(179.5, 0), Shapes.point(-179.5, 0)))
                .isCloseTo(degree, within(0.01));
        assertThat(Sphere.distance(Shapes.point(180, 11), Shapes.box(170, -10, -170, 10)))
                .isCloseTo(degree, within(2.0));
        assertThat(Shapes.box(170, 0, -170, 10).getArea()).isEqualTo(200);
        assertThat(Shapes.box(-170, 0, 170, 10).getArea()).isEqualTo(3_400);
    }

    @Test
    void aConstantWithAHugeExponentIsRefused() {
        assertThatThrownBy(() -> Expr.constant(new BigDecimal("1e99999999")))
                .isInstanceOf(InvalidInput.class);
    }
}
