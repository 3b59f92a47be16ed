package dev.quorate.app.redisdata;

import dev.quorate.app.output.ProgressBar;
import java.io.PrintWriter;

/// Progress of one phase: a bar on a terminal, otherwise a line for each tenth, at most one a
/// second.
final class PhaseProgress implements AutoCloseable {
    private static final long TERMINAL_INTERVAL_NANOS = 100_000_000;
    private static final long LOG_INTERVAL_NANOS = 1_000_000_000;

    private final boolean isTerminal = ProgressBar.isTerminal();
    private final ProgressBar bar;
    private final String phase;
    private final long total;
    private long shownNanos = System.nanoTime();

    /// @param total amount of all work, in any unit
    PhaseProgress(PrintWriter out, String phase, long total) {
        this.bar = new ProgressBar(out);
        this.phase = phase;
        this.total = Math.max(1, total);
    }

    /// @param done amount of completed work
    /// @param count number of the things that were handled
    void show(long done, long count, String things) {
        long nowNanos = System.nanoTime();
        if (nowNanos - shownNanos >= (isTerminal ? TERMINAL_INTERVAL_NANOS : LOG_INTERVAL_NANOS)
                || (isTerminal && done >= total)) {
            shownNanos = nowNanos;
            int steps = isTerminal ? 1_000 : 10;
            int step = (int) (Math.min(done, total) * steps / total);
            String text = "%s: %,d %s".formatted(phase, count, things);
            bar.show(new ProgressBar.Progress(step, steps, text), nowNanos);
        }
    }

    @Override
    public void close() {
        bar.close();
    }
}
