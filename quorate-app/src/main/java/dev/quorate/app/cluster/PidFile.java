package dev.quorate.app.cluster;

import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// `node.pid` in a node's directory: identifies the process that runs the node, even if its process
/// id is reused.
///
/// @param started start time of the process according to the operating system, to the second
public record PidFile(long pid, Instant started) {
    private static final String NAME = "node.pid";
    private static final Duration TOLERANCE = Duration.ofSeconds(3);

    /// Writes the file for the calling process.
    public static void writeOwn(Path directory) throws IOException {
        ProcessHandle self = ProcessHandle.current();
        Instant started = self.info().startInstant().orElse(Instant.EPOCH);
        DurableFiles.replace(
                directory.resolve(NAME),
                Bytes.utf8(self.pid() + " " + started.toEpochMilli() + "\n"),
                Readers.ALL);
    }

    /// Removes the file if it is about the calling process.
    public static void removeOwn(Path directory) throws IOException {
        PidFile file = read(directory);
        if (file != null && file.pid == ProcessHandle.current().pid()) {
            Files.deleteIfExists(directory.resolve(NAME));
        }
    }

    /// The process that runs the node in `directory`; empty if there is none, or if its id now
    /// belongs to another process.
    public static Optional<ProcessHandle> process(Path directory) {
        PidFile file = read(directory);
        if (file == null) {
            return Optional.empty();
        }
        return ProcessHandle.of(file.pid)
                .filter(ProcessHandle::isAlive)
                .filter(process -> file.sameStart(process) && runsNode(process, directory));
    }

    private static @Nullable PidFile read(Path directory) {
        try {
            String[] words = Files.readString(directory.resolve(NAME)).strip().split(" ", -1);
            return words.length == 2
                    ? new PidFile(
                            Long.parseLong(words[0]),
                            Instant.ofEpochMilli(Long.parseLong(words[1])))
                    : null;
        } catch (IOException | NumberFormatException e) {
            return null;
        }
    }

    private boolean sameStart(ProcessHandle process) {
        Instant theirs = process.info().startInstant().orElse(Instant.EPOCH);
        return Duration.between(started, theirs).abs().compareTo(TOLERANCE) <= 0;
    }

    /// Whether the command line is `… start --dir DIRECTORY`. If the arguments are hidden, the
    /// start time alone decides.
    private static boolean runsNode(ProcessHandle process, Path directory) {
        Optional<String[]> arguments = process.info().arguments();
        if (arguments.isEmpty()) {
            return true;
        }
        List<String> words = List.of(arguments.get());
        String name = String.valueOf(directory.getFileName());
        return words.contains("start") && words.stream().anyMatch(word -> word.endsWith(name));
    }
}
