package dev.quorate.examples.demo;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import dev.quorate.examples.demo.DemoData.Airport;
import dev.quorate.examples.demo.DemoData.Flight;
import dev.quorate.examples.demo.DemoData.Route;
import dev.quorate.tables.search.Sphere;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.util.SmallFloat;

/// The expected answers, from plain loops over the data in memory, without an index or a node.
record LocalAnswers(DemoData data) {
    private static final Analyzer WORDS = new StandardAnalyzer();
    private static final double BM25_K1 = 1.2;
    private static final double BM25_B = 0.75;
    private static final double DAMPING = 0.85;
    private static final int RANK_STEPS = 150;

    /// The BM25 score of each airport whose name has a word of the text.
    Map<String, Double> scores(String text) {
        Map<String, List<String>> names = new HashMap<>();
        data.airports().forEach(airport -> names.put(airport.code(), words(airport.name())));
        names.values().removeIf(List::isEmpty);
        double average = names.values().stream().mapToInt(List::size).average().orElse(1);
        Map<String, Double> scores = new HashMap<>();
        for (String word : words(text)) {
            double having =
                    (double) names.values().stream().filter(name -> name.contains(word)).count();
            double idf = Math.log(1 + (names.size() - having + 0.5) / (having + 0.5));
            names.forEach((code, name) -> {
                int count = Collections.frequency(name, word);
                if (count > 0) {
                    // Lucene rounds a length to one byte
                    int length = SmallFloat.byte4ToInt(SmallFloat.intToByte4(name.size()));
                    double norm = BM25_K1 * (1 - BM25_B + BM25_B * length / average);
                    scores.merge(code, idf * count / (count + norm), Double::sum);
                }
            });
        }
        return scores;
    }

    private static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        try (TokenStream tokens = WORDS.tokenStream("", text)) {
            CharTermAttribute word = tokens.addAttribute(CharTermAttribute.class);
            tokens.reset();
            while (tokens.incrementToken()) {
                words.add(word.toString());
            }
            tokens.end();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return words;
    }

    Map<String, Double> departuresByAirport() {
        Map<String, Double> counts = new HashMap<>();
        data.flights().forEach(flight -> counts.merge(flight.origin(), 1.0, Double::sum));
        return counts;
    }

    Map<String, Double> departuresByState() {
        Map<String, Double> byAirport = departuresByAirport();
        Map<String, Double> counts = new HashMap<>();
        for (Airport airport : data.airports()) {
            Double count = byAirport.get(airport.code());
            if (count != null) {
                counts.merge(airport.state(), count, Double::sum);
            }
        }
        return counts;
    }

    /// PageRank by power iteration; airports without routes pass their rank to all.
    Map<String, Double> ranks() {
        Map<String, Integer> ids = new HashMap<>();
        for (Route route : data.routes()) {
            ids.putIfAbsent(route.origin(), ids.size());
            ids.putIfAbsent(route.destination(), ids.size());
        }
        int[] from =
                data.routes().stream().mapToInt(one -> ids.getOrDefault(one.origin(), 0)).toArray();
        int[] to =
                data.routes().stream()
                        .mapToInt(one -> ids.getOrDefault(one.destination(), 0))
                        .toArray();
        int[] degrees = new int[ids.size()];
        for (int source : from) {
            degrees[source]++;
        }
        double[] ranks = new double[ids.size()];
        for (int step = 0; step < RANK_STEPS; step++) {
            double[] next = new double[ranks.length];
            double rest = 1;
            for (int edge = 0; edge < from.length; edge++) {
                double share = DAMPING * ranks[from[edge]] / degrees[from[edge]];
                next[to[edge]] += share;
                rest -= share;
            }
            for (int id = 0; id < ranks.length; id++) {
                ranks[id] = next[id] + rest / ranks.length;
            }
        }
        Map<String, Double> byCode = new HashMap<>();
        ids.forEach((code, id) -> byCode.put(code, ranks[id]));
        return byCode;
    }

    /// The cosine distance of each airport's schedule from the given one.
    Map<String, Double> scheduleDistances(float[] given) {
        Map<String, Double> distances = new HashMap<>();
        data.schedules()
                .forEach((code, hours) ->
                        distances.put(
                                code,
                                1
                                        - dot(given, hours)
                                                / Math.sqrt(
                                                        dot(given, given) * dot(hours, hours))));
        return distances;
    }

    private static double dot(float[] left, float[] right) {
        double sum = 0;
        for (int i = 0; i < left.length; i++) {
            sum += (double) left[i] * right[i];
        }
        return sum;
    }

    /// The delays by the Monday of their week, in the order of time.
    Map<Long, List<Double>> delays() {
        return data.flights().stream()
                .filter(Flight::hasDelay)
                .collect(
                        groupingBy(
                                flight ->
                                        Duration.ofDays(
                                                        flight.departure()
                                                                        .toLocalDate()
                                                                        .toEpochDay()
                                                                + 1
                                                                - flight.departure()
                                                                        .getDayOfWeek()
                                                                        .getValue())
                                                .toMillis(),
                                TreeMap::new,
                                mapping(Flight::delay, toList())));
    }

    /// The airports within a radius and their distances, in metres, by the haversine formula.
    Map<String, Double> distances(Airport centre, double radiusMetres) {
        Map<String, Double> distances = new HashMap<>();
        for (Airport other : data.airports()) {
            double north = Math.sin(Math.toRadians(other.latitude() - centre.latitude()) / 2);
            double east = Math.sin(Math.toRadians(other.longitude() - centre.longitude()) / 2);
            double scale =
                    Math.cos(Math.toRadians(other.latitude()))
                            * Math.cos(Math.toRadians(centre.latitude()));
            double metres =
                    2
                            * Sphere.RADIUS_METRES
                            * Math.asin(Math.sqrt(north * north + scale * east * east));
            if (metres <= radiusMetres) {
                distances.put(other.code(), metres);
            }
        }
        return distances;
    }

    /// The cells of a box, whose corners are inclusive and given as row and column.
    DoubleSummaryStatistics rainfall(long[] from, long[] to) {
        DoubleSummaryStatistics cells = new DoubleSummaryStatistics();
        for (long row = from[0]; row <= to[0]; row++) {
            for (long column = from[1]; column <= to[1]; column++) {
                double value =
                        data.rainfall()
                                .values()
                                .get((int) (row * data.rainfall().width() + column));
                if (!Double.isNaN(value)) {
                    cells.accept(value);
                }
            }
        }
        return cells;
    }
}
