package dev.quorate.internal.entities;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Shards;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the bodies of transactions within one group while their requests pass through this node's
/// core to an [EntityEvaluator]. Thread-safe.
final class LeaderBodies implements EntityHost.Leaders {
    private static final Body GONE = new Body(SlotSet.NONE, _ -> null);

    private final Map<Long, Body> byNumber = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private volatile @Nullable ServedCluster cluster;

    /// @param declared the slots that it expects to use
    /// @param code returns the result, or null if the transaction must take locks
    record Body(SlotSet declared, Function<EntityHost.Copy, @Nullable Bytes> code) {}

    void start(ServedCluster running) {
        // the number in a request from another node or process must not name a body here
        lastNumber.set(running.scheduler().randomId());
        cluster = running.completingOn(Runnable::run);
    }

    @Override
    public boolean leads(SlotSet slots) {
        ServedCluster running = cluster;
        if (running == null) {
            return false;
        }
        ClusterView view = running.view();
        ClusterView.Group first = view.groupOf(KeySlot.vshardOfSlot(slots.first()));
        if (first == null || !view.self().equals(first.leader())) {
            return false;
        }
        for (int slot : slots.toArray()) {
            ClusterView.Group group = view.groupOf(KeySlot.vshardOfSlot(slot));
            if (group == null || !group.id().equals(first.id())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public CompletableFuture<Outcome> submit(
            EntityHost.EffectRequest asked,
            Function<EntityHost.Copy, @Nullable Bytes> body,
            Duration limit) {
        ServedCluster running = Objects.requireNonNull(cluster);
        long number = lastNumber.incrementAndGet();
        byNumber.put(number, new Body(asked.declared(), body));
        EntityRequest request = new EntityRequest.Transact(asked.key(), number);
        Bytes encoded = request.encode(new EntityRequest.Caller(asked.caller()));
        VShardId vshard = KeySlot.vshardOfSlot(request.slot());
        Shards shards = running.shards().withoutRetries();
        // never forwarded, also not after a change of leader: no other node has the body
        Reach reach = Reach.REDIRECT;
        SessionKey id = asked.id();
        CompletableFuture<Outcome> outcome =
                id == null
                        ? shards.submit(vshard, encoded, limit, reach)
                        : shards.submitOnce(
                                vshard, new SessionCommand(id, encoded).encode(), limit, reach);
        var _ = outcome.whenComplete((_, _) -> byNumber.remove(number));
        return outcome;
    }

    /// The body of a request. If its caller has given up, one that rejects the attempt.
    Body of(EntityRequest.Transact request) {
        return byNumber.getOrDefault(request.number(), GONE);
    }
}
