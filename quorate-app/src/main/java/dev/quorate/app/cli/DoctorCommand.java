package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.doctor.DiagnosisTables;
import dev.quorate.app.doctor.OfflineDoctor;
import dev.quorate.app.doctor.OfflineDoctor.PlannedPeer;
import dev.quorate.internal.admin.doctor.Diagnosis;
import dev.quorate.internal.admin.doctor.DoctorRules;
import dev.quorate.internal.admin.doctor.Examination;
import dev.quorate.internal.admin.doctor.Examiner;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.node.address.Addresses;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.directory.FoundingTicket;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `quorate doctor`: checks the machines and the network of a cluster (ADR 55).
@Command(
        name = "doctor",
        description = {
            "Checks the machines and the network of a cluster: the ports for links and snapshots"
                + " between all nodes, path MTU, round trips, clocks, fsync latency, free space,"
                + " and the limits of open files and socket buffers. Each finding has a remedy.",
            "For a running cluster, one node is enough. Before the first start, run it on all"
                + " machines at the same time, with --dir of the prepared node or with --listen and"
                + " --peers.",
            "Exit code 0 if there is no finding, 3 if there are findings.",
        })
public final class DoctorCommand implements Callable<Integer> {
    private static final int FINDINGS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Mixin private AdminOptions options = new AdminOptions();

    @Option(
            names = "--offline",
            description =
                    "The node in --dir is stopped: answer on its ports in its place. Implied before"
                            + " its first start, and by --listen, --peers and --set.")
    private boolean offline;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description =
                    "Address of the links on this machine, if it has no prepared node. The disk of"
                            + " --dir is measured, or that of the current directory.")
    private @Nullable String listen;

    @Option(
            names = "--peers",
            paramLabel = "HOST:PORT",
            split = ",",
            description =
                    "Addresses of the links on the other machines; the list may contain this one.")
    private List<String> peers = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "Setting that the node will have, such as links.transport=tcp; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "60s",
            description =
                    "How long to wait for the runs on the other machines (default:"
                            + " ${DEFAULT-VALUE}).")
    private Duration wait = Duration.ZERO;

    @Option(names = "--json", description = "The same as --output json.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        if (json) {
            options.useJson();
        }
        Diagnosis diagnosis = isOffline() ? ofMachines() : ofCluster();
        options.print(diagnosis, DiagnosisTables.of(diagnosis));
        return diagnosis.findings().isEmpty() ? 0 : FINDINGS;
    }

    private boolean isOffline() {
        Path directory = options.directory();
        NodeDirectory node = directory == null ? null : new NodeDirectory(directory);
        return offline
                || listen != null
                || !peers.isEmpty()
                || !settings.isEmpty()
                || (node != null && Files.exists(node.ticket()) && !Files.exists(node.catalog()));
    }

    /// Asks each node at its own address if that is given, and otherwise through another node.
    private Diagnosis ofCluster() {
        Map<Long, AdminEndpoint> nodes = new TreeMap<>();
        List<String> errors = new ArrayList<>();
        List<Map.Entry<AdminEndpoint, NodeReport>> reports =
                options.all(
                        (client, node) -> Map.entry(node, client.call(node, AdminApi.STATUS)),
                        errors,
                        TIMEOUT);
        errors.forEach(error -> say("Warning: " + error));
        reports.forEach(report -> nodes.put(report.getValue().nodeId(), report.getKey()));
        for (Map.Entry<AdminEndpoint, NodeReport> report : reports) {
            report.getValue().nodes().stream()
                    .filter(node -> !node.state().equals("decommissioned"))
                    .forEach(node -> nodes.putIfAbsent(node.id(), report.getKey().to(node.id())));
        }
        SortedMap<String, String> missing = new ConcurrentSkipListMap<>();
        try (AdminClient client = new AdminClient(TIMEOUT)) {
            List<Examination> all =
                    Examiner.inParallel(
                                    List.copyOf(nodes.entrySet()),
                                    node -> {
                                        try {
                                            return Optional.of(
                                                    client.call(node.getValue(), AdminApi.DOCTOR));
                                        } catch (IOException failure) {
                                            missing.put(
                                                    new NodeId(node.getKey()).toString(),
                                                    String.valueOf(failure.getMessage()));
                                            return Optional.<Examination>empty();
                                        }
                                    })
                            .stream()
                            .flatMap(Optional::stream)
                            .toList();
            if (all.isEmpty()) {
                throw new CommandFailure(
                        String.join("; ", missing.values().stream().distinct().toList()));
            }
            return DoctorRules.of(all, missing);
        }
    }

    private Diagnosis ofMachines() throws IOException {
        Path directory = Objects.requireNonNullElse(options.directory(), Path.of("."));
        if (!Files.isDirectory(directory)) {
            throw new CommandFailure(
                    directory
                            + " is not a directory: create it on the disk that the node will use.");
        }
        Map<String, String> overrides = new LinkedHashMap<>(settings);
        if (listen != null) {
            overrides.put(SettingKey.LINKS_LISTEN.key(), listen);
        }
        if ("tcp".equals(settings.get(SettingKey.LINKS_TRANSPORT.key()))) {
            // a node needs this setting with TCP, and the checks do not use it
            overrides.putIfAbsent(SettingKey.ENROL_LISTEN.key(), "127.0.0.1:1");
        }
        QuorateConfig config = QuorateConfig.load(directory, System.getenv(), overrides);
        NodeDirectory node = new NodeDirectory(directory);
        OfflineDoctor doctor;
        if (peers.isEmpty() && Files.exists(node.catalog())) {
            MembershipFile catalog = MembershipFile.load(node.catalog());
            doctor = ofNode(config, catalog.self(), catalog.peers());
        } else if (peers.isEmpty() && Files.exists(node.ticket())) {
            FoundingTicket ticket = FoundingTicket.load(node.ticket());
            doctor = ofNode(config, ticket.self(), ticket.peers());
        } else {
            doctor = ofAddresses(config);
        }
        return doctor.run(wait, this::say);
    }

    private static OfflineDoctor ofNode(QuorateConfig config, NodeId self, List<KnownPeer> known) {
        return new OfflineDoctor(
                config,
                self.toString(),
                known.stream()
                        .filter(peer -> !peer.id().equals(self))
                        .map(peer -> planned(peer.id().toString(), peer.linksAddress()))
                        .toList());
    }

    private OfflineDoctor ofAddresses(QuorateConfig config) {
        String own = config.links().announced();
        if (own.isEmpty() || peers.isEmpty()) {
            throw new CommandFailure(
                    "Give --dir of a node that `quorate init` has prepared, or both --listen and"
                            + " --peers.");
        }
        if (!Addresses.canBeCalled(own)) {
            throw new CommandFailure(
                    "Other machines cannot connect to "
                            + own
                            + ": give an address of this machine and a fixed port, or --set"
                            + " links.announce=HOST:PORT.");
        }
        return new OfflineDoctor(
                config,
                own,
                peers.stream()
                        .distinct()
                        .filter(peer -> !peer.equals(own))
                        .map(peer -> planned(peer, peer))
                        .toList());
    }

    private static PlannedPeer planned(String name, String address) {
        if (!Addresses.canBeCalled(address)) {
            throw new CommandFailure(
                    "\""
                            + address
                            + "\" is not an address of a peer's links: give host:port in --peers.");
        }
        return new PlannedPeer(name, address);
    }

    private void say(String sentence) {
        options.errors().println(sentence);
        options.errors().flush();
    }
}
