package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.app.MachineNetwork.OpenPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Half-broken disks and links, on three nodes in network namespaces. The steps are shell functions
/// in `gray/steps.sh`; they wait for conditions, and print how long that took.
@EnabledOnOs(OS.LINUX)
@Tag("full")
@Tag("needs:root")
class GrayFailuresIT {
    private static final Path FILES = Path.of("src", "test", "resources", "gray").toAbsolutePath();
    private static final List<OpenPort> PORTS =
            List.of(
                    new OpenPort(7400, "udp", true),
                    new OpenPort(17400, "udp", true),
                    new OpenPort(6380, "tcp", false),
                    new OpenPort(8081, "tcp", false));

    @TempDir private Path directory;

    @Test
    void writesGoOnWhileADiskHangsOrALinkIsHalfBroken() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root may make namespaces");
        try (Machines machines = new Machines(directory, Map.of("FILES", FILES.toString()))) {
            machines.connect(PORTS);
            step(machines, "found");
            assertThat(step(machines, "hang_disk"))
                    .contains("The disk of node 1 hangs", "Node 2 should not stop now");
            assertThat(step(machines, "cut_link")).contains("relayed through n3");
            assertThat(step(machines, "narrow_paths"))
                    .contains("have stopped arriving", "exceeds the path's MTU");
            assertThat(step(machines, "block_snapshots"))
                    .contains(
                            "the replica on n3 cannot catch up",
                            ":17400",
                            "Node 2 should not stop now");
            step(machines, "rolling_restart");
        }
    }

    private static String step(Machines machines, String name)
            throws IOException, InterruptedException {
        String printed = machines.run(List.of("set +x", ". \"$FILES/steps.sh\"", name));
        LoggerFactory.getLogger(GrayFailuresIT.class).info("{}:\n{}", name, printed);
        return printed;
    }
}
