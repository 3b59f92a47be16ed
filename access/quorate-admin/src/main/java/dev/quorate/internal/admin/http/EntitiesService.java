package dev.quorate.internal.admin.http;

import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.wire.BackfillReport;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// The entities of an application over HTTP.
public final class EntitiesService implements HttpService {
    private static final int ELEMENTS = 100;

    private final Quorate node;

    /// The stored entities of the cluster.
    ///
    /// @param unknown why the sizes are missing; otherwise empty
    public record EntitiesDocument(
            List<ListedType> types, String unknown, List<ListedBackfill> backfills) {
        /// A node of 0.4.0 lists no backfills.
        public EntitiesDocument {
            backfills = Objects.requireNonNullElse(backfills, List.of());
        }
    }

    /// One backfill; see [BackfillReport].
    public record ListedBackfill(
            String type, String name, String state, int percent, long failed, List<Long> lacking) {}

    /// The entities of one type.
    ///
    /// @param type ends with `#once` for the results of its idempotency keys, and with
    ///   `#failed-timer` for the records of its timers that fail
    /// @param bytes of their keys, values and elements, in one replica and without compression
    public record ListedType(String type, long count, long bytes) {}

    /// One entity.
    ///
    /// @param json its value, timer and collections; as text, so that numbers keep all their digits
    public record EntityDocument(String json) {}

    /// The number of entities that a request has removed.
    ///
    /// @param others the idempotency keys, tasks and messages that it has found; the type is gone
    ///   when both are 0
    public record DeletedDocument(int deleted, int others) {
        /// Only entities.
        public DeletedDocument(int deleted) {
            this(deleted, 0);
        }
    }

    /// Timers that fail, by key.
    public record FailedTimersDocument(List<FailedTimer> timers) {}

    /// A timer that has failed, and is retried.
    ///
    /// @param due the time for which it was set
    /// @param retry the time of the next attempt
    /// @param cause of the last failure
    public record FailedTimer(String key, int attempts, String due, String retry, String cause) {}

    /// Serves the entities of the node's cluster.
    public EntitiesService(Quorate node) {
        this.node = node;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.ENTITIES.serve(rules, this::list);
        AdminApi.ENTITY_SHOW.serve(rules, (_, body) -> show(body));
        AdminApi.ENTITY_DELETE.serve(rules, (_, body) -> delete(body));
        AdminApi.ENTITIES_DELETE.serve(rules, (_, body) -> deleteSome(body));
        AdminApi.FAILED_TIMERS.serve(rules, (_, body) -> failedTimers(body));
    }

    private EntitiesDocument list() {
        try {
            return new EntitiesDocument(
                    node.internal().entityClient().sizes().entrySet().stream()
                            .filter(one -> !OutboxReport.isOfOutbox(one.getKey()))
                            .map(one ->
                                    new ListedType(
                                            one.getKey(),
                                            one.getValue().count(),
                                            one.getValue().bytes()))
                            .toList(),
                    "",
                    backfills());
        } catch (RejectedException failure) {
            return new EntitiesDocument(List.of(), failure.outcome().sentence(), backfills());
        }
    }

    private List<ListedBackfill> backfills() {
        return node.internal().entityClient().backfills().stream()
                .map(one ->
                        new ListedBackfill(
                                one.type(),
                                one.name(),
                                one.state(),
                                one.percent(),
                                one.failed(),
                                one.lacking()))
                .toList();
    }

    private EntityDocument show(AdminRequests.EntitySelection which) throws IOException {
        int limit = Objects.requireNonNullElse(which.limit(), ELEMENTS);
        if (which.type() == null || which.key() == null || limit < 0) {
            throw new IOException(
                    "An entity needs \"type\" and \"key\", and \"limit\" must not be negative.");
        }
        try {
            return new EntityDocument(
                    node.internal().entityClient().show(which.type(), which.key(), limit));
        } catch (EntityException | RejectedException | UnknownException failure) {
            throw new IOException(
                    "The entity cannot be shown: " + failure.getMessage() + ".", failure);
        }
    }

    private DeletedDocument delete(AdminRequests.EntitySelection which) throws IOException {
        String type = which.type();
        String key = which.key();
        if (type == null || key == null) {
            throw new IOException("An entity needs \"type\" and \"key\".");
        }
        return new DeletedDocument(
                attempt(
                                "The entity is not deleted",
                                () -> node.internal().entityClient().delete(type, key))
                        ? 1
                        : 0);
    }

    private DeletedDocument deleteSome(AdminRequests.EntityTypeSelection which) throws IOException {
        String type = typeOf(which);
        var removed =
                attempt(
                        "Not all entities are deleted",
                        () -> node.internal().entityClient().deletePartOf(type));
        return new DeletedDocument(removed.entities(), removed.others());
    }

    private FailedTimersDocument failedTimers(AdminRequests.EntityTypeSelection which)
            throws IOException {
        String type = typeOf(which);
        int limit = Objects.requireNonNullElse(which.limit(), ELEMENTS);
        List<FailedTimer> timers = new ArrayList<>();
        attempt(
                        "The timers cannot be listed",
                        () -> node.internal().entityClient().failedTimers(type, limit))
                .forEach((key, failure) ->
                        timers.add(
                                new FailedTimer(
                                        key,
                                        failure.attempts(),
                                        LogTime.instant(failure.dueMicros()).toString(),
                                        LogTime.instant(failure.retryMicros()).toString(),
                                        failure.cause())));
        return new FailedTimersDocument(timers);
    }

    private static String typeOf(AdminRequests.EntityTypeSelection which) throws IOException {
        if (which.type() == null || (which.limit() != null && which.limit() < 0)) {
            throw new IOException(
                    "The request needs \"type\", and \"limit\" must not be negative.");
        }
        return which.type();
    }

    static <T> T attempt(String otherwise, Supplier<T> action) throws IOException {
        try {
            return action.get();
        } catch (EntityException | RejectedException | IllegalArgumentException failure) {
            throw new IOException(otherwise + ": " + failure.getMessage() + ".", failure);
        } catch (UnknownException failure) {
            throw new IOException(
                    "The outcome is unknown, so repeat the request: " + failure.getMessage() + ".",
                    failure);
        }
    }
}
