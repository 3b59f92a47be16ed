package dev.quorate.internal.kvsim.plainport;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.listener.client.CommandOrder;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.node.ClusterView;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/// One greedy client after the other shares a node with modest ones. No client may get an error,
/// the memory stays within its limit, and modest clients wait only for locks and for the state
/// machines of their groups.
public final class GreedyClients extends PlainPortStore {
    private static final NodeId NODE = new NodeId(1);
    private static final long MEMORY_BYTES = 512 << 10;
    private static final long PROMPT_NANOS = 1_000_000_000;

    /// How long the writes behind a wide script take.
    private static final long APPLY_NANOS = 1_500_000_000;

    private static final String VALUE = "v".repeat(20_000);

    private enum Greed {
        COLLECTION_READS,
        SCRIPTS,
        LARGE_VALUES,
        UNREAD_REPLIES,
        HUGE_TRANSACTIONS,
        SLOW_READS,
        WIDE_SCRIPTS,

        /// One command occupies the state machine of the modest writer's group.
        LONG_COMMAND,

        /// One long command begins between the locks and the commit of a modest transaction.
        LONG_COMMAND_BEFORE_COMMIT
    }

    private final Set<Long> slowReads = new HashSet<>();
    private final Set<Long> writes = new HashSet<>();
    private final Set<Long> wideAttempts = new HashSet<>();
    private Greed greed = Greed.COLLECTION_READS;
    private long slowNanos;
    private long lockedUntilNanos;
    private boolean prolongsNextCommit;
    private int rounds;
    private String counter = "";
    private int increments;

    public GreedyClients(SimCluster cluster) {
        super(cluster);
    }

    @Override
    ListenerOptions options() {
        return super.options()
                .withClientBytesMax(MEMORY_BYTES)
                .withOrder(random.pick(List.of(CommandOrder.values())));
    }

    @Override
    public void run() {
        ClusterRest rest = new ClusterRest(this);

        counter = remoteKey("counter");
        PlainClient reader = connect(NODE);
        PlainClient writer = connect(NODE);
        PlainClient monitor = connect(NODE);
        expect(reader, "hset user name ada;set large " + VALUE, "[:1,+OK]").send();
        rest.await();
        for (Greed next : Greed.values()) {
            greed = next;
            PlainClient greedy = connect(NODE);
            Runnable end = begin(greedy);
            int least = rounds + 3;
            repeat(
                    Duration.ofMillis(greed.compareTo(Greed.SLOW_READS) < 0 ? 40 : 600),
                    () -> beModest(reader, writer, monitor));
            cluster.await(
                    "modest clients beside " + greed,
                    ClusterRest.LIMIT,
                    () -> rounds < least ? "they wait" : "");
            end.run();
            cluster.await(greed.name(), ClusterRest.LIMIT, () -> greedy.isIdle() ? "" : "it waits");
            stop();
            rest.await();
            if (heldBytes(NODE) != 0) {
                throw cluster.unsafe(greed + " leave " + heldBytes(NODE) + " bytes reserved");
            }
            count(greed.name().toLowerCase(Locale.ROOT));
        }
    }

    /// Starts the greedy client, and returns the action that lets it end.
    private Runnable begin(PlainClient greedy) {
        Runnable end = () -> {};
        switch (greed) {
            case COLLECTION_READS -> pipeline(greedy, 200, "hgetall user", "[name,ada]");
            case SCRIPTS -> pipeline(greedy, 100, "eval return(7) 1 user", ":7");
            case LARGE_VALUES -> popGrowingValues(greedy);
            case UNREAD_REPLIES -> {
                end = greedy.stopReading();
                pipeline(greedy, 100, "get large", VALUE);
            }
            case HUGE_TRANSACTIONS -> {
                // two of them exceed the memory for transactions, so that one has to wait
                List<PlainClient> both = List.of(greedy, connect(NODE));
                for (PlainClient one : both) {
                    expect(one, "multi", "+OK");
                    pipeline(one, 1_200, "exists user", "+QUEUED");
                    one.send();
                }
                end =
                        () ->
                                both.forEach(one ->
                                        expect(one, "exec", "[" + ":1,".repeat(1_199) + ":1]")
                                                .send());
            }
            case SLOW_READS -> {
                slowNanos = random.pick(List.of(2, 6)) * PROMPT_NANOS;
                expect(greedy, "smembers " + remoteKey("slow"), "[]");
            }
            case WIDE_SCRIPTS -> {
                lockedUntilNanos =
                        cluster.now(NODE).nanos() + random.pick(List.of(4, 12)) * PROMPT_NANOS;
                expect(greedy, WideRequests.script(remoteKey("job"), 80), ":80");
            }
            case LONG_COMMAND -> {
                GroupId group = groupOf(counter).id();
                prolong(group);
                // the first write is forwarded, and the second enters at the leader
                expect(greedy, "del {" + counter + "}long", ":0");
                NodeId leader = Objects.requireNonNull(groupOf(counter).leader());
                expect(connect(leader), "del {" + counter + "}other", ":0").send();
            }
            case LONG_COMMAND_BEFORE_COMMIT -> {
                prolongsNextCommit = true;
                expect(greedy, "del {" + counter + "}long;del a0;del b0", "[:0,:0,:0]");
            }
        }
        greedy.send();
        return end;
    }

    private ClusterView.Group groupOf(String key) {
        VShardId vshard = KeySlot.vshardOf(key.getBytes(StandardCharsets.UTF_8));
        return Objects.requireNonNull(process(NODE).node.view().groupOf(vshard));
    }

    /// Occupies all state machines of a group for longer than the deadline of a write.
    private void prolong(GroupId group) {
        long nanos = random.pick(List.of(8, 11)) * PROMPT_NANOS;
        nodes().forEach(node -> cluster.prolong(node, group, nanos));
    }

    /// A key whose leader is another node, if there is one: only messages can be delayed.
    private String remoteKey(String prefix) {
        ClusterView view = process(NODE).node.view();
        for (int i = 0; i < 100; i++) {
            ClusterView.Group group =
                    view.groupOf(KeySlot.vshardOf((prefix + i).getBytes(StandardCharsets.UTF_8)));
            if (group != null && !NODE.equals(group.leader())) {
                return prefix + i;
            }
        }
        return prefix;
    }

    /// Each reply exceeds the room that the earlier ones suggest; it must come once, and in order.
    private void popGrowingValues(PlainClient greedy) {
        for (int length = 5_000; length <= VALUE.length(); length *= 2) {
            String value = VALUE.substring(0, length);
            expect(greedy, "rpush queue a " + value + " z", ":3");
            if (random.nextBoolean()) {
                expect(greedy, "lindex queue 1", value);
            }
            List.of("a", value, "z").forEach(element -> expect(greedy, "lpop queue", element));
        }
    }

    private void pipeline(PlainClient client, int length, String command, String reply) {
        for (int i = 0; i < length; i++) {
            expect(client, command, reply);
        }
    }

    private void beModest(PlainClient reader, PlainClient writer, PlainClient monitor) {
        long limitNanos = greed.compareTo(Greed.WIDE_SCRIPTS) < 0 ? PROMPT_NANOS : Long.MAX_VALUE;
        if (reader.isIdle()) {
            rounds++;
            expect(reader, "watch user", "+OK");
            expect(reader, "incr a;incr b", "[:" + rounds + ",:" + rounds + "]");
            expect(reader, "hgetall user", "[name,ada]"::equals, limitNanos).send();
        }
        if (writer.isIdle()) {
            expect(writer, "incr " + counter, (":" + ++increments)::equals, limitNanos).send();
        }
        if (monitor.isIdle()) {
            // beside an occupied state machine, INFO repeats its last counts after 1.5 seconds
            long infoNanos = (greed.compareTo(Greed.LONG_COMMAND) < 0 ? 1 : 2) * PROMPT_NANOS;
            expect(monitor, "info keyspace", reply -> reply.contains("db0:keys="), infoNanos)
                    .send();
        }
    }

    private PlainClient expect(
            PlainClient client, String command, Predicate<String> isRight, long limitNanos) {
        long sentNanos = cluster.now(NODE).nanos();
        return client.call(
                command,
                reply -> {
                    long nanos = cluster.now(NODE).nanos() - sentNanos;
                    if (!isRight.test(reply) || nanos > limitNanos) {
                        throw cluster.unsafe(
                                "beside %s, %s replies %s after %d ms"
                                        .formatted(greed, command, reply, nanos / 1_000_000));
                    }
                    if (nanos > 10 * PROMPT_NANOS) {
                        count("waits beyond two deadlines");
                    }
                });
    }

    @Override
    public void prepare(StoreProcess process) {
        var _ =
                process.startQueries(
                        QueryLimits.of(256, 1 << 20, 0),
                        process.node.newTransactionClient(this::create));
        super.prepare(process);
    }

    @Override
    public void receive() {
        super.receive();
        // transactions have half as much again, besides the largest one
        long bytesMax = greed == Greed.HUGE_TRANSACTIONS ? 2 * MEMORY_BYTES : MEMORY_BYTES;
        if (rounds > 0 && heldBytes(NODE) > bytesMax) {
            throw cluster.unsafe(greed + " hold " + heldBytes(NODE) + " bytes");
        }
    }

    /// Commands take no simulated time. So a slow read has a late reply, and a long script a late
    /// commit.
    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        if (message instanceof PeerMessage.Answer answer && slowReads.remove(answer.requestId())) {
            cluster.after(slowNanos, () -> cluster.post(to, new NodeInput.Received(from, answer)));
            count("late replies");
            return true;
        }
        if (message instanceof PeerMessage.Answer answer
                && answer.outcome() instanceof Outcome.Applied
                && isApplyingScript()
                && writes.remove(answer.requestId())) {
            cluster.after(
                    APPLY_NANOS, () -> cluster.post(to, new NodeInput.Received(from, answer)));
            return true;
        }
        if (!(message instanceof PeerMessage.Forward forward)) {
            return false;
        }
        if (forward.kind() == PeerMessage.RequestKind.READ
                && forward.payload().toUtf8().contains("slow")) {
            slowReads.add(forward.requestId());
        }
        if (forward.payload().toUtf8().contains("counter")) {
            writes.add(forward.requestId());
        }
        if (forward.kind() != PeerMessage.RequestKind.SESSION_WRITE
                || !(GroupEntry.decode(forward.payload())
                        instanceof GroupEntry.Transaction(var entry))) {
            return false;
        }

        if (prolongsNextCommit && entry instanceof TransactionEntry.Commit) {
            prolongsNextCommit = false;
            prolong(forward.group());
            count("late commits");
        }
        return isEarly(entry);
    }

    private boolean isApplyingScript() {
        return greed == Greed.WIDE_SCRIPTS && !wideAttempts.isEmpty();
    }

    private boolean isEarly(TransactionEntry entry) {
        if (entry instanceof TransactionEntry.Lock lock && lock.slots().size() > 100) {
            wideAttempts.add(lock.attempt().id());
        }
        return entry instanceof TransactionEntry.Commit commit
                && wideAttempts.contains(commit.attempt().id())
                && cluster.now(NODE).nanos() - lockedUntilNanos < 0;
    }
}
