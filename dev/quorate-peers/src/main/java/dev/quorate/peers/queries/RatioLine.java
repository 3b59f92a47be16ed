package dev.quorate.peers.queries;

import dev.quorate.peers.queries.AlternatingRounds.Medians;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One line of the result: a figure, its baseline, and the limits of their ratio.
///
/// @param data the size of the data that was measured
/// @param required the limit that decides the exit code; null for none
record RatioLine(
        String measure,
        String data,
        Medians figures,
        RatioLimit goal,
        @Nullable RatioLimit required) {
    /// A limit of a ratio, and its text in the table.
    record RatioLimit(String text, Predicate<Medians> test) {
        /// For counts, which have no ratio if the baseline is 0.
        static final RatioLimit NONE =
                new RatioLimit("none", figures -> figures.measured() + figures.baseline() == 0);

        static RatioLimit atMost(double most) {
            return new RatioLimit("<= " + number(most), figures -> figures.ratio() <= most);
        }

        String verdict(Medians figures) {
            return text + (test.test(figures) ? " met" : " MISSED");
        }
    }

    RatioLine(String measure, String data, Medians figures, RatioLimit goal) {
        this(measure, data, figures, goal, null);
    }

    boolean meetsRequirement() {
        return required == null || required.test().test(figures);
    }

    /// A size for [#data], such as `1,000 rows`.
    static String size(long count, String unit) {
        return String.format(Locale.ROOT, "%,d %s", count, unit);
    }

    private static String number(double value) {
        return Double.isFinite(value)
                ? BigDecimal.valueOf(value)
                        .round(new MathContext(3))
                        .stripTrailingZeros()
                        .toPlainString()
                : "-";
    }

    private List<String> cells() {
        return List.of(
                measure,
                data,
                number(figures.measured()),
                number(figures.baseline()),
                number(figures.ratio()),
                goal.verdict(figures),
                required == null ? "" : required.verdict(figures));
    }

    /// Prints lines as a Markdown table.
    static void print(List<RatioLine> lines, PrintWriter out) {
        List<String> header =
                List.of("measure", "data", "Quorate", "against", "ratio", "goal", "required");
        List<List<String>> table = new ArrayList<>();
        table.add(header);
        lines.forEach(line -> table.add(line.cells()));
        int[] widths = new int[header.size()];
        Arrays.setAll(
                widths,
                column -> table.stream().mapToInt(row -> row.get(column).length()).max().orElse(0));
        table.add(1, Arrays.stream(widths).mapToObj("-"::repeat).toList());
        for (List<String> row : table) {
            for (int column = 0; column < widths.length; column++) {
                String cell = row.get(column);
                out.print("| " + cell + " ".repeat(widths[column] - cell.length() + 1));
            }
            out.println("|");
        }
        out.flush();
    }
}
