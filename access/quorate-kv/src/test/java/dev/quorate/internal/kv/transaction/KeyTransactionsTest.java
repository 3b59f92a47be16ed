package dev.quorate.internal.kv.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.FakeRun;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.kv.state.TestMachine;
import dev.quorate.internal.listener.client.CommandOrder;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.transaction.RunDiscarded;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.rows.fetch.RowWorkspace;
import dev.quorate.internal.rows.keyspace.CollectionStamps;
import dev.quorate.internal.rows.keyspace.StringPages;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests on the plain port whose keys are in several slots.
class KeyTransactionsTest {
    private static final String MOVE =
            "redis.call('incr',KEYS[1]);return(redis.call('incr',ARGV[1]))";

    @RegisterExtension
    private final RunningServer running =
            new RunningServer(ListenerRole.PLAIN, ListenerRole.CLUSTER);

    private final FakeCluster cluster = running.cluster();
    private final Client client = running.connect(ListenerRole.PLAIN);
    private final Client other = running.connect(ListenerRole.PLAIN);

    /// Sends commands in one packet, and returns the last reply.
    private String last(String... lines) throws IOException {
        client.raw(
                Stream.of(lines)
                        .map(line -> Client.encode(line.split(" ", -1)))
                        .collect(Collectors.joining()));
        for (int i = 1; i < lines.length; i++) {
            client.read();
        }
        return client.read();
    }

    private static String numbered(String form, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> form.replace("#", "" + i))
                .collect(Collectors.joining());
    }

    private FakeRun lastRun() {
        return cluster.takeRuns().getLast();
    }

    @Test
    void aTransferNeedsOnlyTheValuesThatComeWithItsLocks() throws IOException {
        last("SET a 10", "HSET h" + numbered(" f# #", 100));
        assertThat(last("MULTI", "DECRBY a 3", "INCRBY b 3", "HINCRBY h f50 3", "LPOP a", "EXEC"))
                .startsWith("[:7, :3, :53, -WRONGTYPE");
        assertThat(lastRun().roundTrips).isZero();
        assertThat(last("MGET a b")).isEqualTo("[7, 3]");
    }

    @Test
    void onlyRequestsThatNameAllTheirKeysLockKeys() throws IOException {
        last("MSET a 1 b 2");
        assertThat(lastRun().declared.keys()).hasSize(2);
        last("EVAL " + MOVE + " 2 a b c");
        FakeRun script = lastRun();
        assertThat(script.declared.isWhole()).isTrue();
        assertThat(script.usedKeys).containsExactly("a", "b", "c");
        last("MULTI", "MSET a 1 b 2", "PUBLISH c m", "EXEC");
        assertThat(lastRun().declared.isWhole()).isTrue();
    }

    /// Rule L6: otherwise two collections would share their elements.
    @Test
    void aGrantOnKeysHasTheStampsOfOneEntry() throws IOException {
        last("MSET a 1 b 2");
        FakeRun run = lastRun();
        int slot = run.declared.slots().first();
        run.holdsKeys = true;
        RowWorkspace rows = new RowWorkspace(run, null);

        for (int number = 0; number < CollectionStamps.PER_ENTRY; number += 2) {
            assertThat(rows.newStamps(slot, 2))
                    .isEqualTo(CollectionStamps.of(run.stampOf(slot), number));
        }

        assertThatThrownBy(() -> rows.newStamps(slot, 1)).isInstanceOf(RunDiscarded.class);
    }

    @Test
    void keysOfOneSlotNeedNoLocks() throws IOException {
        assertThat(
                        last(
                                "WATCH {t}a",
                                "MULTI",
                                "MSET {t}a 1 {t}b 2",
                                "EVAL return(7) 0",
                                "PUBLISH c m",
                                "EXEC"))
                .isEqualTo("[+OK, :7, :0]");
        assertThat(last("EVAL " + MOVE + " 1 {t}a {t}b")).isEqualTo(":3");
        assertThat(cluster.takeRuns()).isEmpty();
    }

    @Test
    void largeCollectionsAreFetchedAsFarAsTheyAreUsed() throws IOException {
        last("RPUSH a" + numbered(" #", 5_000), "SADD s" + numbered(" #", 5_000), "COPY s t");
        assertThat(last("LMOVE a b RIGHT LEFT")).isEqualTo("4999");
        FakeRun move = lastRun();
        assertThat(move.roundTrips).isZero();
        assertThat(move.readBytes + move.committedBytes).isLessThan(1_000);
        assertThat(last("LMPOP 2 a b RIGHT COUNT 4000"))
                .startsWith("[a, [4998, 4997")
                .endsWith("1000, 999]]");
        assertThat(lastRun().roundTrips).isLessThan(50);
        assertThat(last("SINTERCARD 2 s t")).isEqualTo(":5000");
        assertThat(lastRun().roundTrips).isLessThan(60);
    }

    @Test
    void anIndexComesWithItsKeyAndIsKeptRight() throws IOException {
        last("ZADD a" + numbered(" # m#", 3_000), "SADD s" + numbered(" #", 3_000));

        last("MULTI", "ZADD a 5000 last", "SADD s 1500x", "EXEC");

        assertThat(lastRun().roundTrips).isZero();
        assertThat(last("MULTI", "ZREM a m7", "RENAME a b", "ZRANK b last", "EXEC"))
                .isEqualTo("[:1, +OK, :2999]");
        assertThat(last("ZRANK b m2000")).isEqualTo(":1999");
        assertThat(last("SRANDMEMBER s 3001")).contains("1500x");
        last("DEL b s");
        assertThat(cluster.storedBytes()).isLessThan(200);
    }

    @Test
    void longStringsAreFetchedTogetherAndOnlyIfNeeded() throws IOException {
        last("MSET" + numbered(" k# " + "x".repeat(20_000), 10));
        assertThat(last("MGET" + numbered(" k#", 10))).hasSize(200_020);
        assertThat(lastRun().roundTrips).isOne();
        assertThat(last("DEL" + numbered(" k#", 10))).isEqualTo(":10");
        assertThat(lastRun().readBytes).isLessThan(1_000);
    }

    @Test
    void pagedStringsAreFetchedAsFarAsTheyAreUsed() throws IOException {
        last("MSET" + numbered(" k# " + "x".repeat(100_000), 10));
        assertThat(last("MGET" + numbered(" k#", 10))).hasSize(1_000_020);
        assertThat(lastRun().roundTrips).isOne();

        last("SET long " + "x".repeat(3_000_000));
        String bits = numbered("SETBIT long #000000 0;", 10).replace(" 0000000", " 0");
        last(("MULTI;" + bits + "GETRANGE k0 5 9;EXEC").split(";", -1));
        FakeRun run = lastRun();
        assertThat(run.readBytes).isLessThan(12 * StringPages.PAGE_BYTES);
        assertThat(run.committedBytes).isLessThan(11 * StringPages.PAGE_BYTES);

        assertThat(
                        last(
                                "MULTI",
                                "RENAME long other",
                                "APPEND other y",
                                "GETRANGE other -2 -1",
                                "EXEC"))
                .isEqualTo("[+OK, :3000001, xy]");
        assertThat(last("MGET other long")).hasSize(3_000_010);
        last("DEL other" + numbered(" k#", 10));
        assertThat(cluster.storedBytes()).isLessThan(1_000);
    }

    /// In one slot the commands share an entry, otherwise a transaction.
    @ParameterizedTest
    @ValueSource(strings = {"{t}", ""})
    void aCommandWithALargeReplyRunsOnceAndInOrder(String tag) throws IOException {
        String large = "x".repeat(2_000_000);
        last("RPUSH " + tag + "q " + large + " small");
        client.raw(
                Stream.of("INCR #n", "INCR #n", "LPOP #q", "INCR #n", "LPOP #q")
                        .map(line -> Client.encode(line.replace("#", tag).split(" ")))
                        .collect(Collectors.joining()));
        assertThat(client.read() + client.read()).isEqualTo(":1:2");
        assertThat(client.read().length()).isEqualTo(large.length());
        assertThat(client.read() + client.read()).isEqualTo(":3small");
    }

    @Test
    void requestsMayExceedAnEntry() throws IOException {
        String value = "x".repeat(1_000_000);
        String request = "MSET" + numbered(" {t}# " + value, 5);
        assertThat(last(request) + last("SET a " + value + value)).isEqualTo("+OK+OK");
        assertThat(last("STRLEN {t}4")).isEqualTo(":1000000");
    }

    @Test
    void aLargeRenameIsStagedAndLeavesNothingIfItFails() throws IOException {
        last("ZADD a" + numbered(" # #" + "m".repeat(1_000), 1_000), "EXPIRE a 100", "SET b old");
        int before = cluster.storedBytes();
        cluster.failCommits(true);
        assertThat(last("RENAME a b")).startsWith("-ERR the value was not copied");
        assertThat(cluster.storedBytes()).isEqualTo(before);
        cluster.failCommits(false);
        assertThat(last("MULTI", "INCR n", "ZADD a -1 new", "RENAME a b", "ZPOPMIN b", "EXEC"))
                .isEqualTo("[:1, :1, +OK, [new, -1]]");
        assertThat(lastRun().committedBytes).isLessThan(1_000);
        assertThat(last("ZCOUNT b 0 999") + last("TTL b") + last("EXISTS a"))
                .isEqualTo(":1000:100:0");
        last("DEL b n");
        assertThat(cluster.storedBytes()).isLessThan(1_000);
    }

    @Test
    void everyNewCollectionHasItsOwnElements() throws IOException {
        last(("MULTI;" + numbered("SADD {t}# #;", 1_100) + "INCR a;EXEC").split(";", -1));
        assertThat(last("SMEMBERS {t}1") + last("SMEMBERS {t}1099")).isEqualTo("[1][1099]");
    }

    @Test
    void aLimitUndoesOnlyItsOwnTransaction() throws IOException {
        last("MSET a 1 b 1", "MULTI", "INCR a", "SETBIT b 200000000 1", "EXEC", "MSETNX c 1 d 1");
        assertThat(last("MGET a b c")).isEqualTo("[1, 1, 1]");
    }

    @Test
    void aScriptWithUndeclaredKeysRunsOnceAndInItsPlace() throws IOException {
        assertThat(last("SET b 5", "EVAL " + MOVE + " 1 a b", "GET b")).isEqualTo("6");
        int before = cluster.submitted();
        assertThat(last("EVAL " + MOVE + " 1 a b")).isEqualTo(":7");
        assertThat(cluster.submitted()).as("no first try").isEqualTo(before + 1);
        assertThat(last("EVAL_RO return(redis.call('get',ARGV[1])) 0 a")).isEqualTo("2");
    }

    @Test
    void noCommandOvertakesANewScriptAlsoWithoutTheOrderOfAConnection() throws IOException {
        Client unordered =
                running.connect(
                        running.start(
                                ListenerOptions.of(
                                                new ListenerOptions.Listener(
                                                        ListenerRole.PLAIN, "127.0.0.1", 0))
                                        .withOrder(CommandOrder.VSHARD)));

        unordered.raw(Client.encode("EVAL", MOVE, "1", "a", "b") + Client.encode("GET", "b"));

        assertThat(List.of(unordered.read(), unordered.read())).containsExactly(":1", "1");
    }

    @Test
    void aKnownScriptThatLeavesItsSlotEndsItsBatch() throws IOException {
        last("EVAL " + MOVE + " 1 a a");
        assertThat(last("EVAL " + MOVE + " 1 a b", "INCRBY a 10")).isEqualTo(":13");
    }

    @Test
    void aScriptCannotAskForASecondRun() throws IOException {
        String error = running.connect(ListenerRole.CLUSTER).call("EVAL " + MOVE + " 1 a b");
        assertThat(error).startsWith("-ERR Script attempted to access a key outside");
        client.callWith(
                "EVAL",
                "redis.call('incr', KEYS[1]) return redis.error_reply(ARGV[1])",
                "1",
                "a",
                error.substring(1));
        assertThat(last("GET a")).isEqualTo("1");
    }

    @Test
    void pipelinedTransactionsShareARun() throws IOException {
        assertThat(last((numbered("MSET a # b# #;", 10) + "GET a").split(";", -1))).isEqualTo("9");
        assertThat(cluster.takeRuns()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INCR a;DECR a",
                "SET b 1;DEL b",
                "MULTI;SET b 1;DEL b c;EXEC",
                "MSET a 1 c 1",
                "FLUSHALL;SET a 1"
            })
    void watchNoticesAChangeThatWasUndone(String changes) throws IOException {
        assertThat(last("SET a 1", "WATCH a b", "SET {a}x 1", "MULTI", "INCR n", "EXEC"))
                .isEqualTo("[:1]");
        last("WATCH a b");
        for (String change : changes.split(";", -1)) {
            other.call(change);
        }
        cluster.reopen();
        assertThat(last("MULTI", "INCR n", "EXEC")).isEqualTo("(none)");
    }

    @Test
    void watchNoticesAnEarlierJobOfTheSameRun() {
        TestMachine group = new TestMachine();
        List<Bytes> key = List.of(Bytes.utf8("a"));
        Reply version =
                ((Reply.Sequence) group.write(new KvWrite.KeepVersions(key))).items().getFirst();
        var watched = List.of(new KvWrite.Watched(key, ((Reply.Bulk) version).value()));
        List<KvWrite.Step> steps =
                List.of(
                        new KvWrite.Step.Change(new KvWrite.Increment(key.getFirst(), 1)),
                        new KvWrite.Step.Change(new KvWrite.Delete(key)));
        SlotRequest exec =
                SlotRequest.of(0, new KvWrite.Step.Change(new KvWrite.Transaction(watched, steps)));
        var job =
                new TransactionJob<StoreWorkspace, Reply>(
                        TransactionJob.Mode.SHARED,
                        0,
                        exec.slots(),
                        List.of(),
                        StoreWorkspace::new,
                        copy ->
                                Objects.requireNonNull(
                                                copy.execute(
                                                        exec,
                                                        0,
                                                        1,
                                                        /* isLarge= */ false,
                                                        /* hasWriteLocks= */ true))
                                        .reply(),
                        Duration.ZERO);
        assertThat(new FakeRun(_ -> group.machine, group::next).run(List.of(job, job), false))
                .containsExactly(
                        Reply.list(new Reply.Int(1), new Reply.Int(1)), new Reply.NoSequence());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "BRPOP a b 0|3|RPUSH b x|[b, x]",
                "BRPOP a b 0|3|MULTI;RPUSH b y;RPUSH a x;EXEC|[a, x]",
                "BRPOP a b 0|3|SET a 1;RPUSH b x|[b, x]",
                "BLMOVE a b LEFT LEFT 0|2|RPUSH a x|x",
                "BZMPOP 0 2 a b MIN|3|ZADD b 1 x|[b, [[x, 1]]]",
                "XREAD BLOCK 0 STREAMS s t $ $|4|XADD t 1-1 f v|[[t, [[1-1, [f, v]]]]]",
                "XREADGROUP GROUP g c BLOCK 0 STREAMS s t > >|3|XADD t 1-1 f v|[[t, [[1-1, [f,"
                        + " v]]]]]"
            })
    void aBlockingCommandWaitsOnAllSlots(String command, int requests, String writes, String reply)
            throws IOException {
        last("XGROUP CREATE s g 0 MKSTREAM", "XGROUP CREATE t g 0 MKSTREAM");
        int before = cluster.submitted();
        client.send(command);
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> cluster.submitted() >= before + requests);
        for (String write : writes.split(";", -1)) {
            other.call(write);
        }
        assertThat(client.read()).isEqualTo(reply);
    }

    @Test
    void eventsAndMessagesAreCommitted() throws IOException {
        last("SET a 1", "CONFIG SET notify-keyspace-events KA");
        other.call("PSUBSCRIBE *");
        last("MULTI", "RENAME a b", "PUBLISH c m", "EXEC");
        assertThat(List.of(other.read(), other.read(), other.read()))
                .containsExactlyInAnyOrder(
                        "[pmessage, *, __keyspace@0__:a, rename_from]",
                        "[pmessage, *, __keyspace@0__:b, rename_to]",
                        "[pmessage, *, c, m]");
    }

    @Test
    void sortReadsOtherKeysOnlyForUsersWhoMayReadAll() throws IOException {
        String script = "EVAL return(redis.call('sort','l','get','w*')) 1 l";
        last("RPUSH l 1 2", "MSET w1 9 w2 3", "HSET h1 f x");
        assertThat(last("SORT l BY w* GET # GET h*->f")).isEqualTo("[2, (nil), 1, x]");
        assertThat(last(script)).isEqualTo("[9, 3]");
        last("ACL SETUSER u on nopass ~l +@all", "AUTH u x");
        assertThat(
                        List.of(
                                last("SORT_RO l BY w*"),
                                last(script),
                                last("MULTI", "SORT l GET w*", "EXEC")))
                .allMatch(reply -> reply.contains("insufficient ACL permissions"));
    }

    @Test
    void workersShareTheirQueriesForEmptyQueues() throws IOException {
        assertThat(last("BRPOP a b 0.05", "BRPOP a b 0.05", "BRPOP a b 0.05")).isEqualTo("(none)");
        assertThat(cluster.submitted() - cluster.takeRuns().size()).isLessThanOrEqualTo(4);
    }

    @Test
    void aScriptCreatesThousandsOfCollectionsOnAClusterPortFromVersion5On() throws IOException {
        Client aware = running.connect(ListenerRole.CLUSTER);
        String script =
                "for i = 1, 2000 do redis.call('zadd', '{t}' .. i, 1, i) end return"
                        + " redis.call('incr', '{t}')";

        cluster.version(ClusterVersion.V4);
        assertThat(aware.callWith("EVAL", script, "1", "{t}")).contains("1024 collections");
        cluster.version(ClusterVersion.V5);
        assertThat(aware.callWith("EVAL", script, "1", "{t}")).isEqualTo(":1");
        assertThat(last("ZRANGE {t}1 0 -1") + last("ZRANGE {t}2000 0 -1")).isEqualTo("[1][2000]");
    }

    @Test
    void aScriptWithManyUndeclaredKeysRunsAgainAloneAndTakesEffectOnce() throws IOException {
        client.callWith("EVAL", "for i = 1, 100 do pcall(redis.call, 'incr', 'k' .. i) end", "0");

        assertThat(cluster.takeRuns()).hasSize(2);
        assertThat(
                        client.callWith(
                                "EVAL_RO",
                                "local n = 0 for i = 1, 100 do n = n + redis.call('get', 'k' .. i)"
                                        + " end return n",
                                "0"))
                .isEqualTo(":100");
    }

    @ParameterizedTest
    @CsvSource({
        "5, XGROUP CREATE s g 0, PING, (none)",
        "6, XGROUP CREATE s g 0, XSETID s 9-9, [+OK]",
        "6, XGROUP CREATE s g 0, XADD s 2-2 a b, (none)",
        "6, XADD s 2-2 a b, XGROUP CREATE s g 0, (none)",
        "6, XGROUP CREATE s g 0, DEL s, (none)"
    })
    void watchIgnoresOnlyTheConsumerGroupsThatATransactionChanges(
            int version, String first, String second, String reply) throws IOException {
        cluster.version(version);
        client.call("XADD s 1-1 a b");
        other.call("WATCH s");

        assertThat(last("MULTI", "SET elsewhere 1", first, second, "EXEC")).doesNotContain("ERR");

        other.call("MULTI");
        other.call("SET {s}guarded 1");
        assertThat(other.call("EXEC")).isEqualTo(reply);
    }
}
