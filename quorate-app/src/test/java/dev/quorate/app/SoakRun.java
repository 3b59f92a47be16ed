package dev.quorate.app;

import static org.awaitility.Awaitility.await;

import dev.quorate.app.SoakFaults.Kind;
import dev.quorate.client.QuorateClient;
import dev.quorate.internal.types.ClusterVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// The whole product on five nodes, under overlapping faults and operations. Models check every
/// reply, then the final state, and that again in a promoted standby and in a restore of the
/// archive. The first failure ends the process; [SoakIT] starts it, and cleans up.
final class SoakRun {
    static final int NODES = 5;
    static final List<String> TAGS = List.of("{a}", "{b}", "{c}");
    static final String FROM = System.getProperty("soak.from", "");

    /// After this time, a call or a recovery counts as stuck.
    static final Duration LIMIT = Duration.ofMinutes(6);

    private static final Duration FAULTS = Duration.ofSeconds(Long.getLong("soak.seconds", 20));

    /// Between the steps of a client. It leaves CPU time to the nodes that start.
    private static final Duration PAUSE = Duration.ofMillis(400);

    interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final Random random;
    private final Path directory;
    private final SoakPayments payments;
    private final List<SoakNode> nodes = new ArrayList<>();
    private final List<SoakClient> redis = new ArrayList<>();
    private final List<SoakAccounts> accounts = new ArrayList<>();
    private final SoakCalls calls = new SoakCalls();
    private final SoakLock lock = new SoakLock(calls);
    private final SoakFeed feed = new SoakFeed(calls);
    private final SoakOrders orders;
    private final SoakAlarms alarms;
    private final SoakOperator operator;
    private final SoakPlacement placement;
    private final SoakNode standby;

    private SoakRun(Path directory, String network, SoakPayments payments) throws IOException {
        long seed = Long.getLong("test.seed", 1);
        print("seed " + seed + ", logs and soak.svg in " + directory);
        random = new Random(seed);
        this.directory = directory;
        this.payments = payments;
        for (int number = 1; number <= NODES; number++) {
            nodes.add(new SoakNode(number, directory, network));
        }
        orders = new SoakOrders(calls, payments, random.nextLong());
        alarms = new SoakAlarms(calls, payments, random.nextLong());
        operator = new SoakOperator(nodes, directory, random.nextLong());
        placement = new SoakPlacement(operator, FAULTS.dividedBy(6), random.nextLong());
        standby = new SoakNode(NODES + 1, directory, network);
        for (String tag : TAGS) {
            for (int port : List.of(SoakNode.PLAIN_PORT, SoakNode.CLUSTER_PORT)) {
                redis.add(
                        new SoakClient(
                                tag + port + ":",
                                addresses(nodes, port),
                                number -> nodes.get(number - 1).release != null,
                                random.nextLong()));
            }
        }
    }

    /// Takes a directory, and the name of the [MachineNetwork].
    static void main(String[] arguments) {
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        Path directory = Path.of(arguments[0]);
        runOrExit(() -> {
            try (LocalS3 _ = new LocalS3(directory.resolve("s3"), MachineNetwork.OPERATOR);
                    SoakPayments payments = new SoakPayments()) {
                new SoakRun(directory, arguments[1], payments).run();
            }
        });
        System.exit(0);
    }

    private void run() throws IOException, InterruptedException {
        if (!FROM.isEmpty()) {
            operator.foundWith(ReleasedProgram.build(FROM));
        }
        operator.startAll();
        restartUnderFullLoad();
        SoakOperator.awaitWhole(nodes.getFirst());
        placement.makeCompact();
        operator.startArchive();
        operator.startStandby(standby);
        SoakSamples samples =
                new SoakSamples(
                        nodes,
                        calls,
                        () -> redis.stream().mapToLong(SoakClient::acknowledged).sum(),
                        directory);
        try (QuorateClient client = connect(nodes, SoakNode.CLUSTER_PORT);
                QuorateClient other = connect(nodes, SoakNode.PLAIN_PORT)) {
            orders.supply(client);
            try (ScheduledExecutorService load = Executors.newScheduledThreadPool(20)) {
                startRedisClients(load, PAUSE.multipliedBy(3));
                startShopLoad(load, client, other);
                repeat(load, SoakSamples.PERIOD, samples::sample);
                repeat(load, Duration.ofMinutes(1), samples::sampleHeap);
                disturb();
                await("each operation")
                        .atMost(LIMIT)
                        .until(() ->
                                placement.hasReturned()
                                        && operator.backups.get() > 0
                                        && lock.grants.get() > 0);
            }
            redis.forEach(one -> print(one.describe()));
            print(
                    "%s, %s backups, %s grants of the lock; retries: %s"
                            .formatted(placement, operator.backups, lock.grants, calls.retries));
            orders.awaitAll(client);
            accounts.forEach(one -> feed.verify(client, one.histories));
            verify(nodes, client);
            alarms.scheduleDistant(client);
        }
        try (ScheduledExecutorService load = Executors.newScheduledThreadPool(10)) {
            startRedisClients(load, PAUSE);
            awaitWrites();
            operator.handOver(standby);
        }
        verifyCopy(List.of(standby));
        operator.restore();
        verifyCopy(nodes);
        samples.requireNoGrowth();
    }

    private void verifyCopy(List<SoakNode> cluster) {
        try (QuorateClient client = connect(cluster, SoakNode.CLUSTER_PORT)) {
            alarms.cancelDistant(client);
            verify(cluster, client);
        }
    }

    /// Kills nodes while the store's clients saturate them. Those of an earlier release return one
    /// by one with this build, and then with the shop.
    private void restartUnderFullLoad() throws IOException, InterruptedException {
        try (ScheduledExecutorService load = Executors.newScheduledThreadPool(10)) {
            startRedisClients(load, Duration.ofMillis(30));
            repeat(load, PAUSE, placement::move);
            repeat(load, Duration.ofSeconds(4), operator::backUp);
            for (SoakNode node : FROM.isEmpty() ? List.of(operator.anyNode()) : nodes) {
                SoakNode any = operator.anyNode();
                restart(any, any.release);
                restart(node, null);
                print(node + " runs this build");
            }
            operator.anyNode()
                    .awaitOutput("uses version " + ClusterVersion.LATEST, "upgrade", "status");
            for (SoakNode node : nodes) {
                if (!node.hasShop) {
                    node.hasShop = true;
                    restart(node, null);
                }
            }
        }
    }

    private void restart(SoakNode node, @Nullable ReleasedProgram release)
            throws IOException, InterruptedException {
        awaitWrites();
        node.end("KILL");
        if (random.nextBoolean()) {
            awaitWrites();
        }
        node.release = release;
        node.launch();
        node.awaitReady();
    }

    private void awaitWrites() {
        List<Long> before = redis.stream().map(SoakClient::acknowledged).toList();
        await("writes of all clients")
                .atMost(LIMIT)
                .until(() ->
                        IntStream.range(0, redis.size())
                                .allMatch(i -> redis.get(i).acknowledged() > before.get(i) + 100));
    }

    private void startRedisClients(ScheduledExecutorService load, Duration pause) {
        for (int i = 0; i < redis.size(); i++) {
            SoakClient client = redis.get(i);
            SoakClient partner = redis.get(i ^ 1);
            repeat(load, pause, () -> client.step(partner));
        }
    }

    private void startShopLoad(
            ScheduledExecutorService load, QuorateClient client, QuorateClient other) {
        for (QuorateClient one : List.of(client, other)) {
            SoakAccounts free = newAccounts();
            SoakAccounts guarded = newAccounts();
            repeat(load, PAUSE, () -> free.step(one));
            repeat(load, PAUSE, () -> lock.tryWith(one, () -> guarded.step(one)));
        }
        repeat(load, PAUSE, () -> orders.step(client));
        repeat(load, PAUSE, () -> feed.step(other));
        repeat(load, PAUSE.multipliedBy(5), () -> alarms.step(other));
        repeat(load, Duration.ofSeconds(5), placement::step);
        repeat(load, FAULTS.dividedBy(6).plusSeconds(10), operator::backUp);
    }

    private SoakAccounts newAccounts() {
        accounts.add(new SoakAccounts("c" + accounts.size() + "-", calls, random.nextLong()));
        return accounts.getLast();
    }

    /// Only one of the two sequences wipes nodes, and only the other one sets clocks.
    private void disturb() throws InterruptedException {
        try (ScheduledExecutorService threads = Executors.newScheduledThreadPool(2)) {
            for (SoakFaults faults :
                    List.of(
                            new SoakFaults(
                                    nodes.subList(0, 2),
                                    EnumSet.complementOf(
                                            EnumSet.of(Kind.WRONG_CLOCK, Kind.PAYMENT_OUTAGE)),
                                    payments,
                                    random.nextLong()),
                            new SoakFaults(
                                    nodes.subList(2, NODES),
                                    EnumSet.complementOf(EnumSet.of(Kind.WIPE)),
                                    payments,
                                    random.nextLong()))) {
                repeat(
                        threads,
                        PAUSE,
                        () -> {
                            awaitWrites();
                            faults.next();
                        });
            }
            threads.awaitTermination(FAULTS.toSeconds(), TimeUnit.SECONDS);
        }
        awaitWrites();
    }

    private void verify(List<SoakNode> cluster, QuorateClient client) {
        cluster.getLast().awaitOutput("All outboxes are empty", "outbox");
        alarms.verify(client);
        orders.verify(client);
        accounts.forEach(one -> one.verify(client));
        try (Jedis jedis =
                new Jedis(
                        HostAndPort.from(cluster.getFirst().at(SoakNode.PLAIN_PORT)),
                        DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())) {
            redis.forEach(one -> one.verify(jedis));
        }
        SoakOperator.compareReplicas(cluster);
    }

    private static QuorateClient connect(List<SoakNode> cluster, int port) {
        return QuorateClient.builder(addresses(cluster, port).toArray(String[]::new)).connect();
    }

    private static List<String> addresses(List<SoakNode> cluster, int port) {
        return cluster.stream().map(node -> node.at(port)).toList();
    }

    private static void repeat(ScheduledExecutorService threads, Duration pause, Step step) {
        var _ =
                threads.scheduleWithFixedDelay(
                        () -> runOrExit(step), 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void runOrExit(Step step) {
        try {
            step.run();
        } catch (IOException | InterruptedException | RuntimeException | Error failure) {
            print("the soak has failed");
            Thread.currentThread()
                    .getUncaughtExceptionHandler()
                    .uncaughtException(Thread.currentThread(), failure);
            Runtime.getRuntime().halt(1);
        }
    }

    static void print(String line) {
        System.err.printf("%tT %s%n", System.currentTimeMillis(), line);
    }
}
