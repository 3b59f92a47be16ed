package dev.quorate.internal.kv.type;

import dev.quorate.internal.kv.type.ScoreOrder.Scored;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Combines sorted sets for `ZUNION`, `ZINTER`, `ZDIFF` and the commands that store the result.
/// Members of other sets have the score 1.
final class CombinedScores {
    private static final Comparator<Scored> BY_SCORE =
            Comparator.comparingDouble(Scored::score)
                    .thenComparing(Scored::member, Bytes::compareUnsigned);

    private final Keyspace keys;
    private boolean withScores;

    CombinedScores(Keyspace keys) {
        this.keys = keys;
    }

    /// A set to combine; the cell is null if the key does not exist.
    private record Source(Bytes key, @Nullable Cell cell, double weight) {
        long size() {
            return cell == null ? 0 : cell.fields();
        }
    }

    /// How the scores of one member in several sets become one.
    private enum Aggregate {
        SUM,
        MIN,
        MAX;

        double of(double one, double other) {
            return switch (this) {
                case SUM -> finite(one + other);
                case MIN -> Math.min(one, other);
                case MAX -> Math.max(one, other);
            };
        }
    }

    /// The sum of infinite scores, and zero times one, count as 0. There is no negative zero.
    private static double finite(double score) {
        return Double.isNaN(score) ? 0 : score + 0.0;
    }

    /// Whether the last command wants an answer with scores.
    boolean withScores() {
        return withScores;
    }

    /// Reads the words from the number of keys on, and answers the members by score.
    List<Scored> combine(SetOperation operation, boolean isStored, Words words, long now) {
        List<Bytes> from = words.counted();
        boolean isDifference = operation == SetOperation.DIFFERENCE;
        List<Double> weights = new ArrayList<>();
        Aggregate aggregate = Aggregate.SUM;
        withScores = false;
        while (words.hasMore()) {
            if (!isDifference && words.has("weights")) {
                weights.clear();
                for (int i = 0; i < from.size(); i++) {
                    weights.add(
                            Words.score(
                                    words.next(),
                                    "ERR weight value is not a float",
                                    keys.semantics()));
                }
            } else if (!isDifference && words.has("aggregate")) {
                aggregate =
                        switch (words.option()) {
                            case "sum" -> Aggregate.SUM;
                            case "min" -> Aggregate.MIN;
                            case "max" -> Aggregate.MAX;
                            default -> throw Words.syntax();
                        };
            } else if (!isStored && words.has("withscores")) {
                withScores = true;
            } else {
                throw Words.syntax();
            }
        }
        List<Source> sources = new ArrayList<>();
        for (int i = 0; i < from.size(); i++) {
            double weight = weights.isEmpty() ? 1 : weights.get(i);
            sources.add(new Source(from.get(i), find(from.get(i), now), weight));
        }
        Map<Bytes, Double> found = new TreeMap<>(Bytes::compareUnsigned);
        if (isDifference) {
            subtract(sources, found);
        } else if (operation == SetOperation.INTERSECTION) {
            intersect(sources, aggregate, found);
        } else {
            unite(sources, aggregate, found);
        }
        List<Scored> result = new ArrayList<>();
        found.forEach((member, score) -> result.add(new Scored(member, score)));
        result.sort(BY_SCORE);
        return result;
    }

    /// `ZINTERCARD numkeys key … [LIMIT limit]`.
    long count(Words words, long now) {
        List<Source> sources = new ArrayList<>();
        for (Bytes key : words.counted()) {
            sources.add(new Source(key, find(key, now), 1));
        }
        long limit = words.has("limit") ? words.atLeast(0, "ERR LIMIT can't be negative") : 0;
        words.end();
        long[] count = {0};
        Source smallest = smallest(sources);
        visit(
                smallest,
                (member, _) -> {
                    boolean isEverywhere =
                            sources.stream().allMatch(one -> score(one, member) != null);
                    count[0] += isEverywhere ? 1 : 0;
                    return limit == 0 || count[0] < limit;
                });
        return count[0];
    }

    private @Nullable Cell find(Bytes key, long now) {
        Cell cell = keys.live(key, now);
        if (cell != null && cell.kind() != Cell.SORTED_SET && cell.kind() != Cell.SET) {
            throw Elements.wrongType();
        }
        return cell;
    }

    private interface MemberVisitor {
        /// Returns whether to continue.
        boolean member(Bytes member, double score);
    }

    private void visit(Source source, MemberVisitor visitor) {
        Cell cell = source.cell();
        if (cell != null) {
            keys.elements()
                    .visitFields(
                            source.key(),
                            cell,
                            Bytes.EMPTY,
                            (member, row) -> visitor.member(member, weighted(source, cell, row)));
        }
    }

    private static double weighted(Source source, Cell cell, Bytes row) {
        double score = cell.kind() == Cell.SET ? 1 : ScoreOrder.scoreOf(row);
        return finite(score * source.weight());
    }

    private @Nullable Double score(Source source, Bytes member) {
        Cell cell = source.cell();
        Bytes row = cell == null ? null : keys.elements().field(source.key(), cell, member);
        return cell == null || row == null ? null : (Double) weighted(source, cell, row);
    }

    private static Source smallest(List<Source> sources) {
        Source smallest = sources.getFirst();
        for (Source source : sources) {
            smallest = source.size() < smallest.size() ? source : smallest;
        }
        return smallest;
    }

    private void unite(List<Source> sources, Aggregate aggregate, Map<Bytes, Double> found) {
        Elements.Collected room = new Elements.Collected(keys.semantics());
        for (Source source : sources) {
            visit(
                    source,
                    (member, score) -> {
                        Double before = found.get(member);
                        found.put(member, before == null ? score : aggregate.of(before, score));
                        return before != null || room.add(member);
                    });
        }
    }

    private void intersect(List<Source> sources, Aggregate aggregate, Map<Bytes, Double> found) {
        Elements.Collected room = new Elements.Collected(keys.semantics());
        visit(
                smallest(sources),
                (member, _) -> {
                    Double result = null;
                    for (Source source : sources) {
                        Double score = score(source, member);
                        if (score == null) {
                            return true;
                        }
                        result = result == null ? score : (Double) aggregate.of(result, score);
                    }
                    found.put(member, result);
                    return room.add(member);
                });
    }

    private void subtract(List<Source> sources, Map<Bytes, Double> found) {
        Elements.Collected room = new Elements.Collected(keys.semantics());
        List<Source> others = sources.subList(1, sources.size());
        visit(
                sources.getFirst(),
                (member, score) -> {
                    if (others.stream().anyMatch(other -> score(other, member) != null)) {
                        return true;
                    }
                    found.put(member, score);
                    return room.add(member);
                });
    }
}
