package dev.quorate.tables.relation;

import dev.quorate.query.Formats;
import dev.quorate.service.Codec;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardSet;
import java.util.List;

/// The format of plans between nodes. A change needs new versions of [RelationFunctions].
final class PlanCodec {
    static final Codec<PlanNode> PLAN = Formats.of(PlanCodec::write, PlanCodec::read);

    static final Codec<Tuple> ROW =
            new Codec<>() {
                @Override
                public Bytes encode(Tuple row) {
                    return row.encode();
                }

                @Override
                public Tuple decode(Bytes encoded) {
                    return Values.decode(encoded);
                }
            };

    private static final List<JoinKind> JOINS = List.of(JoinKind.values());
    private static final List<PlanNode.Phase> PHASES = List.of(PlanNode.Phase.values());

    private PlanCodec() {}

    static void write(BytesWriter out, PlanNode node) {
        switch (node) {
            case PlanNode.Scan scan -> scan.table().writeTo(out.u8(0)).bytes(scan.vshards().bits());
            case PlanNode.Input input ->
                    Column.write(out.u8(1).i32(input.exchange()), input.columns());
            case PlanNode.Filter filter -> filter.condition().writeTo(inputs(out.u8(2), node));
            case PlanNode.Project project ->
                    Formats.writeAll(
                            names(inputs(out.u8(3), node), project.names()),
                            project.values(),
                            value -> value.writeTo(out));
            case PlanNode.Union _ -> inputs(out.u8(4), node);
            case PlanNode.Join join ->
                    join.condition()
                            .writeTo(
                                    names(
                                            names(
                                                    inputs(out.u8(5), node)
                                                            .choice(JOINS, join.kind()),
                                                    join.leftKeys()),
                                            join.rightKeys()));
            case PlanNode.Group group -> {
                Formats.writeAll(
                        names(inputs(out.u8(6), node), group.keys()),
                        group.aggregates(),
                        one -> one.writeTo(out));
                Column.write(out, group.source()).choice(PHASES, group.phase());
            }
            case PlanNode.Sort sort -> {
                Formats.writeAll(
                        inputs(out.u8(7), node),
                        sort.keys(),
                        key -> out.text(key.column()).u8(key.isDescending() ? 1 : 0));
                Tuple after = sort.after();
                out.i64(sort.limit()).list(after == null ? List.of() : List.of(after.encode()));
            }
        }
    }

    private static BytesWriter inputs(BytesWriter out, PlanNode node) {
        node.inputs().forEach(input -> write(out, input));
        return out;
    }

    static BytesWriter names(BytesWriter out, List<String> names) {
        return Formats.writeAll(out, names, out::text);
    }

    static List<String> names(BytesReader in) {
        return Formats.readAll(in, BytesReader::text);
    }

    static PlanNode read(BytesReader in) {
        return switch (in.below(8)) {
            case 0 -> new PlanNode.Scan(Table.read(in), new VShardSet(in.bytes()));
            case 1 -> new PlanNode.Input(in.i32(), Column.read(in));
            case 2 -> new PlanNode.Filter(read(in), Expr.read(in));
            case 3 -> new PlanNode.Project(read(in), names(in), Formats.readAll(in, Expr::read));
            case 4 -> new PlanNode.Union(read(in), read(in));
            case 5 ->
                    new PlanNode.Join(
                            read(in),
                            read(in),
                            in.choice(JOINS),
                            names(in),
                            names(in),
                            Expr.read(in));
            case 6 ->
                    new PlanNode.Group(
                            read(in),
                            names(in),
                            Formats.readAll(in, Aggregate::read),
                            Column.read(in),
                            in.choice(PHASES));
            default ->
                    new PlanNode.Sort(
                            read(in),
                            Formats.readAll(in, _ -> new SortKey(in.text(), in.below(2) == 1)),
                            in.i64(),
                            in.list().stream().map(Values::decode).findFirst().orElse(null));
        };
    }
}
