package dev.quorate.tables.graph;

import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Edges and paths between variables, found by a chain of joins. A match uses no edge twice, as in
/// Cypher; vertices may repeat. Immutable.
///
/// A pattern may have 12 edges.
public final class GraphPattern {
    private static final int EDGES_MAX = 12;
    private static final int ALTERNATIVES_MAX = 32;

    /// A part of a pattern.
    record Link(String from, String to, int edgesMin, int edgesMax) {}

    /// With the columns `_key`, ` from` and ` to`.
    private final Relation edges;

    private final List<Link> links;

    GraphPattern(Relation edges, List<Link> links) {
        this.edges = edges;
        this.links = links;
    }

    /// Adds an edge; one of its variables must be in the pattern already.
    public GraphPattern edge(String from, String to) {
        return path(from, to, 1, 1);
    }

    /// Adds a path; one of its variables must be in the pattern already.
    public GraphPattern path(String from, String to, int edgesMin, int edgesMax) {
        Table.requireName(from);
        Table.requireName(to);
        InvalidInput.requireRange("edgesMin", edgesMin, 1, edgesMax);
        List<Link> all =
                Stream.concat(links.stream(), Stream.of(new Link(from, to, edgesMin, edgesMax)))
                        .toList();
        InvalidInput.requireRange(
                "edges of a pattern", all.stream().mapToDouble(Link::edgesMax).sum(), 1, EDGES_MAX);
        InvalidInput.requireRange(
                "combinations of path lengths",
                all.stream()
                        .mapToDouble(link -> link.edgesMax() - link.edgesMin() + 1)
                        .reduce(1, (a, b) -> a * b),
                1,
                ALTERNATIVES_MAX);
        if (!links.isEmpty() && !variables().contains(from) && !variables().contains(to)) {
            throw new InvalidInput(
                    InvalidInput.Problem.INVALID_NAME,
                    from,
                    "neither it nor " + to + " is among " + variables());
        }
        return new GraphPattern(edges, all);
    }

    private List<String> variables() {
        return links.stream()
                .flatMap(link -> Stream.of(link.from(), link.to()))
                .distinct()
                .toList();
    }

    /// One row for each match, with a column for each variable.
    public Relation matches() {
        return alternatives(0, List.of()).reduce(Relation::union).orElseThrow();
    }

    /// The matches for each choice of the remaining paths' lengths.
    private Stream<Relation> alternatives(int position, List<Link> chosen) {
        if (position == links.size()) {
            return Stream.of(join(chosen));
        }
        Link link = links.get(position);
        boolean isForward =
                chosen.isEmpty()
                        || chosen.stream()
                                .anyMatch(one ->
                                        one.from().equals(link.from())
                                                || one.to().equals(link.from()));
        return IntStream.rangeClosed(link.edgesMin(), link.edgesMax())
                .boxed()
                .flatMap(length -> {
                    IntFunction<String> vertex =
                            i ->
                                    i == 0
                                            ? link.from()
                                            : i == length ? link.to() : " " + position + "." + i;
                    List<Link> steps =
                            IntStream.range(0, length)
                                    .mapToObj(i ->
                                            new Link(vertex.apply(i), vertex.apply(i + 1), 1, 1))
                                    .toList();
                    return alternatives(
                            position + 1,
                            Stream.concat(
                                            chosen.stream(),
                                            (isForward ? steps : steps.reversed()).stream())
                                    .toList());
                });
    }

    private Relation join(List<Link> steps) {
        Map<String, String> bound = new HashMap<>();
        Relation matches = edges;
        for (int i = 0; i < steps.size(); i++) {
            Link step = steps.get(i);
            String name = " e" + i;
            Relation edge = edges.as(name);
            if (step.from().equals(step.to())) {
                edge = edge.where(Expr.column(name + ". from").eq(Expr.column(name + ". to")));
            }
            List<String> leftKeys = new ArrayList<>();
            List<String> rightKeys = new ArrayList<>();
            for (Map.Entry<String, String> end :
                    List.of(
                            Map.entry(step.from(), name + ". from"),
                            Map.entry(step.to(), name + ". to"))) {
                String known = bound.putIfAbsent(end.getKey(), end.getValue());
                if (known != null && !known.startsWith(name + ".")) {
                    leftKeys.add(known);
                    rightKeys.add(end.getValue());
                }
            }
            Expr isNew =
                    IntStream.range(0, i)
                            .mapToObj(earlier ->
                                    Expr.column(" e" + earlier + "._key")
                                            .ne(Expr.column(name + "._key")))
                            .reduce(Expr.TRUE, Expr::and);
            matches =
                    i == 0 ? edge : matches.join(JoinKind.INNER, edge, leftKeys, rightKeys, isNew);
        }
        for (String variable : variables()) {
            matches =
                    matches.with(
                            variable, Expr.column(Objects.requireNonNull(bound.get(variable))));
        }
        return matches.select(variables().toArray(String[]::new));
    }
}
