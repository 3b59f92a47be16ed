package dev.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.AdminRole;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.node.Quorate;
import dev.quorate.service.Services;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalTrustTest {
    @TempDir Path directory;

    private NodeAdmin admin(Quorate node) throws IOException {
        return NodeAdmin.start(
                node, directory, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private static int status(NodeAdmin admin, String method, String path, String header)
            throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(URI.create(admin.url() + path))
                                    .method(method, HttpRequest.BodyPublishers.noBody())
                                    .header(header, "1")
                                    .build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    @Test
    void aForwardedRequestIsNotLocal() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, Services.of());
                NodeAdmin admin = admin(node)) {
            assertThat(status(admin, "GET", "/v1/users", "X-Other")).isEqualTo(200);
            assertThat(status(admin, "HEAD", "/", "X-Other")).isEqualTo(200);
            assertThat(status(admin, "HEAD", "/metrics", "Via")).isEqualTo(200);
            for (String header :
                    List.of(
                            "Forwarded",
                            "x-forwarded-for",
                            "X-Forwarded-Proto",
                            "X-Real-IP",
                            "Via")) {
                assertThat(status(admin, "GET", "/v1/users", header)).as(header).isEqualTo(401);
                assertThat(status(admin, "POST", "/v1/groups/1/transfer", header)).isEqualTo(401);
            }
        }
    }

    @Test
    void aViewerSeesNoNamesOfLocks() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, Services.of());
                NodeAdmin admin = admin(node);
                AdminClient client = new AdminClient();
                var _ = node.coordination().announce("ada", "value")) {
            var own = new AdminClient.AdminEndpoint(admin.url(), AdminToken.read(directory));
            var details = new AdminRequests.UserDetails("amy", AdminRole.VIEWER, null);
            String token = client.call(own, AdminApi.USER_ADD, details).token();
            var request =
                    HttpRequest.newBuilder(URI.create(admin.url() + "/v1/locks"))
                            .header("Authorization", "Bearer " + token)
                            .build();

            assertThat(client.call(own, AdminApi.LOCKS).claims().getFirst().name())
                    .isEqualTo("ada");
            try (HttpClient http = HttpClient.newHttpClient()) {
                assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                        .contains("announced")
                        .doesNotContain("ada");
            }
        }
    }

    @Test
    void withoutLocalTrustOnlyProbesNeedNoToken() throws Exception {
        Quorate.startSingle(directory, Services.of()).close();
        try (Quorate node =
                        Quorate.builder(directory)
                                .machines(Services.of())
                                .setting("admin.trust-local", "false")
                                .start();
                NodeAdmin admin = admin(node);
                AdminClient client = new AdminClient()) {
            assertThat(status(admin, "GET", "/v1/users", "X-Other")).isEqualTo(401);
            assertThat(status(admin, "GET", "/health/live", "X-Other")).isEqualTo(200);
            assertThat(
                            client.call(
                                            new AdminClient.AdminEndpoint(
                                                    admin.url(), AdminToken.read(directory)),
                                            AdminApi.NODES)
                                    .nodes())
                    .hasSize(1);
        }
    }
}
