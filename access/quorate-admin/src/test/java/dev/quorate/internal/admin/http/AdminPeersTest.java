package dev.quorate.internal.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.admin.http.AdminPeers.Forwarded;
import dev.quorate.internal.admin.http.InMemoryHttp.HttpCall;
import dev.quorate.node.Quorate;
import dev.quorate.service.Services;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminPeersTest {
    @TempDir private Path directory;

    @Test
    void aChangeThatIsDeliveredTwiceRunsOnce() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        HttpCall change = new HttpCall("POST", "/echo?node=1", false, "größer\r\n\r\n");
        try (Quorate node = Quorate.startSingle(directory, Services.of());
                AdminPeers peers = new AdminPeers(node)) {
            peers.serve(rules ->
                    rules.route(
                            "POST",
                            "/echo",
                            (request, response) ->
                                    response.send(runs.incrementAndGet() + request.body())));

            assertThat(peers.start(new Forwarded(7, change)).get().body())
                    .isEqualTo("1" + change.body());
            assertThat(peers.start(new Forwarded(7, change)).get().body()).startsWith("1");
            assertThat(peers.start(new Forwarded(8, change)).get().body()).startsWith("2");
            assertThat(peers.start(new Forwarded(9, HttpCall.get("/none"))).get().status())
                    .isEqualTo(404);
        }
    }
}
