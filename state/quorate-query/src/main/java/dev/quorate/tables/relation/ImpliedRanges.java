package dev.quorate.tables.relation;

import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.ColumnRanges.Range;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import java.math.RoundingMode;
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
            int position = Column.indexOf(columns, name);
            List<Range> ranges = of(columns.get(position), condition);
            if (ranges != null) {
                all.add(new ColumnRanges(position, ranges));
            }
        }
        return all;
    }

    /// Null for any value.
    private static @Nullable List<Range> of(Column declared, Expr condition) {
        Expr column = Expr.column(declared.name());
        List<Expr> operands = condition.operands;
        if (condition.equals(column)) {
            return List.of(new Range(true, true));
        }
        if (!operands.isEmpty() && operands.getFirst().op == Expr.Op.EXACT_TIME) {
            List<Range> exact =
                    operands.getFirst().operands.contains(column) ? ofComparison(condition) : null;
            return exact == null
                    ? null
                    : exact.stream()
                            .map(one ->
                                    new Range(
                                            rounded(one.least(), RoundingMode.FLOOR),
                                            rounded(one.most(), RoundingMode.CEILING)))
                            .toList();
        }
        if (condition.op == Expr.Op.AND) {
            List<Range> common = null;
            for (Expr part : operands) {
                List<Range> next = of(declared, part);
                common =
                        common == null
                                ? next
                                : next == null ? common : both(declared, common, next);
            }
            return common;
        }
        if (condition.op == Expr.Op.OR) {
            List<Range> any = new ArrayList<>();
            for (Expr part : operands) {
                List<Range> some = of(declared, part);
                if (some == null) {
                    return null;
                }
                any.addAll(some);
            }
            return List.copyOf(any);
        }
        if (operands.isEmpty()
                || !operands.getFirst().equals(column)
                || operands.stream().skip(1).anyMatch(other -> other.op != Expr.Op.CONSTANT)) {
            return null;
        }
        return ofComparison(condition);
    }

    private static @Nullable Object rounded(@Nullable Object millis, RoundingMode mode) {
        return millis == null ? null : Values.decimal(millis).setScale(0, mode);
    }

    /// Of its first operand, if the others are constants.
    private static @Nullable List<Range> ofComparison(Expr condition) {
        List<Expr> operands = condition.operands;
        Object constant = operands.getLast().value;
        return switch (condition.op) {
            case EQ, IN, CONTAINS_ANY ->
                    operands.stream().skip(1).map(one -> new Range(one.value, one.value)).toList();
            case LT, LE -> List.of(new Range(null, constant));
            case GT, GE -> List.of(new Range(constant, null));
            case LIKE -> startingWith(((String) constant).split("[%_]", -1)[0]);
            default -> null;
        };
    }

    private static @Nullable List<Range> startingWith(String prefix) {
        return prefix.isEmpty() ? null : List.of(new Range(prefix, behindAllWith(prefix)));
    }

    /// The least valid text that follows all texts with a prefix; null for none. Strings are in the
    /// order of UTF-16, which has the supplementary characters between U+D7FF and U+E000.
    static @Nullable String behindAllWith(String prefix) {
        int end = prefix.length();
        while (end > 0 && prefix.charAt(end - 1) == Character.MAX_VALUE) {
            end--;
        }
        if (end == 0) {
            return null;
        }
        int last = prefix.codePointBefore(end);
        int next =
                switch (last) {
                    case Character.MIN_SURROGATE - 1 -> Character.MIN_SUPPLEMENTARY_CODE_POINT;
                    case Character.MAX_CODE_POINT -> Character.MAX_SURROGATE + 1;
                    default -> last + 1;
                };
        return prefix.substring(0, end - Character.charCount(last)) + Character.toString(next);
    }

    /// Ranges whose bounds cross stay, and hold no value.
    static List<Range> both(Column column, List<Range> left, List<Range> right) {
        // two elements of a list may meet the two conditions
        if (column.type() == ValueType.LIST || (long) left.size() * right.size() > PAIRS_MAX) {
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
