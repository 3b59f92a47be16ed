package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// Network namespaces for the machines `10.0.0.1` to `10.0.0.6`, each behind a firewall, and for
/// the operator's machine, which has the bridge between them. None has a route to the host or
/// beyond, and the host's network is not changed. Needs root, iproute2 and nftables.
final class MachineNetwork implements AutoCloseable {
    private static final int MACHINES = 6;
    static final String OPERATOR = "10.0.0.254";

    private final String name = "quorate-" + UUID.randomUUID();
    private final List<String> namespaces = new ArrayList<>();

    /// A port that the firewalls open.
    ///
    /// @param protocol `tcp` or `udp`
    record OpenPort(int port, String protocol, boolean isForNodesOnly) {}

    /// Creates the namespaces. Their firewalls drop all other packets, except replies.
    void create(List<OpenPort> ports) throws IOException {
        String hub = add(OPERATOR);
        run("ip -n " + hub + " link add hub type bridge");
        up(hub, "hub", OPERATOR);
        for (int i = 1; i <= MACHINES; i++) {
            String machine = add("10.0.0." + i);
            run(
                    "ip -n %s link add port%d type veth peer name eth0 netns %s"
                            .formatted(hub, i, machine));
            run("ip -n %s link set port%d master hub up".formatted(hub, i));
            up(machine, "eth0", "10.0.0." + i);
            run("ip netns exec " + machine + " nft -f -", firewall(ports));
        }
    }

    /// The start of the namespaces' names; a hyphen and the machine's address follow.
    String name() {
        return name;
    }

    /// The namespace of the operator's machine.
    String operator() {
        return name + "-" + OPERATOR;
    }

    private String add(String address) throws IOException {
        String namespace = name + "-" + address;
        run("ip netns add " + namespace);
        namespaces.add(namespace);
        return namespace;
    }

    private static void up(String namespace, String device, String address) throws IOException {
        run(
                "ip -n " + namespace + " -batch -",
                "link set lo up\naddress add %s/24 dev %s\nlink set %s up\n"
                        .formatted(address, device, device));
    }

    private static String firewall(List<OpenPort> ports) {
        StringBuilder rules =
                new StringBuilder(
                        """
                        add table inet firewall
                        add chain inet firewall input { type filter hook input priority 0; policy drop; }
                        add rule inet firewall input iif lo accept
                        add rule inet firewall input ct state established,related accept
                        """);
        for (OpenPort open : ports) {
            rules.append(
                    "add rule inet firewall input %s %s dport %d counter accept\n"
                            .formatted(
                                    open.isForNodesOnly() ? "ip saddr != " + OPERATOR : "",
                                    open.protocol(),
                                    open.port()));
        }
        return rules.toString();
    }

    static String run(String command) throws IOException {
        return run(command, "");
    }

    private static String run(String command, String input) throws IOException {
        return run(List.of(command.split(" +")), input);
    }

    /// Runs a command, which must succeed.
    static String run(List<String> command, String input) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as("%s: %s", command, printed).isZero();
        return printed;
    }

    /// Kills the processes in the namespaces, the operator's first, and removes the namespaces.
    @Override
    public void close() throws IOException {
        List<ProcessHandle> killed = new ArrayList<>();
        for (String namespace : namespaces) {
            for (String pid : run("ip netns pids " + namespace).lines().toList()) {
                ProcessHandle.of(Long.parseLong(pid))
                        .filter(ProcessHandle::destroyForcibly)
                        .ifPresent(killed::add);
            }
            run("ip netns delete " + namespace);
        }
        killed.forEach(process -> process.onExit().orTimeout(60, TimeUnit.SECONDS).join());
    }
}
