package dev.quorate.internal.kv.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.handler.CommandDispatcher;
import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.UserStore;
import dev.quorate.internal.listener.server.ClientInitializer;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.types.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The connections have no sockets, so their addresses are only data.
class ProtectedModeTest {
    private static final String OTHER = "192.0.2.1";
    private static final String OWN = "192.0.2.2";

    @AutoClose private final FakeCluster cluster = new FakeCluster();
    private final UserStore stored = UserStore.inMemory();
    private CompletableFuture<Boolean> confirmation = CompletableFuture.completedFuture(true);

    private final UserStore users =
            new UserStore() {
                @Override
                public Map<String, String> users() {
                    return stored.users();
                }

                @Override
                public void save(String name, String rules) {
                    stored.save(name, rules);
                }

                @Override
                public void listen(Runnable listener) {
                    stored.listen(listener);
                }

                @Override
                public CompletableFuture<Boolean> confirm() {
                    return confirmation;
                }
            };

    private final ListenerOptions options = options(ListenerRole.PLAIN);

    private ListenerOptions options(ListenerRole role) {
        return ListenerOptions.of(new ListenerOptions.Listener(role, "0.0.0.0", 1))
                .withUsers(users);
    }

    private ClientInitializer store(ListenerOptions chosen) {
        return ShardCommands.listener(
                new CommandDispatcher(
                        cluster,
                        chosen,
                        new StoreClients(cluster, chosen),
                        chosen.listeners().getFirst()));
    }

    private static EmbeddedChannel connect(ClientInitializer listener, String from, String to) {
        EmbeddedChannel channel = new EmbeddedChannel();
        listener.serve(
                channel,
                new InetSocketAddress(InetAddress.ofLiteral(from), 1),
                new InetSocketAddress(InetAddress.ofLiteral(to), 1));
        return channel;
    }

    private static String call(EmbeddedChannel channel, String command) {
        channel.writeInbound(Unpooled.copiedBuffer(command + "\r\n", UTF_8));
        return replies(channel);
    }

    private static String replies(EmbeddedChannel channel) {
        channel.runPendingTasks();
        StringBuilder text = new StringBuilder();
        while (channel.readOutbound() instanceof ByteBuf bytes) {
            text.append(bytes.toString(UTF_8));
            bytes.release();
        }
        return text.toString().strip();
    }

    private void setDefault(String password) {
        stored.save("default", "on ~* &* +@all #" + Credentials.hashOf(Bytes.utf8(password)));
    }

    @ParameterizedTest
    @EnumSource
    void everyPortRefusesAnotherHostWithTheRemedy(ListenerRole role) {
        ListenerOptions port = options(role);
        ClientInitializer withoutStore =
                ClientInitializer.withoutStore(
                        cluster,
                        port,
                        new ClientRegistry(cluster, port),
                        port.listeners().getFirst());
        for (ClientInitializer listener : new ClientInitializer[] {store(port), withoutStore}) {
            EmbeddedChannel client = connect(listener, OTHER, OWN);

            assertThat(call(client, "ACL WHOAMI\r\nACL WHOAMI"))
                    .hasLineCount(1)
                    .startsWith("-DENIED ")
                    .contains("redis.password-file", "redis.protected-mode = false");
            assertThat(client.isOpen()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PING",
                "RESET",
                "AUTH default any",
                "HELLO 3 AUTH default x",
                "Q.TAG 1 Q.INFO"
            })
    void noFirstCommandGetsPastIt(String command) {
        assertThat(call(connect(store(options), OTHER, OWN), command)).startsWith("-DENIED ");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 127.0.0.2, +PONG",
        "::1, ::1, +PONG",
        "::ffff:127.0.0.1, 127.0.0.1, +PONG",
        "192.0.2.2, 192.0.2.2, +PONG",
        "2001:db8::2, 2001:db8::2, +PONG",
        "2001:db8::1, 2001:db8::2, -DENIED",
        "::ffff:192.0.2.1, ::ffff:192.0.2.2, -DENIED",
        "127.0.0.6, 192.0.2.2, -DENIED" // the sidecar of a service mesh
    })
    void onlyClientsOfThisHostNeedNoPassword(String from, String to, String reply) {
        assertThat(call(connect(store(options), from, to), "PING")).startsWith(reply);
    }

    @Test
    void aSettingAdmitsOtherHosts() {
        assertThat(call(connect(store(options.withoutProtectedMode()), OTHER, OWN), "PING"))
                .isEqualTo("+PONG");
    }

    @Test
    void connectionsOfOtherHostsEndWhenTheDefaultUserLosesItsPassword() {
        setDefault("secret");
        ClientInitializer listener = store(options);
        EmbeddedChannel loggedIn = connect(listener, OTHER, OWN);
        EmbeddedChannel waiting = connect(listener, OTHER, OWN);
        assertThat(call(loggedIn, "AUTH secret")).isEqualTo("+OK");
        assertThat(call(waiting, "PING")).startsWith("-NOAUTH");

        stored.save("default", "on nopass ~* &* +@all");

        assertThat(loggedIn.isOpen()).isFalse();
        assertThat(call(waiting, "RESET")).startsWith("-DENIED ");
    }

    @Test
    void aNodeThatLacksTheUsersNeitherAdmitsNorTurnsAwayForGood() {
        confirmation = CompletableFuture.completedFuture(false);
        ClientInitializer listener = store(options);
        EmbeddedChannel other = connect(listener, OTHER, OWN);
        EmbeddedChannel own = connect(listener, OWN, OWN);
        assertThat(call(other, "AUTH secret")).startsWith("-CLUSTERDOWN");
        assertThat(call(other, "PING")).startsWith("-NOAUTH");

        setDefault("secret");
        confirmation = CompletableFuture.completedFuture(true);

        assertThat(call(other, "AUTH secret")).isEqualTo("+OK");
        assertThat(call(own, "AUTH secret")).isEqualTo("+OK");
    }
}
