package dev.quorate.tables.relation;

import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.ColumnRanges.Range;
import dev.quorate.tables.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the ranges in which a column must lie where a condition holds.
final class ImpliedRanges {
    /// Of two long lists of ranges, only the shorter one is kept.
    private static final int PAIRS_MAX = 10_000;

    private ImpliedRanges() {}

    static List<ColumnRanges> of(Expr condition, List<Column> columns) {
        List<ColumnRanges> all = new ArrayList<>();
        for (String name : condition.columns()) {
            List<Range> ranges = of(Expr.column(name), condition);
            if (ranges != null) {
                all.add(new ColumnRanges(Column.indexOf(columns, name), ranges));
            }
        }
        return all;
    }

    /// Null for any value.
    private static @Nullable List<Range> of(Expr column, Expr condition) {
        List<Expr> operands = condition.operands;
        if (condition.equals(column)) {
            return List.of(new Range(true, true));
        }
        if (condition.op == Expr.Op.AND) {
            List<Range> common = null;
            for (Expr part : operands) {
                List<Range> next = of(column, part);
                common = common == null ? next : next == null ? common : both(common, next);
            }
            return common;
        }
        if (condition.op == Expr.Op.OR) {
            List<Range> any = new ArrayList<>();
            for (Expr part : operands) {
                List<Range> some = of(column, part);
                if (some == null) {
                    return null;
                }
                any.addAll(some);
            }
            return any;
        }
        if (operands.isEmpty()
                || !operands.getFirst().equals(column)
                || operands.stream().skip(1).anyMatch(other -> other.op != Expr.Op.CONSTANT)) {
            return null;
        }
        Object constant = operands.getLast().value;
        return switch (condition.op) {
            case EQ, IN ->
                    operands.stream().skip(1).map(one -> new Range(one.value, one.value)).toList();
            case LT, LE -> List.of(new Range(null, constant));
            case GT, GE -> List.of(new Range(constant, null));
            case LIKE -> startingWith(((String) constant).split("[%_]", -1)[0]);
            default -> null;
        };
    }

    private static @Nullable List<Range> startingWith(String prefix) {
        int last = prefix.length() - 1;
        return last < 0 || prefix.charAt(last) == Character.MAX_VALUE
                ? null
                : List.of(
                        new Range(
                                prefix,
                                prefix.substring(0, last) + (char) (prefix.charAt(last) + 1)));
    }

    /// Ranges whose bounds cross stay, and hold no value.
    static List<Range> both(List<Range> left, List<Range> right) {
        if ((long) left.size() * right.size() > PAIRS_MAX) {
            return left.size() < right.size() ? left : right;
        }
        return left.stream()
                .flatMap(one ->
                        right.stream()
                                .map(other ->
                                        new Range(
                                                tighter(one.least(), other.least(), 1),
                                                tighter(one.most(), other.most(), -1))))
                .toList();
    }

    private static @Nullable Object tighter(
            @Nullable Object one, @Nullable Object other, int sign) {
        return one == null
                ? other
                : other == null || sign * Integer.signum(Values.compare(one, other)) >= 0
                        ? one
                        : other;
    }
}
