package dev.quorate.internal.kvsim.redis;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachine;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Queries;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.Shards;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A Redis connection to a single state machine instead of a cluster. Shows how a call is encoded
/// in the log, and what a replica or a backup holds.
public final class DirectAccess implements ServedCluster, Shards {
    private static final GroupId GROUP = new GroupId(1);
    private static final NodeId NODE = new NodeId(1);
    private static final ClusterView VIEW =
            new ClusterView(
                    new ClusterId(0, 1),
                    NODE,
                    1,
                    List.of(),
                    List.of(new ClusterView.Group(GROUP, List.of(NODE), NODE, 1)),
                    Collections.nCopies(VShardId.COUNT, GROUP));

    private final RespChannel channel =
            new RespChannel(RespChannel.listener(this, RespChannel.options(ListenerRole.PLAIN)));
    private UnaryOperator<Bytes> queries = UnaryOperator.identity();

    private Bytes written = Bytes.EMPTY;

    /// The command that a node proposes for a write.
    public KvWrite encode(RedisCall write) {
        channel.send(List.of(write));
        channel.receive();
        return WriteCodec.decode(written);
    }

    /// The replies of a machine to reads at this log time.
    public List<String> read(StateMachine machine, List<RedisCall> reads, long micros) {
        queries =
                query ->
                        machine.query(
                                query,
                                new StateMachine.QueryContext(0, micros, micros, Long.MAX_VALUE));
        channel.send(reads);
        return channel.receive();
    }

    private static CompletableFuture<Outcome> applied(Bytes result) {
        return CompletableFuture.completedFuture(
                new Outcome.Applied(GROUP, LogPosition.ZERO, 0, Outcome.Served.LOCAL, result));
    }

    @Override
    public CompletableFuture<Outcome> submit(
            VShardId vshard, Bytes command, Duration deadline, Reach reach) {
        written = command;
        return applied(ReplyCodec.encode(Reply.OK));
    }

    @Override
    public CompletableFuture<Outcome> submitOnce(
            VShardId vshard, Bytes payload, Duration deadline, Reach reach) {
        throw new IllegalStateException("Redis connections send no session writes");
    }

    @Override
    public CompletableFuture<Outcome> ask(
            VShardId vshard, Bytes query, ReadLevel level, Duration deadline, Reach reach) {
        return applied(queries.apply(query));
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public ClusterView view() {
        return VIEW;
    }

    @Override
    public Shards shards() {
        return this;
    }

    @Override
    public Map<NodeId, String> addresses(String purpose) {
        return Map.of();
    }

    @Override
    public int version() {
        return ClusterVersion.LATEST;
    }

    @Override
    public @Nullable String growthRefusal(VShardId vshard) {
        return null;
    }

    @Override
    public String whyClientsLeave() {
        return "";
    }

    @Override
    public @Nullable ClosedState closed() {
        return null;
    }

    @Override
    public boolean isNew() {
        return false;
    }

    @Override
    public String source() {
        return "";
    }

    @Override
    public long clusterMicros() {
        return scheduler().wallMicros();
    }

    @Override
    public @Nullable ReplicatedGroup group(GroupId group) {
        return null;
    }

    @Override
    public @Nullable Queries queries() {
        return null;
    }

    @Override
    public @Nullable RemoteParts remoteParts() {
        return null;
    }

    @Override
    public ServedCluster completingOn(Executor executor) {
        return this;
    }

    @Override
    public int clusterVersion() {
        return version();
    }
}
