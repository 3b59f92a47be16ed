package dev.quorate.internal.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntitySize;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.BackfillReport;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.entity.wire.TableReport;
import dev.quorate.internal.entity.wire.TimerFailure;
import dev.quorate.internal.metadata.HostedServices;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.node.call.ProgramRecord;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.EntityRef;
import dev.quorate.node.EntitySet;
import dev.quorate.node.Queries;
import dev.quorate.node.Session;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.query.ScanOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The entities of a cluster, as one node reaches them. Thread-safe.
public final class EntityClient {
    /// Every request ends at its own deadline; this covers a node that has failed.
    private static final Duration GRACE = Duration.ofSeconds(30);

    /// Limits of [#deletePartOf]: rows in all and at a time, and its rounds for other rows than
    /// entities.
    private static final int DELETED_MAX = 5_000;

    private static final int DELETING_MAX = 250;
    private static final int ROUNDS_MAX = 4;

    public final ServedCluster cluster;
    public final ClientNode node;
    public final Session session;

    private final GroupZero zero;
    private final @Nullable OutboxHost outbox;

    EntityClient(ServedCluster cluster, ClientNode node, Session session, GroupZero zero) {
        this.zero = zero;
        this.cluster = cluster;
        this.node = node;
        this.session = session;
        EntityHost host = node.entities();
        outbox = host == null ? null : host.startOutbox(cluster, node, zero);
    }

    /// The outboxes of the entities; empty if this node hosts none.
    public Optional<OutboxHost> outbox() {
        return Optional.ofNullable(outbox);
    }

    /// The outboxes in the replicas of this node.
    public OutboxReport localOutbox() {
        EntityHost host = node.entities();
        return host == null ? OutboxReport.NONE : host.report().outbox();
    }

    /// The indexes in the replicas of this node.
    public TableReport localTables() {
        EntityHost host = node.entities();
        return host == null ? TableReport.NONE : host.report().tables();
    }

    /// See [dev.quorate.node.Quorate#entity].
    public EntityRef ref(Entity<?> type, String key) {
        EntityCall.hosted(node.machines(), type.name());
        return new EntityRef(this, type, key);
    }

    /// See [dev.quorate.node.Quorate#entities].
    public EntitySet all(Entity<?> type) {
        EntityCall.hosted(node.machines(), type.name());
        return new EntitySet(
                node, type, queries().with(options -> options.observer = node.observer()));
    }

    /// An entity as JSON, with at most so many elements of each collection.
    public String show(String type, String key, int elementsMax) {
        EntityType hosted = EntityCall.hosted(node.machines(), type);
        EntityChecks.requireKey(key, "the key of an entity");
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

    /// Removes an entity without its handlers. Its type need not be hosted.
    ///
    /// @return whether it existed
    public boolean delete(String type, String key) {
        EntityChecks.requireKey(key, "the key of an entity");
        return await(deleteAsync(type, key, ""), Shards.DEFAULT_DEADLINE);
    }

    private CompletableFuture<Boolean> deleteAsync(String type, String key, String idempotencyKey) {
        EntityRequest request =
                new EntityRequest.Delete(EntityType.requireName(type), key, idempotencyKey);
        var _ = host();
        return session.submit(
                        KeySlot.vshardOfSlot(request.slot()),
                        request.encode(),
                        Shards.DEFAULT_DEADLINE)
                .thenApply(outcome ->
                        switch (EntityResult.decode(Outcomes.applied(outcome).result())) {
                            case EntityResult.Value(Bytes existed) ->
                                    Boolean.parseBoolean(existed.toUtf8());
                            case EntityResult.Failed(EntityException cause) -> throw cause;
                            case EntityResult.Refused _, EntityResult.Unsupported _ ->
                                    throw new IllegalStateException("no result of a deletion");
                        });
    }

    /// What [#deletePartOf] has removed.
    ///
    /// @param others idempotency keys, tasks and messages
    public record Deleted(int entities, int others) {}

    /// Removes some of what belongs to a retired type: its entities, its idempotency keys, what
    /// waits in its outboxes, and the messages to it. If nothing is left, the cluster forgets its
    /// schema.
    ///
    /// @throws IllegalArgumentException if a node hosts the type
    public Deleted deletePartOf(String type) {
        if (host().types().containsKey(type)
                || new HostedServices(zero.view()).isHostedAnywhere(type)) {
            throw new IllegalArgumentException(
                    "entity %s is still hosted: first deploy a program with Entities.retire(\"%1$s\") on all nodes"
                            .formatted(type));
        }
        int entities = deleteListed(host().keys(), type);
        int others = entities > 0 ? 0 : deleteOthers(type);
        // callers may stop at the first reply without entities
        for (int round = 1; others > 0 && round < ROUNDS_MAX; round++) {
            others = deleteOthers(type);
        }
        if (entities + others == 0 && ProgramSchemas.isStored(zero.view(), type)) {
            Bytes entry = MetadataCodec.encode(ProgramSchemas.removal(zero.view(), type));
            var _ =
                    Outcomes.applied(
                            await(
                                    zero.submit(entry, Shards.DEFAULT_DEADLINE),
                                    Shards.DEFAULT_DEADLINE));
        }
        return new Deleted(entities, others);
    }

    private int deleteOthers(String type) {
        int items = outbox != null ? outbox.dropSome(type) : 0;
        return items + deleteListed(host().keptResults(), type);
    }

    /// @param listing gives keys, each with an idempotency key or nothing
    private int deleteListed(
            ScanOperation<?, String, Map.Entry<String, Bytes>> listing, String type) {
        List<Map.Entry<String, Bytes>> rows;
        try (Stream<Map.Entry<String, Bytes>> all =
                queries().stream(listing, EntityType.requireName(type))) {
            rows = all.limit(DELETED_MAX).toList();
        }
        for (List<Map.Entry<String, Bytes>> some :
                rows.stream().gather(Gatherers.windowFixed(DELETING_MAX)).toList()) {
            some.stream()
                    .map(row -> deleteAsync(type, row.getKey(), row.getValue().toUtf8()))
                    .toList()
                    .forEach(one -> await(one, Shards.DEFAULT_DEADLINE));
        }
        return rows.size();
    }

    /// Some keys of a type whose timers fail. The type need not be hosted.
    public SortedMap<String, TimerFailure> failedTimers(String type, int max) {
        SortedMap<String, TimerFailure> found = new TreeMap<>();
        try (Stream<Map.Entry<String, Bytes>> all =
                queries().stream(host().failedTimers(), EntityType.requireName(type))) {
            all.limit(max)
                    .forEach(one -> found.put(one.getKey(), TimerFailure.decode(one.getValue())));
        }
        return found;
    }

    EntityHost host() {
        EntityHost host = node.entities();
        if (host == null) {
            throw new EntityException(
                    EntityException.Kind.UNKNOWN_TYPE, "this node hosts no entities");
        }
        return host;
    }

    private Queries queries() {
        return Objects.requireNonNull(cluster.queries());
    }

    /// The backfills that have begun, or that a node has.
    public List<BackfillReport> backfills() {
        MetadataView view = zero.view();
        return ProgramRecord.in(view).report(ProgramRecord.membersIn(view));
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

    /// Encodes a request of this node.
    public Bytes encode(EntityRequest request) {
        return request.encode(EntityRequest.Caller.of(node.id()));
    }

    public CompletableFuture<Outcome> read(EntityRequest request, ReadLevel level, Duration limit) {
        return cluster.shards()
                .ask(
                        KeySlot.vshardOfSlot(request.slot()),
                        encode(request),
                        level,
                        limit,
                        node.versions().reachOfReads());
    }

    public <R extends @Nullable Object> R await(CompletableFuture<R> result, Duration limit) {
        return node.await(
                result,
                limit.plus(GRACE),
                () -> new UnknownException("the request has no outcome long after its deadline"));
    }
}
