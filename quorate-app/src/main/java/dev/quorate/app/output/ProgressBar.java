package dev.quorate.app.output;

import dev.quorate.internal.types.PrintableText;
import java.io.PrintWriter;
import picocli.CommandLine.Help;

/// Progress of something that the cluster does while a command waits: a bar on a terminal,
/// otherwise one line per change. Estimates the time left: the rest takes as long as what was done
/// so far.
public final class ProgressBar implements AutoCloseable {
    private static final int WIDTH = 30;
    private static final long SECOND_NANOS = 1_000_000_000;

    private final PrintWriter out;
    private final boolean isBar;
    private int first = -1;
    private int last = -1;
    private int total;
    private long beganNanos;

    /// One state of the work.
    ///
    /// @param done number of completed parts
    /// @param total number of all parts; may grow
    /// @param text for people, without a full stop
    public record Progress(int done, int total, String text) {
        public boolean isComplete() {
            return done >= total;
        }
    }

    /// @param out must not be the standard output if that is for programs
    public ProgressBar(PrintWriter out) {
        this(out, isTerminal());
    }

    ProgressBar(PrintWriter out, boolean isBar) {
        this.out = out;
        this.isBar = isBar;
    }

    /// Whether the standard output is a terminal.
    public static boolean isTerminal() {
        return Help.Ansi.AUTO.enabled();
    }

    public void show(Progress progress, long nowNanos) {
        boolean isChanged = progress.done() != last || progress.total() != total;
        if (first < 0 || progress.total() != total) {
            first = progress.done();
            beganNanos = nowNanos;
        }
        last = progress.done();
        total = progress.total();
        if (isBar) {
            int full = total == 0 ? WIDTH : (int) ((long) WIDTH * last / total);
            int percent = total == 0 ? 100 : (int) (100L * last / total);
            // the code at the end erases the rest of a longer line
            TerminalWriter.raw(out)
                    .print(
                            "\r[%s%s] %3d %%  %s%s\u001b[K"
                                    .formatted(
                                            "#".repeat(full),
                                            " ".repeat(WIDTH - full),
                                            percent,
                                            PrintableText.line(progress.text()),
                                            timeLeft(nowNanos)));
        } else if (isChanged) {
            out.println(progress.text() + timeLeft(nowNanos) + ".");
        }
        out.flush();
    }

    private String timeLeft(long nowNanos) {
        int parts = last - first;
        return parts <= 0 || last >= total
                ? ""
                : ", about %d s left"
                        .formatted(
                                Math.ceilDiv(
                                        (nowNanos - beganNanos) / parts * (total - last),
                                        SECOND_NANOS));
    }

    /// Ends the line of the bar.
    @Override
    public void close() {
        if (isBar && last >= 0) {
            out.println();
            out.flush();
        }
    }
}
