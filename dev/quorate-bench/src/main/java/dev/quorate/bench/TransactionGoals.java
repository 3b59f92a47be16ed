package dev.quorate.bench;

import dev.quorate.bench.BenchResults.Measurement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Compares the measurements of one run with the goals for transactions.
final class TransactionGoals {
    private final List<Measurement> medians;
    private final int clients;
    private final List<String> lines = new ArrayList<>();

    private TransactionGoals(List<Measurement> medians, int clients) {
        this.medians = medians;
        this.clients = clients;
    }

    /// One line for each goal.
    ///
    /// @param lockedRatio how long locks were held after a kill, against the time of the failover
    static List<String> of(List<Measurement> medians, int clients, double lockedRatio) {
        TransactionGoals goals = new TransactionGoals(medians, clients);
        goals.compare();
        goals.atMost("locks free after kill -9, against failover", lockedRatio, 3);
        return goals.lines;
    }

    private void compare() {
        atLeast(
                "SET, against the baseline",
                rate("quorate", "set") / rate("baseline", "set"),
                0.98);
        atLeast(
                "GET, against the baseline",
                rate("quorate", "get") / rate("baseline", "get"),
                0.98);
        atLeast(
                "MGET of 10 keys, against the baseline",
                rate("quorate", "mget") / rate("baseline", "mget"),
                0.5);
        atMost(
                "latency of a transfer, against a write",
                figure("quorate", "uniform", 1, Measurement::p50Us)
                        / figure("quorate", "set", 1, Measurement::p50Us),
                2.5);
        double uniform = rate("quorate", "uniform");
        atLeast("uniform transfers, against writes", uniform / rate("quorate", "set"), 0.2);
        atLeast("the same two keys, against uniform", rate("quorate", "hot") / uniform, 0.5);
        atMost(
                "the same two keys: p99 against p50",
                figure("quorate", "hot", clients, one -> one.p99Us() / one.p50Us()),
                4);
        atLeast("two of 100 keys, against uniform", rate("quorate", "of-100") / uniform, 0.2);
        atMost(
                "errors of Quorate",
                medians.stream()
                        .filter(one -> List.of("quorate", "services").contains(one.system()))
                        .mapToDouble(Measurement::errors)
                        .sum(),
                0);
        atLeast(
                "LMOVE on a million elements, against ten",
                figure("quorate", "lmove-1m", 1, Measurement::opsPerS)
                        / figure("quorate", "lmove-10", 1, Measurement::opsPerS),
                0.8);
        atLeast(
                "services: uniform transfers, against writes",
                rate("services", "uniform") / rate("services", "write"),
                0.2);
        atLeast(
                "services: writes beside a snapshot per second",
                rate("services", "snapshots") / rate("services", "write"),
                0.9);
        atLeast("uniform transfers, against etcd", uniform / rate("etcd", "uniform"), 2);
        atLeast(
                "the same two keys, against etcd",
                rate("quorate", "hot") / rate("etcd", "hot"),
                10);
    }

    private double rate(String system, String load) {
        return figure(system, load, clients, Measurement::opsPerS);
    }

    private double figure(
            String system, String load, int count, ToDoubleFunction<Measurement> figure) {
        return medians.stream()
                .filter(one ->
                        one.system().equals(system)
                                && one.operation().equals(load)
                                && one.outstanding() == count)
                .mapToDouble(figure)
                .findFirst()
                .orElse(Double.NaN);
    }

    private void atLeast(String what, double value, double goal) {
        add(what, value, ">= " + goal, value >= goal);
    }

    private void atMost(String what, double value, double goal) {
        add(what, value, "<= " + goal, value <= goal);
    }

    private void add(String what, double value, String goal, boolean isMet) {
        lines.add(
                "%-46s goal %-8s".formatted(what, goal)
                        + (Double.isNaN(value)
                                ? " not measured"
                                : " %7.2f %s".formatted(value, isMet ? "met" : "MISSED")));
    }
}
