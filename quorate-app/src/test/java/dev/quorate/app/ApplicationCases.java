package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.NodeReport;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

/// Applications for one Redis server run on the plain port with their default settings, and see no
/// error when another node is killed. Each script checks that its jobs or messages arrive once.
/// Needs the packages python3-celery, python3-django-redis, ruby-sidekiq and
/// prometheus-redis-exporter.
abstract class ApplicationCases {
    private final List<ClientScript> started = new ArrayList<>();

    @TempDir private Path directory;

    @AfterEach
    void stopApplications() {
        started.forEach(ClientScript::close);
    }

    @Test
    void noJobIsLostOrRepeatedWhenANodeIsKilled() throws Exception {
        List<ReadyFile.Node> nodes =
                new ArrayList<>(ClientLibrariesIT.emptyCluster().ready().nodes());
        ReadyFile.Node victim = busiestLeader(nodes);
        nodes.remove(victim);
        HostAndPort near = HostAndPort.from(nodes.getFirst().plain());
        HostAndPort far = HostAndPort.from(nodes.getLast().plain());
        startScript("/usr/bin/python3", "celery_jobs.py", near);
        startScript("ruby", "sidekiq_jobs.rb", far);
        startScript("/usr/bin/python3", "django_cache.py", near);
        Path packages = NodePackages.installed();
        start(packages, "node", "bullmq.mjs", "" + far.getPort());
        start(packages, "node", "socket-io.mjs", "" + near.getPort(), "" + far.getPort());
        List<ClientScript> scripts = List.copyOf(started);
        for (ClientScript script : scripts) {
            script.awaitRunning();
        }
        URI metrics = startExporter(near);

        Clusters.kill(victim);
        try {
            assertFigures(metrics);
            for (ReadyFile.Node survivor : nodes) {
                awaitOtherLeaders(survivor, victim);
            }
            for (ClientScript script : scripts) {
                script.finish();
                assertThat(script.errors())
                        .doesNotContain("CROSSSLOT", "ERR ", "EXECABORT", "UNKNOWN", "CLUSTERDOWN");
            }
        } finally {
            Clusters.restart(victim);
            Clusters.awaitReady(victim);
        }
    }

    private static ReadyFile.Node busiestLeader(List<ReadyFile.Node> nodes) throws IOException {
        NodeReport report = Clusters.report(nodes.getFirst());
        return Collections.max(nodes, Comparator.comparingLong(node -> groupsLedBy(node, report)));
    }

    private static long groupsLedBy(ReadyFile.Node node, NodeReport report) {
        return report.groups().stream()
                .filter(group -> group.leader() != null && group.leader() == node.id())
                .count();
    }

    private static void awaitOtherLeaders(ReadyFile.Node survivor, ReadyFile.Node victim) {
        await("other leaders")
                .atMost(Clusters.READY)
                .ignoreExceptions()
                .until(() -> groupsLedBy(victim, Clusters.report(survivor)) == 0);
    }

    private void startScript(String interpreter, String file, HostAndPort server)
            throws IOException {
        ClientScript.install("/" + file, directory.resolve(file));
        start(directory, "env", "REDIS_URL=redis://" + server, interpreter, file);
    }

    private void start(Path workingDirectory, String... command) throws IOException {
        Path errors = Files.createTempFile(directory, "errors", ".txt");
        started.add(new ClientScript(workingDirectory, errors, List.of(command)));
    }

    private URI startExporter(HostAndPort server) throws IOException {
        try (Jedis client =
                new Jedis(server.getHost(), server.getPort(), (int) Clusters.READY.toMillis())) {
            client.select(2);
            client.set("session", "x", SetParams.setParams().ex(600));
        }
        String address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        start(
                directory,
                "prometheus-redis-exporter",
                "-web.listen-address",
                address,
                "-redis.addr",
                "redis://" + server);
        URI metrics = URI.create("http://" + address + "/metrics");
        await().atMost(Clusters.READY)
                .ignoreExceptions()
                .untilAsserted(() -> assertFigures(metrics));
        return metrics;
    }

    private static void assertFigures(URI metrics) throws IOException {
        try (InputStream in = metrics.toURL().openStream()) {
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .contains(
                            "redis_up 1",
                            "redis_db_keys_expiring{db=\"db2\"} 1",
                            "redis_blocked_clients",
                            "redis_keyspace_hits_total",
                            "redis_cpu_user_seconds_total");
        }
    }
}
