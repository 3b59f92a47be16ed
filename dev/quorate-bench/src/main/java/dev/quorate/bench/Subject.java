package dev.quorate.bench;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A system under measurement.
interface Subject {
    /// A system that has started.
    ///
    /// @param pids the processes whose resources count, with their children
    /// @param members number of nodes in these processes
    /// @param targets one for each way to reach it
    record Running(List<Long> pids, int members, List<LoadTarget> targets, Closeable stop) {}

    /// Its name in the results.
    String system();

    /// The program of another project that it runs.
    default Optional<Program> needs() {
        return Optional.empty();
    }

    /// Whether it has one group only, so that other numbers of groups are not measured.
    default boolean hasOneGroup() {
        return false;
    }

    /// Duration of its warm-up; empty for as long as it gets faster.
    ///
    /// @param asked by the user
    default Optional<Duration> warmUp(Optional<Duration> asked) {
        return asked;
    }

    /// Starts the system and waits until it is ready.
    ///
    /// @param home an empty directory for its data
    Running start(Path home, int groups, DataSet data) throws IOException;
}
