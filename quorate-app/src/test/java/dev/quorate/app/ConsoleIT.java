package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.admin.events.ClusterEvent;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests.BackupTarget;
import dev.quorate.internal.admin.http.AdminRequests.MoveRange;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.EventsService;
import dev.quorate.internal.admin.http.LocksService;
import dev.quorate.internal.admin.http.QueriesService;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.admin.http.StandbyService;
import dev.quorate.internal.admin.http.TransactionsDocument;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.ClusterPipeline;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;

/// The console of a real cluster in a browser. Images of the pages are in `target/screenshots`.
@Tag("full")
class ConsoleIT {
    private static final Path IMAGES = Path.of("target", "screenshots");
    private static final int WIDE = 1280;
    private static final int NARROW = 390;
    private static final int STEPS = 2;
    private static final String MARKUP = "<img src=x onerror=document.title=1>";

    @TempDir private Path directory;
    private Browser browser;

    @Test
    void consoleShowsTheClusterOnWideAndNarrowScreens() throws Exception {
        assumeTrue(Browser.isInstalled(), "Chromium is not installed");
        try (DevProcess dev = Clusters.start(directory.resolve("cluster"), "--groups", "4");
                Browser started = Browser.start(directory.resolve("profile"));
                AdminClient client = new AdminClient()) {
            browser = started;
            ReadyFile ready = dev.ready();
            AdminEndpoint first = endpoint(ready.nodes().getFirst());
            client.call(first, AdminApi.GROUP_TAKE.at(3), new MoveRange(17, 17));
            use(
                    ready,
                    () ->
                            client.call(first, AdminApi.HISTORY).cluster().stream()
                                            .filter(step -> step.writes() > 0)
                                            .count()
                                    >= STEPS);

            browser.show(WIDE, 900, "light");
            browser.open(first.url() + "/");
            verifyOverview();
            verifyNodeAndGroup(ready);
            client.call(
                    first.to(2),
                    AdminApi.BACKUP_TAKE,
                    new BackupTarget(directory.resolve("backups").toString()));
            visit("backups", "#jobs", "n2backupdone");
            verifyLayout("backups");
            verifyActivity();
            assertThat(browser.log()).isEmpty();
            verifySlowLog(ready);
            verifyDeadNode(ready);
            verifyEvents();
            assertThat(browser.log()).allMatch(line -> line.contains("Failed to load resource"));
        }
    }

    /// The cluster has more groups than the subject of a problem names.
    @Test
    void anOutageIsShownWhereverThePageIsScrolled() throws Exception {
        assumeTrue(Browser.isInstalled(), "Chromium is not installed");
        try (DevProcess dev = Clusters.start(directory.resolve("cluster"), "--groups", "12");
                Browser started = Browser.start(directory.resolve("profile"));
                AdminClient client = new AdminClient()) {
            browser = started;
            List<ReadyFile.Node> nodes = dev.ready().nodes();
            client.call(endpoint(nodes.getFirst()), AdminApi.NODE_DRAIN.at(3));
            browser.show(WIDE, 900, "light");
            browser.open(nodes.getFirst().admin() + "/");
            awaitText("#nodes", "up, drained");
            awaitText("#groups h2", "Groups: 13");
            browser.run("document.querySelector('#events td a').focus()");
            String focused = browser.run("return document.activeElement.hash").asString();

            Clusters.kill(nodes.get(2).pid());
            awaitText("#events", "only 2 of 3 replicas run");
            assertThat(browser.run("return document.activeElement.hash ?? ''").asString())
                    .isIn(focused, "");
            visit("groups/1", "#problems", "only 2 of 3 replicas run");
            visit("groups/12", "h2.page", "Group 12");
            assertThat(text("#problems")).contains("only 2 of 3 replicas run");

            Clusters.kill(nodes.get(1).pid());
            awaitText("#problems", "quorate recover");
            awaitText("#failure", "Unconfirmed");
            visit("activity", "#waiters", "Not known");
            assertThat(text("#commits")).contains("Not known");
            visit("", "#events", "problem changed");
            assertThat(text("#events")).doesNotContain("Ended: In g0");
            browser.run("document.querySelector('[data-target=groups]').click()");

            Clusters.kill(nodes.getFirst().pid());
            awaitText("#failure", "s old. The node does not answer. Try the console of n2, n3.");
            assertThat(browser.run("return scrollY").asInt()).isPositive();
            assertThat(browser.run("return failure.getBoundingClientRect().top").asInt()).isZero();
            assertThat(count("main.stale")).isOne();
            browser.screenshot(IMAGES.resolve("outage.png"));
        }
    }

    record Add() implements Write<Long> {}

    @Test
    void theEmptyGroupsOfACompactClusterAreOneLine() throws Exception {
        assumeTrue(Browser.isInstalled(), "Chromium is not installed");
        Path data = directory.resolve("node");
        Entity<Long> counter =
                Entity.of("counter", 0L).onWrite(Add.class, (one, _) -> one.set(one.get() + 1));
        try (Quorate node = Quorate.startSingle(data, Entities.of(counter));
                NodeAdmin admin = adminOf(node);
                Browser started = Browser.start(directory.resolve("profile"))) {
            browser = started;
            browser.show(WIDE, 900, "light");
            browser.open(admin.url() + "/");
            awaitText(
                    "#groups",
                    "compact: %d further groups stay empty"
                            .formatted(node.view().groups().size() - 2));
            assertThat(count("#groups tbody tr")).isEqualTo(2);
            assertThat(count("#map .leaderless")).isZero();
            verifyLayout("compact");
            assertThat(browser.log()).isEmpty();
        }
    }

    record Notify() {}

    @Test
    void anApplicationAndItsStandbyShowTheirProblems() throws Exception {
        assumeTrue(Browser.isInstalled(), "Chromium is not installed");
        Entity<Long> counter =
                Entity.of("counter", 0L)
                        .onWrite(
                                Add.class,
                                (one, _) -> {
                                    one.start(new Notify());
                                    return one.set(one.get() + 1);
                                });
        Tasks failing =
                Tasks.of()
                        .on(
                                Notify.class,
                                (_, _) -> {
                                    throw new IllegalStateException(MARKUP);
                                });
        Path data = directory.resolve("node");
        try (Quorate node = Quorate.startSingle(data, Entities.of(counter))) {
            node.register(failing);
            node.entity(counter, MARKUP).once("first").withDeadline(Clusters.READY).ask(new Add());
        }

        Entities next =
                Entities.of(
                        counter.backfill(
                                "double",
                                _ -> {
                                    LockSupport.parkNanos(5_000_000);
                                    throw new IllegalStateException("not yet");
                                }));
        try (Quorate node =
                        Quorate.builder(data)
                                .machines(next)
                                .setting("redis.slowlog-threshold", "1ms")
                                .start();
                NodeAdmin admin = adminOf(node);
                Browser started = Browser.start(directory.resolve("profile"))) {
            node.register(failing);
            browser = started;
            browser.show(WIDE, 900, "light");
            browser.open(admin.url() + "/");
            verifyApplication(data);
            verifyStandby(new AdminEndpoint(admin.url(), AdminToken.read(data)), next);
        }
    }

    private static NodeAdmin adminOf(Quorate node) throws IOException {
        return NodeAdmin.start(
                node,
                node.config().directory(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private void verifyApplication(Path data) throws IOException {
        visit("entities", "#entities", "counter (idempotency keys)1");
        awaitText("#outbox-failures", "counter ‹hidden›Notify");
        assertThat(text("#outbox-failures")).as("what a viewer sees").doesNotContain(MARKUP);
        assertThat(text("#outbox")).contains("counter", "Notify");
        awaitText("#backfills", "doublefailing");
        verifyLayout("entities");
        visit("", "#problems", "backfill");

        visit("slowlog", "#login", "needs the role operator");
        enterToken(data);
        awaitText("#handlers", "handler counter backfill" + MARKUP);
        verifyLayout("handlers");
    }

    private static AdminEndpoint endpoint(ReadyFile.Node node) throws IOException {
        return new AdminEndpoint(node.admin(), AdminToken.read(Path.of(node.dir())));
    }

    /// Writes and reads on all nodes until a condition holds.
    private static void use(ReadyFile ready, Callable<Boolean> isEnough) {
        try (RedisClusterClient jedis = Clusters.jedis(ready)) {
            await("the history has the load")
                    .atMost(Clusters.READY)
                    .until(() -> {
                        try (ClusterPipeline requests = jedis.pipelined()) {
                            for (int i = 0; i < 500; i++) {
                                requests.set("key:" + i, "value");
                                requests.get("key:" + i / 2);
                            }
                        }
                        return isEnough.call();
                    });
        }
    }

    private void verifyOverview() throws IOException {
        awaitText("#decisions", "g2 → g317 1 of 1");
        awaitText("#state", "healthy");
        assertThat(text("#figures")).contains("3 / 3", "5 / 5");
        assertThat(count("#throughput path.first[d*=L]"))
                .as("history from before the page")
                .isOne();
        assertThat(count("#map a")).isEqualTo(1024);
        assertThat(count("#map .leaderless")).isZero();
        assertThat(count("#nodes tbody tr")).isEqualTo(3);
        assertThat(count("#groups tbody tr")).isEqualTo(5);
        await().atMost(Clusters.READY)
                .untilAsserted(() -> {
                    assertThat(text("#figures"))
                            .containsPattern("Data, one copy, up to 1 min old[0-9]");
                    assertThat(text("#nodes tbody tr"))
                            .as("disk, CPU, memory, uptime, version")
                            .containsPattern(
                                    "iB of .*iB[0-9.]+ of [0-9.,]+ .iB of .*iB[0-9]+"
                                            + " (s|min)[0-9a-z]");
                });
        assertThat(count("#events tbody tr")).isBetween(1, 10);
        verifyLayout("cluster");
    }

    private void verifyNodeAndGroup(ReadyFile ready) throws IOException {
        browser.run("document.querySelectorAll('#map a')[17].click()");
        awaitText("h2.page", "Group 3");
        assertThat(text("#details")).contains("257: 2, 6, 10, 14, 17-18, 22");
        assertThat(text("#replicas")).contains("leader", "follower");
        assertThat(count("#replicas .good")).isEqualTo(3);
        browser.run(
                "const list = document.querySelector('#colouring'); list.value = 'load';"
                        + " list.dispatchEvent(new Event('change', {bubbles: true}))");
        awaitText("#legend", "idle");
        verifyLayout("group");
        browser.run("localStorage.clear()");

        visit("nodes/2", "#details", ready.nodes().get(1).redis());
        assertThat(text("#links")).contains("n1up", "n3up");
        verifyLayout("node");
        visit("nodes/9", "main", "no such node");
        visit("groups/abc", "main", "no such group");
        assertThat(text("main")).doesNotContain("NaN");
    }

    /// A transaction is too short to be seen reliably, so the page also gets a document with one.
    private void verifyActivity() throws IOException {
        visit("entities", "#entities", "stores no entities");
        verifyLocks();
        visit("activity", "#queries", "No query is running");
        browser.run(
                """
                const real = window.fetch;
                const documents = {
                  'v1/transactions': %s,
                  'v1/queries': %s};
                window.fetch = async (path, options) =>
                  documents[path] ? Response.json(documents[path]) : real(path, options);
                dispatchEvent(new Event('hashchange'));
                """
                        .formatted(
                                ReportJson.write(
                                        new TransactionsDocument(
                                                1,
                                                1,
                                                1,
                                                List.of(
                                                        new TransactionsDocument.LockHolder(
                                                                1,
                                                                "0123456789abcdef",
                                                                2,
                                                                3L,
                                                                "in doubt",
                                                                4200,
                                                                "17, 99")),
                                                List.of(
                                                        new TransactionsDocument.LockWaiter(
                                                                1, "write", null, 900, "17")),
                                                List.of(
                                                        new TransactionsDocument.UnfinishedCommit(
                                                                3,
                                                                "fedcba9876543210",
                                                                80,
                                                                List.of(2L))),
                                                List.of(4L),
                                                List.of())),
                                ReportJson.write(
                                        new QueriesService.QueriesDocument(
                                                List.of(
                                                        new QueriesService.ListedQuery(
                                                                "00000000000000a1",
                                                                2,
                                                                MARKUP,
                                                                1500,
                                                                1024,
                                                                "")),
                                                List.of()))));
        awaitText("#queries", MARKUP);
        assertThat(text("#holders")).contains("in doubt4,200 msg1g3n217, 99", "Without g4");
        assertThat(text("#waiters")).contains("write–900 msg117");
        assertThat(text("#commits")).contains("80 msg3g2");
        verifyLayout("activity");
    }

    /// The page of backups with the document of a standby.
    private void verifyStandby(AdminEndpoint source, Entities program) throws IOException {
        String archive = directory.resolve("archive").toString();
        Path data = directory.resolve("standby");
        try (Quorate node = Quorate.startSingle(data, program);
                NodeAdmin admin = adminOf(node);
                AdminClient client = new AdminClient()) {
            client.call(source, AdminApi.ARCHIVE_START, new BackupTarget(archive));
            AdminEndpoint standby = new AdminEndpoint(admin.url(), AdminToken.read(data));
            await().atMost(Clusters.READY)
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptions()
                    .until(() -> {
                        // it fails until the archive has its first backup
                        if (client.call(standby, AdminApi.STANDBY).role().equals("standby")) {
                            return true;
                        }
                        client.call(
                                standby,
                                AdminApi.STANDBY_FOLLOW,
                                new StandbyService.FollowRequest(archive, null, null));
                        return false;
                    });

            browser.open(admin.url() + "/");
            visit("backups", "#standby", "standby, following");
            assertThat(text("#standby")).contains(archive, "Lag", "n1");
            verifyLayout("standby");
        }
    }

    /// Users choose the names and values, so the page also gets a document with markup.
    private void verifyLocks() throws IOException {
        visit("locks", "#timed", "No timed lock is held");
        var claim =
                new LocksService.ListedClaim("lock", MARKUP, "holds", 7, "shop#17", MARKUP, 9_000);
        var lost = new LocksService.ListedClaim("lock", "a   b", "holds", 6, "n2", "", 0);
        var timed = new LocksService.ListedTimedLock(MARKUP, 8, "shop", "h", 9_000);
        browser.run(
                """
                const real = window.fetch;
                window.fetch = async (path, options) =>
                    path === 'v1/locks' ? Response.json(%s) : real(path, options);
                dispatchEvent(new Event('hashchange'));
                """
                        .formatted(
                                ReportJson.write(
                                        new LocksService.LocksDocument(
                                                1, 2, 1, List.of(claim, lost), List.of(timed)))));
        awaitText("#claims", MARKUP + "holds7shop#179 s" + MARKUP);
        awaitText("#timed", MARKUP + "8shop");
        assertThat(browser.run("return claims.innerText").asString())
                .containsPattern("a   b\\s+expired");
        verifyLayout("locks");
    }

    private void verifySlowLog(ReadyFile ready) throws IOException {
        try (Jedis jedis =
                new Jedis(
                        HostAndPort.from(ready.nodes().get(1).redis()),
                        DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())) {
            jedis.configSet("slowlog-log-slower-than", "0");
            jedis.echo(MARKUP);
        }
        visit("slowlog", "#login", "needs the role operator");
        verifyLayout("login");
        browser.run(
                "document.querySelector('input').value = '€';"
                        + " document.querySelector('button').click()");
        awaitText("#login", "The token is not valid");
        enterToken(Path.of(ready.nodes().getFirst().dir()));
        awaitText("#commands", "ECHO " + MARKUP);
        verifyLayout("slowlog");
    }

    private void enterToken(Path node) throws IOException {
        browser.run(
                "document.querySelector('input').value = '%s'; document.querySelector('button').click()"
                        .formatted(Files.readString(node.resolve("admin.token")).strip()));
    }

    private void verifyDeadNode(ReadyFile ready) throws IOException {
        Clusters.kill(ready.nodes().getLast().pid());
        visit("", "#nodes", "n3down");
        awaitText("#problems", "n3");
        assertThat(text("#state")).contains("problem");
        assertThat(text("#groups")).contains("2 of 3 up").doesNotContain("healthy");
        assertThat(text("#throughput")).contains("Without n3");
        verifyLayout("dead-cluster");
        visit("nodes/3", "#links", "not reachable");
        verifyLayout("dead-node");
    }

    /// A problem may quote an application's exception, so the page also gets one with markup.
    private void verifyEvents() throws IOException {
        visit("events", "#events", "Node 3 is down");
        awaitText("#events", "problem began");
        assertThat(text("#events"))
                .contains("Node 1 started", "became the leader of", "Without n3");
        verifyLayout("events");
        browser.run(
                """
                const real = window.fetch;
                window.fetch = async (path, options) =>
                  path.startsWith('v1/events') ? Response.json(%s) : real(path, options);
                """
                        .formatted(
                                ReportJson.write(
                                        new EventsService.EventsDocument(
                                                List.of(
                                                        new ClusterEvent(
                                                                Instant.EPOCH.toString(),
                                                                MARKUP,
                                                                MARKUP,
                                                                "`" + MARKUP + "` " + MARKUP,
                                                                List.of(1L))),
                                                List.of()))));
        awaitText("#events", MARKUP + " " + MARKUP);
        verifyLayout("events-markup");
    }

    private void verifyLayout(String page) throws IOException {
        assertThat(count("img")).as("elements made of users' text").isZero();
        verifyWidth(page, NARROW, "dark");
        verifyWidth(page, WIDE, "light");
    }

    private void verifyWidth(String page, int width, String scheme) throws IOException {
        browser.show(width, 900, scheme);
        browser.screenshot(IMAGES.resolve(page + "-" + width + ".png"));
        assertThat(browser.run("return document.documentElement.scrollWidth").asInt())
                .as("width of the page %s", page)
                .isEqualTo(width);
    }

    private void visit(String page, String selector, String expected) throws IOException {
        browser.run("location.hash = '#/" + page + "'");
        awaitText(selector, expected);
    }

    private void awaitText(String selector, String expected) {
        await().atMost(Clusters.READY)
                .untilAsserted(() ->
                        assertThat(text(selector))
                                .as("%s; %s", selector, text("#failure"))
                                .contains(expected));
    }

    private String text(String selector) throws IOException {
        return browser.run("return document.querySelector('" + selector + "')?.textContent ?? ''")
                .asString();
    }

    private int count(String selector) throws IOException {
        return browser.run("return document.querySelectorAll('" + selector + "').length").asInt();
    }
}
