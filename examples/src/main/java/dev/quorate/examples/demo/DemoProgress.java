package dev.quorate.examples.demo;

import java.io.Console;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntConsumer;

/// Shows progress: a bar on a terminal, otherwise a line for each quarter.
final class DemoProgress implements IntConsumer {
    private static final int WIDTH = 30;

    private final String action;
    private final int total;
    private final String unit;
    private final boolean isTerminal;
    private long quarters;

    DemoProgress(String action, int total, String unit) {
        this.action = action;
        this.total = total;
        this.unit = unit;
        isTerminal = Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }

    @Override
    public void accept(int done) {
        String count = String.format(Locale.ROOT, "%,d of %,d %s", done, total, unit);
        if (isTerminal) {
            int filled = (int) ((long) WIDTH * done / total);
            // the cursor returns to the start, so that an error overwrites the bar
            System.out.print(
                    action
                            + " ["
                            + "#".repeat(filled)
                            + " ".repeat(WIDTH - filled)
                            + "] "
                            + count
                            + (done == total ? "\n" : "\r"));
            System.out.flush();
        } else if (4L * done / total > quarters) {
            quarters = 4L * done / total;
            System.out.println(action + " " + count);
        }
    }
}
