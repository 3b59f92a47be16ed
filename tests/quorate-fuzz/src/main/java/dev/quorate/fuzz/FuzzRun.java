package dev.quorate.fuzz;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// Runs a fuzz target from a test, for `-Dfuzz.seconds` each and with the seed `-Dfuzz.seed`. By
/// default the seed is derived from the commit, so that each commit tries new inputs, and a run on
/// another machine the same ones.
public final class FuzzRun {
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("fuzz.seconds", 1));
    private static final long SEED = seed();

    private FuzzRun() {}

    /// Runs all saved inputs, then mutations, and prints their number.
    ///
    /// A finding is reported in hexadecimal. To keep it as a test, add it as a line to the target's
    /// file in the module's `src/test/resources/fuzz`.
    public static void fuzz(FuzzTarget target) throws Exception {
        FuzzTarget.require(!target.seeds().isEmpty(), target + " has no valid inputs");
        Fuzzer fuzzer = new Fuzzer(target, SEED);
        fuzzer.replay();
        long tried = fuzzer.run(TIME);
        FuzzTarget.require(tried > 0, target + " was not run");
        System.err.printf(
                "fuzz %s: %,d inputs, %d different answers, %d s, seed %d, no findings%n",
                target, tried, fuzzer.answers(), TIME.toSeconds(), SEED);
    }

    private static long seed() {
        Long given = Long.getLong("fuzz.seed");
        if (given != null) {
            return given;
        }
        try {
            Process git = new ProcessBuilder("git", "rev-parse", "HEAD").start();
            String commit =
                    new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return commit.matches("[0-9a-f]{40}") ? Long.parseLong(commit.substring(0, 8), 16) : 1;
        } catch (IOException noGit) {
            return 1;
        }
    }
}
