package dev.quorate.internal.admin.http;

import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.wire.OutboxFilter;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.types.RedactableText;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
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
    /// @param pausedClasses the classes of tasks that an operator has paused
    public record OutboxDocument(
            List<OutboxBacklog> backlog,
            List<ListedItem> oldest,
            String paused,
            String unknown,
            List<String> pausedClasses) {}

    /// The items of one kind. A moving vShard may count twice.
    ///
    /// @param type of the senders
    /// @param kind `message.` and a type of targets, `task.` and a class of tasks, `queued`,
    ///   `delayed` or `aside`
    public record OutboxBacklog(String type, String kind, long count, long bytes) {}

    /// A task, a queue of messages to one entity, or an item that is kept aside.
    ///
    /// @param type of the sender
    /// @param key of the sender
    /// @param what the class of the task, or of the first message
    /// @param count of a queue's messages; otherwise 1
    /// @param retry the time of the next attempt; null if it waits for an operator, or in its queue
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

        /// The id of a queue has the key of its target.
        private ListedItem marked() {
            return new ListedItem(
                    type,
                    RedactableText.mark(key),
                    RedactableText.mark(id),
                    what,
                    count,
                    created,
                    attempts,
                    retry,
                    RedactableText.mark(error));
        }
    }

    /// Some items, sorted by their age.
    public record ItemsDocument(List<ListedItem> items) {}

    /// One part of a change in bulk.
    ///
    /// @param items those that were changed
    /// @param skipped how many of the selected items must not be changed in bulk
    /// @param next where a further request continues; null at the end
    public record BulkDocument(List<ListedItem> items, int skipped, @Nullable Integer next) {}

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
        AdminApi.OUTBOX_RETRY_ALL.serve(rules, (_, body) -> changeAll(body, outbox()::retryAll));
        AdminApi.OUTBOX_DROP_ALL.serve(rules, (_, body) -> changeAll(body, outbox()::dropAll));
        AdminApi.OUTBOX_PAUSE_CLASS.serve(
                rules, (_, body) -> setPaused(body, /* isPaused= */ true));
        AdminApi.OUTBOX_RESUME_CLASS.serve(
                rules, (_, body) -> setPaused(body, /* isPaused= */ false));
    }

    private OutboxDocument summary() {
        OutboxHost outbox = node.internal().entityClient().outbox().orElse(null);
        if (outbox == null) {
            return new OutboxDocument(List.of(), List.of(), "", "", List.of());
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
                            : outbox.oldestFailures().stream()
                                    .map(item -> ListedItem.of(item).marked())
                                    .toList(),
                    hasTasks ? outbox.pause() : "",
                    "",
                    outbox.pausedClasses());
        } catch (RejectedException failure) {
            return new OutboxDocument(
                    List.of(),
                    List.of(),
                    outbox.pause(),
                    failure.outcome().sentence(),
                    outbox.pausedClasses());
        }
    }

    private OutboxHost outbox() throws IOException {
        return node.internal()
                .entityClient()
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
                                () -> outbox.items(which.filter(), limit))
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

    private static BulkDocument changeAll(
            AdminRequests.OutboxBulk which,
            BiFunction<OutboxFilter, Integer, OutboxHost.Bulk> change)
            throws IOException {
        AdminRequests.OutboxSelection selection = which.selection();
        int from = Objects.requireNonNullElse(which.from(), 0);
        if (selection == null || selection.limit() != null || from < 0 || from >= VShardId.COUNT) {
            throw new IOException(
                    "A change in bulk needs a \"selection\" without a \"limit\", and as \"from\""
                            + " the \"next\" of the previous reply.");
        }
        OutboxHost.Bulk done =
                EntitiesService.attempt(
                        "Not all items are changed", () -> change.apply(selection.filter(), from));
        return new BulkDocument(
                done.changed().stream().map(ListedItem::of).toList(),
                done.skipped(),
                done.nextVShard() < VShardId.COUNT ? done.nextVShard() : null);
    }

    private ChangedDocument setPaused(AdminRequests.TaskClass which, boolean isPaused)
            throws IOException {
        String name = which.name();
        if (name == null) {
            throw new IOException("A class needs its \"name\".");
        }
        OutboxHost outbox = outbox();
        return new ChangedDocument(
                EntitiesService.attempt(
                        isPaused ? "The class is not paused" : "The class is not resumed",
                        () -> {
                            boolean wasPaused = outbox.pausedClasses().contains(name);
                            if (isPaused) {
                                outbox.pauseClass(name);
                            } else {
                                outbox.resumeClass(name);
                            }
                            return wasPaused != isPaused;
                        }));
    }
}
