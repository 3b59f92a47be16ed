package dev.quorate.admin.http;

import dev.quorate.entity.LogTime;
import dev.quorate.entity.wire.OutboxHost;
import dev.quorate.entity.wire.OutboxItem;
import dev.quorate.entity.wire.OutboxReport;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The messages and tasks of an application's entities over HTTP.
public final class OutboxService implements HttpService {
    private static final int ITEMS = 100;
    private static final int ITEMS_MAX = 10_000;

    private final Quorate node;

    /// The outboxes of the cluster.
    ///
    /// @param oldest for each type of senders, its oldest item that fails or waits for an operator
    /// @param paused why tasks wait to be resumed; empty if they run, or there are none
    /// @param unknown why the figures are missing; otherwise empty
    public record OutboxDocument(
            List<OutboxBacklog> backlog, List<ListedItem> oldest, String paused, String unknown) {}

    /// The items of one kind. A moving vShard may count twice.
    ///
    /// @param type of the senders
    /// @param kind `message.` and a type of targets, `task.` and a class of tasks, or `aside`
    public record OutboxBacklog(String type, String kind, long count, long bytes) {}

    /// A task, a queue of messages to one entity, or an item that is kept aside.
    ///
    /// @param type of the sender
    /// @param key of the sender
    /// @param what the class of the task, or of the first message
    /// @param count of a queue's messages; otherwise 1
    /// @param retry the time of the next attempt; null if it waits for an operator
    /// @param error of the last attempt; empty for none
    public record ListedItem(
            String type,
            String key,
            String id,
            String what,
            long count,
            String created,
            int attempts,
            @Nullable String retry,
            String error) {
        static ListedItem of(OutboxItem item) {
            return new ListedItem(
                    item.type(),
                    item.key(),
                    item.id(),
                    item.what(),
                    item.count(),
                    LogTime.instant(item.createdMicros()).toString(),
                    item.attempts(),
                    item.retryMicros() == Long.MAX_VALUE
                            ? null
                            : LogTime.instant(item.retryMicros()).toString(),
                    item.error());
        }
    }

    /// Some items, sorted by their age.
    public record ItemsDocument(List<ListedItem> items) {}

    /// Whether a request has found its item, or tasks that were paused.
    public record ChangedDocument(boolean changed) {}

    /// Serves the outboxes of the node's cluster.
    public OutboxService(Quorate node) {
        this.node = node;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.OUTBOX.serve(rules, this::summary);
        AdminApi.OUTBOX_ITEMS.serve(rules, (_, body) -> items(body));
        AdminApi.OUTBOX_RETRY.serve(rules, (_, body) -> change(body, /* drops= */ false));
        AdminApi.OUTBOX_DROP.serve(rules, (_, body) -> change(body, /* drops= */ true));
        AdminApi.OUTBOX_RESUME.serve(rules, (_, _) -> resume());
    }

    private OutboxDocument summary() {
        OutboxHost outbox = node.entityClient().outbox().orElse(null);
        if (outbox == null) {
            return new OutboxDocument(List.of(), List.of(), "", "");
        }
        try {
            List<OutboxReport.Backlog> backlog = outbox.backlog();
            boolean hasTasks =
                    outbox.hasTasks() || backlog.stream().anyMatch(OutboxReport.Backlog::hasTasks);
            return new OutboxDocument(
                    backlog.stream()
                            .map(one ->
                                    new OutboxBacklog(
                                            one.type(), one.kind(), one.count(), one.bytes()))
                            .toList(),
                    backlog.isEmpty()
                            ? List.of()
                            : outbox.oldestFailures().stream().map(ListedItem::of).toList(),
                    hasTasks ? outbox.pause() : "",
                    "");
        } catch (RejectedException failure) {
            return new OutboxDocument(
                    List.of(), List.of(), outbox.pause(), failure.outcome().sentence());
        }
    }

    private OutboxHost outbox() throws IOException {
        return node.entityClient()
                .outbox()
                .orElseThrow(() ->
                        new IOException("This cluster hosts no entities, so it has no outboxes."));
    }

    private ItemsDocument items(AdminRequests.OutboxSelection which) throws IOException {
        int limit = Objects.requireNonNullElse(which.limit(), ITEMS);
        if (limit < 0 || limit > ITEMS_MAX) {
            throw new IOException("\"limit\" must be between 0 and " + ITEMS_MAX + ".");
        }
        OutboxHost outbox = outbox();
        return new ItemsDocument(
                EntitiesService.attempt(
                                "The items cannot be listed",
                                () ->
                                        outbox.items(
                                                which.type(),
                                                which.key(),
                                                Boolean.TRUE.equals(which.failing()),
                                                limit))
                        .stream()
                        .map(ListedItem::of)
                        .toList());
    }

    private ChangedDocument change(AdminRequests.OutboxItemSelection which, boolean drops)
            throws IOException {
        String type = which.type();
        String key = which.key();
        String id = which.id();
        if (type == null || key == null || id == null) {
            throw new IOException("An item needs \"type\", \"key\" and \"id\".");
        }
        OutboxHost outbox = outbox();
        return new ChangedDocument(
                EntitiesService.attempt(
                        "The item is not changed",
                        () -> drops ? outbox.drop(type, key, id) : outbox.retry(type, key, id)));
    }

    private ChangedDocument resume() throws IOException {
        OutboxHost outbox = outbox();
        return new ChangedDocument(
                EntitiesService.attempt(
                        "The tasks are not resumed",
                        () -> {
                            boolean wasPaused = !outbox.pause().isEmpty();
                            outbox.resume();
                            return wasPaused;
                        }));
    }
}
