package dev.quorate.internal.sim;

import dev.quorate.internal.sim.TrafficRun.Count;
import dev.quorate.internal.sim.cluster.TrafficMeter;
import dev.quorate.internal.sim.cluster.TrafficMeter.Amount;
import dev.quorate.internal.sim.cluster.TrafficMeter.Kind;
import dev.quorate.internal.sim.cluster.TrafficMeter.Sender;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// A Markdown table of what the median and the busiest node of several clusters send per second.
final class TrafficTable {
    private record Column(String role, Count count, Sender sender) {
        String title() {
            String leads = sender.id().equals(count.leader()) ? " (leads group 0)" : "";
            return count.setup().nodes() + " nodes, " + role + leads;
        }

        String rate(Amount amount) {
            return amount.frames() == 0
                    ? "0"
                    : rate(amount.frames()) + " / " + rate(amount.bytes());
        }

        String rate(long number) {
            double perSecond = (double) number / count.setup().seconds();
            return String.format(Locale.ROOT, perSecond < 10 ? "%.1f" : "%,.0f", perSecond);
        }

        String replicationPerWrite() {
            long frames = count.sent().frames(kind -> kind.scope() == TrafficMeter.Scope.DATA);
            return String.format(Locale.ROOT, "%.2f", (double) frames / count.writes());
        }
    }

    private final List<Column> columns = new ArrayList<>();

    TrafficTable(List<Count> counts) {
        counts.forEach(count -> columns.add(new Column("median", count, count.sent().median())));
        counts.forEach(count -> columns.add(new Column("busiest", count, count.sent().busiest())));
    }

    void print(String title, PrintWriter out) {
        out.println();
        out.println(row(title, Column::title));
        out.println("|---|" + "--:|".repeat(columns.size()));
        Set<Kind> kinds = new TreeSet<>();
        columns.forEach(column -> kinds.addAll(column.sender.kinds()));
        for (Kind kind : kinds) {
            out.println(row(kind.label(), one -> one.rate(one.sender.amount(kind::equals))));
        }
        out.println(row("**total**", one -> one.rate(one.sender.total())));
        out.println(row("batches to a peer", one -> one.rate(one.sender.batches())));
        out.println(row("peers", one -> Integer.toString(one.sender.peers())));
        if (columns.stream().allMatch(column -> column.count.writes() > 0)) {
            out.println(
                    row("data groups' frames per write, all nodes", Column::replicationPerWrite));
        }
    }

    private String row(String name, Function<Column, String> cell) {
        return "| " + name + " | " + String.join(" | ", columns.stream().map(cell).toList()) + " |";
    }
}
