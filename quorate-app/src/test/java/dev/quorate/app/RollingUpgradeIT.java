package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.types.ClusterVersion;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import redis.clients.jedis.RedisClusterClient;

/// Upgrades a cluster of the latest release to the current one, node by node, while clients write.
/// Until the upgrade is finalized, a node can return to the released build.
@Tag("full")
@Tag("always")
class RollingUpgradeIT {
    private static final int GROUPS = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir private Path directory;

    @Test
    void nothingIsLostAndNodesCanReturnUntilTheUpgradeIsFinalized() throws Exception {
        ReleasedProgram release = ReleasedProgram.latest();
        try (Fleet fleet = new Fleet(directory, release, "--groups", Integer.toString(GROUPS))) {
            List<String> plain = new ArrayList<>();
            for (int i = 1; i <= Fleet.NODES; i++) {
                plain.add(fleet.addPlainPort(i));
                fleet.launch(i, release);
            }
            for (int i = 1; i <= Fleet.NODES; i++) {
                fleet.awaitReady(i);
            }
            print("the released build has founded a cluster");
            try (RedisClusterClient jedis = Clusters.jedis(fleet.ready());
                    Load load = new Load(jedis, "upgrade:", 4);
                    RedisBank bank = new RedisBank()) {
                plain.forEach(port -> bank.start(RedisBank.Role.MULTI, port));
                bank.awaitMore(3);
                load.awaitMore(100);
                upgradeEachNode(fleet, load);
                returnAndUpgradeAgain(fleet, load, release);
                assertThat(upgrade(fleet, "finalize")).contains("older builds are refused");
                load.awaitMore(100);
                verifyEachNode(fleet, load);
                for (String port : plain) {
                    bank.start(RedisBank.Role.SCRIPT, port);
                    bank.start(RedisBank.Role.AUDIT, port);
                }
                bank.awaitMore(20);
                fleet.run(1, "check").expect(0);
            }
            verifyThatTheReleasedBuildIsRefused(fleet, release);
        }
    }

    private static void upgradeEachNode(Fleet fleet, Load load) throws Exception {
        restart(fleet, load, 1);
        assertThat(upgrade(fleet, "mode", "manual")).contains("manual");
        restart(fleet, load, 2);
        assertThat(upgrade(fleet, "status"))
                .contains(
                        "The cluster uses version "
                                + ReleasedProgram.CLUSTER_VERSION
                                + ". Some nodes support more");
        restart(fleet, load, 3);
        awaitStatus(fleet, "each can return to its previous build");
    }

    private static void returnAndUpgradeAgain(Fleet fleet, Load load, ReleasedProgram release)
            throws Exception {
        fleet.stop(3);
        fleet.launch(3, release);
        fleet.awaitReady(3);
        awaitStatus(fleet, "Some nodes support more");
        load.awaitMore(100);
        fleet.run(1, "check").expect(0);
        print("node 3 has returned to the released build; " + load.describe());
        assertThat(upgrade(fleet, "finalize"))
                .contains("cannot be finalized while [n3]")
                .doesNotEndWith("exit code 0");
        restart(fleet, load, 3);
        awaitStatus(fleet, "each can return to its previous build");
    }

    /// Restarts a node with the current build.
    private static void restart(Fleet fleet, Load load, int node) throws Exception {
        fleet.stop(node);
        fleet.start(node);
        load.awaitMore(100);
        print("node " + node + " has the current build; " + load.describe());
        assertThat(load.failed()).isEmpty();
    }

    /// Reads everything from each node, which leads all groups meanwhile.
    private static void verifyEachNode(Fleet fleet, Load load) throws Exception {
        for (int i = 1; i <= Fleet.NODES; i++) {
            for (int group = 1; group <= GROUPS; group++) {
                fleet.lead(i, group);
            }
            load.assertNothingIsLost();
        }
        print("each node has everything; " + load.describe());
    }

    private static void verifyThatTheReleasedBuildIsRefused(Fleet fleet, ReleasedProgram release)
            throws Exception {
        Path catalog = new NodeDirectory(fleet.home(3)).catalog();
        await("node 3 has saved the cluster version")
                .atMost(TIMEOUT)
                .until(() ->
                        MembershipFile.load(catalog).clusterVersion() == ClusterVersion.LATEST);
        fleet.stop(3);
        fleet.launch(3, release);
        assertThat(fleet.endsWithin(3, TIMEOUT)).isTrue();
        assertThat(fleet.lastOutput(3))
                .contains("the cluster was upgraded to " + ClusterVersion.LATEST);
    }

    private static void awaitStatus(Fleet fleet, String sentence) {
        await(sentence).atMost(TIMEOUT).until(() -> upgrade(fleet, "status").contains(sentence));
    }

    /// Runs `quorate upgrade` against the first node.
    private static String upgrade(Fleet fleet, String... arguments) {
        List<String> command = new ArrayList<>(List.of("upgrade"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--dir", fleet.home(1).toString()));
        StringWriter printed = new StringWriter();
        CommandLine line = Main.commandLine();
        line.setOut(new PrintWriter(printed));
        line.setErr(new PrintWriter(printed));
        int code = line.execute(command.toArray(String[]::new));
        return printed.toString().replaceAll("\\s+", " ") + "exit code " + code;
    }

    private static void print(String line) {
        System.err.println("RollingUpgradeIT: " + line);
    }
}
