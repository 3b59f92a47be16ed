package dev.quorate.internal.sim;

import dev.quorate.internal.sim.world.Variant;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The arguments of `quorate sim`.
///
/// @param scenarios each of them gets the same seeds
/// @param firstSeed first seed; the others follow it
/// @param seeds number of seeds; [Long#MAX_VALUE] if only time is limited
/// @param events a scenario gets further seeds until its runs have so many simulated events
/// @param jobs number of runs at a time
/// @param limit time after which no further run starts
/// @param variant reduces the size of every run
/// @param trace file for all steps; empty for none
/// @param after what to do after a failed run
record SimRequest(
        List<NamedRun> scenarios,
        long firstSeed,
        long seeds,
        long events,
        int jobs,
        Duration limit,
        Variant variant,
        String trace,
        AfterFailure after) {
    /// What to do after a failed run.
    enum AfterFailure {
        /// Print the failure and stop.
        STOP,
        /// Print the failure and continue.
        GO_ON,
        /// Find and print a smaller run that fails, and stop.
        SHRINK,
    }

    private static final int JOBS_MAX = 1_024;

    static final String USAGE =
            "usage: quorate sim --scenario NAME|all [--seed S] [--seeds N] [--events N] [--for 30m]"
                + " [--jobs N] [--with groups=1,clients=2,faults=crash+cut,storm=500] [--shrink]"
                + " [--keep-going] [--trace FILE]; or: quorate sim messages [--nodes 9,40,160]";

    /// @param freshSeed first seed if the arguments contain none
    /// @throws IllegalArgumentException with a message for the user, if the arguments are invalid
    static SimRequest parse(String[] arguments, List<NamedRun> known, long freshSeed) {
        Draft draft = new Draft(known, freshSeed);
        for (int at = 0; at < arguments.length; at++) {
            switch (arguments[at]) {
                case "--shrink" -> draft.after = AfterFailure.SHRINK;
                case "--keep-going" -> draft.after = AfterFailure.GO_ON;
                default -> {
                    if (at + 1 == arguments.length) {
                        throw new IllegalArgumentException(
                                arguments[at] + " lacks a value; " + USAGE);
                    }
                    draft.take(arguments[at], arguments[at + 1]);
                    at++;
                }
            }
        }
        return draft.done();
    }

    private static final class Draft {
        private final List<NamedRun> known;
        private List<NamedRun> scenarios;
        private RecordedSeed first;
        private long seeds = -1;
        private long events;
        private int jobs = Runtime.getRuntime().availableProcessors();
        private Duration limit = Duration.ofDays(365);
        private Variant variant = Variant.AS_DRAWN;
        private String trace = "";
        private AfterFailure after = AfterFailure.STOP;

        Draft(List<NamedRun> known, long freshSeed) {
            this.known = known;
            scenarios = known;
            first = new RecordedSeed(freshSeed, Variant.EDITION);
        }

        void take(String option, String value) {
            switch (option) {
                case "--scenario" -> scenarios = scenarios(value, known);
                case "--trace" -> trace = value;
                case "--seed" -> first = RecordedSeed.parse(value);
                case "--seeds" -> seeds = RecordedSeed.numberOf(value);
                case "--events" -> events = RecordedSeed.numberOf(value);
                case "--jobs" -> jobs = Math.clamp(RecordedSeed.numberOf(value), 1, JOBS_MAX);
                case "--with" -> variant = Variant.parse(value);
                case "--for" -> {
                    limit = duration(value);
                    seeds = seeds < 0 ? Long.MAX_VALUE : seeds;
                }
                default ->
                        throw new IllegalArgumentException(
                                "unknown option " + option + "; " + USAGE);
            }
        }

        SimRequest done() {
            return new SimRequest(
                    scenarios,
                    first.number(),
                    seeds < 0 ? 1 : seeds,
                    events,
                    // the steps of several runs would mix in the file
                    trace.isEmpty() ? jobs : 1,
                    limit,
                    variant.inEdition(first.edition()),
                    trace,
                    after);
        }
    }

    private static List<NamedRun> scenarios(String labels, List<NamedRun> known) {
        return Stream.of(labels.split(",", -1))
                .flatMap(pattern -> matching(pattern, known).stream())
                .distinct()
                .toList();
    }

    /// @param pattern `all`, or a label in which `*` stands for any text
    private static List<NamedRun> matching(String pattern, List<NamedRun> known) {
        String regex =
                Pattern.quote(pattern.equals("all") ? "*" : pattern).replace("*", "\\E.*\\Q");
        List<NamedRun> found = known.stream().filter(one -> one.label().matches(regex)).toList();
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    "unknown scenario %s; there are: all %s"
                            .formatted(
                                    pattern,
                                    known.stream()
                                            .map(NamedRun::label)
                                            .collect(Collectors.joining(" "))));
        }
        return found;
    }

    private static Duration duration(String text) {
        try {
            return Duration.parse("PT" + text.toUpperCase(Locale.ROOT));
        } catch (DateTimeException malformed) {
            throw new IllegalArgumentException(
                    text + " is not a duration; write 90s, 30m or 1h30m", malformed);
        }
    }
}
