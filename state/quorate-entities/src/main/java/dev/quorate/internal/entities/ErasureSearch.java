package dev.quorate.internal.entities;

import dev.quorate.entity.Erased;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityRequest.Erase.Part;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.query.Budget;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/// Finds what one group has of erased entities (rule V11). Their own rows are found by their keys.
/// Results of transactions and messages of other entities have no index, so it reads all of them.
final class ErasureSearch {
    /// The limit of one group's requests. One with few vShards has less, since a reply may combine
    /// many.
    private static final int BYTES_MAX = 2 << 20;

    private static final int BYTES_OF_REQUEST = 200;

    private final FrozenRows frozen;
    private final ErasedKeys keys;
    private final boolean onlyCounts;
    private final Budget budget;
    private final List<EntityRequest> requests = new ArrayList<>();
    private Erased counts = Erased.NONE;
    private long leftBytes;

    ErasureSearch(FrozenRows frozen, ErasedKeys.Search search, Budget budget) {
        this.frozen = frozen;
        this.budget = budget;
        keys = search.keys();
        onlyCounts = search.onlyCounts();
    }

    ErasedKeys.Found read(VShardSet mask) {
        leftBytes = Math.min(BYTES_MAX, (long) BYTES_MAX / 16 * mask.size());
        for (int vshard = mask.next(0); vshard >= 0; vshard = mask.next(vshard + 1)) {
            StoredHeads heads = new StoredHeads(frozen.view(), frozen.rows(), vshard);
            heads.types("").forEach(type -> read(heads, type));
            if (leftBytes <= 0) {
                return new ErasedKeys.Found(counts, requests, vshard);
            }
        }
        return new ErasedKeys.Found(counts, requests, VShardId.COUNT);
    }

    private void read(StoredHeads heads, String stored) {
        EntityName any = EntityName.of(stored, "");
        String type = stored.split("#", -1)[0];
        if (!any.isInternal()) {
            own(
                    heads,
                    stored,
                    type,
                    (name, _) -> add(new Erased(1, 0, 0), type, name, Part.ENTITY, ""));
        } else if (any.isResult() && type.isEmpty()) {
            all(
                    heads,
                    stored,
                    (name, head) -> {
                        if (KeptResultRows.entitiesIn(head).stream().anyMatch(this::isErased)) {
                            add(new Erased(0, 0, 1), type, name, Part.RESULT, name.rest());
                        }
                    });
        } else if (any.isResult()) {
            own(
                    heads,
                    stored,
                    type,
                    (name, head) -> {
                        if (!KeptResultRows.isErased(head)) {
                            add(new Erased(0, 0, 1), type, name, Part.RESULT, name.rest());
                        }
                    });
        } else if (any.isInOutbox()) {
            readOutboxes(heads, any, type);
        }
    }

    private void readOutboxes(StoredHeads heads, EntityName any, String type) {
        if (any.type().equals(OutboxLayout.usageOf(any.owner()).type())) {
            own(
                    heads,
                    any.type(),
                    type,
                    (name, head) ->
                            add(
                                    new Erased(0, OutboxLayout.Usage.in(head).items(), 0),
                                    type,
                                    name,
                                    Part.ENTITY,
                                    ""));
        } else if (OutboxLayout.isQueue(any)) {
            all(
                    heads,
                    any.type(),
                    (name, head) ->
                            addMessages(
                                    name,
                                    OutboxLayout.targetOf(name),
                                    OutboxLayout.Queue.in(head).size()));
        } else if (any.isDelayed() || any.kind().equals(OutboxLayout.ASIDE)) {
            all(
                    heads,
                    any.type(),
                    (name, head) -> {
                        OutboxEntry entry = Objects.requireNonNull(OutboxEntry.in(head));
                        if (!entry.isTask()) {
                            addMessages(name, EntityName.of(entry.target(), entry.key()), 1);
                        }
                    });
        }
    }

    private void addMessages(EntityName item, EntityName target, long count) {
        if (isErased(target) && !isErased(item.owner())) {
            add(
                    new Erased(0, count, 0),
                    item.owner().type(),
                    item,
                    Part.MESSAGES,
                    OutboxLayout.idOf(item));
        }
    }

    private boolean isErased(EntityName entity) {
        return keys.has(entity.type(), entity.key());
    }

    private void own(
            StoredHeads heads,
            String stored,
            String type,
            BiConsumer<EntityName, EntityHead> visitor) {
        if (keys.hasType(type)) {
            heads.visit(stored, keys.text(), keys.isPrefix(), withinLimit(visitor));
        }
    }

    private void all(StoredHeads heads, String stored, BiConsumer<EntityName, EntityHead> visitor) {
        heads.visit(stored, "", /* isPrefix= */ true, withinLimit(visitor));
    }

    private BiPredicate<EntityName, EntityHead> withinLimit(
            BiConsumer<EntityName, EntityHead> visitor) {
        return (name, head) -> {
            budget.check();
            if (leftBytes > 0) {
                visitor.accept(name, head);
            }
            return leftBytes > 0;
        };
    }

    private void add(Erased found, String type, EntityName row, Part part, String id) {
        counts = counts.plus(found);
        if (!onlyCounts) {
            requests.add(new EntityRequest.Erase(type, row.key(), part, id));
            leftBytes -= BYTES_OF_REQUEST + row.name().length();
        }
    }
}
