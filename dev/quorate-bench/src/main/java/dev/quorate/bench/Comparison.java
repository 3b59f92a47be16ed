package dev.quorate.bench;

import dev.quorate.bench.BenchResults.Measurement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// Orders the rounds of a comparison, and summarizes them: medians, and the ratios between the
/// systems.
final class Comparison {
    private Comparison() {}

    /// What was measured, without the result.
    private record Measured(String system, int groups, Load load) {}

    /// The steps of all rounds. Every second round runs backwards, so that a change of the
    /// machine's speed affects all.
    static <T> List<T> alternating(List<T> steps, int rounds) {
        return IntStream.range(0, rounds)
                .boxed()
                .flatMap(round -> (round % 2 == 0 ? steps : steps.reversed()).stream())
                .toList();
    }

    /// One record for each system and load, with the loads in the order of their first records.
    static List<Measurement> of(List<Measurement> records) {
        Map<Measured, List<Measurement>> rounds = new LinkedHashMap<>();
        for (Measurement record : records) {
            rounds.computeIfAbsent(
                            new Measured(record.system(), record.groups(), record.load()),
                            _ -> new ArrayList<>())
                    .add(record);
        }
        List<Measurement> medians =
                rounds.values().stream().map(each -> median(each, Map.of())).toList();
        List<Load> loads = medians.stream().map(Measurement::load).distinct().toList();
        return medians.stream()
                .map(one -> median(List.of(one), ratios(one, medians)))
                .sorted(Comparator.comparingInt(one -> loads.indexOf(one.load())))
                .toList();
    }

    /// The result of each system under the same load, with the same number of groups or else with
    /// one group.
    static List<Measurement> beside(Measurement one, List<Measurement> all) {
        Map<String, Measurement> bySystem = new LinkedHashMap<>();
        for (Measurement other : all) {
            if (other.load().equals(one.load()) && other.groups() == one.groups()) {
                bySystem.put(other.system(), other);
            } else if (other.load().equals(one.load()) && other.groups() == 1) {
                bySystem.putIfAbsent(other.system(), other);
            }
        }
        return List.copyOf(bySystem.values());
    }

    /// How many times as many requests per second as each other system.
    private static Map<String, Double> ratios(Measurement one, List<Measurement> all) {
        Map<String, Double> ratios = new TreeMap<>();
        for (Measurement other : beside(one, all)) {
            if (!other.system().equals(one.system()) && other.opsPerS() > 0) {
                ratios.put(other.system(), one.opsPerS() / other.opsPerS());
            }
        }
        return ratios;
    }

    private static Measurement median(List<Measurement> rounds, Map<String, Double> ratios) {
        Measurement first = rounds.getFirst();
        return new Measurement(
                first.system(),
                first.groups(),
                first.generator(),
                first.operation(),
                first.outstanding(),
                first.connections(),
                first.valueBytes(),
                median(rounds, Measurement::opsPerS),
                median(rounds, Measurement::p50Us),
                median(rounds, Measurement::p99Us),
                median(rounds, Measurement::p999Us),
                median(rounds, Measurement::cpuUsPerOp),
                median(rounds, Measurement::idleCpuPercent),
                (long) median(rounds, Measurement::rssMib),
                rounds.stream().mapToLong(Measurement::peakRssMib).max().orElseThrow(),
                (int) median(rounds, Measurement::threads),
                rounds.stream().mapToLong(Measurement::errors).sum(),
                median(rounds, Measurement::startSeconds),
                ratios);
    }

    static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
        double[] sorted = rounds.stream().mapToDouble(figure).sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
