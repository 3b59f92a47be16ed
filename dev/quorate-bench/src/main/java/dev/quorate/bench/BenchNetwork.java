package dev.quorate.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.app.cluster.CommandFailure;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A network of Linux namespaces: one host for each member, behind a router on which the load runs.
///
/// ```
/// 10.77.1.2 ─ veth ─┐
/// 10.77.2.2 ─ veth ─┼─ router: this process ─ DelayLine, for packets from host to host
/// 10.77.3.2 ─ veth ─┘
/// ```
///
/// The namespaces have no names and no route to the outside. The kernel removes each with its last
/// process, and ends these processes with the benchmark, also after `kill -9`.
///
/// @param mtuBytes of every link, and of the router's loopback interface
/// @param roundTrip added between two hosts
record BenchNetwork(int mtuBytes, Duration roundTrip) {
    /// The namespace of the process that has started this one with [#relaunch].
    private static final String OUTSIDE = "quorate.bench.outside";

    private static final String DELAY_DEVICE = "delay";

    /// What a node uses unless its address is one of loopback.
    private static final String UDP_PAYLOAD_BYTES = "1200";

    /// The kernel keeps a host's namespace while its process runs, which ends with its input.
    private static final List<Process> HOLDERS = new ArrayList<>();

    /// Whether this process has a namespace of its own, which [#create] may change.
    static boolean isInside() throws IOException {
        String outside = System.getProperty(OUTSIDE);
        return outside != null && !outside.equals(namespace());
    }

    private static String namespace() throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
    }

    /// The command line that runs a main class of this JVM's class path in a new namespace.
    ///
    /// @throws CommandFailure if programs or rights are missing
    static List<String> relaunch(Class<?> main, List<String> arguments) throws IOException {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new CommandFailure("--mtu and --delay need the network namespaces of Linux.");
        }
        List.of(Program.IP, Program.UNSHARE, Program.NSENTER, Program.SETPRIV)
                .forEach(Program::require);
        List<String> command = new ArrayList<>(unshare());
        command.addAll(List.of("setpriv", "--pdeathsig", "TERM", "env", "NO_PROXY=*"));
        if (System.getenv("QUORATE_LINKS_UDP_PAYLOAD") == null) {
            // for embedded members, which share a process and so talk over loopback
            command.add("QUORATE_LINKS_UDP_PAYLOAD=" + UDP_PAYLOAD_BYTES);
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.add("-D" + OUTSIDE + "=" + namespace());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        return command;
    }

    /// Other users than root get their rights from a user namespace.
    private static List<String> unshare() throws IOException {
        String refusal = "";
        for (String text : List.of("unshare --net", "unshare --net --user --map-root-user")) {
            refusal = failureOf(List.of((text + " ip link set lo up").split(" ", -1)), "");
            if (refusal.isEmpty()) {
                return List.of(text.split(" ", -1));
            }
        }
        throw new CommandFailure(
                ("--mtu and --delay need the right to create network namespaces (%s). Run as root,"
                                + " in a container with SYS_ADMIN and NET_ADMIN, or allow user"
                                + " namespaces.")
                        .formatted(refusal));
    }

    /// Creates the hosts, once in a process that [#isInside].
    List<BenchHost> create() throws IOException {
        configure(List.of(), "link set lo mtu %d up".formatted(mtuBytes));
        Path settings = Path.of("/proc/sys/net/ipv4");
        try {
            Files.writeString(settings.resolve("ip_forward"), "1");
            // delayed packets arrive on another device than that of their source
            Files.writeString(settings.resolve("conf/all/rp_filter"), "0");
            Files.writeString(settings.resolve("conf/default/rp_filter"), "0");
        } catch (IOException e) {
            throw new CommandFailure(
                    "The benchmark cannot route in its network namespace (%s). In a container, /proc/sys must be writable."
                            .formatted(e.getMessage()),
                    e);
        }
        if (roundTrip.isPositive()) {
            DelayLine.start(DELAY_DEVICE, mtuBytes, roundTrip.dividedBy(2));
            configure(
                    List.of(),
                    "link set %s mtu %d txqueuelen 20000 up".formatted(DELAY_DEVICE, mtuBytes),
                    "route add default dev %s table 100".formatted(DELAY_DEVICE));
        }
        List<BenchHost> hosts = new ArrayList<>();
        for (int number = 1; number <= BenchHost.MEMBERS; number++) {
            hosts.add(host(number));
        }
        return hosts;
    }

    /// In place of [#create]: delays all packets between the nodes of one process.
    void delayLoopback() throws IOException {
        DelayLine.start(DELAY_DEVICE, mtuBytes, roundTrip.dividedBy(2));
        Path settings = Path.of("/proc/sys/net/ipv4/conf");
        for (String device : List.of("all", DELAY_DEVICE)) {
            Files.writeString(settings.resolve(device + "/rp_filter"), "0");
            Files.writeString(settings.resolve(device + "/accept_local"), "1");
            Files.writeString(settings.resolve(device + "/route_localnet"), "1");
        }
        // own packets take the delay line before the kernel finds that they are local
        configure(
                List.of(),
                "link set lo up",
                "link set %s mtu %d txqueuelen 20000 up".formatted(DELAY_DEVICE, mtuBytes),
                "route add default dev %s src 127.0.0.1 table 100".formatted(DELAY_DEVICE),
                "rule add pref 10 iif lo lookup 100",
                "rule add pref 20 lookup local",
                "rule del pref 0");
    }

    /// Removes the delay, if there is one, until the result is closed.
    static Closeable withoutDelay() {
        return DelayLine.bypass();
    }

    private BenchHost host(int number) throws IOException {
        Process holder =
                new ProcessBuilder("unshare", "--net", "cat").redirectErrorStream(true).start();
        HOLDERS.add(holder);
        // its echo shows that the namespace exists
        holder.getOutputStream().write('\n');
        holder.getOutputStream().flush();
        String echo = holder.inputReader(UTF_8).readLine();
        if (!"".equals(echo)) {
            throw new CommandFailure("The namespace of a host was not created: " + echo);
        }
        String subnet = "10.77." + number;
        String device = "host" + number;
        BenchHost host =
                new BenchHost(
                        subnet + ".2",
                        List.of(
                                "nsenter",
                                "--net=/proc/" + holder.pid() + "/ns/net",
                                "setpriv",
                                "--pdeathsig",
                                "KILL"));
        configure(
                List.of(),
                "link add %s mtu %d type veth peer name eth0 mtu %d netns %d"
                        .formatted(device, mtuBytes, mtuBytes, holder.pid()),
                "address add %s.1/24 dev %s".formatted(subnet, device),
                "link set %s up".formatted(device));
        if (roundTrip.isPositive()) {
            // an earlier rule of the kernel delivers what is addressed to the router: the replies
            configure(List.of(), "rule add iif %s lookup 100".formatted(device));
        }
        configure(
                host.launcher(),
                "link set lo up",
                "address add %s/24 dev eth0".formatted(host.address()),
                "link set eth0 up",
                "route add default via %s.1".formatted(subnet));
        return host;
    }

    private static void configure(List<String> launcher, String... lines) throws IOException {
        String failure =
                failureOf(
                        Stream.concat(launcher.stream(), Stream.of("ip", "-batch", "-")).toList(),
                        String.join("\n", lines) + "\n");
        if (!failure.isEmpty()) {
            throw new CommandFailure(
                    "The benchmark's network was not created: ip %s: %s. The kernel needs veth and policy routing."
                            .formatted(List.of(lines), failure));
        }
    }

    /// Runs a command; returns what it has printed if it fails, otherwise nothing.
    private static String failureOf(List<String> command, String input) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        int status = process.onExit().join().exitValue();
        return status == 0 ? "" : printed.isEmpty() ? "exit status " + status : printed;
    }

    /// For the conditions of a result.
    String description() {
        return "network namespaces with an MTU of %d, and %d ms added to a round trip between nodes"
                .formatted(mtuBytes, roundTrip.toMillis());
    }
}
