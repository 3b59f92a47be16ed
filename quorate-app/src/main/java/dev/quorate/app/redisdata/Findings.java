package dev.quorate.app.redisdata;

import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.Set;

/// Counts problems, and keeps the first ones for the report.
final class Findings {
    /// How many a report shows, except that of a dry run.
    static final int SHOWN_MAX = 20;

    private final Set<String> lines = new LinkedHashSet<>();
    private final int linesMax;
    private long moreCount;

    Findings(int linesMax) {
        this.linesMax = linesMax;
    }

    void add(KeyProblem problem) {
        add(problem.line());
    }

    void add(String line) {
        if (lines.size() < linesMax) {
            lines.add(line);
        } else if (!lines.contains(line)) {
            moreCount++;
        }
    }

    long count() {
        return lines.size() + moreCount;
    }

    /// Prints nothing if there are none.
    void print(PrintWriter out, String heading) {
        if (count() > 0) {
            out.printf("%s (%,d):%n", heading, count());
            lines.forEach(line -> out.println("  " + line));
        }
        if (moreCount > 0) {
            out.printf("  and %,d more%n", moreCount);
        }
        out.flush();
    }
}
