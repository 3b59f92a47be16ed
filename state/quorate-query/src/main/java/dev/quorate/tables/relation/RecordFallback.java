package dev.quorate.tables.relation;

import dev.quorate.internal.tables.EntitySource;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Answers a query of whole rows with only the columns that it names, and the stored values. The
/// caller derives the other columns from these. That serves a rollout, when no replica of a group
/// has all of the caller's columns, and a page of records, which are then decoded only once (rule
/// P6).
final class RecordFallback {
    private final EntitySource source;
    private final List<Column> returned;
    private final Table asked;
    private final PlanNode plan;

    /// Of each returned column among those that it asks for, or -1.
    private final int[] positions;

    private RecordFallback(EntitySource source, PlanNode whole, Table asked) {
        this.source = source;
        this.asked = asked;
        returned = whole.columns();
        plan = narrowed(whole);
        positions = new int[returned.size()];
        Arrays.setAll(positions, i -> asked.columns().indexOf(returned.get(i)));
    }

    /// Null unless the plan only filters and sorts a table of entities, and leaves a column
    /// unnamed.
    static @Nullable RecordFallback of(PlanNode plan) {
        Set<String> named = new HashSet<>();
        PlanNode step = plan;
        for (;
                step instanceof PlanNode.Filter || step instanceof PlanNode.Sort;
                step = step.inputs().getFirst()) {
            if (step instanceof PlanNode.Filter filter) {
                named.addAll(filter.condition().columns());
            } else if (step instanceof PlanNode.Sort sort) {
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
        List<Column> asked = new ArrayList<>(scan.table().columns());
        if (!asked.removeIf(one -> !named.contains(one.name()) && source.isInRecord(one.name()))) {
            return null;
        }
        if (!asked.contains(EntitySource.RECORD)) {
            asked.add(EntitySource.RECORD);
        }
        return new RecordFallback(source, plan, new Table(scan.table().name(), asked, "", source));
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
    Row complete(Tuple row) {
        EntitySource own =
                source.ofRow(
                        (Bytes)
                                Objects.requireNonNull(
                                        row.get(asked.columns().lastIndexOf(EntitySource.RECORD))));
        return new Row(
                own,
                returned,
                Tuple.copyOf(
                                i ->
                                        positions[i] >= 0
                                                ? row.get(positions[i])
                                                : own.derive(returned.get(i)),
                                positions.length)
                        .withNanos(i -> positions[i] >= 0 ? row.nanosOf(positions[i]) : 0));
    }
}
