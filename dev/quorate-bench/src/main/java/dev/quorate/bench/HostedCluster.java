package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.NodeReport;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// A cluster with one node on each host. It is made with `quorate init` and `quorate start`,
/// because `quorate dev` has only loopback addresses.
final class HostedCluster implements Closeable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration ANSWER = Duration.ofSeconds(5);
    private static final Duration STOP = Duration.ofSeconds(15);

    private final List<NodeProcess> processes = new ArrayList<>();
    private final List<ReadyFile.Node> nodes = new ArrayList<>();

    private HostedCluster() {}

    /// Starts the nodes, and waits until each has a leader for every group.
    static HostedCluster start(QuorateBuild build, List<BenchHost> hosts, Path home, int groups)
            throws IOException {
        HostedCluster cluster = new HostedCluster();
        try {
            cluster.launch(build, hosts, home.toAbsolutePath(), groups);
            cluster.awaitReady();
            return cluster;
        } catch (IOException | CommandFailure e) {
            cluster.close();
            throw e;
        }
    }

    private void launch(QuorateBuild build, List<BenchHost> hosts, Path home, int groups)
            throws IOException {
        FreePorts ports = new FreePorts(new Random());
        int links = ports.any();
        int redis = ports.any();
        int plain = ports.any();
        int admin = ports.any();
        List<String> init =
                build.command("init", "--dir", home.toString(), "--groups", "" + groups);
        for (BenchHost host : hosts) {
            init.add("--node");
            init.add(String.join(",", host.at(links), host.at(redis), host.at(admin)));
        }
        Process process = new ProcessBuilder(init).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new CommandFailure("quorate init has failed: " + output);
        }
        for (BenchHost host : hosts) {
            int id = nodes.size() + 1;
            Path directory = home.resolve("node-" + id);
            List<String> start =
                    new ArrayList<>(List.of("env", "QUORATE_REDIS_PLAIN=" + host.at(plain)));
            if (build.hasProtectedMode(directory)) {
                start.add("QUORATE_REDIS_PROTECTED_MODE=false"); // only the benchmark reaches it
            }
            start.addAll(build.command("start", "--quiet", "--dir", directory.toString()));
            processes.add(NodeProcess.start(directory, host.command(start)));
            nodes.add(
                    new ReadyFile.Node(
                            id,
                            processes.getLast().pid(),
                            host.at(redis),
                            host.at(plain),
                            "http://" + host.at(admin),
                            directory.toString()));
        }
    }

    private void awaitReady() {
        long endNanos = System.nanoTime() + QuorateBuild.READY.toNanos();
        try (AdminClient client = new AdminClient(ANSWER)) {
            while (!nodes.stream().allMatch(node -> isReady(node, client))) {
                for (NodeProcess process : processes) {
                    if (!process.alive() || System.nanoTime() - endNanos > 0) {
                        throw new CommandFailure(
                                "The cluster did not start:\n" + process.lastOutput());
                    }
                }
                UsageMeter.pause(POLL);
            }
        }
    }

    private static boolean isReady(ReadyFile.Node node, AdminClient client) {
        try {
            AdminToken token = AdminToken.read(Path.of(node.dir()));
            NodeReport report =
                    client.call(new AdminEndpoint(node.admin(), token), AdminApi.STATUS);
            return report.ready() && report.leaderless() == 0;
        } catch (IOException e) {
            return false; // it is starting
        }
    }

    List<ReadyFile.Node> nodes() {
        return List.copyOf(nodes);
    }

    /// Kills the nodes: their data is not needed, and the last one could not hand over its groups.
    @Override
    public void close() {
        for (NodeProcess process : processes) {
            ProcessHandle.of(process.pid())
                    .filter(_ -> process.alive())
                    .ifPresent(ProcessHandle::destroyForcibly);
        }
        processes.forEach(process -> process.endsWithin(STOP));
    }
}
