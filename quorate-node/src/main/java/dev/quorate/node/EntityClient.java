package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.EntitySize;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.node.call.ClientNode;
import dev.quorate.node.call.EntityCall;
import dev.quorate.node.call.EntityHost;
import dev.quorate.node.call.Outcomes;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The entities of a cluster, as one node reaches them. Thread-safe.
///
/// @hidden
public final class EntityClient {
    /// Every request ends at its own deadline; this covers a node that has failed.
    private static final Duration GRACE = Duration.ofSeconds(30);

    final Cluster cluster;
    final ClientNode node;
    final Session session;

    EntityClient(Cluster cluster, ClientNode node, Session session) {
        this.cluster = cluster;
        this.node = node;
        this.session = session;
    }

    /// See [Quorate#entity].
    public EntityRef ref(Entity<?> type, String key) {
        EntityCall.hosted(node.machines(), type.name());
        return new EntityRef(this, type, key, EntityRef.Options.DEFAULT);
    }

    /// See [Quorate#entities].
    public EntitySet all(Entity<?> type) {
        EntityCall.hosted(node.machines(), type.name());
        return new EntitySet(node, type, Objects.requireNonNull(cluster.queries()));
    }

    /// An entity as JSON, with at most so many elements of each collection.
    public String show(String type, String key, int elementsMax) {
        EntityType hosted = EntityCall.hosted(node.machines(), type);
        EntityLimits.requireKey(key, "the key of an entity");
        Outcome outcome =
                await(
                        read(
                                new EntityRequest.Show(type, key, elementsMax),
                                ReadLevel.LINEARIZABLE,
                                Shards.DEFAULT_DEADLINE),
                        Shards.DEFAULT_DEADLINE);
        return EntityCall.valueOf(hosted, EntityResult.decode(Outcomes.applied(outcome).result()))
                .toUtf8();
    }

    /// The sizes in the replicas of this node, by type.
    public SortedMap<String, EntitySize> localSizes() {
        EntityHost host = node.entities();
        return host == null ? new TreeMap<>() : host.sizes();
    }

    /// The sizes in the whole cluster, from any replicas. A moving vShard may count twice.
    public SortedMap<String, EntitySize> sizes() {
        EntityHost host = node.entities();
        return host == null
                ? new TreeMap<>()
                : Objects.requireNonNull(cluster.queries())
                        .level(ReadLevel.LOCAL)
                        .gather(host.sizesOfGroups(), 0L);
    }

    CompletableFuture<Outcome> read(EntityRequest request, ReadLevel level, Duration limit) {
        return cluster.shards()
                .ask(
                        KeySlot.vshardOfSlot(request.slot()),
                        request.encode(),
                        level,
                        limit,
                        Reach.FORWARD);
    }

    <R extends @Nullable Object> R await(CompletableFuture<R> result, Duration limit) {
        return node.await(
                result,
                limit.plus(GRACE),
                () -> new UnknownException("the request has no outcome long after its deadline"));
    }
}
