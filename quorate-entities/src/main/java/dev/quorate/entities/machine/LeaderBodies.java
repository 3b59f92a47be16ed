package dev.quorate.entities.machine;

import dev.quorate.api.Outcome;
import dev.quorate.core.NodeInput;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.node.Cluster;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Shards;
import dev.quorate.node.call.EntityHost;
import dev.quorate.session.SessionCommand;
import dev.quorate.session.SessionKey;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterFeature;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the bodies of transactions within one slot while their requests pass through this node's
/// core to an [EntityEvaluator]. Thread-safe.
final class LeaderBodies implements EntityHost.Leaders {
    private final Map<Long, Function<EntityHost.Copy, @Nullable Bytes>> byNumber =
            new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private volatile @Nullable Cluster cluster;

    void start(Cluster running) {
        cluster = running;
    }

    @Override
    public boolean leads(int slot) {
        Cluster running = cluster;
        if (running == null || !ClusterFeature.ENTITY_EFFECTS.isIn(running.version())) {
            return false;
        }
        ClusterView view = running.view();
        ClusterView.Group group = view.groupOf(KeySlot.vshardOfSlot(slot));
        return group != null && view.self().equals(group.leader());
    }

    @Override
    public CompletableFuture<Outcome> submit(
            String key,
            @Nullable SessionKey id,
            Function<EntityHost.Copy, @Nullable Bytes> body,
            Duration limit) {
        long number = lastNumber.incrementAndGet();
        byNumber.put(number, body);
        EntityRequest request = new EntityRequest.Transact(key, number);
        VShardId vshard = KeySlot.vshardOfSlot(request.slot());
        Shards shards = Objects.requireNonNull(cluster).shards().withoutRetries();
        // never forwarded: on another node, this number belongs to another body
        NodeInput.Reach reach = NodeInput.Reach.HERE;
        CompletableFuture<Outcome> outcome =
                id == null
                        ? shards.submit(vshard, request.encode(), limit, reach)
                        : shards.submitOnce(
                                vshard,
                                new SessionCommand(id, request.encode()).encode(),
                                limit,
                                reach);
        var _ = outcome.whenComplete((_, _) -> byNumber.remove(number));
        return outcome;
    }

    /// The body of a request. If its caller has given up, one that rejects the attempt.
    Function<EntityHost.Copy, @Nullable Bytes> of(EntityRequest.Transact request) {
        Function<EntityHost.Copy, @Nullable Bytes> body = byNumber.get(request.number());
        if (body == null) {
            return _ -> null;
        }
        return body;
    }
}
