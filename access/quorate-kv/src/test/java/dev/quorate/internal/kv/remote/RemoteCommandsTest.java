package dev.quorate.internal.kv.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.UserStore;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.remote.RemoteCoordination;
import dev.quorate.node.Quorate;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The commands `Q.*`, their tags, limits and rights, through sockets to a real node.
///
/// Rule C5: otherwise clients would keep revoked rights.
class RemoteCommandsTest {
    private static Quorate node;

    @RegisterExtension private final ServedNode served = new ServedNode();
    private final RecordedCoordination locks = new RecordedCoordination();

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = ServedNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private KvServer listen(ListenerOptions options) throws IOException {
        return served.listen(node, locks, options);
    }

    private KvServer listen() throws IOException {
        return listen(ServedNode.options(ListenerRole.PLAIN));
    }

    private Client connect() throws IOException {
        return served.connect(listen());
    }

    private static String position(Client client, String key) throws IOException {
        return client.call("Q.CHANGES stock " + key + " $").replaceAll("\\[(.*), \\[]]", "$1");
    }

    private static long logMicros(Client client) throws IOException {
        return Long.parseLong(client.call("Q.INFO").split(", :", -1)[1].replaceAll(",.*", ""));
    }

    @ParameterizedTest
    @EnumSource
    void everyPortServesAndListsItsOwnAddress(ListenerRole role) throws IOException {
        KvServer server = served.listen(node.internal(), ServedNode.options(role));
        Client client = served.connect(server);
        String slots =
                role == ListenerRole.PLAIN
                        ? "[]"
                        : "[[:0, :16383, 127.0.0.1:" + server.address().getPort() + "]]";

        assertThat(client.call("Q.WRITE stock " + role + " Long 2")).isEqualTo("\"2\"");
        await().until(() -> !node.internal().isNew());
        assertThat(client.call("Q.INFO"))
                .startsWith("[:3, " + node.view().cluster() + ", :")
                .endsWith(", " + slots + ", ACTIVE, ]");
        assertThat(client.call("Q.INFO BRIEF")).endsWith(", " + slots + ", ACTIVE, ]");
        assertThat(client.call("q.read stock " + role + " Long 0 timeout 9000")).isEqualTo("\"2\"");
    }

    @Test
    void aWriteWithAnIdTakesEffectOnceForEachUser() throws IOException {
        KvServer server = listen();
        Client client = served.connect(server);
        String write = "Q.WRITE stock once Long 1 ID a " + (logMicros(client) + 200_000_000);

        assertThat(List.of(client.call(write), client.call(write))).containsOnly("\"1\"");
        assertThat(served.logIn(server, "other", "~* +@quorate").call(write)).isEqualTo("\"2\"");
    }

    @Test
    void aRefusalArrivesWholeOnOneLine() throws IOException {
        assertThat(connect().call("Q.WRITE stock none Long -1"))
                .isEqualTo("-REFUSED String \"not enough\\nnone\"");
    }

    @Test
    void aBatchIsAtomicAndTakesEffectOnce() throws IOException {
        Client client = connect();
        String batch =
                "Q.BATCH 2 WRITE stock b1 Long 5 READ stock b1 Long 0 ID b "
                        + (logMicros(client) + 200_000_000);

        assertThat(List.of(client.call(batch), client.call(batch))).containsOnly("[\"5\", \"5\"]");
        assertThat(client.call("Q.BATCH 2 WRITE stock b1 Long 1 WRITE stock b2 Long -1"))
                .startsWith("-REFUSED String \"not enough");
        assertThat(client.call("Q.READ stock b1 Long 0")).isEqualTo("\"5\"");
    }

    @Test
    void proceduresRun() throws IOException {
        Client client = connect();
        client.call("Q.WRITE stock c1 Long 3");
        String move = "Q.CALL Move {\"from\":\"c1\",\"to\":\"c2\",\"count\":2}";
        String once = move + " ID c " + (logMicros(client) + 200_000_000);

        assertThat(List.of(client.call(once), client.call(once))).containsOnly("\"2\"");
        assertThat(client.call(move)).startsWith("-REFUSED String ");
        assertThat(client.call("Q.CALL Version {\"fails\":false}")).isEqualTo("" + node.version());
        assertThat(client.call("Q.CALL Version {\"fails\":true}"))
                .contains("HANDLER_FAILED")
                .doesNotContain("secret");
    }

    @Test
    void aWatchContinuesAfterTheRead() throws IOException {
        Client client = connect();
        String position =
                client.call("Q.READ stock w Long 0 WITHPOSITION").replaceAll(".*, (.*)]", "$1");

        assertThat(client.call("Q.CHANGES stock w " + position(client, "w") + " TIMEOUT 300"))
                .matches("\\[\\d+-\\d+, \\[]]");
        client.send("Q.TAG 1 Q.CHANGES stock w " + position + " TIMEOUT 60000");
        assertThat(client.call("PING")).isEqualTo("+PONG");
        served.connect(listen()).call("Q.WRITE stock w Long 4");

        assertThat(client.read())
                .matches(">\\[q.reply, :1, \\[\\d+-\\d+, \\[\\[write, :\\d+, Long, 4, \"4\"]]]]");
    }

    @Test
    void commandsForLocksReachTheNodeInTheirOrder() throws IOException {
        Client client = connect();
        String[][] cases = {
            {"Q.SESSION OPEN", "open default PT15S", "[:17, :14000]"},
            {"Q.SESSION open ttl 5000", "open default PT5S", "[:17, :14000]"},
            {"Q.SESSION RENEW 17", "renew 17 false", ":13000"},
            {"Q.SESSION RENEW 17 NOW", "renew 17 true", ":13000"},
            {"Q.CLAIM 17 1 election e VALUE v", "claim 17 1 ELECTION e v PT0S", "[:9, :0]"},
            {"Q.AWAIT 17 1 TIMEOUT 0", "await 17 1 PT0S", "[:9, :0]"},
            {"Q.MEMBERS SERVICE s AFTER 3", "members SERVICE s 3 PT5S", "[:4, [[:9, shop#17, v]]]"},
            {"Q.RELEASE 17 1", "release 17 1", "+OK"},
            {"Q.SESSION CLOSE 17", "close 17", "+OK"},
            {"Q.HOLD h me 1000", "hold h me PT1S", ":9"},
            {"Q.HOLD h me 1000 expiry 77", "hold until 77 h me PT1S", ":9"},
            {"Q.HOLD h you 1000", "hold h you PT1S", "(null)"},
            {"Q.KEEP h me 2 0", "keep h me 2 PT0S", ":1"},
            {"Q.NEXT s", "next s 1", ":1"},
            {"Q.NEXT s 10", "next s 10", ":1"}
        };
        client.raw(
                Stream.of(cases)
                        .map(one -> Client.encode(("Q.TAG 7 " + one[0]).split(" ")))
                        .collect(Collectors.joining()));

        for (String[] one : cases) {
            assertThat(client.read()).isEqualTo(">[q.reply, :7, " + one[2] + "]");
        }
        assertThat(locks.calls).isEqualTo(Stream.of(cases).map(one -> one[1]).toList());
    }

    @Test
    void badInputGetsItsCauseAndChangesNothing() throws IOException {
        Client client = connect();
        String cases =
                """
                Q.INFO 1 | MALFORMED an option must be BRIEF
                Q.DROP a b | MALFORMED wrong number of arguments: Q.DROP takes 1, not 2
                Q.WRITE stock bad Long | MALFORMED wrong number of arguments: Q.WRITE takes at least 4
                Q.WRITE stock bad Long 1x | MALFORMED the JSON is no message Long
                Q.WRITE stock bad Long "\u00ff" | MALFORMED the JSON is not valid UTF-8
                Q.WRITE stock \u00c0\u0080 Long 1 | MALFORMED the key is not valid UTF-8
                Q.WRITE shelf bad Long 1 | UNKNOWN_TYPE
                Q.WRITE lock bad Long 1 | UNKNOWN_TYPE
                Q.WRITE stock:x bad Long 1 | UNKNOWN_TYPE
                Q.WRITE stock bad java.lang.Long 1 | UNKNOWN_MESSAGE
                Q.WRITE stock bad Long 1 SOON | MALFORMED an option must be ID or SERIES or ONCE or KEEP or TIMEOUT or TRACE, not 'SOON'
                Q.WRITE stock bad Long 1 KEEP 5000 | MALFORMED KEEP needs ONCE
                Q.WRITE stock bad Long 1 ONCE k KEEP 5 | MALFORMED KEEP must be an integer from 1000
                Q.WRITE stock bad Long 1 ID a | MALFORMED the expiry is missing
                Q.WRITE stock bad Long 1 ID a 5 | EXPIRED
                Q.WRITE stock bad Long 1 ID a 9223372036854775807 | MALFORMED the expiry of the id is more
                Q.WRITE stock bad Long 1 ID a 5 ONCE k | MALFORMED a write has ID or ONCE
                Q.WRITE stock bad Long 1 TIMEOUT 60001 | MALFORMED TIMEOUT must be an integer from 1 to 60000
                Q.WRITE stock bad Long 1 TIMEOUT 9 TIMEOUT 9 | MALFORMED the option TIMEOUT is given twice
                Q.WRITE stock LONG Long 1 | TOO_LARGE the key has 9000 bytes
                Q.READ stock bad Long 0 ID a 5 | MALFORMED an option must be
                Q.BATCH 0 WRITE stock bad Long 1 | MALFORMED the count must be an integer from 1 to 1000
                Q.BATCH 2 WRITE stock bad Long 1 | MALFORMED the kind of message 2 is missing
                Q.BATCH 1 ERASE stock bad Long 1 | MALFORMED the kind of message 1 must be WRITE or READ
                Q.BATCH 2 WRITE stock bad Long 1 WRITE stock bad Long x | MALFORMED the JSON
                Q.CALL Steal {} | UNKNOWN_MESSAGE
                Q.CALL Move {"thief":1} | MALFORMED the JSON
                Q.CHANGES stock bad 17 | MALFORMED the position must be
                Q.CHANGES shelf bad $ | UNKNOWN_TYPE
                Q.SESSION BEGIN | MALFORMED the subcommand must be
                Q.SESSION OPEN TTL 4999 | MALFORMED TTL must be an integer from 5000 to 300000
                Q.SESSION CLOSE 1 2 | MALFORMED there is an argument too many
                Q.SESSION RENEW x | MALFORMED the session must be an integer
                Q.CLAIM 1 0 LOCK a | MALFORMED the claim's number must be an integer of at least 1
                Q.CLAIM 1 1 LATCH a | MALFORMED the kind must be
                Q.AWAIT 1 1 TIMEOUT -1 | MALFORMED TIMEOUT
                Q.MEMBERS LOCK a AFTER | MALFORMED the version is missing
                Q.HOLD a me 0 | MALFORMED the time must be
                Q.KEEP a me x 1 | MALFORMED the number must be
                Q.NEXT s 0 | MALFORMED the count must be
                """;
        for (String line : cases.replace("LONG", "k".repeat(9_000)).lines().toList()) {
            String[] parts = line.split(" \\| ", -1);
            assertThat(client.call(parts[0])).startsWith("-INVALID " + parts[1]);
            assertThat(client.call("Q.TAG -3 " + parts[0]))
                    .startsWith(">[q.reply, :-3, -INVALID " + parts[1]);
        }
        assertThat(client.call("Q.READ stock bad Long 0")).isEqualTo("\"0\"");
        assertThat(locks.calls).isEmpty();
    }

    @Test
    void aTagNeedsResp3AndACommandForClients() throws IOException {
        Client client =
                served.connect(
                        listen(ServedNode.options(ListenerRole.PLAIN).withBytesMax(1_000, 100)));

        assertThat(client.call("Q.TAG x Q.INFO"))
                .startsWith("-INVALID MALFORMED the tag must be an integer");
        assertThat(client.call("Q.TAG 1"))
                .startsWith(">[q.reply, :1, -INVALID MALFORMED the command");
        assertThat(client.call("Q.TAG 2 GET a"))
                .startsWith(">[q.reply, :2, -INVALID MALFORMED only");
        assertThat(client.call("Q.TAG 3 Q.TAG 4 Q.INFO"))
                .startsWith(">[q.reply, :3, -INVALID MALFORMED only");
        assertThat(client.call("Q.TAG 5 Q.NOTHING"))
                .startsWith(">[q.reply, :5, -ERR unknown command");
        assertThat(client.call("Q.TAG 6 Q.NEXT " + "s".repeat(2_000)))
                .startsWith(">[q.reply, :6, -INVALID TOO_LARGE");
        client.call("HELLO 2");
        assertThat(client.call("Q.TAG 7 Q.INFO")).contains("send HELLO 3 first");
    }

    @Test
    void transactionsAndScriptsHaveNoneOfTheseCommands() throws IOException {
        Client client = connect();
        client.call("MULTI");

        assertThat(client.call("Q.NEXT s"))
                .isEqualTo("-ERR q.next is not allowed in a transaction");
        assertThat(client.call("Q.TAG 1 Q.NEXT s"))
                .isEqualTo("-ERR q.tag is not allowed in a transaction");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        assertThat(DataRequests.find(Bytes.utf8("q.next"))).isNull();
        assertThat(locks.calls).isEmpty();
    }

    @Test
    void aNodeThatCannotServeThemYetNamesTheCause() throws IOException {
        ListenerOptions options = ServedNode.options(ListenerRole.PLAIN);

        assertThat(served.connect(served.listen(node, null, options)).call("Q.NEXT s"))
                .startsWith("-TRYAGAIN this node does not serve sessions");
    }

    @Test
    void waitsHoldLittleMemoryAndEndWithTheirConnection() throws IOException {
        KvServer server = listen();
        Client client = served.connect(server);

        client.raw(Client.encode("Q.TAG", "1", "Q.AWAIT", "17", "1").repeat(1_024));

        assertThat(client.call("Q.TAG 2 Q.AWAIT 17 1")).startsWith(">[q.reply, :2, -LIMIT ");
        assertThat(client.call("Q.TAG 3 Q.INFO")).startsWith(">[q.reply, :3, [:3, ");
        assertThat(server.counters().heldBytes()).isLessThan(3 << 20);
        client.close();
        await().until(() -> server.counters().heldBytes() == 0);
        assertThat(locks.waits).hasSize(1_024).allMatch(CompletableFuture::isCancelled);
    }

    @Test
    void waitsLeaveMemoryForOtherCommands() throws IOException {
        Client client =
                served.connect(
                        listen(ServedNode.options(ListenerRole.PLAIN).withClientBytesMax(100_000)));

        client.raw(Client.encode("Q.TAG", "1", "Q.AWAIT", "17", "1").repeat(25));

        assertThat(client.read()).startsWith(">[q.reply, :1, -TRYAGAIN the waits");
        assertThat(client.call("Q.RELEASE 17 1")).isEqualTo("+OK");
    }

    @Test
    void aClientThatClosesItsSideStillGetsItsWrites() throws IOException {
        Client client = connect();
        client.send("Q.TAG 1 Q.WRITE stock half Long 1");
        client.send("Q.AWAIT 17 1");
        client.endOutput();

        assertThat(List.of(client.read(), client.read()))
                .containsExactlyInAnyOrder(
                        ">[q.reply, :1, \"1\"]", "-TRYAGAIN the client has closed its side");
        assertThat(client.ended()).isTrue();
    }

    @Test
    void writesWhoseRepliesExceedTheMemoryTakeEffectOnce() throws IOException {
        KvServer server =
                listen(ServedNode.options(ListenerRole.PLAIN).withClientBytesMax(400_000));
        Client client = served.connect(server);

        client.raw(
                Client.encode(
                                "Q.TAG", "1", "Q.WRITE", "stock", "wide", "Long", "1", "TIMEOUT",
                                "60000")
                        .repeat(12));

        List<String> counts = new ArrayList<>();
        while (counts.size() < 12) {
            counts.add(client.read().replace(" ", ""));
        }
        assertThat(counts).doesNotHaveDuplicates().allMatch(reply -> reply.endsWith("\"]"));
        assertThat(client.call("Q.READ stock wide Long 0")).isEqualTo("\"12\"");
        await().until(() -> server.counters().heldBytes() == 0);
    }

    @Test
    void aClientThatReadsNoLargeRepliesIsDisconnected() throws IOException {
        KvServer server =
                listen(
                        ServedNode.options(ListenerRole.PLAIN)
                                .withClientBytesMax(4 << 20)
                                .withStall(Duration.ofMillis(200)));
        Client greedy = served.connect(server);

        greedy.raw(
                Client.encode("Q.TAG", "1", "Q.READ", "stock", "g", "Long", "500000").repeat(60));

        await().atMost(Duration.ofMinutes(1)).until(() -> server.counters().connections() == 0);
        await().until(() -> server.counters().heldBytes() == 0);
        assertThat(server.counters().bytesOut()).isLessThan(20_000_000);
    }

    @Test
    void statisticsCountTaggedCommandsAndTheSlowLogHasNoWaits() throws IOException {
        Client client =
                served.connect(
                        listen(
                                ServedNode.options(ListenerRole.PLAIN)
                                        .withSlowLog(Duration.ZERO, 10)));
        client.call("Q.TAG 1 Q.NEXT s");
        client.send("Q.CLAIM 17 1 LOCK report TIMEOUT 9000");
        await().until(() -> locks.waits.size() == 1);
        locks.waits.getFirst().complete(new RemoteCoordination.ClaimState(9, true));

        assertThat(client.read()).isEqualTo("[:9, :1]");
        assertThat(client.call("SLOWLOG GET")).contains("[Q.NEXT, s]").doesNotContain("Q.CLAIM");
        assertThat(client.call("INFO commandstats"))
                .contains("cmdstat_q.next:calls=1,", "cmdstat_q.claim:calls=1,");
    }

    @Test
    void onlyTheirOwnCategoryAllowsTheseCommands() throws IOException {
        KvServer server = listen();
        for (String rules :
                List.of(
                        "+@all",
                        "allcommands -get",
                        "+@read +@write +@slow +@fast +@blocking",
                        "+@quorate -q.next",
                        "+@quorate -@all",
                        "(~* +@all)")) {
            Client client = served.logIn(server, "u", "reset on nopass ~* " + rules);
            assertThat(client.call("Q.TAG 1 Q.NEXT s"))
                    .as(rules)
                    .startsWith(">[q.reply, :1, -NOPERM ")
                    .contains("+@quorate");
        }
        assertThat(locks.calls).isEmpty();
        for (String rules : List.of("+@quorate", "+q.next", "+@quorate +@all", "(~* +@quorate)")) {
            Client client = served.logIn(server, "u", "reset on nopass ~* " + rules);
            assertThat(client.call("Q.NEXT s")).as(rules).isEqualTo(":1");
        }
    }

    @Test
    void scriptsGetTheRulesThatTheyHadBefore() throws RefusedException {
        assertThat(AccessRules.WITH_QUORATE.permissions()).isEmpty();
        assertThat(AccessRules.parse("on ~a +@quorate +get -q.next").permissions())
                .isEqualTo(AccessRules.parse("on ~a +get").permissions());
    }

    @Test
    void theDefaultUserHasThemOnlyInANewCluster() throws IOException {
        ListenerOptions options =
                ServedNode.options(ListenerRole.PLAIN).withUsers(UserStore.of(node.settings()));
        String first = node.settings().get(ClusterSettings.FIRST_VERSION);
        assertThat(served.connect(listen(options)).call("Q.NEXT s")).isEqualTo(":1");

        node.settings().set(ClusterSettings.FIRST_VERSION, "");
        try {
            assertThat(served.connect(listen(options)).call("Q.NEXT s")).startsWith("-NOPERM ");
        } finally {
            node.settings().set(ClusterSettings.FIRST_VERSION, first);
        }
    }

    @Test
    void aClientMustLogInFirst() throws IOException {
        KvServer server =
                listen(ServedNode.options(ListenerRole.PLAIN).withPassword(Bytes.utf8("pw")));
        try (Client client = new Client(server.address())) {
            assertThat(client.call("Q.NEXT s")).startsWith("-NOAUTH ");
            client.call("AUTH pw");
            assertThat(client.call("Q.NEXT s")).isEqualTo(":1");
        }
    }

    @Test
    void keyPatternsApplyBeforeAnythingIsSent() throws IOException {
        KvServer server = listen();
        Client client =
                served.logIn(
                        server,
                        "u",
                        "+@quorate ~stock:own %R~stock:seen %R~lock:seen ~lock:own ~sequence:own"
                                + " ~call:Version");
        String cases =
                """
                Q.WRITE stock seen Long 1 | write the key 'stock:seen'
                Q.READ stock other Long 0 | read the key 'stock:other'
                Q.CHANGES stock other $ | read the key 'stock:other'
                Q.BATCH 2 WRITE stock own Long 1 WRITE stock seen Long 1 | write the key 'stock:seen'
                Q.CALL Move {} | write the key 'call:Move'
                Q.CLAIM 1 1 LOCK seen | write the key 'lock:seen'
                Q.HOLD seen me 1 | write the key 'lock:seen'
                Q.KEEP seen me 1 1 | write the key 'lock:seen'
                Q.MEMBERS LOCK other | read the key 'lock:other'
                Q.NEXT other | write the key 'sequence:other'
                """;
        for (String line : cases.lines().toList()) {
            String[] parts = line.split(" \\| ", -1);
            assertThat(client.call(parts[0]))
                    .isEqualTo("-NOPERM this user has no permissions to " + parts[1]);
        }
        assertThat(client.call("Q.AWAIT 1 1")).startsWith("-NOPERM ");
        assertThat(locks.calls).isEmpty();
        assertThat(served.connect(server).call("ACL LOG 20"))
                .contains("sequence:other", "lock:report");
        assertThat(client.call("Q.BATCH 2 WRITE stock own Long 1 READ stock seen Long 0"))
                .isEqualTo("[\"1\", \"0\"]");
        for (String allowed :
                List.of(
                        "Q.CLAIM 1 1 LOCK own",
                        "Q.MEMBERS LOCK seen",
                        "Q.NEXT own",
                        "Q.CALL Version {\"fails\":false}")) {
            assertThat(client.call(allowed)).doesNotStartWith("-");
        }
    }

    @Test
    void aRevocationEndsWaitsAndWatches() throws IOException {
        KvServer server = listen();
        Client client = served.logIn(server, "u", "+@quorate ~*");
        client.send("Q.TAG 1 Q.CHANGES stock r " + position(client, "r") + " TIMEOUT 60000");
        client.send("Q.TAG 2 Q.AWAIT 17 1");
        client.send("Q.CLAIM 17 2 LOCK report TIMEOUT 60000");
        await().until(() -> locks.waits.size() == 2);

        served.connect(server).call("ACL SETUSER u resetkeys");

        assertThat(List.of(client.read(), client.read(), client.read()))
                .allMatch(reply -> reply.contains("-NOPERM "));
        assertThat(locks.waits).allMatch(CompletableFuture::isCancelled);
    }

    @Test
    void rightsAreCheckedAgainBeforeTheReplyOfAWait() throws IOException {
        AtomicBoolean isRecent = new AtomicBoolean(true);
        UserStore users =
                new UserStore() {
                    @Override
                    public Map<String, String> users() {
                        return Map.of("default", "on nopass ~* +@quorate +hello");
                    }

                    @Override
                    public void save(String name, String rules) {}

                    @Override
                    public void listen(Runnable listener) {}

                    @Override
                    public boolean isRecent() {
                        return isRecent.get();
                    }
                };
        Client client =
                served.connect(listen(ServedNode.options(ListenerRole.PLAIN).withUsers(users)));
        client.send("Q.AWAIT 17 1");
        await().until(() -> locks.waits.size() == 1);

        isRecent.set(false);
        locks.waits.getFirst().complete(new RemoteCoordination.ClaimState(9, true));

        assertThat(client.read()).startsWith("-TRYAGAIN this node cannot confirm users");
    }
}
