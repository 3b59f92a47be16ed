package dev.quorate.internal.kvsim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.ApplicationScenario;
import dev.quorate.internal.sim.SimCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the costs of calls with `budgets.txt`, which explains them. `-Dbudgets.rewrite=true`
/// lowers budgets to a tenth above the present costs, and adds those of new calls.
@Tag("full")
@Tag("always")
class CostBudgetTest {
    private static final Path BUDGETS = Path.of("src/test/resources/budgets.txt");
    private static final double MARGIN = 1.1;

    /// Room for rare work, such as a tick, beside calls that need none of a kind.
    private static final double BUDGET_MIN = 0.05;

    /// A budget that is further above its count would let a gain be lost again unnoticed.
    private static final double MARGIN_MAX = 1.4;

    /// Any change of the code can shift the simulator's random choices, so budgets cover further
    /// seeds. With a multiple of three, the simulator would copy the machines.
    private static final List<Integer> OTHER_SEEDS = List.of(2, 4, 5, 7, 8);

    @Test
    void callsStayWithinTheirBudgets() throws IOException {
        Map<String, Costs> costs = measure(1);
        System.err.println("Costs per call:\n" + String.join("\n", table(costs)));
        if (Boolean.getBoolean("budgets.rewrite")) {
            List<String> lines = new ArrayList<>(Files.readAllLines(BUDGETS));
            lines.removeIf(line -> !line.startsWith("#"));
            Map<String, Costs> highest = new LinkedHashMap<>(costs);
            for (int seed : OTHER_SEEDS) {
                measure(seed).forEach((call, used) -> highest.merge(call, used, Costs::max));
            }
            Map<String, Costs> former = readBudgets();
            highest.replaceAll((call, used) -> budgetOf(used, former.get(call)));
            lines.addAll(table(highest));
            Files.write(BUDGETS, lines);
        }

        Map<String, Costs> budgets = readBudgets();
        assertThat(budgets.keySet()).isEqualTo(costs.keySet());
        List<String> findings = new ArrayList<>();
        costs.forEach((call, used) -> compare(call, used, budgets.get(call), findings));
        assertThat(findings).isEmpty();
    }

    private static Costs budgetOf(Costs highest, @Nullable Costs former) {
        return new Costs(
                IntStream.range(0, Costs.NAMES.size())
                        .mapToObj(i -> {
                            double budget = Math.max(highest.amounts().get(i) * MARGIN, BUDGET_MIN);
                            return former == null
                                    ? budget
                                    : Math.min(budget, former.amounts().get(i));
                        })
                        .toList());
    }

    private static void compare(String call, Costs costs, Costs budgets, List<String> findings) {
        for (int i = 0; i < Costs.NAMES.size(); i++) {
            double used = costs.amounts().get(i);
            double budget = budgets.amounts().get(i);
            String finding =
                    "%s: %.2f %s, with a budget of %s"
                            .formatted(call, used, Costs.NAMES.get(i), budget);
            if (used > budget) {
                findings.add(finding);
            } else if (Costs.STEADY.contains(Costs.NAMES.get(i))
                    && budget > used * MARGIN_MAX + 2 * BUDGET_MIN) {
                findings.add(finding + "; lower the budget");
            }
        }
    }

    private static Map<String, Costs> measure(int seed) {
        Map<String, Costs> costs = measure(seed, cluster -> new EntityCalls(cluster).measure());
        costs.putAll(measure(seed, cluster -> new EntityCalls(cluster).measureWithOneGroup()));
        costs.putAll(measure(seed, cluster -> new QueryCosts(cluster).measure()));
        costs.putAll(measure(seed, cluster -> new StoreCalls(cluster).measure()));
        return costs;
    }

    private static Map<String, Costs> measure(
            int seed, Function<SimCluster, Map<String, Costs>> calls) {
        Map<String, Costs> costs = new LinkedHashMap<>();
        var _ =
                new ApplicationScenario() {
                    @Override
                    public String label() {
                        return "costs";
                    }

                    @Override
                    public void play(SimCluster cluster) {
                        costs.putAll(calls.apply(cluster));
                    }
                }.run(seed);
        return costs;
    }

    private static List<String> table(Map<String, Costs> costs) {
        List<String> lines = new ArrayList<>(List.of(row("call", "callers", Costs.NAMES)));
        costs.forEach((call, used) ->
                lines.add(
                        row(
                                call.split(" ", 2)[0],
                                call.split(" ", 2)[1],
                                IntStream.range(0, Costs.NAMES.size())
                                        .mapToObj(i -> cell(i, used.amounts().get(i)))
                                        .toList())));
        return lines;
    }

    private static String cell(int column, double amount) {
        return String.format(Locale.ROOT, column == Costs.ALLOCATED ? "%.0f" : "%.2f", amount);
    }

    private static String row(String call, String callers, List<String> cells) {
        return "%-26s %7s".formatted(call, callers)
                + cells.stream().map(cell -> "%9s".formatted(cell)).collect(Collectors.joining());
    }

    private static Map<String, Costs> readBudgets() throws IOException {
        return Files.readAllLines(BUDGETS).stream()
                .filter(line -> !line.startsWith("#"))
                .skip(1)
                .map(line -> List.of(line.split(" +")))
                .collect(
                        Collectors.toMap(
                                words -> words.get(0) + " " + words.get(1),
                                words ->
                                        new Costs(
                                                words.stream()
                                                        .skip(2)
                                                        .map(Double::valueOf)
                                                        .toList())));
    }
}
