package dev.quorate.internal.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.UserConfirmations;
import dev.quorate.internal.listener.client.UserStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Clients of a node whose users may be out of date.
class LoginGateTest {
    private static final String OPEN = "on nopass ~* &* +@all";

    private final LaggingStore store = new LaggingStore();

    @RegisterExtension
    private final RunningServer running =
            new RunningServer(ListenerOptions.at("127.0.0.1", 0).withUsers(store));

    @Test
    void aNewClientMeetsThePasswordThatThisNodeHadMissed() throws Exception {
        store.committed.put("default", "on >new ~* +@all");
        Client client = running.connect();
        assertThat(client.call("GET a")).startsWith("-NOAUTH");

        store.committed.put("default", "on >newer ~* +@all");
        client.raw("AUTH new\r\nauth newer\r\nGET a\r\n");

        assertThat(client.read()).startsWith("-WRONGPASS");
        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.read()).isEqualTo("(nil)");
    }

    @Test
    void withoutUsersOnlyNewClientsAreRefusedWhileTheNodeIsCutOff() throws Exception {
        Client before = running.connect();
        assertThat(before.call("GET a")).isEqualTo("(nil)");
        store.isCutOff = true;
        Client after = running.connect();

        assertThat(before.call("GET a")).isEqualTo("(nil)");
        assertThat(after.call("PING")).isEqualTo("+PONG");
        assertThat(after.call("GET a")).startsWith("-CLUSTERDOWN");
        store.isCutOff = false;
        assertThat(after.call("GET a")).isEqualTo("(nil)");
    }

    @Test
    void commandsBehindARefusedSelectDoNotRunInAnotherDatabase() throws Exception {
        store.isCutOff = true;
        Client client = running.connect();

        assertThat(client.call("SELECT 1")).startsWith("-CLUSTERDOWN");
        assertThat(client.ended()).isTrue();
    }

    @Test
    void aClientThatClosesItsSideAtOnceIsServed() throws Exception {
        Client client = running.connect();
        client.raw("SET a 1\r\nGET a\r\n");
        client.endOutput();

        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.read()).contains("1");
        assertThat(client.ended()).isTrue();
    }

    @Test
    void withUsersConnectedClientsAreRefusedToo() throws Exception {
        store.committed.put("default", OPEN);
        Client client = running.connect();
        Client subscriber = running.connect();
        assertThat(client.call("MULTI")).isEqualTo("+OK");
        assertThat(subscriber.call("SUBSCRIBE news")).contains("subscribe");

        store.isCutOff = true;

        assertThat(client.call("SET a 1")).startsWith("-CLUSTERDOWN");
        assertThat(client.ended()).isTrue();
        assertThat(subscriber.ended()).isTrue();
    }

    @Test
    void aRestoredPasswordDisconnectsThoseWhoHadNone() throws Exception {
        Client client = running.connect();
        assertThat(client.call("GET a")).isEqualTo("(nil)");

        store.restored = "1";
        store.save("default", "on >secret ~* +@all");

        assertThat(client.ended()).isTrue();
    }

    @Test
    void aRestoreDisconnectsThoseWhoGaveAnEarlierPassword() throws Exception {
        store.save("default", "on >earlier ~* +@all");
        Client client = running.connect();
        assertThat(client.call("AUTH earlier")).isEqualTo("+OK");

        store.restored = "1";
        store.save("default", "on >secret ~* +@all");

        assertThat(client.ended()).isTrue();
    }

    @Test
    void aReadServesOnlyThoseWhoAskedBeforeItBegan() {
        Reads reads = new Reads(UserStore.Unconfirmed.REFUSE);
        List<CompletableFuture<Boolean>> late = new ArrayList<>();
        CompletableFuture<Boolean> early = reads.confirmations.next();

        reads.run(() -> late.add(reads.confirmations.next()), () -> false);

        assertThat(early).isCompletedWithValue(true);
        assertThat(late.getFirst()).isCompletedWithValue(false);
        assertThat(reads.confirmations.isRecent()).isTrue();
        reads.nanos += UserConfirmations.RECENT_NANOS;
        assertThat(reads.confirmations.isRecent()).isFalse();
    }

    @Test
    void lastKnownUsersMustHaveBeenConfirmedSinceTheStart() {
        Reads reads = new Reads(UserStore.Unconfirmed.LAST_KNOWN);
        List<Boolean> admitted = new ArrayList<>();
        for (boolean result : List.of(false, true, false)) {
            reads.nanos += UserConfirmations.RECENT_NANOS;
            CompletableFuture<Boolean> next = reads.confirmations.next();
            reads.run(() -> result);
            admitted.add(next.join());
        }
        assertThat(admitted).containsExactly(false, true, true);
    }

    /// Confirmations whose reads and clock the test drives.
    private static final class Reads {
        private final ArrayDeque<BooleanSupplier> results = new ArrayDeque<>();
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private final UserConfirmations confirmations;
        private long nanos;

        Reads(UserStore.Unconfirmed policy) {
            confirmations =
                    new UserConfirmations(
                            () -> results.remove().getAsBoolean(), policy, tasks::add, () -> nanos);
        }

        void run(BooleanSupplier... next) {
            results.addAll(List.of(next));
            tasks.remove().run();
        }
    }

    /// Gets the changes of other nodes only with a confirmation.
    private static final class LaggingStore implements UserStore {
        private final Map<String, String> committed = new ConcurrentHashMap<>();
        private final Map<String, String> applied = new ConcurrentHashMap<>();
        private volatile boolean isCutOff;
        private volatile String restored = "";
        private volatile Runnable changed = () -> {};

        @Override
        public Map<String, String> users() {
            return Map.copyOf(applied);
        }

        @Override
        public void save(String name, String rules) {
            applied.put(name, rules);
            changed.run();
        }

        @Override
        public void listen(Runnable listener) {
            changed = listener;
        }

        @Override
        public CompletableFuture<Boolean> confirm() {
            return CompletableFuture.supplyAsync(
                    () -> {
                        applied.putAll(committed);
                        return !isCutOff;
                    },
                    Thread::startVirtualThread);
        }

        @Override
        public boolean isRecent() {
            return !isCutOff;
        }

        @Override
        public String restored() {
            return restored;
        }
    }

    @Test
    void discoveryOnANodeThatClientsShouldLeaveEndsTheConnection() throws Exception {
        Client subscriber = running.connect();
        assertThat(subscriber.call("SUBSCRIBE news")).contains("subscribe");
        store.isCutOff = true;
        running.cluster().leavingCause = "it is cut off";
        assertThat(subscriber.ended()).isTrue();

        for (String command : List.of("CLUSTER SLOTS", "AUTH secret", "HELLO 3", "INFO")) {
            Client client = running.connect();
            assertThat(client.call("PING")).isEqualTo("+PONG");
            assertThat(client.call(command)).startsWith("-LOADING it is cut off");
            assertThat(client.ended()).isTrue();
        }
    }
}
