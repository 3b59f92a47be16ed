package dev.quorate.examples;

import static dev.quorate.examples.EntityOperationsIT.command;
import static dev.quorate.examples.LedgerDisasterIT.quorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.RetryPolicy;
import dev.quorate.entity.Tasks;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import dev.quorate.types.Bytes;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Messages and tasks that fail or hang on real nodes, with the commands of operators.
@Tag("full")
class OutboxOperationsIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    record Send(String to, String text) implements Write<Long> {}

    record Text(String text) implements Write<Long> {}

    record Start(String text) implements Write<String> {}

    record Count() implements Read<Long> {}

    record Job(String text) {}

    record Other(String text) {}

    @TempDir Path directory;

    private volatile boolean isBroken = true;
    private final Set<String> jobs = ConcurrentHashMap.newKeySet();
    private final Entity<Long> box =
            Entity.of("box", 0L)
                    .onWrite(
                            Send.class,
                            (own, send) -> {
                                own.send("box", send.to(), new Text(send.text()));
                                return 0L;
                            })
                    .onWrite(
                            Text.class,
                            (own, text) -> {
                                misbehave(text.text());
                                if (text.text().equals("echo") && isBroken) {
                                    own.send(
                                            "box",
                                            own.key().equals("ping") ? "pong" : "ping",
                                            text);
                                }
                                return own.set(own.get() + 1);
                            })
                    .onWrite(
                            Start.class,
                            (own, start) ->
                                    own.start(
                                            start.text().equals("other")
                                                    ? new Other("")
                                                    : new Job(start.text())))
                    .onRead(Count.class, (own, _) -> own.get());
    private final Tasks tasks =
            Tasks.of()
                    .on(
                            Job.class,
                            1,
                            Duration.ofSeconds(1),
                            (_, job) -> {
                                if (job.text().equals("swallow") && jobs.add("swallowed")) {
                                    while (!Thread.interrupted()) {
                                        LockSupport.park();
                                    }
                                    return null;
                                }
                                misbehave(job.text());
                                jobs.add(job.text());
                                return new Text("done");
                            });

    private void misbehave(String text) {
        while (isBroken && text.equals("hang")) {
            LockSupport.parkNanos(1_000_000);
            var _ = Thread.interrupted();
        }
        if (isBroken && text.equals("throw")) {
            throw new IllegalStateException("a bug");
        }
    }

    @AfterEach
    void endLoops() {
        isBroken = false;
    }

    private TestCluster start(String name) {
        TestCluster cluster = TestCluster.start(directory.resolve(name), Entities.of(box));
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).register(tasks);
            cluster.node(node).register(Tasks.of().on(Other.class, (_, _) -> new Text("done")));
        }
        return cluster;
    }

    private void awaitCount(Quorate node, String key, long count) {
        await().atMost(LIMIT).until(() -> node.entity(box, key).ask(new Count()) == count);
    }

    private static void awaitProblem(Quorate node, String text) {
        await().atMost(LIMIT)
                .until(() -> node.internal().health().problems().toString().contains(text));
    }

    @Test
    void whatFailsOrHangsBlocksOnlyItselfAndCanBeRetriedOrDropped() throws Exception {
        try (TestCluster cluster = start("nodes");
                NodeAdmin admin = EntityOperationsIT.admin(cluster.node(1))) {
            Quorate node = cluster.node(1);
            node.entity(box, "ada").ask(new Send("thrower", "throw"));
            node.entity(box, "ada").ask(new Send("thrower", "behind"));
            node.entity(box, "ada").ask(new Send("sleeper", "hang"));
            node.entity(box, "ping").ask(new Send("pong", "echo"));
            node.entity(box, "eve").ask(new Start("hang"));
            awaitProblem(node, "the oldest is Text from key ‹ada›");
            awaitProblem(node, "a bug");
            await().atMost(LIMIT)
                    .untilAsserted(() ->
                            assertThat(command(0, node, admin, "outbox", "--failing"))
                                    .containsPattern(
                                            "to.box#sleeper: Text .* waits for an operator")
                                    .contains(
                                            "to.box#thrower: Text and 1 more",
                                            "earlier attempts ignore their interrupts"));

            node.entity(box, "ada").ask(new Send("bob", "hello"));
            node.entity(box, "bob").ask(new Start("other"));
            awaitCount(node, "bob", 2);
            // on the node of the hung task, with its class
            node.entity(box, "{eve}2").ask(new Start("swallow"));
            awaitCount(node, "{eve}2", 1);
            awaitProblem(node, "the task Job of entity box, key ‹eve›");
            try (InputStream metrics = URI.create(admin.url() + "/metrics").toURL().openStream()) {
                assertThat(Bytes.wrap(metrics.readAllBytes()).toUtf8())
                        .contains(
                                "quorate_outbox_items{type=\"box\",kind=\"task.Job\"} 1",
                                "quorate_outbox_failing_items{type=\"box\"}");
            }

            command(0, node, admin, "outbox", "box", "ada", "--drop", "to.box#thrower");
            awaitCount(node, "thrower", 1);
            command(1, node, admin, "outbox", "box", "ada", "--drop", "to.box#thrower");
            isBroken = false;
            await().atMost(LIMIT)
                    .until(() ->
                            !command(0, node, admin, "outbox", "--retry-all").isEmpty()
                                    && command(0, node, admin, "outbox")
                                            .contains("All outboxes are empty"));
            awaitCount(node, "sleeper", 1);
            awaitCount(node, "eve", 1);
            await().atMost(LIMIT)
                    .until(() ->
                            !node.internal().health().problems().toString().contains("OUTBOX"));
        }
    }

    @Test
    void afterARestoreTasksWaitAndTransactionsKeepTheirKeys() throws Exception {
        Path backups = directory.resolve("backups");
        Function<Quorate, Long> transaction =
                node ->
                        node.transactionClient()
                                .transactOnce(
                                        "once",
                                        List.of("joe"),
                                        Long.class,
                                        all -> all.ask(box, "joe", new Text("")));
        try (TestCluster cluster = start("old");
                NodeAdmin admin = EntityOperationsIT.admin(cluster.node(1))) {
            cluster.node(1).entity(box, "ada").ask(new Start("throw"));
            assertThat(transaction.apply(cluster.node(1))).isEqualTo(1);
            command(0, cluster.node(1), admin, "backup", backups);
        }
        isBroken = false;
        try (TestCluster cluster = start("new");
                NodeAdmin admin = EntityOperationsIT.admin(cluster.node(1))) {
            Quorate node = cluster.node(1);
            assertThat(command(0, node, admin, "restore", backups))
                    .contains("Tasks wait after a restore");
            assertThat(transaction.apply(node)).isEqualTo(1);
            awaitProblem(node, "Tasks wait for an operator");
            node.entity(box, "ada").ask(new Send("bob", "hello"));
            awaitCount(node, "bob", 1);
            assertThat(jobs).isEmpty();
            assertThat(command(0, node, admin, "outbox", "--resume")).contains("Tasks run again");
            awaitCount(node, "ada", 1);
        }
    }

    @Test
    void afterARecoveryTasksWait() throws Exception {
        Path survivor;
        try (TestCluster cluster = TestCluster.start(directory, Shop.ENTITIES)) {
            survivor = cluster.directory(1);
            cluster.node(1)
                    .entity(Shop.STOCK, "apple")
                    .withDeadline(LIMIT)
                    .ask(new Shop.Supply(1, 5, ""));
        }

        quorate(
                0,
                "recover",
                "--dir",
                survivor,
                "--machines",
                Shop.class.getName() + "#ENTITIES",
                "--class-path",
                Path.of(Shop.class.getProtectionDomain().getCodeSource().getLocation().toURI()),
                "--apply",
                "--revoke-users",
                "none",
                "--lost",
                "2,3");

        try (PaymentServer payments = new PaymentServer(0);
                Quorate node = Quorate.startSingle(survivor, Shop.ENTITIES);
                NodeAdmin admin = EntityOperationsIT.admin(node)) {
            node.register(
                    Shop.tasks(PaymentServer.client(payments.port()))
                            .and(Shop.webhooks((_, _) -> {})));
            EntityRef order = node.entity(Shop.ORDER, "o1").withDeadline(LIMIT);
            order.ask(new Shop.Place("apple", "visa", LIMIT));
            awaitProblem(node, "Tasks wait for an operator");
            assertThat(payments.cards).isEmpty();

            command(0, node, admin, "outbox", "--resume");
            assertThat(order.ask(new Shop.AwaitEnd()).stage()).isEqualTo(Shop.Stage.PAID);
        }
    }

    record Flood(int count) implements Write<Long> {}

    record Post(String text) implements Write<String> {}

    record Mail(String text) {}

    record Unhandled() implements Write<Long> {}

    @Test
    void operatorsPauseAClassAndChangeManyItemsButNeverRepeatACompletedTask() throws Exception {
        Entity<Long> type =
                box.onWrite(
                                Flood.class,
                                (own, flood) -> {
                                    IntStream.range(0, flood.count())
                                            .forEach(_ -> own.start(new Mail("flood")));
                                    return 0L;
                                })
                        .onWrite(Post.class, (own, post) -> own.start(new Mail(post.text())));
        Queue<String> mails = new ConcurrentLinkedQueue<>();
        try (Quorate node = Quorate.startSingle(directory, Entities.of(type));
                NodeAdmin admin = EntityOperationsIT.admin(node)) {
            node.register(
                    Tasks.of()
                            .on(
                                    Mail.class,
                                    (_, mail) -> {
                                        misbehave(mail.text());
                                        mails.add(mail.text());
                                        if (mail.text().equals("refuse") && isBroken) {
                                            throw new Refusal("no such address");
                                        }
                                        return mail.text().equals("unstorable")
                                                ? new Unhandled()
                                                : null;
                                    })
                            .withRetry(
                                    Mail.class,
                                    RetryPolicy.backoff(Duration.ofHours(1), Duration.ofHours(1))));
            for (String text : List.of("throw", "refuse", "unstorable")) {
                node.entity(type, text).ask(new Post(text));
            }
            await().atMost(LIMIT)
                    .until(() ->
                            command(0, node, admin, "outbox", "--failing").lines().count() == 3);
            isBroken = false;
            assertThat(command(0, node, admin, "outbox", "--retry-all", "--error", "another cause"))
                    .contains("now: 0.");
            assertThat(command(0, node, admin, "outbox", "--retry-all"))
                    .contains("now: 1.", "Skipped: 2.");
            assertThat(
                            command(
                                    0,
                                    node,
                                    admin,
                                    "outbox",
                                    "--retry-all",
                                    "--aside",
                                    "--error",
                                    "NO SUCH"))
                    .contains("now: 1.");
            await().atMost(LIMIT)
                    .untilAsserted(() ->
                            assertThat(mails)
                                    .containsExactlyInAnyOrder(
                                            "throw", "refuse", "refuse", "unstorable"));
            command(1, node, admin, "outbox", "--drop-all");
            assertThat(
                            command(
                                    0,
                                    node,
                                    admin,
                                    "outbox",
                                    "--drop-all",
                                    "--error",
                                    "cannot be stored"))
                    .contains("items: 1.");

            assertThat(command(1, node, admin, "outbox", "--pause", "Mial"))
                    .contains("no class of tasks Mial");
            command(0, node, admin, "outbox", "--pause", "Mail");
            node.entity(type, "flood")
                    .withDeadline(LIMIT)
                    .ask(new Flood(EntityLimits.OUTBOX_ITEMS));
            node.entity(type, "other").ask(new Post("after the pause"));
            awaitProblem(node, "quorate outbox --resume Mail");
            awaitProblem(
                    node, "are full or almost full, at least 1, among them that of key ‹flood›");
            assertThat(
                            command(
                                    0,
                                    node,
                                    admin,
                                    "outbox",
                                    "box",
                                    "flood",
                                    "--class",
                                    "Mail",
                                    "--drop-all"))
                    .contains("items: 10000.");
            assertThat(mails).hasSize(4);
            command(0, node, admin, "outbox", "--resume", "Mail");
            await().atMost(LIMIT)
                    .until(() ->
                            mails.size() == 5
                                    && !node.internal()
                                            .health()
                                            .problems()
                                            .toString()
                                            .matches(".*(OUTBOX|TASKS).*"));
        }
    }

    /// A node with the usual shutdown hook, whose task calls `System.exit`.
    static final class Exiting {
        static final Entity<Long> TYPE =
                Entity.of("box", 0L)
                        .onWrite(Post.class, (own, post) -> own.start(new Mail(post.text())));

        private Exiting() {}

        public static void main(String[] args) {
            Quorate node = Quorate.startSingle(Path.of(args[0]), Entities.of(TYPE));
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            node.register(
                    Tasks.of()
                            .on(
                                    Mail.class,
                                    (_, _) -> {
                                        Runtime.getRuntime().exit(3);
                                        return null;
                                    }));
            node.entity(TYPE, "ada").withDeadline(LIMIT).ask(new Post(""));
            node.ended().join();
        }
    }

    @Test
    void aTaskThatCallsExitIsParked() throws Exception {
        Path home = directory.resolve("node");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Exiting.class.getName(),
                                home.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
        try {
            await().atMost(LIMIT).until(() -> !process.isAlive());
            assertThat(process.exitValue())
                    .as(Files.readString(directory.resolve("log")))
                    .isEqualTo(3);
        } finally {
            process.destroyForcibly();
        }
        try (Quorate node = Quorate.startSingle(home, Entities.of(Exiting.TYPE))) {
            awaitProblem(node, "has called System.exit");
        }
    }
}
