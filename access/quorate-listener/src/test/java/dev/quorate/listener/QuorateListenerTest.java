package dev.quorate.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.listener.client.SharedPassword;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.node.Founders;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with services, and without the store, serves clients as its settings demand.
class QuorateListenerTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Service<Long, Void, Long> SUM = Json.service("sum", RunningSum::new);

    @TempDir private Path directory;

    static final class RunningSum implements ServiceState<Long, Void, Long, Long> {
        private long sum;

        @Override
        public Long apply(ServiceCommand<Long> add) {
            sum += add.command();
            return sum;
        }

        @Override
        public Long query(String key, Void nothing) {
            return sum;
        }

        @Override
        public Long save() {
            return sum;
        }

        @Override
        public void load(Long saved) {
            sum = saved;
        }
    }

    private Quorate start(String address, Map<String, String> settings) throws IOException {
        Founders.prepare(
                new Founders.Plan(
                        List.of(new Founders.Founder(directory, "", address, "", settings)),
                        1,
                        1,
                        directory));
        return Quorate.startSingle(directory, Services.of(SUM));
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + free.getLocalPort();
        }
    }

    /// The replies to inline commands, with spaces for line ends.
    private static String call(QuorateListener listener, String... commands) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(listener.address());
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write((String.join("\r\n", commands) + "\r\nQUIT\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8).replace("\r\n", " ");
        }
    }

    @Test
    void clientsLogInAndUseServices() throws IOException {
        Files.writeString(directory.resolve("password"), "pw\n");
        String address = freeAddress();
        try (Quorate node =
                        start(
                                address,
                                Map.of(
                                        "redis.password-file",
                                        "password",
                                        "journal.segment",
                                        "8MiB"));
                QuorateListener listener = QuorateListener.start(node)) {
            assertThat(call(listener, "Q.INFO")).startsWith("-NOAUTH ");
            assertThat(
                            call(
                                    listener,
                                    "AUTH pw",
                                    "CLIENT SETINFO lib-name x",
                                    "CLIENT SETNAME a",
                                    "SELECT 0",
                                    "PING",
                                    "SLOWLOG RESET",
                                    "RESET"))
                    .isEqualTo("+OK +OK +OK +OK +PONG +OK +RESET +OK ");
            assertThat(call(listener, "AUTH pw", "Q.WRITE sum k Long 2", "Q.READ sum k \"\" null"))
                    .isEqualTo("+OK $1 2 $1 2 +OK ");
            assertThat(
                            call(
                                    listener,
                                    "HELLO 3 AUTH default pw",
                                    "Q.TAG 4 Q.INFO",
                                    "INFO",
                                    "CLIENT LIST",
                                    "COMMAND LIST"))
                    .contains(">3 $7 q.reply :4 ", address, "loading:0", "user=default", "q.write");
            assertThat(call(listener, "AUTH pw", "GET a", "MULTI", "SELECT 1"))
                    .contains("unknown command 'GET'", "unknown command 'MULTI'", "out of range");
            assertThat(
                            call(
                                    listener,
                                    "AUTH pw",
                                    "ACL SETUSER u on nopass ~sum:a +@quorate",
                                    "AUTH u x",
                                    "Q.WRITE sum b Long 1"))
                    .startsWith("+OK +OK +OK -NOPERM ");
            assertThat(node.settings().get("redis.user.u")).contains("+@quorate");
            assertThat(node.view().nodes().getFirst().client()).isEqualTo(address);
        }
    }

    @Test
    void aNodeWithoutAPasswordFileDemandsThePasswordOfAnother() throws IOException {
        String setting = "cluster.redis-password";
        Files.writeString(directory.resolve("password"), "pw\n");
        String published;
        try (Quorate node =
                        start(
                                freeAddress(),
                                Map.of(
                                        "redis.password-file",
                                        "password",
                                        "journal.segment",
                                        "8MiB"));
                QuorateListener _ = QuorateListener.start(node)) {
            published =
                    await().atMost(LIMIT)
                            .until(() -> node.settings().get(setting), text -> !text.isEmpty());
            assertThat(SharedPassword.standingOf(Bytes.utf8("pw"), node.settings()))
                    .contains("the one read last");
            assertThat(SharedPassword.standingOf(Bytes.utf8("old"), node.settings()))
                    .contains("another");
            node.settings().set(setting, "");
            await().atMost(LIMIT).until(() -> node.settings().get(setting).equals(published));
        }
        Path file = directory.resolve("quorate.toml");
        Files.writeString(file, Files.readString(file).replace("password-file", "#"));

        try (Quorate node = Quorate.startSingle(directory, Services.of(SUM));
                QuorateListener listener = QuorateListener.start(node)) {
            await("the last node has given up its password")
                    .atMost(LIMIT)
                    .until(() -> call(listener, "ACL WHOAMI").contains("default"));
            node.settings().set(setting, published.replace("n1 ", "n2 "));

            // a connection that opens during the publication is closed with the anonymous ones
            assertThat(
                            await().atMost(LIMIT)
                                    .until(
                                            () -> call(listener, "Q.INFO"),
                                            reply -> !reply.isEmpty()))
                    .startsWith("-NOAUTH ");
            assertThat(call(listener, "AUTH pw", "ACL SETUSER default -ping"))
                    .isEqualTo("+OK +OK +OK ");
            assertThat(node.settings().get("redis.user.default"))
                    .contains("#")
                    .doesNotContain("nopass");
        }
    }

    @Test
    void aRestoreBringsThePasswordOfAFileBack() throws IOException {
        String hash = AccessRules.NOTHING.withPassword(Bytes.utf8("pw")).passwords().getFirst();
        Bytes saved = SavedUsers.of(Map.of("cluster.redis-password", "n1 " + hash)).encode();
        try (Quorate node = start(freeAddress(), Map.of("journal.segment", "8MiB"));
                QuorateListener listener = QuorateListener.start(node)) {
            SavedUsers.decode(saved).restoreInto(node.settings(), 1);

            assertThat(call(listener, "Q.INFO")).startsWith("-NOAUTH ");
            assertThat(call(listener, "AUTH pw", "ACL WHOAMI")).contains("default");
            assertThat(node.settings().get("cluster.redis-password")).isEqualTo("backup " + hash);
        }
    }

    @Test
    void aNodeWithoutAnAddressIsRefused() {
        try (Quorate node = Quorate.startSingle(directory, Services.of(SUM))) {
            assertThatThrownBy(() -> QuorateListener.start(node))
                    .hasMessageContaining("set redis.listen");
        }
    }

    @Test
    void aClientAuthorityWithoutTlsIsRefused() throws IOException {
        try (Quorate node =
                start(
                        freeAddress(),
                        Map.of("redis.tls-client-ca", "ca.pem", "journal.segment", "8MiB"))) {
            assertThatThrownBy(() -> QuorateListener.start(node))
                    .hasMessageContaining("protects nothing");
        }
    }
}
