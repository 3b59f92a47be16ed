package dev.quorate.sim;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The first of the fresh seeds of a test.
///
/// @hidden
public final class CommitSeed {
    private CommitSeed() {}

    /// The system property `sim.base`, or a seed that follows from the Git commit; otherwise 1.
    public static long base() {
        Long given = Long.getLong("sim.base");
        return given != null ? given : commit().map(CommitSeed::seedOf).orElse(1L);
    }

    private static long seedOf(String commit) {
        return Long.parseUnsignedLong(commit.substring(0, 10), 16) << 12;
    }

    private static Optional<String> commit() {
        try {
            Process git = new ProcessBuilder("git", "rev-parse", "HEAD").start();
            String id =
                    new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return git.waitFor() == 0 && id.matches("[0-9a-f]{40}")
                    ? Optional.of(id)
                    : Optional.empty();
        } catch (IOException noGit) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
