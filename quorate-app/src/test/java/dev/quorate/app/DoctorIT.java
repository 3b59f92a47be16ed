package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.doctor.Diagnosis;
import dev.quorate.internal.admin.doctor.Examination;
import dev.quorate.internal.admin.doctor.Examination.PeerPath;
import dev.quorate.internal.admin.doctor.Examiner;
import dev.quorate.internal.admin.events.ClusterEvent;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// `quorate doctor` before and after the start of a cluster, and the events of its nodes.
@Tag("full")
class DoctorIT {
    /// These depend on the machine of the test.
    private static final Set<String> OF_MACHINE =
            Set.of(
                    "fsync-slow",
                    "disk-low",
                    "open-files-low",
                    "socket-buffers-small",
                    "packets-lost",
                    "round-trip-long");

    private final FreePorts ports = new FreePorts(new Random());

    @TempDir private Path directory;

    private record Run(int code, String out, String err) {}

    @ParameterizedTest
    @ValueSource(strings = {"quic", "tcp"})
    void preparedNodesFindEachOtherAndAreCheckedAgainWhenTheyRun(String transport)
            throws IOException {
        String enrol = address();
        List<String> init =
                new ArrayList<>(
                        List.of(
                                "init",
                                "--dir=" + directory,
                                "--set=links.transport=" + transport,
                                "--groups=1",
                                "--set=enrol.listen=" + enrol));
        for (int i = 0; i < 3; i++) {
            init.add("--node=%s,%s,%s".formatted(address(), address(), address()));
        }
        assertThat(run(init.toArray(String[]::new)).code()).isZero();
        List<Path> before = files();

        List<Diagnosis> runs =
                Examiner.inParallel(
                        List.of(1, 2, 3), id -> doctor("--dir=" + directory.resolve("node-" + id)));

        assertThat(runs).containsOnly(runs.getFirst());
        verifyHealthy(runs.getFirst(), transport);
        assertThat(files()).isEqualTo(before);

        try (RunningNode _ = start(1, enrol);
                RunningNode _ = start(2, enrol);
                RunningNode _ = start(3, enrol)) {
            await().atMost(Clusters.READY)
                    .untilAsserted(() ->
                            verifyHealthy(
                                    doctor("--dir=" + directory.resolve("node-2")), transport));
        }
    }

    /// Starts a node with an enrolment address of its own.
    private RunningNode start(int id, String sharedEnrol) throws IOException {
        Path file = directory.resolve("node-" + id).resolve(QuorateConfig.FILE);
        Files.writeString(file, Files.readString(file).replace(sharedEnrol, address()));
        return RunningNode.start(file.getParent());
    }

    @Test
    void aPeerThatAnswersOnlyOverTcpHasItsUdpBlocked() throws IOException {
        int port = ports.any();
        try (ServerSocket _ = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            String own = address();
            String absent = address();

            Diagnosis diagnosis =
                    doctor(
                            "--dir=" + directory,
                            "--listen=" + own,
                            "--wait=1ms",
                            "--peers=%s,%s,127.0.0.1:%d".formatted(own, absent, port));

            assertThat(found(diagnosis))
                    .containsExactlyInAnyOrder(
                            "udp-blocked 127.0.0.1:" + port, "unreachable " + absent);
            assertThat(
                            run(
                                            "doctor",
                                            "--dir=" + directory,
                                            "--listen=127.0.0.1:" + port,
                                            "--peers=" + own)
                                    .err())
                    .contains("Cannot listen on 127.0.0.1:" + port);
            assertThat(run("doctor", "--listen=" + own).err())
                    .contains("both --listen and --peers");
            assertThat(run("doctor", "--listen=" + own, "--peers=host").err())
                    .contains("give host:port");
            assertThat(
                            found(
                                    doctor(
                                            "--dir=" + directory,
                                            "--listen=" + own,
                                            "--peers=" + absent,
                                            "--wait=1ms",
                                            "--set=links.transport=tcp")))
                    .containsExactly("unreachable " + absent);
        }
    }

    @Test
    void oneNodeAnswersForAllAndAnOutageStaysInTheEvents() throws Exception {
        try (DevProcess dev = Clusters.start(directory, "--groups", "3");
                AdminClient client = new AdminClient()) {
            List<ReadyFile.Node> nodes = dev.ready().nodes();
            String first = "--dir=" + nodes.getFirst().dir();
            await().atMost(Clusters.READY)
                    .untilAsserted(() -> verifyHealthy(doctor(first), "quic"));
            assertThat(run("doctor", first).out()).contains("FSYNC", "n3    n2  open   open");
            assertThat(run("doctor", "--admin=" + nodes.getFirst().admin()).err())
                    .contains("role operator");

            Clusters.kill(nodes.getLast());
            Diagnosis partial = doctor(first);
            assertThat(partial.nodes()).map(Examination::node).containsExactly("n1", "n2");
            assertThat(found(partial)).containsExactly("unreachable n3", "not-examined n3");

            AdminEndpoint third = new AdminEndpoint(nodes.getLast().admin(), null);
            awaitEvents(
                    client,
                    new AdminEndpoint(nodes.getFirst().admin(), null),
                    "node-down n3",
                    "problem-began node-down n3");
            Clusters.restart(nodes.getLast());
            try {
                awaitEvents(
                        client, third, "node-down n3", "node-up n3", "problem-ended node-down n3");
                assertThat(client.call(third, AdminApi.OWN_EVENTS).events())
                        .filteredOn(event -> event.kind().equals("node-started"))
                        .map(event -> event.sentence().contains("crash"))
                        .containsExactly(false, true);
                assertThat(client.call(third, AdminApi.EVENTS).events())
                        .map(ClusterEvent::kind)
                        .contains("election")
                        .doesNotContain("node-joined");
                assertThat(client.call(third, AdminApi.EVENTS.query("limit=2")).events())
                        .hasSize(2);
            } finally {
                Clusters.kill(nodes.getLast());
            }
        }
    }

    @Test
    void aNodeThatHasNeverMetItsPeersNamesBlockedUdp() throws Exception {
        int port = ports.any();
        String admin = address();
        assertThat(
                        run(
                                        "init",
                                        "--dir=" + directory,
                                        "--node=%s,%s,%s".formatted(address(), address(), admin),
                                        "--node=127.0.0.1:%d,%s,%s"
                                                .formatted(port, address(), address()),
                                        "--node=%s,%s,%s"
                                                .formatted(address(), address(), address()))
                                .code())
                .isZero();
        Path home = directory.resolve("node-1");
        try (ServerSocket _ = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
                RunningNode _ = RunningNode.start(home);
                AdminClient client = new AdminClient()) {
            assertThat(found(doctor("--dir=" + home)))
                    .containsExactly("udp-blocked n2", "unreachable n3");
            awaitEvents(client, new AdminEndpoint("http://" + admin, null), "udp-blocked n2");
        }
    }

    private static void awaitEvents(AdminClient client, AdminEndpoint node, String... expected) {
        await().atMost(Clusters.READY)
                .ignoreException(IOException.class)
                .untilAsserted(() ->
                        assertThat(client.call(node, AdminApi.EVENTS).events())
                                .map(event -> event.kind() + " " + event.subject())
                                .contains(expected));
    }

    private static void verifyHealthy(Diagnosis diagnosis, String transport) {
        assertThat(found(diagnosis)).isEmpty();
        assertThat(diagnosis.nodes()).map(Examination::node).containsExactly("n1", "n2", "n3");
        assertThat(diagnosis.safeUdpPayloadBytes())
                .isEqualTo(transport.equals("tcp") ? -1 : 16_000);
        for (Examination node : diagnosis.nodes()) {
            assertThat(node.disk().fsyncMedianMicros()).isNotNegative();
            assertThat(node.paths()).hasSize(2);
            for (PeerPath path : node.paths()) {
                assertThat(path.snapshots()).isNotNull();
                assertThat(path.clock()).isNotNull();
                assertThat(Math.abs(path.clock().aheadMicros()))
                        .isLessThanOrEqualTo(path.clock().errorMicros() + 1);
            }
        }
    }

    private static List<String> found(Diagnosis diagnosis) {
        return diagnosis.findings().stream()
                .filter(one -> !OF_MACHINE.contains(one.kind()))
                .map(one -> one.kind() + " " + one.subject())
                .toList();
    }

    private String address() {
        return "127.0.0.1:" + ports.any();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.sorted().toList();
        }
    }

    private static Diagnosis doctor(String... options) {
        Run run =
                run(
                        Stream.concat(Stream.of("doctor", "--json"), Stream.of(options))
                                .toArray(String[]::new));
        assertThat(run.code()).as("%s", run.err()).isIn(0, 3);
        try {
            Diagnosis diagnosis = ReportJson.read(run.out(), Diagnosis.class);
            assertThat(run.code()).isEqualTo(diagnosis.findings().isEmpty() ? 0 : 3);
            return diagnosis;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Run run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Main.commandLine(arguments);
        int code =
                line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(arguments);
        return new Run(code, out.toString(), err.toString());
    }
}
