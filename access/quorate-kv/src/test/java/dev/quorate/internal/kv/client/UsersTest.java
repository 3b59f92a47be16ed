package dev.quorate.internal.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.UserStore;
import dev.quorate.internal.listener.client.Users;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class UsersTest {
    private static final String NO_COMMAND = "-NOPERM this user has no permissions to run the '";
    private static final String NO_KEY =
            "-NOPERM this user has no permissions to access one of the keys used as arguments";
    private static final String NO_CHANNEL =
            "-NOPERM this user has no permissions to access one of the channels used as arguments";

    private final UserStore store = UserStore.inMemory();

    @RegisterExtension
    private final RunningServer running =
            new RunningServer(ListenerOptions.at("127.0.0.1", 0).withUsers(store));

    private final FakeCluster cluster = running.cluster();
    private final KvServer server = running.server();
    private final Client admin = running.connect();

    private Client logIn(String user, String... rules) throws IOException {
        assertThat(admin.call("ACL SETUSER " + user + " on >pw " + String.join(" ", rules)))
                .isEqualTo("+OK");
        Client client = new Client(server.address());
        assertThat(client.call("AUTH " + user + " pw")).isEqualTo("+OK");
        return client;
    }

    @Test
    void newClientsNeedThePasswordOfTheDefaultUser() throws Exception {
        assertThat(admin.call("ACL WHOAMI")).isEqualTo("default");
        assertThat(admin.call("AUTH pw")).startsWith("-ERR AUTH <password> called without any");
        admin.call("ACL SETUSER default >secret");
        assertThat(admin.call("GET a")).as("clients stay logged in").isEqualTo("(nil)");
        assertThat(store.users().get("default")).doesNotContain("secret").contains("#2bb80d53");

        try (Client client = new Client(server.address())) {
            assertThat(client.call("GET a")).isEqualTo("-NOAUTH Authentication required.");
            assertThat(client.call("HELLO 3")).startsWith("-NOAUTH HELLO must be called");
            assertThat(client.call("AUTH wrong")).startsWith("-WRONGPASS ");
            assertThat(client.call("AUTH nobody secret")).startsWith("-WRONGPASS ");
            assertThat(client.call("GET a")).startsWith("-NOAUTH ");
            assertThat(client.call("AUTH secret")).isEqualTo("+OK");
            assertThat(client.call("GET a")).isEqualTo("(nil)");
            assertThat(client.call("RESET")).isEqualTo("+RESET");
            assertThat(client.call("GET a")).startsWith("-NOAUTH ");
            assertThat(client.call("HELLO 3 AUTH default secret")).startsWith("%[server, redis");
        }
    }

    @Test
    void rulesLimitCommandsKeysAndChannels() throws Exception {
        String[] rules = {"~app:*", "%R~shared:*", "&news", "+@all", "-@dangerous", "-hgetall"};
        try (Client client = logIn("app", rules)) {
            assertThat(client.call("SET app:1 x")).isEqualTo("+OK");
            assertThat(client.call("SET other x")).isEqualTo(NO_KEY);
            assertThat(client.call("GET shared:1")).isEqualTo("(nil)");
            assertThat(client.call("SET shared:1 x")).isEqualTo(NO_KEY);
            assertThat(client.call("HGETALL app:2")).isEqualTo(NO_COMMAND + "hgetall' command");
            assertThat(client.call("KEYS *")).isEqualTo(NO_COMMAND + "keys' command");
            assertThat(client.call("ACL LIST")).isEqualTo(NO_COMMAND + "acl|list' command");
            assertThat(client.call("ACL WHOAMI")).isEqualTo("app");
            assertThat(client.call("CLIENT SETNAME me")).isEqualTo("+OK");
            assertThat(client.call("PUBLISH other x")).isEqualTo(NO_CHANNEL);
            assertThat(client.call("PUBLISH news x")).isEqualTo(":0");
            assertThat(client.call("PSUBSCRIBE n*")).isEqualTo(NO_CHANNEL);
            assertThat(client.call("SUBSCRIBE news")).isEqualTo("[subscribe, news, :1]");
        }
    }

    @Test
    void scriptsHaveTheRightsOfTheirUser() throws Exception {
        try (Client client = logIn("app", "~{t}a*", "+@all", "-get")) {
            String script = "return redis.call(ARGV[1], ARGV[2], 'x')";
            assertThat(client.callWith("EVAL", script, "1", "{t}a", "set", "{t}a"))
                    .isEqualTo("+OK");
            assertThat(client.callWith("EVAL", script, "1", "{t}a", "set", "{t}b"))
                    .contains("NOPERM this user has no permissions to access one of the keys");
            assertThat(client.callWith("EVAL", script, "1", "{t}a", "publish", "news"))
                    .contains("NOPERM this user has no permissions to access one of the channels");
            assertThat(client.callWith("EVAL", "return redis.call('get', KEYS[1])", "1", "{t}a"))
                    .contains("NOPERM this user has no permissions to run the 'get' command");
        }
    }

    @Test
    void valuesAreReadOnlyWithTheRightToRead() throws Exception {
        try (Client client = logIn("app", "%W~*", "+set", "+watch", "+multi")) {
            assertThat(client.call("SET k x NX EX 1000")).isEqualTo("+OK");
            assertThat(client.call("SET k x NX GET")).isEqualTo(NO_KEY);
            assertThat(client.call("SET k x ifeq x")).isEqualTo(NO_KEY);
            assertThat(client.call("WATCH k")).isEqualTo(NO_KEY);
        }
        try (Client client = logIn("reader", "%R~*", "+watch")) {
            assertThat(client.call("WATCH k")).isEqualTo("+OK");
        }
    }

    @Test
    void scriptsPublishOnlyIfTheirUserMay() throws Exception {
        try (Client client = logIn("app", "&*", "+eval")) {
            assertThat(client.callWith("EVAL", "return redis.call('publish', 'c', 'm')", "0"))
                    .contains(NO_COMMAND.substring(1) + "publish' command");
        }
    }

    @Test
    void subscribersAreDisconnectedWithoutTheRightToTheirChannel() throws Exception {
        try (Client client = logIn("app", "&news", "&other", "+subscribe")) {
            assertThat(client.call("SUBSCRIBE news")).isEqualTo("[subscribe, news, :1]");
            admin.call("ACL SETUSER app resetchannels &news");
            admin.call("PUBLISH news 1");
            assertThat(client.read()).isEqualTo("[message, news, 1]");
            admin.call("ACL SETUSER app resetchannels &other");
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void rightToAChannelMayEndWhileASubscriptionStarts() throws Exception {
        try (Client client = logIn("app", "&news", "+subscribe")) {
            cluster.hold();
            client.send("SUBSCRIBE news");
            while (!admin.call("CLIENT LIST").contains("cmd=subscribe")) {
                Thread.onSpinWait();
            }
            admin.call("ACL SETUSER app resetchannels");
            cluster.releaseReversed();
            boolean hasEnded = client.ended();
            while (!hasEnded) {
                // the confirmation may come first
                hasEnded = client.ended();
            }
        }
    }

    @Test
    void misspelledRulesAreRefused() throws Exception {
        String error = ": Unknown command or category name in ACL";
        for (String rule : new String[] {"-@dangeros", "-flushal", "+confg|get", "+@"}) {
            assertThat(admin.call("ACL SETUSER app +@all " + rule))
                    .startsWith("-ERR Error in ACL SETUSER modifier '" + rule + "'");
        }
        assertThat(admin.call("ACL SETUSER app -@x")).endsWith(error);
        assertThat(admin.call("ACL SETUSER app ~" + "*a".repeat(600)))
                .isEqualTo("-ERR channel or pattern exceeds 1024 bytes");
        assertThat(admin.call("ACL SETUSER app +@all -@stream -@GEO -FlushAll +config|get"))
                .isEqualTo("+OK");
    }

    @Test
    void eachSelectorAllowsMore() throws Exception {
        String[] rules = {"~app:*", "+get", "+set", "(+get", "~cache:*)", "(+subscribe &news)"};
        try (Client client = logIn("app", rules)) {
            assertThat(client.call("SET app:1 x")).isEqualTo("+OK");
            assertThat(client.call("GET cache:1")).isEqualTo("(nil)");
            assertThat(client.call("SET cache:1 x")).isEqualTo(NO_KEY);
            assertThat(client.call("SUBSCRIBE other")).isEqualTo(NO_CHANNEL);
            assertThat(client.call("DEL app:1")).isEqualTo(NO_COMMAND + "del' command");
            assertThat(client.call("SUBSCRIBE news")).isEqualTo("[subscribe, news, :1]");
            admin.call("ACL SETUSER app clearselectors");
            assertThat(client.ended()).isTrue();
        }
        assertThat(admin.call("ACL DRYRUN app get cache:1")).startsWith("This user has no perm");
    }

    @Test
    void scriptsHaveTheSelectorsOfTheirUser() throws Exception {
        String script = "return redis.call('get', KEYS[1])";
        try (Client client = logIn("app", "+eval ~{t}a (+get ~{t}b)")) {
            assertThat(client.callWith("EVAL", script, "1", "{t}a")).contains(NO_KEY.substring(1));
            assertThat(client.call("ACL WHOAMI")).startsWith(NO_COMMAND);
        }
        try (Client client = logIn("app", "reset on >pw (+eval +get ~{t}b)")) {
            assertThat(client.callWith("EVAL", script, "1", "{t}b")).isEqualTo("(nil)");
            client.call("MULTI");
            client.callWith("EVAL", script, "1", "{t}b");
        }
    }

    /// Builds without selectors ignore rules that remove an unknown password.
    @Test
    void selectorsAreStoredAsRulesThatOlderBuildsIgnore() throws Exception {
        admin.call("ACL SETUSER app on >pw ~a (+get ~cache:*) ( -@all +set %W~b )");
        String stored = store.users().get("app");
        assertThat(stored.split(" ", -1))
                .contains("!(~cache:*", "!+get)", "!(%W~b", "!+set)")
                .allMatch(word -> word.matches("on|~a|resetchannels|-@all|[#!].+"));
        assertThat(AccessRules.parse(stored).selectors()).hasSize(2);
        assertThat(AccessRules.parse(stored).stored()).isEqualTo(stored);
    }

    /// The listener of the store may be called long after the change.
    @Test
    void changesAtTheSameTimeAreAllKept() {
        UserStore late =
                new UserStore() {
                    @Override
                    public Map<String, String> users() {
                        return store.users();
                    }

                    @Override
                    public void save(String name, String rules) {
                        store.save(name, rules);
                    }

                    @Override
                    public boolean replace(String name, String before, String after) {
                        return store.replace(name, before, after);
                    }

                    @Override
                    public void listen(Runnable listener) {}
                };
        List<Users> nodes =
                List.of(
                        new Users(late, Bytes.EMPTY, () -> {}),
                        new Users(late, Bytes.EMPTY, () -> {}));
        List<CompletableFuture<Void>> changes = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            List<String> rule = List.of("~key" + i);
            Users users = nodes.get(i % nodes.size());
            changes.add(
                    CompletableFuture.runAsync(() -> {
                        try {
                            users.change("app", rule);
                        } catch (RefusedException e) {
                            throw new CompletionException(e);
                        }
                    }));
        }
        changes.forEach(CompletableFuture::join);
        assertThat(new Users(late, Bytes.EMPTY, () -> {}).all().get("app").root().keys())
                .hasSize(100);
    }

    @Test
    void refusalsAreLogged() throws Exception {
        try (Client client = logIn("app", "~a* &news +@all -flushall")) {
            client.call("AUTH app wrong");
            client.call("FLUSHALL");
            client.call("GET b");
            client.call("GET b");
            client.call("PUBLISH other x");

            assertThat(admin.call("ACL LOG 2"))
                    .contains("[count, :1, reason, channel, context, toplevel, object, other,")
                    .contains(
                            "[count, :2, reason, key, context, toplevel, object, b, username, app")
                    .contains("cmd=get")
                    .doesNotContain("flushall");
            assertThat(admin.call("ACL LOG"))
                    .contains("[count, :1, reason, command, context, toplevel, object, flushall,")
                    .contains("[count, :1, reason, auth, context, toplevel, object, AUTH,");
            assertThat(admin.call("ACL LOG x")).startsWith("-ERR value is not an integer");
            assertThat(admin.call("ACL DRYRUN app get b")).startsWith("This user has no perm");
            assertThat(admin.call("ACL LOG RESET")).isEqualTo("+OK");
            assertThat(admin.call("ACL LOG")).isEqualTo("[]");
        }
    }

    @Test
    void usersAreListedAndDeleted() throws Exception {
        try (Client client = logIn("app", "~a", "+get")) {
            assertThat(admin.call("ACL USERS")).isEqualTo("[app, default]");
            assertThat(admin.call("ACL LIST"))
                    .contains("user app on #30c952fab122c3f9759f02a6d95c3758b246b4fee239957b2d4fee")
                    .contains(" ~a resetchannels -@all +get")
                    .contains("user default on nopass ~* &* +@all");
            assertThat(admin.call("ACL GETUSER app")).contains("[flags, [on], passwords, [30c9");
            assertThat(admin.call("ACL GETUSER none")).isEqualTo("(none)");
            assertThat(admin.call("ACL DRYRUN app get a")).isEqualTo("+OK");
            assertThat(admin.call("ACL DRYRUN app set a 1")).startsWith("This user has no perm");
            assertThat(admin.call("ACL CAT sortedset")).contains("zadd");
            assertThat(admin.call("ACL SETUSER app ?")).startsWith("-ERR Error in ACL SETUSER");
            assertThat(admin.call("ACL DELUSER default")).startsWith("-ERR The 'default' user");
            assertThat(admin.call("ACL DELUSER app none")).isEqualTo(":1");
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void usersThatEarlierReleasesStoredKeepWorking() throws Exception {
        // of the bytes ff fe 80, which those releases hashed as three replacement characters
        String hash = "a73f4cb996ceb6ee097888d897ae1004c9b1faab6c97629214139b9639aaf1af";
        store.save("old", "on #" + hash + " ~\u00e9* resetchannels +@all -@server");
        Client client = running.connect();

        assertThat(client.call("AUTH old \u00ff\u00fe\u0080")).isEqualTo("+OK");
        assertThat(client.call("GET \u00c3\u00a9a")).isEqualTo("(nil)");
        assertThat(client.call("FLUSHALL")).startsWith(NO_COMMAND);

        admin.call("ACL SETUSER old >\u00ff\u00fe\u0080");
        assertThat(client.call("AUTH old \u0081\u0082\u0083"))
                .as("once it is set again")
                .startsWith("-WRONGPASS");
    }
}
