package dev.quorate.examples.demo;

import static dev.quorate.examples.demo.DemoTables.AIRPORTS;
import static dev.quorate.examples.demo.DemoTables.DELAYS;
import static dev.quorate.examples.demo.DemoTables.FLIGHTS;
import static dev.quorate.examples.demo.DemoTables.RAINFALL;
import static dev.quorate.examples.demo.DemoTables.ROUTES;
import static dev.quorate.examples.demo.DemoTables.SCHEDULES;
import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Aggregate.quantiles;
import static dev.quorate.tables.relation.Aggregate.sum;
import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.JoinKind.INNER;
import static dev.quorate.tables.relation.SortKey.descending;
import static dev.quorate.tables.series.TimeSeries.VALUE;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.reverseOrder;

import dev.quorate.examples.demo.DemoData.Airport;
import dev.quorate.node.Queries;
import dev.quorate.tables.Approximation;
import dev.quorate.tables.Row;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.Table;
import dev.quorate.tables.graph.Graph;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Spatial;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import dev.quorate.tables.series.TimeSeries;
import dev.quorate.types.VShardId;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/// One question for each family of queries. Those about one airport take the busiest one.
final class DemoQuestions {
    private static final int TOP = 5;
    private static final int RADIUS_METRES = 100_000;

    /// A question.
    ///
    /// @param call the Java code of the query, for the output
    /// @param vshardCount how many vShards its receipt must have
    /// @param answer runs the query, checks its result and returns the lines to print
    record Question(
            String title, String call, int vshardCount, Function<Queries, List<String>> answer) {
        Question(String title, String call, Function<Queries, List<String>> answer) {
            this(title, call, VShardId.COUNT, answer);
        }
    }

    private final DemoData data;
    private final LocalAnswers local;
    private final Map<String, String> names = new HashMap<>();
    private final Airport busiest;

    DemoQuestions(DemoData data) {
        this.data = data;
        local = new LocalAnswers(data);
        data.airports().forEach(airport -> names.put(airport.code(), airport.name()));
        Map<String, Double> departures = local.departuresByAirport();
        busiest =
                Collections.max(
                        data.airports().stream().filter(Airport::hasPosition).toList(),
                        Comparator.comparingDouble(
                                one -> departures.getOrDefault(one.code(), 0.0)));
    }

    List<Question> all() {
        return List.of(text(), join(), graph(), vector(), series(), spatial(), array());
    }

    private Question text() {
        String words = busiest.name();
        Map<String, Double> expected = local.scores(words);
        return new Question(
                "Text: airports by name, with BM25 scores",
                String.format(
                        Locale.ROOT,
                        "Text.of(AIRPORTS, \"name\").search(all, \"%s\", %d)",
                        words,
                        TOP),
                all -> {
                    var found = entries(Text.of(AIRPORTS, "name").search(all, words, TOP));
                    AnswerCheck.ranking(found, expected, reverseOrder(), TOP, 1e-4);
                    return airportLines(found, 3);
                });
    }

    private Question join() {
        Map<String, Double> expected = local.departuresByState();
        return new Question(
                "Join: departures per state",
                String.format(
                        Locale.ROOT,
                        """
                        Relation.of(FLIGHTS).join(INNER, Relation.of(AIRPORTS), "origin", "code")
                            .groupBy(List.of("state"), count())
                            .orderBy(descending("count")).limit(%d).list(all)\
                        """,
                        TOP),
                all -> {
                    List<Row> rows =
                            Relation.of(FLIGHTS)
                                    .join(INNER, Relation.of(AIRPORTS), "origin", "code")
                                    .groupBy(List.of("state"), count())
                                    .orderBy(descending("count"))
                                    .limit(TOP)
                                    .list(all);
                    var found =
                            rows.stream()
                                    .map(row ->
                                            Map.entry(
                                                    row.getString("state"), row.getDouble("count")))
                                    .toList();
                    AnswerCheck.ranking(found, expected, reverseOrder(), TOP, 0);
                    return found.stream()
                            .map(one ->
                                    String.format(
                                            Locale.ROOT,
                                            "%s  %,.0f",
                                            one.getKey().isEmpty() ? "(no state)" : one.getKey(),
                                            one.getValue()))
                            .toList();
                });
    }

    private Question graph() {
        Map<String, Double> expected = local.ranks();
        return new Question(
                "Graph: hubs by PageRank",
                "Graph.of(ROUTES, \"origin\", \"destination\").pageRank(all).top(" + TOP + ")",
                all -> {
                    var found =
                            Graph.of(ROUTES, "origin", "destination")
                                    .pageRank(all)
                                    .top(TOP)
                                    .stream()
                                    .map(one -> Map.entry(one.getKey().toString(), one.getValue()))
                                    .toList();
                    AnswerCheck.ranking(found, expected, reverseOrder(), TOP, 1e-8);
                    return airportLines(found, 8);
                });
    }

    private Question vector() {
        Map<String, float[]> schedules = data.schedules();
        String code =
                schedules.containsKey(busiest.code())
                        ? busiest.code()
                        : data.flights().getFirst().origin();
        float[] hours = Objects.requireNonNull(schedules.get(code));
        Map<String, Double> expected = local.scheduleDistances(hours);
        expected.remove(code);
        return new Question(
                "Vector: daily schedules like that of " + code + ", by cosine distance",
                String.format(
                        Locale.ROOT,
                        """
                        Vectors.of(SCHEDULES, "hours").where(column("code").ne("%s"))
                            .exact(all, departuresPerHour, %d)\
                        """,
                        code,
                        TOP),
                all -> {
                    var found =
                            entries(
                                    Vectors.of(SCHEDULES, "hours")
                                            .where(column("code").ne(code))
                                            .exact(all, hours, TOP));
                    AnswerCheck.ranking(found, expected, naturalOrder(), TOP, 1e-6);
                    return airportLines(found, 4);
                });
    }

    private Question series() {
        var expected = local.delays().entrySet().stream().limit(TOP).toList();
        return new Question(
                "Time series: approximate quantiles of delays in the first weeks",
                String.format(
                        Locale.ROOT,
                        """
                        TimeSeries.buckets(DELAYS.points(all, Long.MIN_VALUE, Long.MAX_VALUE),
                            WEEKS, UTC, count(), quantiles(VALUE, 200)).limit(%d).list(all)\
                        """,
                        TOP),
                all -> {
                    List<Row> weeks =
                            TimeSeries.buckets(
                                            DELAYS.points(all, Long.MIN_VALUE, Long.MAX_VALUE),
                                            ChronoUnit.WEEKS,
                                            ZoneOffset.UTC,
                                            count(),
                                            quantiles(VALUE, 200))
                                    .limit(TOP)
                                    .list(all);
                    AnswerCheck.equal("the number of weeks", weeks.size(), expected.size());
                    List<String> lines = new ArrayList<>();
                    for (int i = 0; i < weeks.size(); i++) {
                        lines.add(
                                checkedWeek(
                                        weeks.get(i),
                                        expected.get(i).getKey(),
                                        expected.get(i).getValue()));
                    }
                    return lines;
                });
    }

    private static String checkedWeek(Row week, long start, List<Double> delays) {
        Approximation.Quantiles sketch = week.get("quantiles", Approximation.Quantiles.class);
        AnswerCheck.equal("the start of a week", week.getLong("bucket"), start);
        AnswerCheck.equal("the number of flights", week.getLong("count"), delays.size());
        AnswerCheck.quantile(sketch, 0.5, delays);
        AnswerCheck.quantile(sketch, 0.9, delays);
        return String.format(
                Locale.ROOT,
                "from %s  %,5d flights  median %3.0f min  p90 %3.0f min",
                LocalDate.ofInstant(Instant.ofEpochMilli(start), ZoneOffset.UTC),
                week.getLong("count"),
                sketch.at(0.5),
                sketch.at(0.9));
    }

    private Question spatial() {
        Map<String, Double> expected = local.distances(busiest, RADIUS_METRES);
        return new Question(
                "Spatial: airports within 100 km of " + busiest.code() + ", in metres",
                String.format(
                        Locale.ROOT,
                        """
                        Spatial.of(AIRPORTS, "at")
                            .withinDistance(all, Shapes.point(%.4f, %.4f), %d)\
                        """,
                        busiest.longitude(),
                        busiest.latitude(),
                        RADIUS_METRES),
                all -> {
                    var found =
                            entries(
                                    Spatial.of(AIRPORTS, "at")
                                            .withinDistance(
                                                    all,
                                                    Shapes.point(
                                                            busiest.longitude(),
                                                            busiest.latitude()),
                                                    RADIUS_METRES));
                    AnswerCheck.ranking(found, expected, naturalOrder(), Integer.MAX_VALUE, 0.5);
                    List<String> lines = new ArrayList<>(airportLines(found, 0));
                    if (found.size() > TOP) {
                        lines.add("and " + (found.size() - TOP) + " more");
                    }
                    return lines;
                });
    }

    /// The region is at the same relative position in a grid of any size.
    private Question array() {
        long height = data.rainfall().height();
        long width = data.rainfall().width();
        long[] from = {height * 2 / 9, width * 2 / 13};
        long[] to = {height * 3 / 5, width * 9 / 16};
        DoubleSummaryStatistics region = local.rainfall(from, to);
        long cells = region.getCount();
        double expected = region.getSum();
        return new Question(
                "Array: rainfall in a region of the grid",
                String.format(
                        Locale.ROOT,
                        """
                        RAINFALL.slice(new long[] {%d, %d}, new long[] {%d, %d})
                            .aggregate(count(), sum(column("value"))).single(all)\
                        """,
                        from[0],
                        from[1],
                        to[0],
                        to[1]),
                vshardCount(from, to),
                all -> {
                    Row total =
                            RAINFALL.slice(from, to)
                                    .aggregate(count(), sum(column("value")))
                                    .single(all);
                    double rain = total.get("sum") == null ? 0 : total.getDouble("sum");
                    AnswerCheck.equal("the number of cells", total.getLong("count"), cells);
                    AnswerCheck.close("the sum", rain, expected, 1e-9 * (1 + Math.abs(expected)));
                    return List.of(
                            String.format(Locale.ROOT, "sum %,.0f in %,d cells", rain, cells));
                });
    }

    private static int vshardCount(long[] from, long[] to) {
        Set<VShardId> vshards = new HashSet<>();
        for (long row = from[0]; row <= to[0]; row++) {
            for (long across = from[1]; across <= to[1]; across++) {
                vshards.add(Table.vshardOf(RAINFALL.key(row, across)));
            }
        }
        return vshards.size();
    }

    private static List<Map.Entry<String, Double>> entries(List<Hit> hits) {
        return hits.stream().map(hit -> Map.entry(hit.key(), hit.score())).toList();
    }

    private List<String> airportLines(List<Map.Entry<String, Double>> found, int decimals) {
        String layout = "%s  %,6." + decimals + "f  %s";
        return found.stream()
                .limit(TOP)
                .map(one ->
                        String.format(
                                Locale.ROOT,
                                layout,
                                one.getKey(),
                                one.getValue(),
                                names.getOrDefault(one.getKey(), "")))
                .toList();
    }
}
