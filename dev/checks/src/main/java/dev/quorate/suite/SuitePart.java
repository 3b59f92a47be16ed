package dev.quorate.suite;

import java.nio.file.Path;
import java.util.List;

/// One process of a run: the unit that is timed, and that is not repeated once it has passed.
///
/// @param name unique in the run, and usable as a file name
/// @param sources identifies the files on which its result depends
/// @param hasTests whether the command is JUnit's console, which must then report a test
record SuitePart(
        String name,
        Path directory,
        List<String> command,
        Load load,
        String sources,
        boolean hasTests) {
    /// How a part uses the machine.
    enum Load {
        /// It needs all CPUs to meet a deadline of the product, and runs after all other parts.
        ALONE,
        /// It starts clusters of processes, whose deadlines expire if they get too little CPU time.
        PROCESSES,
        /// It runs nodes in one JVM, and often waits for their timers.
        WAITS,
        /// It waits for nothing.
        COMPUTES
    }
}
