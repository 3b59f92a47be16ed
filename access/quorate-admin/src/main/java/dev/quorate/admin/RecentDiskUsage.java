package dev.quorate.admin;

import dev.quorate.internal.admin.metrics.DiskUsage;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The size of a node's files, at most some seconds old: measuring it visits each file.
/// Thread-safe.
final class RecentDiskUsage {
    private static final Duration AGE_MAX = Duration.ofSeconds(5);

    private final Path directory;
    private @Nullable DiskUsage last;
    private long measuredNanos;

    RecentDiskUsage(Path directory) {
        this.directory = directory;
    }

    synchronized DiskUsage get() {
        if (last == null || System.nanoTime() - measuredNanos > AGE_MAX.toNanos()) {
            last = DiskUsage.of(directory);
            measuredNanos = System.nanoTime();
        }
        return last;
    }
}
