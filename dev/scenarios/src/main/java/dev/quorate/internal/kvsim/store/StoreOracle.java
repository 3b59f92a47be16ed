package dev.quorate.internal.kvsim.store;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.NamedScripts;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.redis.CommandMix;
import dev.quorate.internal.kvsim.redis.DirectAccess;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RedisModel;
import dev.quorate.internal.kvsim.redis.ShardHistory;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.session.StateOwner;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares what clients see with a [RedisModel].
///
/// The logs supply only the order and the log time of writes. The oracle checks that each write in
/// a log was sent and not refused, that it is there once, that replicas agree on its result, and
/// that all replies are those of the model in an order that respects real time and each
/// connection's pipeline.
final class StoreOracle implements StoreMachine.Observer {
    /// How far log time may be ahead of true time.
    private static final long SKEW_MICROS = 1_000_000;

    /// Attempts of restores are below this number, those of moves above.
    private static final long RESTORE_ATTEMPTS = 16;

    /// A call that was sent.
    static final class Sent {
        final RedisCall call;
        private final @Nullable KvWrite write;

        /// For each vShard the version that the call must include.
        private final int[] least;

        private @Nullable String expected;
        private int version;

        private Sent(RedisCall call, @Nullable KvWrite write, int[] least) {
            this.call = call;
            this.write = write;
            this.least = least;
        }
    }

    /// What an entry does to the model of a vShard.
    record Effect(
            GroupId group,
            VShardId vshard,
            long stampMicros,
            Consumer<Map<String, RedisModel.Value>> change) {
        ShardHistory.State after(ShardHistory.State before) {
            Map<String, RedisModel.Value> keys = new HashMap<>(before.keys());
            change.accept(keys);
            return new ShardHistory.State(keys, stampMicros);
        }
    }

    /// For each vShard, the versions of a connection's last write and of the latest state that it
    /// has seen. Consecutive reads run side by side.
    static final class Order {
        private final int[] written = new int[StoreDraws.VSHARDS.size()];
        private final int[] seen = new int[StoreDraws.VSHARDS.size()];
    }

    private record Position(GroupId group, long index, long stampMicros) {}

    final DirectAccess direct = new DirectAccess();

    /// The state of each vShard when a backup was cut, by the number of the cut.
    final Map<Long, List<ShardHistory.State>> cuts = new HashMap<>();

    /// The states that each restore loads, by its number.
    final Map<Long, List<ShardHistory.State>> restores = new HashMap<>();

    /// The number of the latest restore that has loaded each vShard.
    final Map<VShardId, Long> restored = new HashMap<>();

    private final SimCluster cluster;
    private final List<ShardHistory> histories =
            Stream.generate(ShardHistory::new).limit(StoreDraws.VSHARDS.size()).toList();
    private final Map<Position, List<Object>> applied = new HashMap<>();

    /// What was applied before a recovery, after which positions may be used again.
    private final Map<Position, List<Object>> earlier = new HashMap<>();

    /// Writes that may still appear in a log.
    private final Map<KvWrite, Sent> open = new HashMap<>();

    private Consumer<Effect> effects = this::extend;
    private final Map<KvWrite, Sent> everSent = new HashMap<>();
    private boolean isRecovering;
    private int openClears;
    private int clears;

    StoreOracle(SimCluster cluster) {
        this.cluster = cluster;
    }

    ShardHistory history(VShardId vshard) {
        return histories.get(vshard.value());
    }

    /// A log time at which all short times to live have passed.
    long laterMicros() {
        return nowMicros() + CommandMix.TTL_MILLIS_MAX * 1_000L;
    }

    private long nowMicros() {
        return cluster.simulation().trueTimeMicros() + SKEW_MICROS;
    }

    /// Passes the effects of new entries to `receiver` instead of the histories; null ends that.
    void divert(@Nullable Consumer<Effect> receiver) {
        effects = receiver == null ? this::extend : receiver;
        isRecovering = receiver != null;
        if (isRecovering) {
            earlier.putAll(applied);
            applied.clear();
        }
    }

    /// Registers a call before it is sent; null if an equal write is open, from which it could not
    /// be told apart.
    @Nullable Sent send(RedisCall call) {
        KvWrite write = call.kind() == RedisCall.Kind.WRITE ? byDigest(direct.encode(call)) : null;
        if (open.containsKey(write)) {
            return null;
        }
        boolean isClear = call.kind() == RedisCall.Kind.CLEAR;
        Sent sent =
                new Sent(
                        call,
                        write,
                        histories.stream()
                                .mapToInt(history ->
                                        isClear ? history.version() : history.acknowledged)
                                .toArray());
        if (write != null) {
            open.put(write, sent);
            everSent.put(write, sent);
        }
        if (isClear) {
            openClears++;
            clears++;
        }
        return sent;
    }

    @Override
    public void exported(long number) {
        cuts.putIfAbsent(number, histories.stream().map(ShardHistory::latest).toList());
    }

    @Override
    public void applied(GroupId group, StateMachine.Command command, Bytes result) {
        List<Object> seen = List.of(withoutExpiredResults(command), result);
        Position at = new Position(group, command.index(), command.stampMicros());
        List<Object> first = applied.putIfAbsent(at, seen);
        if (first == null && seen.equals(earlier.get(at))) {
            return;
        }
        Bytes row = command.rememberAs();
        if (first != null) {
            require(
                    first.equals(seen),
                    () ->
                            "replicas of %s differ in entry %d: %s and %s"
                                    .formatted(group, command.index(), first, seen));
        } else if (row != null && ShardRow.isOne(row)) {
            ownerChanged(group, ShardRow.of(row), command);
        } else if (!command.command().isEmpty()
                && KvStateMachine.stepOf(command.command()) == null) {
            writesOf(WriteCodec.decode(command.command()), result).stream()
                    .filter(StoreOracle::usesKeys)
                    .forEach(write -> written(group, byDigest(write), command));
        }
    }

    /// False for the requests of [ScriptClients], which checks them itself.
    private static boolean usesKeys(KvWrite write) {
        return NamedScripts.callsOf(write).stream().noneMatch(call -> call.keys().isEmpty());
    }

    /// A replica that was not restarted forgets a result that has left with its vShard once more
    /// when it expires. That changes no row.
    private static StateMachine.Command withoutExpiredResults(StateMachine.Command command) {
        Bytes name = command.rememberAs(); // the identity of a state counts as expired
        return new StateMachine.Command(
                command.index(),
                command.stampMicros(),
                command.command(),
                name != null && StateOwner.isOne(name) ? null : name,
                command.forget().stream()
                        .filter(row -> ShardRow.isOne(row) || LockRows.isOne(row))
                        .toList());
    }

    /// The writes of clients that an entry has executed.
    private static List<KvWrite> writesOf(KvWrite entry, Bytes result) {
        if (result.equals(ReplyCodec.encode(NamedScripts.MISSING))) {
            return List.of();
        }
        if (entry instanceof KvWrite.Batch(List<KvWrite> writes)) {
            return writes.subList(0, ((Reply.Sequence) ReplyCodec.decode(result)).items().size());
        }
        // transactions of clients contain a read
        if (entry instanceof KvWrite.Transaction batch
                && batch.steps().stream().allMatch(KvWrite.Step.Change.class::isInstance)) {
            return batch.steps().stream()
                    .map(step -> ((KvWrite.Step.Change) step).write())
                    .toList();
        }
        return List.of(entry);
    }

    /// The same write, whether a node logs the texts of its scripts or their digests.
    private static KvWrite byDigest(KvWrite write) {
        return NamedScripts.replacing(
                write,
                call ->
                        new ScriptCall(
                                call.slot(),
                                call.digest().isEmpty()
                                        ? CompiledScript.of(call.script()).digest()
                                        : call.digest(),
                                call.keys(),
                                call.arguments(),
                                call.valueBytesMax(),
                                call.permissions()));
    }

    private void written(GroupId group, KvWrite write, StateMachine.Command entry) {
        long stampMicros = entry.stampMicros();

        // a deposed leader that survives has entries that the lost replicas had replaced
        Sent sent = open.getOrDefault(write, isRecovering ? everSent.get(write) : null);
        if (sent != null) {
            effects.accept(
                    new Effect(
                            group,
                            sent.call.vshard(),
                            stampMicros,
                            keys ->
                                    sent.expected =
                                            new RedisModel(keys, stampMicros)
                                                    .execute(sent.call.commands())));
            sent.version = history(sent.call.vshard()).version();
            if (mayRunAgain(sent)) {
                return;
            }
            open.remove(write);
        } else if (openClears > 0 && write instanceof KvWrite.Clear clear) {
            for (VShardId vshard : StoreDraws.VSHARDS) {
                if (clear.vshards().next(vshard.value()) == vshard.value()) {
                    effects.accept(
                            new Effect(
                                    group,
                                    vshard,
                                    stampMicros,
                                    keys ->
                                            keys.values()
                                                    .removeIf(value ->
                                                            value.expiryMicros() > stampMicros)));
                    history(vshard).cleared = history(vshard).version();
                }
            }
        } else {
            throw cluster.unsafe(
                    group + " applies a write again, or one that was refused: " + write);
        }
    }

    private static boolean mayRunAgain(Sent sent) {
        return sent.expected == null
                || (sent.call.blocks() && sent.expected.equals(RedisModel.NIL));
    }

    /// The only change of ownership that clients may notice is the end of a restore.
    private void ownerChanged(GroupId group, ShardRow row, StateMachine.Command command) {
        List<ShardHistory.State> backup = restores.get(row.epoch());
        boolean wasLoaded =
                command.forget().stream()
                        .filter(ShardRow::isOne)
                        .map(ShardRow::of)
                        .anyMatch(before ->
                                before.pieces() > 0 && before.attempt() < RESTORE_ATTEMPTS);
        if (backup != null && wasLoaded && row.state() == ShardRow.State.OWNED) {
            restored.put(row.vshard(), row.epoch());
            // keys that were there stay in the model, since a restore must not remove any
            effects.accept(
                    new Effect(
                            group,
                            row.vshard(),
                            command.stampMicros(),
                            keys -> keys.putAll(backup.get(row.vshard().value()).keys())));
        }
    }

    private void extend(Effect effect) {
        ShardHistory history = history(effect.vshard());
        require(
                effect.stampMicros() >= history.latest().stampMicros(),
                () -> "log time of " + effect.vshard() + " goes back in " + effect.group());
        history.add(effect.after(history.latest()));
    }

    /// Checks a reply.
    ///
    /// @param order of the connection; updated
    /// @return whether the call was executed
    boolean replied(Sent sent, String reply, Order order) {
        if (reply.startsWith("-UNKNOWN")) {
            return false;
        }
        if (!reply.equals(sent.expected)
                && Stream.of("-TRYAGAIN", "-CLUSTERDOWN", "-MOVED").anyMatch(reply::startsWith)) {
            refused(sent, reply);
            return false;
        }
        switch (sent.call.kind()) {
            case READ, WRITE -> executed(sent, reply, order);
            case COUNT -> counted(sent, reply);
            case CLEAR -> {
                require(
                        reply.equals(RedisModel.OK) && clearedSince(sent) == histories.size(),
                        () -> "FLUSHALL replies " + reply + ", and has left keys");
                openClears--;
            }
        }
        return true;
    }

    private void refused(Sent sent, String reply) {
        boolean isClear = sent.call.kind() == RedisCall.Kind.CLEAR;
        boolean hadEffect = isClear ? clears == 1 && clearedSince(sent) > 0 : !mayRunAgain(sent);
        require(!hadEffect, () -> sent.call + " was applied, and replies " + reply + " (rule R21)");
        open.remove(sent.write, sent);
        openClears -= isClear ? 1 : 0;
    }

    private long clearedSince(Sent sent) {
        return IntStream.range(0, histories.size())
                .filter(v -> histories.get(v).cleared > sent.least[v])
                .count();
    }

    private void executed(Sent sent, String reply, Order order) {
        int v = sent.call.vshard().value();
        ShardHistory history = histories.get(v);
        int least = Math.max(sent.least[v], order.written[v]);
        if (sent.call.kind() == RedisCall.Kind.READ) {
            sent.version = history.find(sent.call, reply, least, nowMicros());
            require(
                    sent.version >= 0,
                    () ->
                            "%s reads %s, but the model has %s"
                                    .formatted(
                                            sent.call,
                                            reply,
                                            history.from(least).stream()
                                                    .map(state ->
                                                            state.reply(
                                                                    sent.call, state.stampMicros()))
                                                    .distinct()
                                                    .toList()));
        } else {
            require(
                    reply.equals(sent.expected),
                    () ->
                            "%s replies %s, but the model %s"
                                    .formatted(sent.call, reply, sent.expected));
            require(
                    sent.version > Math.max(least, order.seen[v]),
                    () -> sent.call + " took effect before an earlier command of its pipeline");
            open.remove(sent.write, sent);
            order.written[v] = sent.version;
        }
        order.seen[v] = Math.max(order.seen[v], sent.version);
        history.acknowledged = Math.max(history.acknowledged, sent.version);
    }

    /// Each vShard counts once, as it was at some moment of the call; expired keys may count.
    private void counted(Sent sent, String reply) {
        int least = 0;
        int most = 0;
        for (int v = 0; v < histories.size(); v++) {
            List<ShardHistory.State> states = histories.get(v).from(sent.least[v]);
            least +=
                    states.stream()
                            .mapToInt(state -> new RedisModel(state.keys(), nowMicros()).size())
                            .min()
                            .orElseThrow();
            most += states.stream().mapToInt(state -> state.keys().size()).max().orElseThrow();
        }
        int count = reply.startsWith(":") ? Integer.parseInt(reply.substring(1)) : -1;
        if (count < least || count > most) {
            throw cluster.unsafe(
                    "DBSIZE replies %s for %d to %d keys".formatted(reply, least, most));
        }
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            throw cluster.unsafe(otherwise.get());
        }
    }
}
