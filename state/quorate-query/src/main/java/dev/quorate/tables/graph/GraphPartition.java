package dev.quorate.tables.graph;

import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.Partition;
import dev.quorate.query.Round;
import dev.quorate.query.SpillBuffer;
import dev.quorate.service.Codec;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.util.ArrayUtil;

/// The vertices of one partition with their edges, in primitive arrays. The edges are in a spill
/// buffer, so only the state of the vertices must fit in memory.
final class GraphPartition {
    /// Edges or messages in one row.
    private static final int BATCH = 512;

    private static final int EDGE_BYTES = 2 * Integer.BYTES + Double.BYTES;

    /// Sends each edge to the partition of its source, and each listed vertex to its own.
    static final Round<EdgeTables, Long> SPLIT =
            Round.of(
                    "quorate.graph.split",
                    EdgeTables.FORMAT,
                    Formats.LONG,
                    GraphPartition::split,
                    Long::sum);

    /// Numbers the sources, and announces each target to its partition.
    static final Round<Long, Long> BUILD =
            Round.of(
                    "quorate.graph.build",
                    Formats.LONG,
                    Formats.LONG,
                    (here, _) -> of(here).build(here),
                    Long::sum);

    /// Adds the vertices that are only targets, and returns the number of all.
    static final Round<Long, Long> LINK =
            Round.of(
                    "quorate.graph.link",
                    Formats.LONG,
                    Formats.LONG,
                    (here, _) -> of(here).link(here),
                    Long::sum);

    /// Outputs each vertex with its value.
    static final Round<Long, Long> COLLECT =
            Round.of(
                    "quorate.graph.collect",
                    Formats.LONG,
                    Formats.LONG,
                    (here, _) -> of(here).collect(here),
                    Long::sum);

    /// One superstep.
    ///
    /// @param number 0 sets the first values
    record Step(int number, List<Object> seeds, VertexProgram.Context context) {
        static final Codec<Step> FORMAT =
                Formats.of(
                        (out, step) -> {
                            Formats.writeAll(
                                            out.i32(step.number),
                                            step.seeds,
                                            seed -> Values.write(out, seed))
                                    .i64(step.context.vertices())
                                    .i32(step.context.seeds());
                            Formats.writeAll(
                                    out, step.context.parameters(), value -> putReal(out, value));
                            putReal(out, step.context.total());
                        },
                        in ->
                                new Step(
                                        in.i32(),
                                        Formats.readAll(in, VertexIds::read),
                                        new VertexProgram.Context(
                                                in.i64(),
                                                in.i32(),
                                                Formats.readAll(in, GraphPartition::real),
                                                real(in))));
    }

    /// The result of a superstep.
    ///
    /// @param change the sum of the absolute changes of all values
    /// @param seeds how many of the seeds exist
    record Totals(double change, double total, int seeds) {
        static final Codec<Totals> FORMAT =
                Formats.of(
                        (out, one) -> putReal(putReal(out, one.change), one.total).i32(one.seeds),
                        in -> new Totals(real(in), real(in), in.i32()));

        Totals plus(Totals other) {
            return new Totals(change + other.change, total + other.total, seeds + other.seeds);
        }
    }

    private final VertexIds vertices;
    private final SpillBuffer edges;
    private final BitSet seeds = new BitSet();
    private int[] outDegrees = {};
    private double[] values = {};

    /// The targets of this partition's edges, by their partition.
    private int[][] targets = {};

    private double[] outgoing = {};

    /// The vertex of each target that a partition has announced.
    private int[][] announced = {};

    private GraphPartition(Budget budget) {
        vertices = new VertexIds(budget);
        edges = budget.newBuffer();
    }

    static GraphPartition of(Partition here) {
        return here.state(GraphPartition.class, () -> new GraphPartition(here.jobBudget()));
    }

    private static BytesWriter putReal(BytesWriter out, double value) {
        return out.i64(Double.doubleToRawLongBits(value));
    }

    private static double real(BytesReader in) {
        return Double.longBitsToDouble(in.i64());
    }

    private static Long split(Partition here, EdgeTables tables) {
        EdgeTables.Visitor send =
                (source, target, weight) ->
                        here.send(
                                here.partitionOf(VertexIds.encode(source)),
                                putReal(
                                                Values.write(
                                                        Values.write(new BytesWriter(), source),
                                                        target),
                                                weight)
                                        .finish());
        tables.forEach(
                here,
                (first, second, weight) -> {
                    send.edge(first, second, weight);
                    if (tables.isUndirected() && !first.equals(second)) {
                        send.edge(second, first, weight);
                    }
                },
                id -> here.send(here.partitionOf(VertexIds.encode(id)), VertexIds.encode(id)));
        return 0L;
    }

    private Long build(Partition here) {
        VertexIds slots = new VertexIds(here.budget());
        BytesWriter batch = new BytesWriter();
        for (Bytes row : here.input(0)) {
            BytesReader in = new BytesReader(row);
            int source = vertices.add(VertexIds.read(in));
            if (in.hasMore()) {
                outDegrees = ArrayUtil.grow(outDegrees, source + 1);
                outDegrees[source]++;
                batch.i32(source).i32(slots.add(VertexIds.read(in))).i64(in.i64());
                if (batch.length() == BATCH * EDGE_BYTES) {
                    edges.add(0, batch.finish());
                    batch = new BytesWriter();
                }
            }
        }
        edges.add(0, batch.finish());
        here.jobBudget().reserve((long) slots.size() * (Integer.BYTES + Double.BYTES));
        outgoing = new double[slots.size()];
        List<IntStream.Builder> lists =
                Stream.generate(IntStream::builder).limit(here.count()).toList();
        int[] counts = new int[here.count()];
        for (int slot = 0; slot < slots.size(); slot++) {
            int partition = here.partitionOf(VertexIds.encode(slots.id(slot)));
            lists.get(partition).add(slot);
            here.send(
                    partition,
                    Values.write(
                                    new BytesWriter().i32(here.index()).i32(counts[partition]++),
                                    slots.id(slot))
                            .finish());
        }
        targets = lists.stream().map(list -> list.build().toArray()).toArray(int[][]::new);
        return 0L;
    }

    private Long link(Partition here) {
        announced = new int[here.count()][0];
        for (Bytes row : here.input(0)) {
            BytesReader in = new BytesReader(row);
            int sender = in.i32();
            int position = in.i32();
            announced[sender] = ArrayUtil.grow(announced[sender], position + 1);
            announced[sender][position] = vertices.add(VertexIds.read(in));
        }
        outDegrees = Arrays.copyOf(outDegrees, vertices.size());
        values = new double[vertices.size()];
        return (long) vertices.size();
    }

    Totals step(Partition here, VertexProgram program, Step step) {
        step.seeds().stream()
                .mapToInt(vertices::find)
                .filter(vertex -> vertex >= 0)
                .forEach(seeds::set);
        double[] incoming = step.number() == 0 ? values : receive(here, program.combiner());
        boolean[] sends = new boolean[values.length];
        double change = 0;
        double total = 0;
        for (int vertex = 0; vertex < values.length; vertex++) {
            double before = values[vertex];
            double value =
                    step.number() == 0
                            ? program.initial(seeds.get(vertex), step.context())
                            : program.update(
                                    before, incoming[vertex], seeds.get(vertex), step.context());
            values[vertex] = value;
            change += value == before ? 0 : Math.abs(value - before);
            total += program.share(value, outDegrees[vertex]);
            sends[vertex] =
                    step.number() == 0
                            || value != before
                            || program.combiner() == VertexProgram.Combiner.SUM;
        }
        combine(program, sends);
        send(here, program.combiner().identity());
        return new Totals(change, total, seeds.cardinality());
    }

    private double[] receive(Partition here, VertexProgram.Combiner combiner) {
        double[] incoming = new double[values.length];
        Arrays.fill(incoming, combiner.identity());
        for (Bytes row : here.input(0)) {
            ByteBuffer in = row.asBuffer();
            int[] vertexOf = announced[in.getInt()];
            while (in.hasRemaining()) {
                int vertex = vertexOf[in.getInt()];
                incoming[vertex] = combiner.combine(incoming[vertex], in.getDouble());
            }
        }
        return incoming;
    }

    private void combine(VertexProgram program, boolean[] sends) {
        VertexProgram.Combiner combiner = program.combiner();
        Arrays.fill(outgoing, combiner.identity());
        for (Bytes batch : edges.rows(0)) {
            ByteBuffer in = batch.asBuffer();
            for (int at = 0; at < batch.length(); at += EDGE_BYTES) {
                int source = in.getInt(at);
                if (sends[source]) {
                    int slot = in.getInt(at + Integer.BYTES);
                    outgoing[slot] =
                            combiner.combine(
                                    outgoing[slot],
                                    program.message(
                                            values[source],
                                            outDegrees[source],
                                            in.getDouble(at + 2 * Integer.BYTES)));
                }
            }
        }
    }

    private void send(Partition here, double identity) {
        ByteBuffer out =
                ByteBuffer.allocate(Integer.BYTES + BATCH * (Integer.BYTES + Double.BYTES));
        for (int partition = 0; partition < targets.length; partition++) {
            int[] slots = targets[partition];
            for (int position = 0; position < slots.length; ) {
                out.clear().putInt(here.index());
                for (; position < slots.length && out.hasRemaining(); position++) {
                    if (outgoing[slots[position]] != identity) {
                        out.putInt(position).putDouble(outgoing[slots[position]]);
                    }
                }
                here.send(partition, Bytes.read(out.flip(), out.limit()));
            }
        }
    }

    private Long collect(Partition here) {
        for (int vertex = 0; vertex < values.length; vertex++) {
            here.send(0, Tuple.of(vertices.id(vertex), values[vertex]).encode());
        }
        return 0L;
    }
}
