package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.AdminRole;
import dev.quorate.internal.admin.http.AdminRoute;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lets an application fail in each way, and reads every route that a viewer may read.
class ViewerSecrecyTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String TYPE = "order line";

    /// Is in each key and each error text.
    private static final String SECRET = "s3cr3t";

    private static final String KEY = "ada›\"" + SECRET;

    record Begin() implements Write<Void> {}

    record Fail() implements Write<Void> {}

    record Hook() {}

    @TempDir private Path directory;
    @AutoClose private final HttpClient http = HttpClient.newHttpClient();

    private final Entity<Long> line =
            Entity.of(TYPE, 0L)
                    .onWrite(
                            Begin.class,
                            (own, _) -> {
                                own.start(new Hook());
                                own.send(TYPE, "target-" + SECRET, new Fail());
                                own.wakeAt(own.time());
                                return null;
                            })
                    .onWrite(Fail.class, (_, _) -> fail())
                    .onTimer(_ -> fail());

    private static Void fail() {
        throw failure();
    }

    private static IllegalStateException failure() {
        return new IllegalStateException("POST /in?token=" + SECRET);
    }

    @Test
    void onlyOperatorsSeeKeysAndErrorTexts() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, Entities.of(line));
                NodeAdmin admin = admin(node);
                var _ = node.coordination().announce("name-" + SECRET, "value-" + SECRET)) {
            node.register(
                    Tasks.of()
                            .on(
                                    Hook.class,
                                    (_, _) -> {
                                        throw failure();
                                    }));
            node.entity(line, KEY).ask(new Begin());
            String viewer = addUser(admin, AdminRole.VIEWER);
            String operator = addUser(admin, AdminRole.OPERATOR);
            await().atMost(LIMIT)
                    .untilAsserted(() ->
                            assertThat(get(admin, "/v1/events", operator).body())
                                    .contains(
                                            "outbox-failing",
                                            "timers-failing",
                                            "application-failed"));

            for (String path : pathsOfViewers()) {
                for (String token : List.of(viewer, "", "wrong")) {
                    assertThat(get(admin, path, token).body()).as(path).doesNotContain(SECRET);
                }
            }
            assertThat(get(admin, "/v1/locks?name=guess", viewer).statusCode()).isEqualTo(403);
            assertThat(get(admin, "/v1/problems", viewer).body())
                    .contains("entity order line fail, at least", "from key ‹hidden›")
                    .contains("`quorate outbox 'order line' --failing`")
                    .contains("`quorate entity 'order line' KEY --delete`");
            for (String path : List.of("/v1/outbox", "/v1/problems", "/v1/events", "/v1/locks")) {
                for (String token :
                        List.of(
                                operator,
                                Files.readString(directory.resolve("admin.token")).strip())) {
                    assertThat(get(admin, path, token).body()).contains(SECRET).doesNotContain("‹");
                }
            }
        }
    }

    private NodeAdmin admin(Quorate node) throws IOException {
        return NodeAdmin.start(
                node, directory, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private String addUser(NodeAdmin admin, AdminRole role) throws IOException {
        try (AdminClient client = new AdminClient()) {
            return client.call(
                            new AdminEndpoint(admin.url(), AdminToken.read(directory)),
                            AdminApi.USER_ADD,
                            new AdminRequests.UserDetails(role.text(), role, null))
                    .token();
        }
    }

    private static List<String> pathsOfViewers() throws IllegalAccessException {
        List<String> paths = new ArrayList<>();
        for (Field field : AdminApi.class.getFields()) {
            if (field.get(null) instanceof AdminRoute<?, ?> route
                    && route.role() == AdminRole.VIEWER) {
                paths.add(route.path());
            }
        }
        return paths;
    }

    private HttpResponse<String> get(NodeAdmin admin, String path, String token) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(admin.url() + path));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
