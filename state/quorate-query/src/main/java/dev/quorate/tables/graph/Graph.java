package dev.quorate.tables.graph;

import dev.quorate.internal.node.PlanOptions;
import dev.quorate.node.Exchange;
import dev.quorate.node.Job;
import dev.quorate.node.Queries;
import dev.quorate.query.Formats;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.Round;
import dev.quorate.service.Codec;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Table;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A table of edges as a graph. Vertices are integers or strings; equal edges count each.
/// Algorithms read all edges at one moment, if the machines have transactions. Immutable.
public final class Graph {
    private static final Round<?, ?> PAGE_RANK = roundOf(StandardProgram.PAGE_RANK);
    private static final Round<?, ?> SHORTEST_PATHS = roundOf(StandardProgram.SHORTEST_PATHS);

    /// The functions that nodes register for graphs.
    public static final List<QueryFunction<?, ?>> FUNCTIONS =
            List.of(
                    GraphPartition.SPLIT,
                    GraphPartition.BUILD,
                    GraphPartition.LINK,
                    GraphPartition.COLLECT,
                    Components.CONTRACT,
                    Components.JOIN,
                    PAGE_RANK,
                    SHORTEST_PATHS);

    private static final Codec<Map.Entry<Object, Object>> PAIR =
            Formats.of(
                    (out, pair) -> Values.write(Values.write(out, pair.getKey()), pair.getValue()),
                    in -> Map.entry(VertexIds.read(in), VertexIds.read(in)));

    /// The result of a vertex program.
    ///
    /// @param values by the vertex: a [Long] or a [String]
    /// @param converged false if the limit of steps has ended it
    public record VertexValues(Map<Object, Double> values, int steps, boolean converged) {
        /// The vertices with the greatest values.
        public List<Map.Entry<Object, Double>> top(int count) {
            return values.entrySet().stream()
                    .sorted(
                            Map.Entry.<Object, Double>comparingByValue()
                                    .reversed()
                                    .thenComparing(Map.Entry::getKey, Values::compare))
                    .limit(count)
                    .toList();
        }
    }

    private final Table table;
    private final EdgeTables tables;

    private Graph(Table table, EdgeTables tables) {
        this.table = table;
        this.tables = tables;
    }

    /// The directed graph with an edge for each row in which neither end is null.
    public static Graph of(Table edges, String source, String target) {
        ValueType type = edges.column(source).type();
        require(
                type == ValueType.LONG || type == ValueType.STRING,
                source,
                "vertices are integers or strings");
        require(
                edges.column(target).type() == type,
                target,
                "both ends of an edge need the same type");
        return new Graph(
                edges,
                new EdgeTables(
                        edges.only(List.of(source, target)), List.of(), /* isUndirected= */ false));
    }

    private static void require(boolean holds, String column, String otherwise) {
        if (!holds) {
            throw new InvalidInput(InvalidInput.Problem.WRONG_TYPE, column, otherwise);
        }
    }

    private Column end(int position) {
        return tables.edges().columns().get(position);
    }

    /// Adds the vertices in a column, which need no edges. May be repeated.
    public Graph withVertices(Table vertices, String id) {
        require(
                vertices.column(id).type() == end(0).type(),
                id,
                "vertices need the type of the edges' ends");
        return new Graph(
                table,
                new EdgeTables(
                        tables.edges(),
                        Stream.concat(
                                        tables.vertices().stream(),
                                        Stream.of(vertices.only(List.of(id))))
                                .toList(),
                        tables.isUndirected()));
    }

    /// Gives edges the weights in a column, for [#shortestPaths] and [#run].
    public Graph weighted(String column) {
        require(table.column(column).type().isNumeric(), column, "weights are numbers");
        return new Graph(
                table,
                new EdgeTables(
                        table.only(List.of(end(0).name(), end(1).name(), column)),
                        tables.vertices(),
                        tables.isUndirected()));
    }

    /// Lets each edge lead both ways.
    public Graph undirected() {
        return new Graph(
                table, new EdgeTables(tables.edges(), tables.vertices(), /* isUndirected= */ true));
    }

    /// PageRank with a damping of 0.85, until the ranks change by less than 10⁻⁹ in all.
    public VertexValues pageRank(Queries queries) {
        return pageRank(queries, List.of(), 0.85, 200, 1e-9);
    }

    /// PageRank; the ranks add up to 1, and weights are ignored.
    ///
    /// @param seeds the vertices at which walks restart; none for all
    /// @param tolerance the sum of changes at which it ends; 0 to run all steps
    public VertexValues pageRank(
            Queries queries, Collection<?> seeds, double damping, int stepsMax, double tolerance) {
        InvalidInput.requireRange("damping", damping, 0, 1);
        return run(
                queries, StandardProgram.PAGE_RANK, seeds, List.of(damping), stepsMax, tolerance);
    }

    /// The number of edges from a vertex to each one; infinite if there is no path.
    public VertexValues breadthFirst(Queries queries, Object source) {
        return new Graph(
                        table,
                        new EdgeTables(
                                table.only(List.of(end(0).name(), end(1).name())),
                                tables.vertices(),
                                tables.isUndirected()))
                .shortestPaths(queries, source);
    }

    /// The least sum of weights from a vertex to each one. A cycle of negative weight lasts until
    /// the deadline.
    public VertexValues shortestPaths(Queries queries, Object source) {
        return run(
                queries,
                StandardProgram.SHORTEST_PATHS,
                List.of(source),
                List.of(),
                Integer.MAX_VALUE,
                0);
    }

    /// The function that every node registers for a program.
    public static Round<?, ?> roundOf(VertexProgram program) {
        return steps(program);
    }

    private static Round<GraphPartition.Step, GraphPartition.Totals> steps(VertexProgram program) {
        return Round.of(
                "quorate.graph.step " + program.name(),
                GraphPartition.Step.FORMAT,
                GraphPartition.Totals.FORMAT,
                (here, step) -> GraphPartition.of(here).step(here, program, step),
                GraphPartition.Totals::plus);
    }

    /// Runs a program until its values change by at most `tolerance` in all.
    ///
    /// @throws InvalidInput if a seed is no vertex
    public VertexValues run(
            Queries queries,
            VertexProgram program,
            Collection<?> seeds,
            List<Double> parameters,
            int stepsMax,
            double tolerance) {
        InvalidInput.requireRange("stepsMax", stepsMax, 1, Integer.MAX_VALUE);
        InvalidInput.requireRange("tolerance", tolerance, 0, Double.MAX_VALUE);
        List<Object> ids = seeds.stream().map(end(0)::accept).distinct().toList();
        var round = steps(program);
        return queries.atOneMomentIfPossible()
                .with(PlanOptions.readingOnly(tables.names()))
                .job(
                        round.name(),
                        job -> {
                            long vertices = load(job);
                            Exchange<GraphPartition.Totals> last =
                                    job.run(
                                            round,
                                            new GraphPartition.Step(
                                                    0,
                                                    ids,
                                                    new VertexProgram.Context(
                                                            vertices, ids.size(), parameters, 0)));
                            if (last.result().seeds() < ids.size()) {
                                throw new InvalidInput(
                                        InvalidInput.Problem.INVALID_NAME,
                                        end(0).name(),
                                        "not all of "
                                                + ids.stream().limit(5).toList()
                                                + " are vertices of the graph");
                            }
                            int steps = 0;
                            do {
                                try (Exchange<GraphPartition.Totals> messages = last) {
                                    last =
                                            job.run(
                                                    round,
                                                    new GraphPartition.Step(
                                                            ++steps,
                                                            List.of(),
                                                            new VertexProgram.Context(
                                                                    vertices,
                                                                    ids.size(),
                                                                    parameters,
                                                                    messages.result().total())),
                                                    messages);
                                }
                            } while (steps < stepsMax && last.result().change() > tolerance);
                            Map<Object, Double> values = new HashMap<>();
                            job.read(job.run(GraphPartition.COLLECT, 0L), PAIR, null)
                                    .forEach(pair ->
                                            values.put(pair.getKey(), (Double) pair.getValue()));
                            return new VertexValues(
                                    values, steps, last.result().change() <= tolerance);
                        });
    }

    /// Builds the partitions, and returns the number of vertices.
    private long load(Job job) {
        try (Exchange<Long> edges = job.run(GraphPartition.SPLIT, tables);
                Exchange<Long> targets = job.run(GraphPartition.BUILD, 0L, edges)) {
            return job.run(GraphPartition.LINK, 0L, targets).result();
        }
    }

    /// The weakly connected components: for each vertex, the least one of its component. All
    /// vertices must fit in the query's memory on one node.
    public Map<Object, Object> components(Queries queries) {
        return queries.atOneMomentIfPossible()
                .with(PlanOptions.readingOnly(tables.names()))
                .job(
                        Components.JOIN.name(),
                        job ->
                                job.read(
                                                job.run(
                                                        Components.JOIN,
                                                        0L,
                                                        job.run(Components.CONTRACT, tables)),
                                                PAIR,
                                                null)
                                        .collect(
                                                Collectors.toMap(
                                                        Map.Entry::getKey, Map.Entry::getValue)));
    }

    /// Begins a pattern with an edge between two variables.
    public GraphPattern match(String from, String to) {
        return match(from, to, 1, 1);
    }

    /// Begins a pattern with a path between two variables.
    public GraphPattern match(String from, String to, int edgesMin, int edgesMax) {
        Expr lacksEnd = Expr.column(end(0).name()).isNull().or(Expr.column(end(1).name()).isNull());
        Relation rows = Relation.of(table).where(lacksEnd.not());
        Relation edges = oriented(rows, 0);
        return new GraphPattern(
                        tables.isUndirected()
                                ? edges.union(
                                        oriented(
                                                rows.where(
                                                        Expr.column(end(0).name())
                                                                .ne(Expr.column(end(1).name()))),
                                                1))
                                : edges,
                        List.of())
                .path(from, to, edgesMin, edgesMax);
    }

    private Relation oriented(Relation rows, int source) {
        return rows.with(" from", Expr.column(end(source).name()))
                .with(" to", Expr.column(end(1 - source).name()))
                .select(Column.KEY, " from", " to");
    }
}
