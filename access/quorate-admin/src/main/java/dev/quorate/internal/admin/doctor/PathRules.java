package dev.quorate.internal.admin.doctor;

import static dev.quorate.internal.admin.doctor.DoctorRules.millis;

import dev.quorate.internal.admin.doctor.Diagnosis.DoctorFinding;
import dev.quorate.internal.admin.doctor.Examination.ClockOffset;
import dev.quorate.internal.admin.doctor.Examination.PeerPath;
import dev.quorate.internal.admin.doctor.Examination.PortResult;
import dev.quorate.internal.raft.RaftConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The findings about the network and the clocks. Pure.
final class PathRules {
    private static final long CLOCK_MICROS_MAX = 100_000;

    /// A single lost probe may be chance.
    private static final int LOST_MAX = 1;

    /// A path with the node that has measured it.
    private record Way(Examination from, PeerPath path) {
        String protocol() {
            return from.transport().equals("tcp") ? "TCP" : "UDP";
        }

        String pair() {
            return from.node().compareTo(path.peer()) < 0
                    ? from.node() + " " + path.peer()
                    : path.peer() + " " + from.node();
        }
    }

    private final List<Examination> nodes;
    private final List<Way> ways;

    PathRules(List<Examination> nodes) {
        this.nodes = nodes;
        ways =
                nodes.stream()
                        .flatMap(node -> node.paths().stream().map(path -> new Way(node, path)))
                        .toList();
    }

    List<DoctorFinding> findings() {
        List<DoctorFinding> all = new ArrayList<>();
        for (String peer :
                ways.stream().map(way -> way.path().peer()).distinct().sorted().toList()) {
            List<Way> inbound =
                    ways.stream().filter(way -> way.path().peer().equals(peer)).toList();
            addLinksPort(peer, inbound, all);
            addSnapshotPort(peer, inbound, all);
        }
        nodes.forEach(node -> addPayload(node, all));
        List<DoctorFinding> ofPairs = new ArrayList<>();
        for (Way way : ways) {
            addQuality(way, ofPairs);
            addClock(way, ofPairs);
        }
        // both nodes of a pair measure the same
        Set<String> seen = new HashSet<>();
        ofPairs.stream()
                .sorted(Comparator.comparing(finding -> !finding.critical()))
                .filter(finding -> seen.add(finding.kind() + " " + finding.subject()))
                .forEach(all::add);
        return all;
    }

    /// The largest payload that all paths have carried; -1 if one was not measured.
    int safePayloadBytes() {
        return ways.stream()
                .mapToInt(way ->
                        hasReported(way.path().peer()) ? way.path().links().payloadBytesMax() : -1)
                .min()
                .orElse(-1);
    }

    private boolean hasReported(String peer) {
        return nodes.stream().anyMatch(node -> node.node().equals(peer));
    }

    private void addLinksPort(String peer, List<Way> inbound, List<DoctorFinding> all) {
        List<Way> failed = select(inbound, path -> !path.links().answers());
        if (failed.isEmpty()) {
            return;
        }
        Way first = failed.getFirst();
        PortResult port = first.path().links();
        String runs = evidenceOfRunning(peer, inbound);
        if (runs.isEmpty()) {
            all.add(
                    DoctorFinding.of(
                            "unreachable",
                            true,
                            peer,
                            "%s cannot reach %s at %s (%s)."
                                    .formatted(
                                            sources(failed), peer, port.address(), port.failure()),
                            "Start that node, or `quorate doctor` on its machine. If it runs, check"
                                    + " its address, the routes and the firewall."));
            return;
        }
        boolean isUdp = first.protocol().equals("UDP");
        all.add(
                DoctorFinding.of(
                        isUdp ? "udp-blocked" : "tcp-blocked",
                        true,
                        peer,
                        "%s from %s to %s at %s is blocked (%s), although %s."
                                .formatted(
                                        first.protocol(),
                                        sources(failed),
                                        peer,
                                        port.address(),
                                        port.failure(),
                                        runs),
                        "Allow %s to this port and to the snapshot port, and the replies, in all firewalls and security groups.%s"
                                .formatted(
                                        first.protocol(),
                                        isUdp
                                                ? " If the network has no UDP, set links.transport"
                                                        + " = \"tcp\" on all nodes."
                                                : "")));
    }

    /// Why a node whose links do not answer must be running; empty if nothing shows that.
    private String evidenceOfRunning(String peer, List<Way> inbound) {
        List<Way> overTcp = select(inbound, PeerPath::answersOnlyTcp);
        if (!overTcp.isEmpty()) {
            return "TCP to " + overTcp.getFirst().path().tcpAddress() + " works";
        }
        List<Way> reaching = select(inbound, path -> path.links().answers());
        if (!reaching.isEmpty()) {
            return "it answers " + sources(reaching);
        }
        if (!select(inbound, path -> path.snapshots() != null && path.snapshots().answers())
                .isEmpty()) {
            return "its snapshot port answers";
        }
        return hasReported(peer) ? "it runs" : "";
    }

    private static void addSnapshotPort(String peer, List<Way> inbound, List<DoctorFinding> all) {
        List<Way> failed =
                select(
                        inbound,
                        path ->
                                path.links().answers()
                                        && path.snapshots() != null
                                        && !path.snapshots().answers());
        PortResult port = failed.isEmpty() ? null : failed.getFirst().path().snapshots();
        if (port != null) {
            all.add(
                    DoctorFinding.of(
                            "snapshot-port-blocked",
                            true,
                            peer,
                            "%s cannot reach the snapshot port of %s at %s (%s), so a replica that is new or far behind cannot catch up."
                                    .formatted(
                                            sources(failed), peer, port.address(), port.failure()),
                            "Allow %s to this port, or set links.bulk-port of %s to one that is open."
                                    .formatted(failed.getFirst().protocol(), peer)));
        }
    }

    private void addPayload(Examination node, List<DoctorFinding> all) {
        PeerPath narrowest =
                node.paths().stream()
                        .filter(path -> path.links().payloadBytesMax() >= 0)
                        .min(Comparator.comparingInt(path -> path.links().payloadBytesMax()))
                        .orElse(null);
        if (narrowest == null) {
            return;
        }
        int carried = narrowest.links().payloadBytesMax();
        if (carried < UdpProbe.QUIC_BYTES) {
            all.add(
                    DoctorFinding.of(
                            "mtu-too-small",
                            true,
                            node.node(),
                            "The path from %s to %s carries UDP payloads of %d bytes, and QUIC needs %d."
                                    .formatted(
                                            node.node(),
                                            narrowest.peer(),
                                            carried,
                                            UdpProbe.QUIC_BYTES),
                            "Raise the MTU of the path to at least 1280, or set links.transport ="
                                    + " \"tcp\" on all nodes."));
        } else if (carried < node.udpPayloadBytes()) {
            all.add(
                    DoctorFinding.of(
                            "payload-above-mtu",
                            true,
                            node.node(),
                            "links.udp-payload of %s is %d, but its path to %s carries only %d bytes."
                                    .formatted(
                                            node.node(),
                                            node.udpPayloadBytes(),
                                            narrowest.peer(),
                                            carried),
                            "Set links.udp-payload to %d or less and restart the node, or raise the MTU of the path."
                                    .formatted(carried)));
        }
    }

    private static void addQuality(Way way, List<DoctorFinding> all) {
        PortResult port = way.path().links();
        String between = way.from().node() + " and " + way.path().peer();
        if (port.roundTripMicros() * 2 > way.from().electionTimeoutMillis() * 1_000) {
            all.add(
                    DoctorFinding.of(
                            "round-trip-long",
                            false,
                            way.pair(),
                            "A round trip between %s takes %s, more than half of raft.election-timeout."
                                    .formatted(between, millis(port.roundTripMicros())),
                            "Set raft.election-timeout to at least %dms on all nodes, or place them closer together."
                                    .formatted(
                                            Math.ceilDiv(port.roundTripMicros() * 4, 100_000)
                                                    * 100)));
        }
        if (port.lost() > LOST_MAX) {
            all.add(
                    DoctorFinding.of(
                            "packets-lost",
                            false,
                            way.pair(),
                            "%d of %d probes between %s were lost."
                                    .formatted(port.lost(), port.sent(), between),
                            "Look for a saturated or faulty link, a rate limit for UDP, and receive"
                                    + " errors in `netstat -su`."));
        }
        if (port.answers() && Boolean.FALSE.equals(way.path().linkUp())) {
            all.add(
                    DoctorFinding.of(
                            "link-down",
                            true,
                            way.pair(),
                            "%s has no link to %s, although %s answers."
                                    .formatted(
                                            way.from().node(), way.path().peer(), port.address()),
                            "If both have run for some seconds, their logs have the cause, such as"
                                    + " a refused certificate."));
        }
    }

    private static void addClock(Way way, List<DoctorFinding> all) {
        ClockOffset clock = way.path().clock();
        if (clock == null) {
            return;
        }
        long certainMicros = Math.abs(clock.aheadMicros()) - clock.errorMicros();
        if (certainMicros > CLOCK_MICROS_MAX) {
            all.add(
                    DoctorFinding.of(
                            "clocks-differ",
                            certainMicros > RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX,
                            way.pair(),
                            "The clock of %s is %s %s that of %s; nodes tolerate %s."
                                    .formatted(
                                            way.path().peer(),
                                            millis(Math.abs(clock.aheadMicros())),
                                            clock.aheadMicros() > 0 ? "ahead of" : "behind",
                                            way.from().node(),
                                            millis(RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX)),
                            "Synchronize all machines with NTP; `timedatectl` shows whether they"
                                    + " are."));
        }
    }

    private static List<Way> select(List<Way> ways, Predicate<PeerPath> test) {
        return ways.stream().filter(way -> test.test(way.path())).toList();
    }

    private static String sources(List<Way> ways) {
        return ways.stream().map(way -> way.from().node()).collect(Collectors.joining(", "));
    }
}
