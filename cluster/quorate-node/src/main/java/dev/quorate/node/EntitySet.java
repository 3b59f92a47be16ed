package dev.quorate.node;

import dev.quorate.entity.Entity;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.message.Read;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// All entities of a type. Immutable.
public final class EntitySet {
    private final ClientNode node;
    private final Entity<?> type;
    private final Queries queries;

    public EntitySet(ClientNode node, Entity<?> type, Queries queries) {
        this.node = node;
        this.type = type;
        this.queries = queries;
    }

    /// Reads the moment of a snapshot, within its body. Otherwise each group is read at its own
    /// moment.
    public EntitySet at(ClusterSnapshot snapshot) {
        return with(queries.at(snapshot));
    }

    /// Reads with other options, such as a deadline or a read level.
    public EntitySet with(Queries options) {
        return new EntitySet(node, type, options);
    }

    /// Asks each entity that exists once, also while it moves, and lists keys and replies in no
    /// order. A reply that is null or an empty `Optional` is left out, so a handler can filter
    /// where the data is.
    ///
    /// Handlers run beside the groups, as fast as the caller takes their replies, and delay no
    /// write. The stream must be closed. It throws like [EntityRef#ask] at the first refusal or
    /// failure, and at the query's deadline.
    public <R> Stream<Map.Entry<String, R>> askEach(Read<R> message) {
        HandlerScope.requireOutside();
        EntityCall<R> call = EntityCall.of(node.machines(), type, "", message, null);
        node.versions()
                .awaitActive(
                        type.name(),
                        call.request().version(),
                        /* isWrite= */ false,
                        Shards.DEFAULT_DEADLINE);
        return queries.stream(
                        Objects.requireNonNull(node.entities()).scan(), call.request().encode())
                .map(row ->
                        Map.entry(row.getKey(), call.reply(EntityResult.decode(row.getValue()))));
    }
}
