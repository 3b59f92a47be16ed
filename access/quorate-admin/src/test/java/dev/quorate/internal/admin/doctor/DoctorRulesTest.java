package dev.quorate.internal.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.admin.doctor.Diagnosis.DoctorFinding;
import dev.quorate.internal.admin.doctor.Examination.ClockOffset;
import dev.quorate.internal.admin.doctor.Examination.DiskResult;
import dev.quorate.internal.admin.doctor.Examination.PeerPath;
import dev.quorate.internal.admin.doctor.Examination.PortResult;
import dev.quorate.internal.admin.doctor.Examination.SystemLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The findings in a cluster of three nodes.
class DoctorRulesTest {
    private static final long FREE = 50_000_000_000L;
    private static final int BUFFER = 4 << 20;
    private static final PortResult SILENT = PortResult.failed("host:7400", "no reply");

    private final Host first = new Host("n1", "n2", "n3");
    private final Host second = new Host("n2", "n1", "n3");
    private final Host third = new Host("n3", "n1", "n2");
    private final List<Host> hosts = new ArrayList<>(List.of(first, second, third));
    private final SortedMap<String, String> missing = new TreeMap<>();

    private static final class Route {
        PortResult links = open(300, 0, 1_472);
        PortResult snapshots = open(300, 0, -1);
        String tcp = "";
        Boolean linkUp = true;
        ClockOffset clock = new ClockOffset(900, 200);
    }

    private static final class Host {
        final String name;
        final Map<String, Route> to = new TreeMap<>();
        String transport = "quic";
        int payload = 1_200;
        DiskResult disk = new DiskResult(900, 4_000, FREE, "");
        SystemLimits limits = new SystemLimits(200, 65_536, BUFFER, BUFFER);

        Host(String name, String... peers) {
            this.name = name;
            List.of(peers).forEach(peer -> to.put(peer, new Route()));
        }

        Examination examination() {
            List<PeerPath> paths = new ArrayList<>();
            to.forEach((peer, way) ->
                    paths.add(
                            new PeerPath(
                                    peer,
                                    way.links,
                                    way.snapshots,
                                    way.tcp,
                                    way.linkUp,
                                    way.clock)));
            return new Examination(name, transport, payload, 400, 1_000, disk, limits, paths);
        }
    }

    private static PortResult open(long roundTripMicros, int lost, int payload) {
        return new PortResult("host:7400", "", roundTripMicros, 20, lost, payload);
    }

    private Diagnosis diagnosis() {
        return DoctorRules.of(hosts.stream().map(Host::examination).toList(), missing);
    }

    private List<String> found() {
        assertThat(diagnosis().findings()).allMatch(one -> one.remedy().endsWith("."));
        return diagnosis().findings().stream()
                .map(one -> one.kind() + " " + one.severity() + " " + one.subject())
                .toList();
    }

    private DoctorFinding finding() {
        return diagnosis().findings().getFirst();
    }

    private void silenceThird() {
        hosts.remove(third);
        for (Host host : hosts) {
            Route route = host.to.get("n3");
            route.links = SILENT;
            route.snapshots = null;
            route.linkUp = false;
            route.clock = null;
        }
    }

    @Test
    void aHealthyClusterHasNoFindings() {
        assertThat(found()).isEmpty();
        assertThat(diagnosis().safeUdpPayloadBytes()).isEqualTo(1_472);
    }

    @Test
    void aNodeThatAnswersNothingIsNotBlamedOnUdp() {
        silenceThird();
        missing.put("n3", "Node 3 is down.");

        assertThat(found()).containsExactly("unreachable critical n3", "not-examined warning n3");
        assertThat(finding().sentence())
                .isEqualTo("n1, n2 cannot reach n3 at host:7400 (no reply).");
    }

    @Test
    void udpIsBlockedIfTcpWorks() {
        silenceThird();
        second.to.get("n3").tcp = "host:6379";

        assertThat(found()).containsExactly("udp-blocked critical n3");
        assertThat(finding().sentence())
                .contains("UDP from n1, n2 to n3", "TCP to host:6379 works");
        assertThat(finding().remedy()).contains("links.transport = \"tcp\"");
        assertThat(diagnosis().safeUdpPayloadBytes()).isEqualTo(-1);
    }

    @Test
    void udpIsBlockedIfAnotherNodeGetsReplies() {
        silenceThird();
        second.to.put("n3", new Route());

        assertThat(found()).containsExactly("udp-blocked critical n3");
        assertThat(finding().sentence()).contains("UDP from n1 to n3", "it answers n2");
    }

    @Test
    void withTcpLinksTheFindingsNameTcpAndIgnoreUdpBuffers() {
        hosts.forEach(host -> host.transport = "tcp");
        first.limits = new SystemLimits(200, 65_536, 1_000, 1_000);
        first.to.get("n3").links = SILENT;
        assertThat(found()).containsExactly("tcp-blocked critical n3");

        second.transport = "quic";
        assertThat(found()).contains("transports-differ critical cluster");
    }

    @Test
    void aBlockedSnapshotPortIsFoundAlthoughTheLinksWork() {
        first.to.get("n2").snapshots = PortResult.failed("host:17400", "refused");

        assertThat(found()).containsExactly("snapshot-port-blocked critical n2");
        assertThat(finding().sentence()).contains("host:17400 (refused)");
    }

    @Test
    void thePayloadMustFitTheNarrowestPath() {
        first.to.get("n3").links = open(300, 0, 1_252);
        first.payload = 1_252;
        assertThat(found()).isEmpty();
        assertThat(diagnosis().safeUdpPayloadBytes()).isEqualTo(1_252);

        first.payload = 1_253;
        assertThat(found()).containsExactly("payload-above-mtu critical n1");
        assertThat(finding().remedy()).contains("1252 or less");

        first.to.get("n3").links = open(300, 0, 1_199);
        assertThat(found()).containsExactly("mtu-too-small critical n1");
    }

    @Test
    void noPayloadIsSafeWhileANodeHasNotMeasuredItsPaths() {
        hosts.remove(third);
        missing.put("n3", "it has an earlier build");

        assertThat(diagnosis().safeUdpPayloadBytes()).isEqualTo(-1);
    }

    @Test
    void aSlowOrLossyPairIsReportedOnce() {
        first.to.get("n2").links = open(200_000, 1, 1_472);
        assertThat(found()).isEmpty();

        first.to.get("n2").links = open(260_000, 2, 1_472);
        second.to.get("n1").links = open(260_000, 3, 1_472);
        assertThat(found())
                .containsExactly("round-trip-long warning n1 n2", "packets-lost warning n1 n2");
        assertThat(finding().remedy()).contains("1100ms");
    }

    @Test
    void aLinkThatIsDownOnAnOpenPortIsNotBlamedOnTheNetwork() {
        first.to.get("n2").linkUp = false;
        first.to.get("n3").linkUp = null;

        assertThat(found()).containsExactly("link-down critical n1 n2");
    }

    @Test
    void clocksDifferOnlyBeyondTheErrorOfTheMeasurement() {
        first.to.get("n2").clock = ClockOffset.of(1_000_000, 1_000_000, 1_400_000);
        assertThat(found()).isEmpty();

        first.to.get("n2").clock = ClockOffset.of(1_000_000, 701_000, 1_002_000);
        assertThat(found()).containsExactly("clocks-differ warning n1 n2");
        assertThat(finding().sentence()).contains("n2 is 300 ms behind that of n1");

        second.to.get("n1").clock = new ClockOffset(600_000, 1_000);
        assertThat(found()).containsExactly("clocks-differ critical n1 n2");
    }

    @Test
    void disksThatAreSlowFullOrHungAreFound() {
        first.disk = new DiskResult(30_000, 40_000, FREE / 10, "");
        second.disk = new DiskResult(900, 500_000, FREE / 100, "");
        third.disk = new DiskResult(-1, -1, -1, "a write with fsync has not ended in 5 s");

        assertThat(found())
                .containsExactly(
                        "disk-low critical n2",
                        "disk-fails critical n3",
                        "fsync-slow warning n1",
                        "disk-low warning n1",
                        "fsync-slow warning n2");
    }

    @Test
    void lowLimitsAreFoundAndUnknownOnesAreNot() {
        first.limits = new SystemLimits(200, 4_096, BUFFER, 212_992);
        second.limits = new SystemLimits(60_000, 65_536, BUFFER, BUFFER);
        third.limits = new SystemLimits(-1, -1, -1, -1);

        assertThat(found())
                .containsExactly(
                        "open-files-low warning n1",
                        "socket-buffers-small warning n1",
                        "open-files-low warning n2");
    }
}
