package dev.quorate.tables.relation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ProjectionCostTest {
    private static final Expr X = Expr.column("x");

    @Test
    void aChainOfStepsComputesEachValueOnce() {
        List<Expr> doublings =
                List.of(X.plus(X), X.times(3).minus(X), X.gt(0).choose(X.times(2), X));
        Random random = new Random(1);
        PlanNode plan = new PlanNode.Input(0, List.of(Column.integer("x")));
        for (int step = 0; step < 18; step++) {
            plan =
                    new PlanNode.Project(
                            plan, List.of("x"), List.of(doublings.get(random.nextInt(3))));
            plan = random.nextBoolean() ? plan : new PlanNode.Filter(plan, X.isNull().or(X.gt(0)));
        }
        List<Object> results = new ArrayList<>();
        AtomicInteger reads = new AtomicInteger();
        var pipe = PlanRunner.pipe(plan, row -> results.add(row.get(0)));

        for (Long value : new Long[] {1L, null, 2L}) {
            pipe.accept(_ -> {
                reads.incrementAndGet();
                return value;
            });
        }

        assertThat(results).containsExactly(1L << 18, null, 2L << 18);
        assertThat(reads).hasValueLessThanOrEqualTo(2 * 3);
    }

    @Test
    void anExpressionThatKeepsDoublingIsRefused() {
        assertThatThrownBy(
                        () -> {
                            Expr sum = X;
                            for (int step = 0; step < 60; step++) {
                                sum = sum.plus(sum);
                            }
                        })
                .isInstanceOf(InvalidInput.class)
                .hasMessageContaining("with()");
    }
}
