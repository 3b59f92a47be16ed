package dev.quorate.fuzz;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Runs a fuzz target from a test. By default every run tries the same inputs. `-Dtest.seed`
/// chooses others, and `-Dfuzz.seconds` tries as many as fit into that CPU time.
public final class FuzzRun {
    private static final long INPUTS = 10_000;
    private static final @Nullable Long SECONDS = Long.getLong("fuzz.seconds");
    private static final long SEED = Long.getLong("test.seed", 1);

    private FuzzRun() {}

    /// Runs all saved inputs, then mutations, and prints their number.
    ///
    /// A finding is reported in hexadecimal. To keep it as a test, add it as a line to the target's
    /// file in the module's `src/test/resources/fuzz`.
    public static void fuzz(FuzzTarget target) throws Exception {
        FuzzTarget.require(!target.seeds().isEmpty(), target + " has no valid inputs");
        Fuzzer fuzzer = new Fuzzer(target, SEED);
        fuzzer.replay();
        long tried =
                SECONDS == null
                        ? fuzzer.run(INPUTS, Duration.ofDays(1))
                        : fuzzer.run(Long.MAX_VALUE, Duration.ofSeconds(SECONDS));
        FuzzTarget.require(tried > 0, target + " was not run");
        System.err.printf(
                "fuzz %s: %,d inputs, %d different answers, -Dtest.seed=%d, no findings%n",
                target, tried, fuzzer.answers(), SEED);
    }
}
