package dev.quorate.internal.admin.metrics;

import com.sun.management.OperatingSystemMXBean;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.health.HostFacts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/// The CPU, memory and disk of this process, for the list of nodes. Thread-safe.
public final class ResourceUsage {
    private static final Duration WINDOW = Duration.ofSeconds(3);

    private long sampledNanos = System.nanoTime() - WINDOW.toNanos();
    private long cpuNanos = -1;
    private long cpuPercent = -1;

    /// Updates the CPU usage if the last sample is some seconds old.
    public synchronized void sample() {
        long now = System.nanoTime();
        if (now - sampledNanos >= WINDOW.toNanos()
                && ManagementFactory.getOperatingSystemMXBean()
                        instanceof OperatingSystemMXBean system) {
            long used = system.getProcessCpuTime();
            cpuPercent =
                    cpuNanos < 0
                            ? -1
                            : Math.round(100.0 * (used - cpuNanos) / (now - sampledNanos));
            cpuNanos = used;
            sampledNanos = now;
        }
    }

    private synchronized long cpuPercent() {
        return cpuPercent;
    }

    /// The present usage; reads files.
    public HostFacts.Resources resources(Path directory) {
        long diskBytes = new NodeDirectory(directory).fullestVolume().toFile().getTotalSpace();
        return new HostFacts.Resources(
                diskBytes == 0 ? -1 : diskBytes,
                cpuPercent(),
                Runtime.getRuntime().availableProcessors(),
                residentBytes(),
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? system.getTotalMemorySize()
                        : -1);
    }

    /// -1 on other systems than Linux.
    static long residentBytes() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) << 10)
                    .findFirst()
                    .orElse(-1);
        } catch (IOException | UncheckedIOException _) {
            return -1;
        }
    }
}
