package dev.quorate.app.cli;

import java.io.PrintWriter;

/// Reports the progress of long work every few seconds, beside output that goes to a program.
final class ProgressLines {
    private static final long PERIOD_NANOS = 3_000_000_000L;

    private final PrintWriter errors;
    private long shownNanos = System.nanoTime();

    ProgressLines(PrintWriter errors) {
        this.errors = errors;
    }

    void show(String sentence) {
        if (System.nanoTime() - shownNanos >= PERIOD_NANOS) {
            shownNanos = System.nanoTime();
            errors.println(sentence);
            errors.flush();
        }
    }
}
