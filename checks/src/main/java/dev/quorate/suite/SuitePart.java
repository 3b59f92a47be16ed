package dev.quorate.suite;

import java.nio.file.Path;
import java.util.List;

/// One process of a run: the unit that is timed, and that is not repeated once it has passed.
///
/// @param name unique in the run, and usable as a file name
/// @param onlyComputes whether it waits for no timer, disk or other process
/// @param hasTests whether the command is JUnit's console, which must then report a test
record SuitePart(
        String name,
        Path directory,
        List<String> command,
        boolean onlyComputes,
        boolean hasTests) {}
