package dev.quorate.internal.node.memory;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// Distribution of the process's file descriptors: storage and links take precedence over Redis
/// clients.
///
/// @param limit most files that the process may open (`ulimit -n`)
/// @param open files that are open now
public record FileDescriptors(long limit, long open) {
    /// Limits of the number of files that RocksDB may keep open.
    private static final int STORE_MAX = 8_192;

    private static final int STORE_MIN = 48;

    /// Reserve for journal, snapshots, links, the admin interface and temporary files.
    private static final int OTHERS = 64;

    /// The descriptors of this process; unlimited on systems that do not report a limit.
    public static FileDescriptors now() {
        return ManagementFactory.getOperatingSystemMXBean()
                        instanceof UnixOperatingSystemMXBean unix
                ? new FileDescriptors(
                        unix.getMaxFileDescriptorCount(), unix.getOpenFileDescriptorCount())
                : new FileDescriptors(Integer.MAX_VALUE, 0);
    }

    /// Number of files that the store may keep open: a quarter of all descriptors, within fixed
    /// limits.
    public int forStore() {
        return Math.clamp(limit / 4, STORE_MIN, STORE_MAX);
    }

    /// Number of clients that may connect, at least one. Call this after everything else has
    /// started.
    public int forClients() {
        return Math.clamp(limit - open - forStore() - OTHERS, 1, Integer.MAX_VALUE);
    }
}
