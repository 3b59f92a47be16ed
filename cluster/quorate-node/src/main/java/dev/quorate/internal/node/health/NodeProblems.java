package dev.quorate.internal.node.health;

import dev.quorate.internal.boundary.DamagedData;
import dev.quorate.internal.metadata.ServiceAlerts;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.internal.types.RedactableText;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The problems of nodes, their links, certificates and settings. Pure.
final class NodeProblems {
    /// Longer than a node needs to link to all others after its start.
    private static final long LINK_MILLIS = 10_000;

    /// Longer than a relay is used when it has merely answered before the link was up.
    private static final long RELAYED_MILLIS = 5_000;

    /// A burst of writes may stall the store for a shorter time.
    private static final long STALLED_MILLIS = 10_000;

    /// Longer than a node needs to hear from the leader of group 0 after its start.
    private static final long METADATA_SECONDS = 3;

    private NodeProblems() {}

    static List<Problem> of(Evidence evidence) {
        List<Problem> all = new ArrayList<>();
        if (evidence.metadata().topology().nodes().isEmpty()
                && evidence.own().uptimeSeconds() >= METADATA_SECONDS) {
            all.add(withoutMetadata(evidence));
        }
        for (NodeInfo node : evidence.metadata().topology().nodes()) {
            NodeId id = node.id();
            if (evidence.isDown(id) && evidence.metadata().isRevoked(id)) {
                all.add(
                        Kind.NODE_DOWN
                                .warning(
                                        id,
                                        "Node %d is down for good, because its key is revoked."
                                                .formatted(id.value()),
                                        "Run `quorate nodes remove %d`, and join a new node."
                                                .formatted(id.value()))
                                .begunAt(evidence.since(Symptoms.Kind.UNREACHABLE, id.value())));
            } else if (evidence.isDown(id)) {
                all.add(
                        Kind.NODE_DOWN
                                .warning(
                                        id,
                                        "Node %d is down, or %s cannot reach it."
                                                .formatted(id.value(), evidence.own().id()),
                                        "Start it, or repair its network. If it will not return and all groups have a quorum, run `quorate nodes remove %d` and join a new node."
                                                .formatted(id.value()))
                                .begunAt(evidence.since(Symptoms.Kind.UNREACHABLE, id.value())));
            } else if (!evidence.hasAnswered(id)) {
                all.add(
                        Kind.NODE_SILENT.warning(
                                id,
                                "Node %d has a link, but has not reported its state in time."
                                        .formatted(id.value()),
                                "Check its CPU, memory and log."));
            }
        }
        for (HealthReport report : evidence.reports()) {
            addOwn(evidence, report, all);
            new ServiceAlerts(evidence.metadata())
                    .of(report.id())
                    .forEach((service, level) ->
                            all.add(serviceMemory(report.id(), service, level)));
            addFailures(report, all);
            addRelays(evidence, report, all);
            if (report.host().stalledMillis() >= STALLED_MILLIS) {
                all.add(stall(report));
            }
            report.host().certificates().stream()
                    .filter(one -> evidence.now().getEpochSecond() >= one.warnSeconds())
                    .filter(one ->
                            !one.name().equals(HostFacts.Expiry.CA)
                                    || report.node() == evidence.own().node())
                    .forEach(one -> all.add(expiry(report.id(), one, evidence.now())));
        }
        addDifferences(evidence, all);
        addSharedAddresses(evidence, all);
        all.addAll(IdentityProblems.of(evidence));
        return all;
    }

    /// Such a node knows no other nodes and no groups, so no other rule finds anything.
    private static Problem withoutMetadata(Evidence evidence) {
        HealthReport own = evidence.own();
        List<NodeId> others =
                own.replicas().stream()
                        .filter(replica -> replica.group() == GroupId.METADATA.value())
                        .flatMap(replica -> replica.voters().stream())
                        .filter(voter -> voter != own.node())
                        .map(NodeId::new)
                        .toList();
        return Kind.VSHARDS_UNSERVED
                .critical(
                        own.id(),
                        "Node %d serves nothing: it has had no metadata from group 0 since its start.%s"
                                .formatted(
                                        own.node(),
                                        others.isEmpty()
                                                ? ""
                                                : " The other voters are "
                                                        + Evidence.names(others)
                                                        + "."),
                        "Start a majority of the nodes, and check this node's links to them. If"
                                + " they are permanently lost, stop this node and run `quorate"
                                + " recover`.")
                .begunAt(evidence.ago(own.uptimeSeconds() * 1_000))
                .closing(VShardSet.ALL);
    }

    private static void addOwn(Evidence evidence, HealthReport report, List<Problem> all) {
        NodeId id = report.id();
        for (String trouble : report.troubles()) {
            all.add(
                    Kind.NODE_DEGRADED
                            .warning(
                                    id,
                                    "Node %d is degraded: %s.".formatted(id.value(), trouble),
                                    "See its log, and `quorate status` on that node.")
                            .begunAt(evidence.ago(report.millisOf(Symptoms.Kind.DEGRADED, 0))));
        }
        for (HealthReport other : evidence.reports()) {
            long millis = report.millisOf(Symptoms.Kind.UNREACHABLE, other.node());
            if (millis >= LINK_MILLIS) {
                all.add(
                        Kind.LINK_DOWN
                                .warning(
                                        id,
                                        "%s cannot reach %s, although both run."
                                                .formatted(id, other.id()),
                                        "Check the network and the firewall between their link"
                                                + " addresses.")
                                .begunAt(evidence.ago(millis)));
            }
        }
    }

    private static void addRelays(Evidence evidence, HealthReport report, List<Problem> all) {
        for (HealthReport.RelayedPeer one : report.relays()) {
            if (one.millis() >= RELAYED_MILLIS) {
                all.add(
                        Kind.LINK_DOWN
                                .warning(
                                        report.id(),
                                        "The link from %s to %s is down; its traffic is relayed through %s."
                                                .formatted(
                                                        report.id(),
                                                        new NodeId(one.peer()),
                                                        new NodeId(one.relay())),
                                        "Check the network and the firewall between their link"
                                            + " addresses. Until then, no snapshot can be copied"
                                            + " between them.")
                                .begunAt(evidence.ago(one.millis())));
            }
        }
    }

    private static void addFailures(HealthReport report, List<Problem> all) {
        for (String failure : report.failures()) {
            all.add(
                    failure.startsWith(DamagedData.PREFIX)
                            ? damage(report.id(), failure)
                            : Kind.APPLICATION_FAILED.warning(
                                    report.id(),
                                    "The application's code has failed on node %d. %s."
                                            .formatted(
                                                    report.node(),
                                                    RedactableText.markAfter(": ", failure)),
                                    "Correct the program; the node's log has the stack trace."));
        }
    }

    private static Problem damage(NodeId node, String found) {
        return Kind.DATA_DAMAGED.critical(
                node,
                "Node %d has %s.".formatted(node.value(), found),
                "Check its disk, and replace the node: stop it, run `quorate nodes remove %d`, and join one with an empty directory. If its groups have no majority without it, restore a backup instead."
                        .formatted(node.value()));
    }

    private static Problem serviceMemory(NodeId node, String service, ServiceAlerts.Level level) {
        boolean isFull = level != ServiceAlerts.Level.LARGE;
        return Kind.SERVICE_MEMORY
                .warning(
                        node,
                        isFull
                                ? "Service %s has used up the memory budget of node %d, and refuses writes that enlarge it."
                                        .formatted(service, node.value())
                                : "Service %s is large: services use over 70 %% of their memory budget on node %d."
                                        .formatted(service, node.value()),
                        "Delete some of its data, raise the heap or services.memory, or add nodes.")
                .criticalIf(isFull);
    }

    private static Problem stall(HealthReport report) {
        return Kind.WRITES_STALLED.warning(
                report.id(),
                "Writes on node %d have waited %d s for RocksDB's flushes or compactions."
                        .formatted(report.node(), report.host().stalledMillis() / 1_000),
                "Its log has the cause. Write less, add nodes, or give it a faster disk, more"
                        + " processors or more memory.");
    }

    private static Problem expiry(NodeId node, HostFacts.Expiry certificate, Instant now) {
        Instant end = Instant.ofEpochSecond(certificate.endSeconds());
        String ends = (end.isAfter(now) ? "ends at " : "has ended at ") + end + ".";
        Problem problem =
                switch (certificate.name()) {
                    case HostFacts.Expiry.CA ->
                            Kind.CERTIFICATE_EXPIRES.warning(
                                    "cluster",
                                    "The certificate of the cluster's CA " + ends,
                                    "Replace the CA: run `quorate cert rotate-ca stage`, and when"
                                        + " all nodes use it, `quorate cert rotate-ca finalize`.");
                    case HostFacts.Expiry.LINKS ->
                            Kind.CERTIFICATE_EXPIRES.warning(
                                    node,
                                    "The certificate of node %d is not renewed; it %s"
                                            .formatted(node.value(), ends),
                                    "Run `quorate cert renew` on that node, which shows the"
                                            + " cause.");
                    default ->
                            Kind.CERTIFICATE_EXPIRES.warning(
                                    node,
                                    "The certificate in %s of node %d %s"
                                            .formatted(certificate.name(), node.value(), ends),
                                    certificate.name().startsWith("admin.")
                                            ? "Replace the file, and restart the node."
                                            : "Replace the file; the node loads it without a"
                                                    + " restart.");
                };
        return problem.criticalIf(end.isBefore(now.plus(Duration.ofDays(1))))
                .begunAt(Instant.ofEpochSecond(certificate.warnSeconds()));
    }

    private static void addDifferences(Evidence evidence, List<Problem> all) {
        Map<String, List<NodeId>> builds = new TreeMap<>();
        Map<String, Map<String, List<NodeId>>> guards = new TreeMap<>();
        for (HealthReport report : evidence.reports()) {
            if (!report.host().build().isEmpty()) {
                builds.computeIfAbsent(report.host().build(), _ -> new ArrayList<>())
                        .add(report.id());
            }
            for (HostFacts.Guard guard : report.host().security()) {
                guards.computeIfAbsent(guard.setting(), _ -> new TreeMap<>())
                        .computeIfAbsent(guard.value(), _ -> new ArrayList<>())
                        .add(report.id());
            }
        }
        if (builds.size() > 1) {
            all.add(
                    Kind.BUILDS_DIFFER.warning(
                            "cluster",
                            "The nodes have different builds: " + sides(builds) + ".",
                            "Complete the rolling upgrade, if the upgraded nodes are ready."));
        }
        guards.forEach((setting, values) -> {
            if (values.size() > 1) {
                // Redis clients are redirected to every node
                all.add(
                        Kind.SECURITY_DIFFERS
                                .warning(
                                        setting,
                                        "The nodes differ in %s: %s."
                                                .formatted(setting, sides(values)),
                                        "Give all nodes the same security settings, and restart"
                                                + " those that you change.")
                                .criticalIf(setting.startsWith("redis.")));
            }
        });
    }

    private static void addSharedAddresses(Evidence evidence, List<Problem> all) {
        List<NodeInfo> running =
                evidence.metadata().topology().nodes().stream()
                        .filter(node ->
                                evidence.hasAnswered(node.id()) && !node.clientAddress().isEmpty())
                        .toList();
        Map<String, List<NodeInfo>> sharing =
                running.stream()
                        .collect(
                                Collectors.groupingBy(
                                        NodeProblems::clientSocket,
                                        TreeMap::new,
                                        Collectors.toList()));
        for (List<NodeInfo> same : sharing.values()) {
            boolean isLoadBalancer = same.size() == running.size() && same.size() > 2;
            if (same.size() > 1 && !isLoadBalancer) {
                List<NodeId> ids = same.stream().map(NodeInfo::id).toList();
                all.add(
                        Kind.NODE_DEGRADED.warning(
                                ids,
                                "%s announce the same Redis address %s, so clients are redirected to the wrong node."
                                        .formatted(
                                                Evidence.names(ids),
                                                same.getFirst().clientAddress()),
                                "Correct redis.announce, and restart the node that you change."));
            }
        }
    }

    /// Equal loopback addresses of different machines are different sockets.
    private static String clientSocket(NodeInfo node) {
        boolean isLocal =
                node.clientAddress()
                        .matches("(127\\.[0-9.]+|localhost|0\\.0\\.0\\.0|\\[[0:]*1?]):\\d+");
        return node.clientAddress()
                + (isLocal ? " " + node.linksAddress().replaceFirst(":\\d+$", "") : "");
    }

    private static String sides(Map<String, List<NodeId>> values) {
        return values.entrySet().stream()
                .map(one ->
                        one.getKey()
                                + " on "
                                + Evidence.names(one.getValue().stream().sorted().toList()))
                .collect(Collectors.joining("; "));
    }
}
