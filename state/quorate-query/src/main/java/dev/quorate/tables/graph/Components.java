package dev.quorate.tables.graph;

import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.Partition;
import dev.quorate.query.Round;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import org.apache.lucene.util.ArrayUtil;

/// Weakly connected components in two rounds, whatever the diameter: each partition contracts its
/// own edges to a forest, and partition 0 joins the forests.
final class Components {
    static final Round<EdgeTables, Long> CONTRACT =
            Round.of(
                    "quorate.graph.contract",
                    EdgeTables.FORMAT,
                    Formats.LONG,
                    (here, tables) -> {
                        Components local = new Components(here.budget());
                        tables.forEach(
                                here,
                                (source, target, _) -> local.connect(source, target),
                                id -> local.connect(id, id));
                        return local.sendLabels(here);
                    },
                    Long::sum);

    static final Round<Long, Long> JOIN =
            Round.of(
                    "quorate.graph.components",
                    Formats.LONG,
                    Formats.LONG,
                    (here, _) -> {
                        Components all = new Components(here.budget());
                        for (Bytes row : here.input(0)) {
                            BytesReader in = new BytesReader(row);
                            all.connect(VertexIds.read(in), VertexIds.read(in));
                        }
                        return all.sendLabels(here);
                    },
                    Long::sum);

    private final VertexIds vertices;

    /// Each tree's root is its least vertex.
    private int[] parents = {};

    private Components(Budget budget) {
        vertices = new VertexIds(budget);
    }

    private void connect(Object first, Object second) {
        int a = root(numberOf(first));
        int b = root(numberOf(second));
        if (Values.compare(vertices.id(a), vertices.id(b)) < 0) {
            parents[b] = a;
        } else {
            parents[a] = b;
        }
    }

    private int numberOf(Object id) {
        int known = vertices.size();
        int vertex = vertices.add(id);
        if (vertex == known) {
            parents = ArrayUtil.grow(parents, known + 1);
            parents[vertex] = vertex;
        }
        return vertex;
    }

    private int root(int vertex) {
        int at = vertex;
        while (parents[at] != at) {
            parents[at] = parents[parents[at]];
            at = parents[at];
        }
        return at;
    }

    private long sendLabels(Partition here) {
        for (int vertex = 0; vertex < vertices.size(); vertex++) {
            here.send(0, Tuple.of(vertices.id(vertex), vertices.id(root(vertex))).encode());
        }
        return vertices.size();
    }
}
