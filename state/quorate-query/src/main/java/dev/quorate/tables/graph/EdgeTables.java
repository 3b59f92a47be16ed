package dev.quorate.tables.graph;

import dev.quorate.query.Formats;
import dev.quorate.query.Partition;
import dev.quorate.service.Codec;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Where the edges and vertices of a graph are.
///
/// @param edges only the columns of source, target and, if there is one, weight
/// @param vertices tables with only the column of ids
record EdgeTables(Table edges, List<Table> vertices, boolean isUndirected) {
    static final Codec<EdgeTables> FORMAT =
            Formats.of(
                    (out, one) ->
                            Formats.writeAll(
                                            one.edges.writeTo(out),
                                            one.vertices,
                                            table -> table.writeTo(out))
                                    .u8(one.isUndirected ? 1 : 0),
                    in ->
                            new EdgeTables(
                                    Table.read(in),
                                    Formats.readAll(in, Table::read),
                                    in.below(2) == 1));

    /// Takes an edge.
    interface Visitor {
        void edge(Object source, Object target, double weight);
    }

    /// The names of all tables that it reads.
    List<String> names() {
        return Stream.concat(Stream.of(edges), vertices.stream()).map(Table::name).toList();
    }

    /// Visits the edges and the listed vertices of a partition's views. An edge with a null end
    /// does not count, and a null weight is 1.
    void forEach(Partition here, Visitor onEdge, Consumer<Object> onVertex) {
        here.forEachView(
                Scannable.class,
                (view, mask) -> {
                    for (Scannable.Cursor row = view.scan(edges, mask, here.budget());
                            row.next(); ) {
                        Object source = row.get(0);
                        Object target = row.get(1);
                        if (source != null && target != null) {
                            onEdge.edge(
                                    source,
                                    target,
                                    edges.columns().size() > 2
                                                    && row.get(2) instanceof Number weight
                                            ? weight.doubleValue()
                                            : 1);
                        }
                    }
                    for (Table table : vertices) {
                        for (Scannable.Cursor row = view.scan(table, mask, here.budget());
                                row.next(); ) {
                            Object id = row.get(0);
                            if (id != null) {
                                onVertex.accept(id);
                            }
                        }
                    }
                });
    }
}
