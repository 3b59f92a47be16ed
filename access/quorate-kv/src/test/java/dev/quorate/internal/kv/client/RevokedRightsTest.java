package dev.quorate.internal.kv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.UserStore;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Rights that are revoked while a request waits, and ways around the rules.
class RevokedRightsTest {
    private static final String RESERVED = "\177quorate.db\177";

    private final UserStore stored = UserStore.inMemory();
    private volatile boolean notifies = true;
    private volatile boolean isConfirmed = true;

    private final UserStore store =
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
                    stored.listen(() -> {
                        if (notifies) {
                            listener.run();
                        }
                    });
                }

                @Override
                public CompletableFuture<Boolean> confirm() {
                    return CompletableFuture.completedFuture(isConfirmed);
                }

                @Override
                public boolean isRecent() {
                    return isConfirmed;
                }
            };

    private final ListenerOptions options =
            ListenerOptions.of(new ListenerOptions.Listener(ListenerRole.PLAIN, "127.0.0.1", 0));

    @RegisterExtension
    private final RunningServer running = new RunningServer(options.withUsers(store));

    private final Client admin = running.connect();
    private final Client user = running.connect();

    @BeforeEach
    void logIn() throws IOException {
        admin.call("ACL SETUSER u on nopass ~* &* +@all");
        assertThat(user.call("AUTH u x")).isEqualTo("+OK");
    }

    private void awaitClient(String state) {
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> admin.call("CLIENT LIST").contains(state));
    }

    private void block(String command) throws IOException {
        int before = running.cluster().submitted();
        user.send(command);
        // an attempt, and then the query that waits
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> running.cluster().submitted() >= before + 2);
    }

    @ParameterizedTest
    @CsvSource({
        "BLPOP a 0, -blpop",
        "BRPOP a b 0, resetkeys ~b",
        "BLMOVE a b LEFT LEFT 0, resetkeys ~a",
        "BZMPOP 0 1 a MIN, -@sortedset",
        "XREAD BLOCK 0 STREAMS a $, -@read",
        "XREADGROUP GROUP g c BLOCK 0 STREAMS s >, resetkeys"
    })
    void aBlockedCommandEnds(String command, String rule) throws IOException {
        admin.call("XGROUP CREATE s g 0 MKSTREAM");
        block(command);
        admin.call("ACL SETUSER u " + rule);
        assertThat(user.read()).startsWith("-NOPERM");
    }

    @ParameterizedTest
    @CsvSource({"BLPOP a 0, RPUSH a x", "XREAD BLOCK 0 STREAMS a 0, XADD a * f x"})
    void dataThatArrivesBeforeTheNotificationIsNotDelivered(String command, String write)
            throws IOException {
        block(command);
        notifies = false;
        store.save("u", "on nopass +@all");
        admin.call("RESET"); // loads the users
        admin.call(write);
        assertThat(user.read()).startsWith("-NOPERM");
        assertThat(admin.call("EXISTS a")).isEqualTo(":1");
    }

    @Test
    void aBlockedCommandOutlastsOtherChanges() throws IOException {
        user.call("SELECT 2");
        admin.call("SELECT 2");
        block("BLPOP a 0");
        admin.call("ACL SETUSER u resetkeys ~a -get");
        admin.call("RPUSH a x");
        assertThat(user.read()).isEqualTo("[a, x]");
    }

    @Test
    void aNodeThatCannotConfirmItsUsersDeliversNothing() throws IOException {
        Client elsewhere = running.connect(running.start(options.withUsers(UserStore.inMemory())));
        block("BLPOP a 0");
        // the start of the second server makes requests, too
        awaitClient("cmd=blpop");
        isConfirmed = false;
        elsewhere.call("RPUSH a x");
        assertThat(user.read()).startsWith("-CLUSTERDOWN");
        assertThat(elsewhere.call("LLEN a")).isEqualTo(":1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "del|DEL a",
                "flushall|FLUSHALL",
                "exec|MULTI;DEL a;GET b;EXEC",
                "eval|EVAL redis.call('del','a') 1 a",
                "exec|MULTI;EVAL redis.call('del','a') 1 a;EXEC"
            })
    void aCommandBehindAnotherIsCheckedWhenItsTurnComes(String last, String commands)
            throws IOException {
        running.cluster().hold();
        user.send("SET a 1");
        awaitClient("cmd=set");
        List<String> lines = List.of(commands.split(";", -1));
        for (String line : lines) {
            user.send(line);
        }
        awaitClient("cmd=" + last);
        admin.call("ACL SETUSER u -del -flushall");
        running.cluster().releaseReversed();
        for (int i = 0; i < lines.size(); i++) {
            assertThat(user.read()).startsWith("+");
        }
        assertThat(user.read()).contains("-NOPERM");
        assertThat(user.call("GET a")).isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource({"SUBSCRIBE c, -subscribe", "PSUBSCRIBE c*, -@pubsub", "SSUBSCRIBE c, -@all"})
    void theConnectionIsClosed(String command, String rule) throws IOException {
        user.call(command);
        admin.call("ACL SETUSER u " + rule);
        assertThat(user.ended()).isTrue();
    }

    @Test
    void switchingAUserOffDisconnectsItsClients() throws IOException {
        admin.call("ACL SETUSER u >pw");
        Client withPassword = running.connect();
        withPassword.call("AUTH u pw");

        admin.call("ACL SETUSER u off");

        assertThat(withPassword.ended()).isTrue();
        assertThat(admin.call("AUTH u pw")).startsWith("-WRONGPASS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", ">secret"})
    void closingTheDefaultUserDisconnectsTheOtherClientsThatGaveNoPassword(String rule)
            throws IOException {
        Client anonymous = running.connect();
        anonymous.call("SUBSCRIBE c");
        Client guessing = running.connect();
        assertThat(guessing.call("AUTH default any")).isEqualTo("+OK");

        assertThat(admin.call("ACL SETUSER default " + rule)).isEqualTo("+OK");

        assertThat(anonymous.ended()).isTrue();
        assertThat(guessing.ended()).isTrue();
        assertThat(user.call("SET a 1")).isEqualTo("+OK");
        assertThat(admin.call("GET a")).isEqualTo("1");
        user.call("ACL SETUSER default off -get");
        assertThat(admin.ended()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'time'", "'ping'", "'echo',1"})
    void scriptsNeedTheRightToCommandsWithoutKeys(String call) throws IOException {
        admin.call("ACL SETUSER u -time -@connection");
        for (String keys : List.of(" 0", " 2 a b")) {
            assertThat(user.call("EVAL return(redis.call(" + call + "))" + keys))
                    .startsWith("-NOPERM");
            assertThat(user.call("EVAL return(redis.acl_check_cmd(" + call + "))" + keys))
                    .isEqualTo("(nil)");
        }
    }

    @Test
    void noNameReachesAnotherDatabase() throws IOException {
        admin.call("SELECT 1");
        admin.call("MSET w secret " + RESERVED + "2k v");
        user.call("RPUSH l w " + RESERVED + "1w");
        assertThat(user.call("SORT l BY nosort GET * GET " + RESERVED + "1*"))
                .isEqualTo("[(nil), (nil), (nil), (nil)]");
        assertThat(user.call("SORT l BY *")).startsWith("[");
        assertThat(admin.call("COPY w " + RESERVED + "2k DB 0")).contains("reserved");
        assertThat(admin.call("MOVE " + RESERVED + "2k 0")).contains("reserved");
    }
}
