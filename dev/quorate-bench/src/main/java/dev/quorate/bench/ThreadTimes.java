package dev.quorate.bench;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The CPU time of each thread of some processes, from `/proc`.
record ThreadTimes(Map<Task, Long> nanos) {
    static final ThreadTimes NONE = new ThreadTimes(Map.of());

    /// One thread.
    record Task(long pid, long id, ThreadKind kind) {}

    /// The times since the threads started.
    static ThreadTimes read(List<Long> pids) throws IOException {
        Map<Task, Long> nanos = new HashMap<>();
        for (long pid : pids) {
            try (DirectoryStream<Path> tasks =
                    Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
                for (Path task : tasks) {
                    try {
                        long id = Long.parseLong(String.valueOf(task.getFileName()));
                        ThreadKind kind = ThreadKind.of(Files.readString(task.resolve("comm")));
                        String running =
                                Files.readString(task.resolve("schedstat")).split(" ", 2)[0];
                        nanos.put(new Task(pid, id, kind), Long.valueOf(running));
                    } catch (IOException _) {
                        // the thread has ended
                    }
                }
            }
        }
        return new ThreadTimes(nanos);
    }

    /// What was used after an earlier reading, without threads that have ended since.
    ThreadTimes since(ThreadTimes earlier) {
        Map<Task, Long> used = new HashMap<>(nanos);
        used.replaceAll((task, now) -> now - earlier.nanos.getOrDefault(task, 0L));
        return new ThreadTimes(used);
    }

    ThreadTimes plus(ThreadTimes other) {
        Map<Task, Long> sum = new HashMap<>(nanos);
        other.nanos.forEach((task, more) -> sum.merge(task, more, Long::sum));
        return new ThreadTimes(sum);
    }

    /// The times of the threads of one kind in one process.
    List<Long> of(long pid, ThreadKind kind) {
        return nanos.entrySet().stream()
                .filter(entry -> entry.getKey().pid() == pid && entry.getKey().kind() == kind)
                .map(Map.Entry::getValue)
                .toList();
    }
}
