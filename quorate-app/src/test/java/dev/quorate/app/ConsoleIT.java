package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.admin.http.AdminApi;
import dev.quorate.admin.http.AdminClient;
import dev.quorate.admin.http.AdminRequests.MoveRange;
import dev.quorate.admin.http.AdminToken;
import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.ClusterPipeline;
import redis.clients.jedis.JedisCluster;

/// The console of a real cluster in a browser. Images of the page are in `target/screenshots`.
@Tag("full")
class ConsoleIT {
    private static final Path IMAGES = Path.of("target", "screenshots");
    private static final int WIDE = 1280;
    private static final int NARROW = 390;
    private static final int SAMPLES = Integer.getInteger("console.samples", 8);

    @TempDir private Path directory;

    @Test
    void consoleShowsTheClusterOnWideAndNarrowScreens() throws Exception {
        assumeTrue(Browser.isInstalled(), "Chromium is not installed");
        try (DevProcess dev = Clusters.start(directory.resolve("cluster"), "--groups", "8");
                Browser browser = Browser.start(directory.resolve("profile"))) {
            browser.show(WIDE, 900, "light");
            browser.open(dev.ready().nodes().getFirst().admin() + "/");
            use(dev.ready(), browser);

            assertThat(text(browser, "#state")).isEqualTo("ready");
            assertThat(text(browser, "#figures")).contains("3 / 3", "9 / 9");
            assertThat(count(browser, "#map i")).isEqualTo(1024);
            assertThat(count(browser, "#map i.leaderless")).isZero();
            assertThat(count(browser, "#nodes tbody tr")).isEqualTo(3);
            assertThat(count(browser, "#groups tbody tr")).isEqualTo(9);
            browser.run("document.querySelectorAll('#map i')[17].click()");
            assertThat(text(browser, "#chosen"))
                    .startsWith("vShard 17: slots 272 to 287, group 2, leader node ");
            assertThat(count(browser, "#map i.same")).isEqualTo(128);
            browser.run("document.querySelectorAll('#map i')[17].click()");

            verifyThatMovesAreShown(dev.ready().nodes().getFirst(), browser);
            verifyLayout(browser, WIDE, "light");
            verifyLayout(browser, WIDE, "dark");
            verifyLayout(browser, NARROW, "light");
            verifyLayout(browser, NARROW, "dark");
            verifyThatTextStaysText(browser);

            // when a node dies
            Clusters.kill(dev.ready().nodes().getLast().pid());

            // then the page gives the reason of the degradation
            await("the console reports the dead node")
                    .atMost(Clusters.READY)
                    .until(() -> text(browser, "#problems").contains("Node 3: dead, link down"));
            browser.show(WIDE, 900, "light");
            browser.screenshot(IMAGES.resolve("dead-node.png"));
            assertThat(browser.log()).isEmpty();
        }
    }

    /// Writes and reads until the page has enough samples for its charts.
    private static void use(ReadyFile ready, Browser browser) throws IOException {
        try (JedisCluster jedis = Clusters.jedis(ready)) {
            while (browser.run("return samples.length").asInt() < SAMPLES) {
                try (ClusterPipeline requests = jedis.pipelined()) {
                    for (int i = 0; i < 500; i++) {
                        requests.set("key:" + i, "value");
                        requests.get("key:" + i / 2);
                    }
                }
            }
        }
    }

    private static void verifyThatMovesAreShown(ReadyFile.Node node, Browser browser)
            throws IOException {
        try (AdminClient client = new AdminClient()) {
            client.call(
                    new AdminClient.AdminEndpoint(
                            node.admin(), AdminToken.read(Path.of(node.dir()))),
                    AdminApi.GROUP_TAKE.at(3),
                    new MoveRange(17, 17));
        }
        await("the console shows the move with its progress")
                .atMost(Clusters.READY)
                .until(() -> text(browser, "#decisions").contains("1 of 1 vShards"));
        assertThat(text(browser, "#decisions")).contains("2 → 3");
        browser.run(
                "const list = document.querySelector('#colouring'); list.value = 'load';"
                        + " list.dispatchEvent(new Event('change'))");
        assertThat(text(browser, "#legend")).containsAnyOf("requests/s", "load unknown here");
        browser.screenshot(IMAGES.resolve("load.png"));
        browser.run(
                "const list = document.querySelector('#colouring'); list.value = 'leader';"
                        + " list.dispatchEvent(new Event('change'))");
    }

    private static void verifyLayout(Browser browser, int width, String scheme) throws IOException {
        browser.show(width, 900, scheme);
        browser.screenshot(IMAGES.resolve("console-" + width + "-" + scheme + ".png"));
        assertThat(browser.run("return document.documentElement.scrollWidth").asInt())
                .as("width of the page")
                .isEqualTo(width);
        String dark = "return matchMedia('(prefers-color-scheme: dark)').matches";
        assertThat(browser.run(dark).asBoolean()).isEqualTo(scheme.equals("dark"));
    }

    /// In one script, because the page replaces these texts every second.
    private static void verifyThatTextStaysText(Browser browser) throws IOException {
        String script =
                """
                const text = '<img src=x onerror=document.title=1>';
                showHealth({ready: true, lifecycle: text}, [text]);
                table('links', [[text, row => row]], [text]);
                return ['#problems', '#links td'].every(place =>
                    document.querySelector(place).textContent === text)
                    && document.querySelectorAll('img').length === 0;
                """;
        assertThat(browser.run(script).asBoolean()).isTrue();
    }

    private static String text(Browser browser, String selector) throws IOException {
        return browser.run("return document.querySelector('" + selector + "').textContent")
                .asText();
    }

    private static int count(Browser browser, String selector) throws IOException {
        return browser.run("return document.querySelectorAll('" + selector + "').length").asInt();
    }
}
