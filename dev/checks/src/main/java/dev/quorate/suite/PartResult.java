package dev.quorate.suite;

import java.util.regex.Pattern;

/// How a [SuitePart] has ended. A part that fails outside a test counts as one failure.
///
/// @param sources identifies the sources on which it ran
record PartResult(String sources, long seconds, long passed, long failed, long skipped) {
    /// @param report JUnit's XML report; empty if there is none
    static PartResult of(SuitePart part, long seconds, boolean hasSucceeded, String report) {
        long ran = count(report, "testcase");
        long failed = count(report, "error|failure");
        long skipped = count(report, "skipped");
        boolean isBroken = !hasSucceeded || (part.hasTests() && ran == 0);
        return new PartResult(
                part.sources(),
                seconds,
                ran - failed - skipped,
                Math.max(failed, isBroken ? 1 : 0),
                skipped);
    }

    private static long count(String report, String elements) {
        return Pattern.compile("(?m)^<(" + elements + ")[ />]").matcher(report).results().count();
    }

    /// A skipped test has shown nothing, so its part has not passed.
    boolean hasPassed() {
        return failed == 0 && skipped == 0;
    }
}
