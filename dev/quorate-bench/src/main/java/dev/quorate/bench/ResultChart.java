package dev.quorate.bench;

import dev.quorate.bench.BenchResults.Measurement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Draws the requests per second of all systems as horizontal bars, in a grid with one panel for
/// each load. Each panel has its own scale.
final class ResultChart {
    private static final int COLUMNS = 3;
    private static final int PANEL = 320;
    private static final int LABELS = 104;
    private static final int FIGURES = 84;
    private static final int BAR = 15;
    private static final int GAP = 5;
    private static final int TITLE = 54;

    private ResultChart() {}

    /// @param first the result that names the load
    private record Panel(Measurement first, List<Measurement> bars) {}

    /// The chart as SVG, which is readable on a light and a dark page.
    static String svg(List<Measurement> records) {
        List<String> lines = new ArrayList<>();
        int y = 0;
        int width = PANEL;
        for (List<Panel> row : rows(records)) {
            for (int column = 0; column < row.size(); column++) {
                lines.addAll(draw(row.get(column), column * PANEL, y));
            }
            int bars = row.stream().mapToInt(panel -> panel.bars().size()).max().orElseThrow();
            y += TITLE + bars * (BAR + GAP);
            width = Math.max(width, row.size() * PANEL);
        }
        return "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\" font-size=\"12\" fill=\"#6e7781\">%n%s%n</svg>%n"
                .formatted(width, y, width, y, String.join("\n", lines));
    }

    /// A row has the panels of one generator only: their figures compare, the others do not.
    private static List<List<Panel>> rows(List<Measurement> records) {
        List<List<Panel>> rows = new ArrayList<>();
        List<List<Measurement>> drawn = new ArrayList<>();
        for (Measurement record : records) {
            List<Measurement> bars = Comparison.beside(record, records);
            if (ResultTable.isQuorate(record.system()) && !drawn.contains(bars)) {
                drawn.add(bars);
                if (rows.isEmpty()
                        || rows.getLast().size() == COLUMNS
                        || !rows.getLast()
                                .getLast()
                                .first()
                                .generator()
                                .equals(record.generator())) {
                    rows.add(new ArrayList<>());
                }
                rows.getLast().add(new Panel(record, bars));
            }
        }
        return rows;
    }

    private static List<String> draw(Panel panel, int x, int top) {
        List<String> lines = new ArrayList<>();
        lines.add(text(x, top + TITLE - 26, "start", "bold", title(panel.first())));
        lines.add(text(x, top + TITLE - 10, "start", "normal", subtitle(panel.first().load())));
        double most = panel.bars().stream().mapToDouble(Measurement::opsPerS).max().orElse(1);
        int y = top + TITLE;
        for (Measurement record : panel.bars()) {
            int length = Math.max(1, (int) ((PANEL - LABELS - FIGURES) * record.opsPerS() / most));
            int middle = y + BAR - 3;
            lines.add(text(x + LABELS - 6, middle, "end", "normal", record.system()));
            lines.add(
                    "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>"
                            .formatted(x + LABELS, y, length, BAR, colour(record.system())));
            String figure = String.format(Locale.ROOT, "%,.0f/s", record.opsPerS());
            lines.add(text(x + LABELS + length + 5, middle, "start", "normal", figure));
            y += BAR + GAP;
        }
        return lines;
    }

    private static String colour(String system) {
        if (ResultTable.isQuorate(system)) {
            return "#2f81f7";
        }
        return system.startsWith("baseline") ? "#9ec5fe" : "#8b949e";
    }

    private static String title(Measurement record) {
        return "%s, %s%d group%s"
                .formatted(
                        record.operation().toUpperCase(Locale.ROOT),
                        record.outstanding() == 0 ? "" : record.outstanding() + " in progress, ",
                        record.groups(),
                        record.groups() == 1 ? "" : "s");
    }

    private static String subtitle(Load load) {
        if (!load.isOwnLoop()) {
            return "redis-benchmark -c "
                    + load.connections()
                    + (load.pipeline() > 1 ? " -P " + load.pipeline() : "");
        }
        return "quorate bench"
                + (load.connections() > 1 ? ", " + load.connections() + " connections" : "");
    }

    private static String text(int x, int y, String anchor, String weight, String text) {
        return "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\" font-weight=\"%s\">%s</text>"
                .formatted(x, y, anchor, weight, text);
    }
}
