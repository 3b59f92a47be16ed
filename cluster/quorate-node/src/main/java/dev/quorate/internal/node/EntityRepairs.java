package dev.quorate.internal.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.ExactJson;
import dev.quorate.internal.entity.wire.EntityPage;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.FieldCondition;
import dev.quorate.internal.entity.wire.PatchResult;
import dev.quorate.internal.json.JsonSchemas;
import dev.quorate.internal.json.Schema;
import dev.quorate.internal.json.SchemaFields;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.node.Queries;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Lists and patches the entities of one type for an operator (rules V9 and V10). Thread-safe.
public final class EntityRepairs {
    /// Takes turns with the application's callers on each lane (rule G1).
    private static final EntityRequest.Caller CALLER = new EntityRequest.Caller(-4);

    private static final Duration PAGE_LIMIT = Duration.ofMinutes(1);

    /// A group keeps the result of each patch for this time, in memory that all writers share.
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final EntityClient client;
    private final String type;
    private final Schema schema;

    /// One patch.
    ///
    /// @param revision that the entity must have; empty for any
    public record Edit(String key, String revision, String patch) {}

    /// Checks the type.
    ///
    /// @throws dev.quorate.entity.EntityException if the node does not host the type
    /// @throws IllegalArgumentException if the cluster version is too low
    public EntityRepairs(EntityClient client, String type) {
        this.client = client;
        this.type = type;
        schema = JsonSchemas.of(EntityCall.hosted(client.node.machines(), type).value().codec());
        if (!ClusterFeature.ENTITY_REPAIRS.isIn(client.node.clusterVersion().getAsInt())) {
            throw new IllegalArgumentException(
                    "this needs cluster version %d: upgrade all nodes, and finalize the upgrade"
                            .formatted(ClusterFeature.ENTITY_REPAIRS.since()));
        }
    }

    /// The fields of the type's values.
    public List<String> fields() {
        return SchemaFields.namesIn(schema);
    }

    /// The next page; it may be empty before the end. Each group is read at its own moment.
    ///
    /// @param after the [EntityPage#last] of the previous one; null for the first
    /// @throws IllegalArgumentException if a condition names no field
    public EntityPage list(
            String prefix, List<String> where, EntityPage.@Nullable Cursor after, int limit) {
        List<FieldCondition> conditions = where.stream().map(FieldCondition::parse).toList();
        conditions.forEach(one -> SchemaFields.require(schema, one.path()));
        var which = new EntityPage.Selection(type, prefix, conditions, after, limit);
        var operation = Objects.requireNonNull(client.node.entities()).pages();
        Queries queries = Objects.requireNonNull(client.cluster.queries()).within(PAGE_LIMIT);
        EntityPage page = EntityPage.EMPTY;
        // what groups read behind the end of the page is wasted, so their ranges begin small
        for (int from = after == null ? 0 : after.vshard(), count = 1;
                from < VShardId.COUNT && page.last() == null;
                from += count, count *= 2) {
            List<VShardId> some =
                    IntStream.range(from, Math.min(VShardId.COUNT, from + count))
                            .mapToObj(VShardId::new)
                            .toList();
            page = page.and(queries.over(VShardSet.of(some)).gather(operation, which), limit);
        }
        return page;
    }

    /// What some patches would do.
    ///
    /// @throws IllegalArgumentException if one is no JSON, or names no field
    public List<PatchResult> plan(List<Edit> edits) {
        return send(edits, request -> client.read(request, ReadLevel.LINEARIZABLE, LIMIT));
    }

    /// Applies some patches, each as a separate write.
    ///
    /// @throws IllegalArgumentException like [#plan], before anything changes
    public List<PatchResult> apply(List<Edit> edits) {
        return send(
                edits,
                request ->
                        client.session.submit(
                                KeySlot.vshardOfSlot(request.slot()),
                                request.encode(CALLER),
                                LIMIT));
    }

    private List<PatchResult> send(
            List<Edit> edits, Function<EntityRequest, CompletableFuture<Outcome>> sender) {
        edits.forEach(one -> EntityChecks.requireKey(one.key(), "the key of an entity"));
        edits.stream().map(Edit::patch).distinct().forEach(this::requireFields);
        List<CompletableFuture<Outcome>> sent =
                edits.stream()
                        .map(one ->
                                new EntityRequest.Patch(
                                        type, one.key(), one.revision(), one.patch()))
                        .map(sender)
                        .toList();
        return sent.stream().map(outcome -> resultOf(client.await(outcome, LIMIT))).toList();
    }

    /// Checks a patch.
    ///
    /// @throws IllegalArgumentException if it is no JSON, or names no field
    public void requireFields(String patch) {
        try {
            SchemaFields.require(schema, ExactJson.parse(patch));
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException(
                    "the patch is no JSON: " + malformed.getOriginalMessage(), malformed);
        }
    }

    private static PatchResult resultOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Rejected rejected -> failed(rejected.sentence());
            case Outcome.Unknown(String doubt) -> failed("the outcome is unknown: " + doubt);
            case Outcome.Applied applied ->
                    switch (EntityResult.decode(applied.result())) {
                        case EntityResult.Value(Bytes reply) -> PatchResult.decode(reply);
                        case EntityResult.Failed(EntityException cause) ->
                                failed(String.valueOf(cause.getMessage()));
                        case EntityResult.Unsupported(String sentence) -> failed(sentence);
                        case EntityResult.Refused _ -> failed("the value's class has refused it");
                    };
        };
    }

    private static PatchResult failed(String sentence) {
        return new PatchResult(PatchResult.Status.FAILED, "", List.of(sentence));
    }
}
