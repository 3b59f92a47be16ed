package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.node.snapshot.BulkTransfer;
import dev.quorate.internal.node.snapshot.SnapshotTransfer;
import dev.quorate.internal.transport.HostNames;
import dev.quorate.node.Founders.Founder;
import dev.quorate.node.Founders.Plan;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// Three nodes, or more, in one process over real links and real files, with [DurableRegisters].
public final class Trio implements AutoCloseable {
    static final int GROUPS = 3;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Pattern LISTEN = Pattern.compile("(?s)(\\[links].*?listen = \")[^\"]*");

    private static final Pattern LINKS = Pattern.compile("\\[links]");

    private final Path directory;
    private final int size;
    private final LocalTransfers transfers = new LocalTransfers();
    private final Map<Integer, Quorate> nodes = new ConcurrentSkipListMap<>();
    private boolean overTheNetwork;
    private HostNames names = HostNames.SYSTEM;
    private Function<Path, StateMachineFactory> machines =
            data -> group -> new DurableRegisters(data.resolve(group.toString()));

    /// Founds the cluster; nothing is started yet.
    Trio(Path directory, Map<String, String> settings) throws IOException {
        this(directory, freeAddresses(3), i -> settings);
    }

    /// Founds a cluster with another number of nodes.
    static Trio ofSize(int size, Path directory, Map<String, String> settings) throws IOException {
        return new Trio(directory, freeAddresses(size), i -> settings);
    }

    /// Founds a cluster with nodes that are called at these addresses.
    Trio(Path directory, List<String> addresses, IntFunction<Map<String, String>> settings)
            throws IOException {
        this.directory = directory;
        size = addresses.size();
        List<Founder> founders = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            Path own = directory.resolve("n" + i);
            founders.add(new Founder(own, addresses.get(i - 1), "", "", settings.apply(i)));
        }
        Founders.prepare(
                new Plan(founders, GROUPS, Math.min(3, addresses.size()), directory.resolve("ca")));
    }

    /// From their next start on, nodes ask here for the addresses of hosts.
    void ask(HostNames known) {
        names = known;
    }

    /// From their next start on, nodes host these state machines.
    Trio hosting(StateMachineFactory others) {
        machines = _ -> others;
        return this;
    }

    /// From now on snapshots travel as they do in production.
    void sendSnapshotsOverTheNetwork() {
        overTheNetwork = true;
    }

    /// From its next start on, a node listens elsewhere. Nobody else is told.
    void listen(int i, String address) throws IOException {
        listen(directory.resolve("n" + i), address);
    }

    private static void listen(Path own, String address) throws IOException {
        replace(own, LISTEN, found -> found.group(1) + address);
    }

    /// From its next start on, a node looks here, too, for those that are not where they were.
    void seeds(int i, String addresses) throws IOException {
        replace(
                directory.resolve("n" + i),
                LINKS,
                found -> found.group() + "\nseeds = \"" + addresses + "\"");
    }

    private static void replace(Path own, Pattern what, Function<MatchResult, String> by)
            throws IOException {
        Path settings = own.resolve(QuorateConfig.FILE);
        Files.writeString(settings, what.matcher(Files.readString(settings)).replaceFirst(by));
    }

    /// An address that nobody has.
    static String freeAddress() throws IOException {
        return "127.0.0.1:" + Ports.free();
    }

    private static List<String> freeAddresses(int count) throws IOException {
        return Ports.free(count).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    void startAll() {
        for (int i = 1; i <= size; i++) {
            begin(i);
        }
        nodes.values().forEach(Trio::awaitReady);
    }

    /// Starts a node and waits until it is ready.
    void start(int i) {
        begin(i);
        awaitReady(node(i));
    }

    /// Starts a node and does not wait: one that lost data may not become ready.
    void begin(int i) {
        SnapshotTransfer transfer =
                overTheNetwork ? new BulkTransfer() : transfers.of(new NodeId(i));
        nodes.put(i, begin(directory.resolve("n" + i), transfer));
    }

    private Quorate begin(Path own, SnapshotTransfer transfer) {
        return Quorate.start(
                QuorateConfig.load(own, Map.of(), Map.of()),
                machines.apply(own.resolve("data")),
                transfer,
                names);
    }

    /// Starts a copy of a node's directory at an address of its own. The caller closes it.
    Quorate beginCopy(Path copy) throws IOException {
        listen(copy, freeAddress());
        return begin(copy, new BulkTransfer());
    }

    void awaitReady(int i) {
        awaitReady(node(i));
    }

    private static void awaitReady(Quorate node) {
        assertThat(node.awaitReady(LIMIT)).as(() -> node.status().toString()).isTrue();
    }

    void stop(int i) {
        node(i).close();
        nodes.remove(i);
    }

    Quorate node(int i) {
        Quorate node = nodes.get(i);
        if (node == null) {
            throw new IllegalStateException("node " + i + " is down");
        }
        return node;
    }

    /// The journal of a node.
    Path journal(int i) {
        return directory.resolve("n" + i).resolve("journal");
    }

    /// The files of a node's state machines.
    Path data(int i) {
        return directory.resolve("n" + i).resolve("data");
    }

    /// What a node keeps of group 0's state.
    Path metadata(int i) {
        return directory.resolve("n" + i).resolve("metadata");
    }

    LocalTransfers transfers() {
        return transfers;
    }

    /// The node that leads a group, as another one sees it.
    int leaderOf(GroupId group, int seenBy) {
        NodeId leader =
                patiently()
                        .until(
                                () -> {
                                    ClusterView.Group seen = node(seenBy).view().group(group);
                                    return seen == null ? null : seen.leader();
                                },
                                seen -> seen != null && nodes.containsKey((int) seen.value()));
        return (int) leader.value();
    }

    /// A node that follows in a group.
    int followerOf(GroupId group) {
        return leaderOf(group, nodes.keySet().iterator().next()) == 1 ? 2 : 1;
    }

    void write(int i, GroupId group, String command) {
        Bytes bytes = Bytes.utf8(command);
        // unknown is a lawful answer while leaders change; the write is safe to repeat
        patiently()
                .until(
                        () ->
                                node(i).group(group)
                                        .submit(bytes, Duration.ofSeconds(5), Reach.FORWARD)
                                        .join(),
                        outcome -> outcome instanceof Outcome.Applied);
    }

    String read(int i, GroupId group, String key) {
        return ask(i, group, key, ReadLevel.LINEARIZABLE, Reach.FORWARD).result().toUtf8();
    }

    /// Asks until there is an answer.
    Outcome.Applied ask(int i, GroupId group, String key, ReadLevel level, Reach reach) {
        return (Outcome.Applied)
                patiently()
                        .until(
                                () ->
                                        node(i).group(group)
                                                .ask(
                                                        Bytes.utf8(key),
                                                        level,
                                                        Duration.ofSeconds(5),
                                                        reach)
                                                .join(),
                                outcome -> outcome instanceof Outcome.Applied);
    }

    /// Where the log of a group's replica begins; 0 while its node does not say.
    long firstIndex(int i, GroupId group) {
        return status(i, group, NodeStatus.Group::firstIndex);
    }

    /// Waits until a replica has written and applied all that is committed now.
    void awaitWritten(int i, GroupId group) {
        long committed = status(leaderOf(group, i), group, NodeStatus.Group::commitIndex);
        patiently()
                .until(
                        () -> status(i, group, NodeStatus.Group::appliedIndex),
                        applied -> applied >= committed);
    }

    private long status(int i, GroupId group, ToLongFunction<NodeStatus.Group> field) {
        return node(i).status().groups().stream()
                .filter(one -> one.id().equals(group))
                .mapToLong(field)
                .findFirst()
                .orElse(0);
    }

    public static ConditionFactory patiently() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(LIMIT);
    }

    @Override
    public void close() {
        nodes.values().forEach(Quorate::close);
    }
}
