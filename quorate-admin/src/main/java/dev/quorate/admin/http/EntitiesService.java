package dev.quorate.admin.http;

import dev.quorate.entity.EntityException;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/// The entities of an application over HTTP.
public final class EntitiesService implements HttpService {
    private static final int ELEMENTS = 100;

    private final Quorate node;

    /// The stored entities of the cluster.
    ///
    /// @param unknown why the sizes are missing; otherwise empty
    public record EntitiesDocument(List<ListedType> types, String unknown) {}

    /// The entities of one type.
    ///
    /// @param type ends with `#once` for the results of its idempotency keys
    /// @param bytes of their keys, values and elements, in one replica and without compression
    public record ListedType(String type, long count, long bytes) {}

    /// One entity.
    ///
    /// @param json its value, timer and collections; as text, so that numbers keep all their digits
    public record EntityDocument(String json) {}

    /// Serves the entities of the node's cluster.
    public EntitiesService(Quorate node) {
        this.node = node;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.ENTITIES.serve(rules, this::list);
        AdminApi.ENTITY_SHOW.serve(rules, (_, body) -> show(body));
    }

    private EntitiesDocument list() {
        try {
            return new EntitiesDocument(
                    node.entityClient().sizes().entrySet().stream()
                            .map(one ->
                                    new ListedType(
                                            one.getKey(),
                                            one.getValue().count(),
                                            one.getValue().bytes()))
                            .toList(),
                    "");
        } catch (RejectedException failure) {
            return new EntitiesDocument(List.of(), failure.outcome().sentence());
        }
    }

    private EntityDocument show(AdminRequests.EntitySelection which) throws IOException {
        int limit = Objects.requireNonNullElse(which.limit(), ELEMENTS);
        if (which.type() == null || which.key() == null || limit < 0) {
            throw new IOException(
                    "An entity needs \"type\" and \"key\", and \"limit\" must not be negative.");
        }
        try {
            return new EntityDocument(node.entityClient().show(which.type(), which.key(), limit));
        } catch (EntityException | RejectedException | UnknownException failure) {
            throw new IOException(
                    "The entity cannot be shown: " + failure.getMessage() + ".", failure);
        }
    }
}
