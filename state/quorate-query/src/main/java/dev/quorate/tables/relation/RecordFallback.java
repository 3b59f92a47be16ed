package dev.quorate.tables.relation;

import dev.quorate.internal.tables.EntitySource;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers a query of whole rows during a rollout, when no replica of a group has all of the
/// caller's columns. It asks only for those that the query names, and for the stored values. The
/// caller derives the other columns from these.
final class RecordFallback {
    private final EntitySource source;
    private final List<Column> returned;
    private final Table asked;
    private final PlanNode plan;

    private RecordFallback(EntitySource source, PlanNode whole, Table asked) {
        this.source = source;
        this.asked = asked;
        returned = whole.columns();
        plan = narrowed(whole);
    }

    /// Null unless the plan only filters and sorts a table of entities, and leaves a column
    /// unnamed.
    static @Nullable RecordFallback of(PlanNode plan) {
        Set<String> named = new HashSet<>();
        PlanNode step = plan;
        for (;
                step instanceof PlanNode.Filter || step instanceof PlanNode.Sort;
                step = step.inputs().getFirst()) {
            step.expressions().forEach(one -> named.addAll(one.columns()));
            if (step instanceof PlanNode.Sort sort) {
                sort.keys().forEach(key -> named.add(key.column()));
            }
        }
        if (!(step instanceof PlanNode.Scan scan)) {
            return null;
        }
        EntitySource source = scan.table().source();
        if (source == null) {
            return null;
        }
        List<Column> kept =
                scan.table().columns().stream()
                        .filter(one -> named.contains(one.name()) || !source.isInRecord(one.name()))
                        .toList();
        List<Column> asked =
                Stream.concat(kept.stream(), Stream.of(EntitySource.RECORD)).distinct().toList();
        return kept.equals(scan.table().columns())
                ? null
                : new RecordFallback(
                        source, plan, new Table(scan.table().name(), asked, "", source));
    }

    private PlanNode narrowed(PlanNode step) {
        return switch (step) {
            case PlanNode.Scan scan -> new PlanNode.Scan(asked, scan.vshards());
            case PlanNode.Sort sort -> sort.over(narrowed(sort.input()));
            default -> step.on(List.of(narrowed(step.inputs().getFirst())));
        };
    }

    PlanNode plan() {
        return plan;
    }

    /// A row of the whole plan, from one of [#plan].
    ///
    /// @throws dev.quorate.tables.InvalidInput if a value does not fit, since no receipt names it
    Tuple complete(Tuple row) {
        Bytes record = (Bytes) row.get(asked.columns().indexOf(EntitySource.RECORD));
        return Tuple.copyOf(
                i -> {
                    int at = asked.columns().indexOf(returned.get(i));
                    return at >= 0
                            ? row.get(at)
                            : source.derive(returned.get(i), Objects.requireNonNull(record));
                },
                returned.size());
    }
}
