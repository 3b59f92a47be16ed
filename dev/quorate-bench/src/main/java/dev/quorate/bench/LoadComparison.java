package dev.quorate.bench;

import dev.quorate.bench.load.ApplicationLoad;
import dev.quorate.bench.load.LoadResult;
import dev.quorate.bench.load.LoadedSystem;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/// Measures the loads of an application on several systems in alternating turns, and prints the
/// ratios of the first system to the others. It closes the systems.
final class LoadComparison<L extends ApplicationLoad, S extends LoadedSystem<L>>
        implements AutoCloseable {
    private final List<L> loads;
    private final LoadOptions options;
    private final List<Side> sides = new ArrayList<>();

    /// A system, and its results so far.
    private final class Side {
        final String name;
        final S system;
        final boolean isSql;

        /// The turns before any warm-up.
        final Map<L, LoadResult> first = new HashMap<>();

        final Map<L, List<LoadResult>> turns = new HashMap<>();

        Side(String name, S system, boolean isSql) {
            this.name = name;
            this.system = system;
            this.isSql = isSql;
        }

        boolean runs(L load) {
            return load.isSql() || !isSql;
        }

        double median(L load, ToDoubleFunction<LoadResult> figure) {
            return Comparison.median(turns.getOrDefault(load, List.of()), figure);
        }
    }

    LoadComparison(List<L> loads, LoadOptions options) {
        this.loads = loads;
        this.options = options;
    }

    /// Takes over a cluster of Quorate, and warms it up.
    void add(String name, S system) throws IOException {
        warmUp(new Side(name, system, /* isSql= */ false), options.warmUpSeconds);
    }

    /// The same for a SQL database, which needs less time.
    void addSql(String name, S system) throws IOException {
        warmUp(new Side(name, system, /* isSql= */ true), options.warmUpSeconds / 10);
    }

    /// By their names.
    Map<String, S> systems() {
        Map<String, S> all = new LinkedHashMap<>();
        sides.forEach(side -> all.put(side.name, side.system));
        return all;
    }

    private static Duration durationOf(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }

    /// In several passes, since the JIT compiles again when another load begins.
    private void warmUp(Side side, double seconds) throws IOException {
        sides.add(side);
        List<L> turns = Comparison.alternating(loads, 5).stream().filter(side::runs).toList();
        for (L load : turns) {
            side.first.putIfAbsent(
                    load, side.system.measure(load, durationOf(seconds / turns.size())));
        }
    }

    void measure() throws IOException {
        for (int round = 0; round < options.rounds; round++) {
            for (L load : loads) {
                // the later one suffers from the flushes of the earlier one
                for (Side side : round % 2 == 0 ? sides : sides.reversed()) {
                    if (side.runs(load)) {
                        side.turns
                                .computeIfAbsent(load, _ -> new ArrayList<>())
                                .add(side.system.measure(load, durationOf(options.seconds)));
                    }
                }
            }
        }
    }

    /// The calls per second of the first system.
    double rateOf(L load) {
        return sides.getFirst().median(load, LoadResult::callsPerSecond);
    }

    void print(PrintWriter out) {
        Side own = sides.getFirst();
        List<Side> others = sides.subList(1, sides.size());
        out.printf(
                "Calls per second and p99 in ms, as medians of %d rounds; \"cold\" is the first"
                        + " pass of the warm-up:%n%-24s %7s %9s %6s %9s",
                options.rounds, "load", "threads", own.name, "p99", "cold");
        others.forEach(other -> out.printf(" %17s %6s %6s", other.name, "p99", "ratio"));
        for (L load : loads) {
            out.printf(
                    Locale.ROOT,
                    "%n%-24s %7d %,9.0f %6.1f %,9.0f",
                    load.label(),
                    load.threads(),
                    rateOf(load),
                    own.median(load, LoadResult::p99Millis),
                    Objects.requireNonNull(own.first.get(load)).callsPerSecond());
            for (Side other : others) {
                if (other.runs(load)) {
                    double rate = other.median(load, LoadResult::callsPerSecond);
                    out.printf(
                            Locale.ROOT,
                            " %,17.0f %6.1f %6.2f",
                            rate,
                            other.median(load, LoadResult::p99Millis),
                            rateOf(load) / rate);
                }
            }
        }
        out.println();
        out.flush();
    }

    @Override
    public void close() throws IOException {
        for (Side side : sides) {
            side.system.close();
        }
    }
}
