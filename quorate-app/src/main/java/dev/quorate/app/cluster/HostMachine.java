package dev.quorate.app.cluster;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// The machine of a node, or its container if that has limits.
///
/// @param devNodes the nodes of the `dev` cluster that the node belongs to; 0 if there is none
public record HostMachine(long memoryBytes, int processors, int devNodes) {
    /// This machine, for the node in a directory.
    public static HostMachine of(Path directory) {
        // Java reads the limits of the control group
        OperatingSystemMXBean system =
                (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return new HostMachine(
                system.getTotalMemorySize(),
                Runtime.getRuntime().availableProcessors(),
                devNodes(directory.toAbsolutePath().normalize()));
    }

    /// Found by the directory, so that a node which is restarted by hand keeps its share.
    private static int devNodes(Path directory) {
        Path home = directory.getParent();
        if (home == null || !Files.exists(home.resolve(DevLayout.NAME))) {
            return 0;
        }
        try (Stream<Path> children = Files.list(home)) {
            return (int) children.filter(DevClusterDirectory::isNode).count();
        } catch (IOException unreadable) {
            return 0;
        }
    }

    /// Whether Linux gives transparent huge pages to programs that ask for them.
    static boolean hasHugePages() {
        try {
            return !Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
                    .contains("[never]");
        } catch (IOException otherSystem) {
            return false;
        }
    }

    /// The nodes that share the machine.
    int nodes() {
        return Math.max(1, devNodes);
    }
}
