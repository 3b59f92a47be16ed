package dev.quorate.internal.entities;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.entity.EntitySize;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.internal.entity.wire.OutboxFilter;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.transport.bulk.Bulk;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.Queries;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What an application and its operators ask of the outboxes of a cluster. Thread-safe.
final class OutboxOperations implements OutboxHost {
    private static final Duration GRACE = Duration.ofMinutes(1);

    /// The changes that are in progress at a time.
    private static final int CHANGING_MAX = 250;

    /// A change in bulk lists so many vShards at a time, and ends after those in which it has
    /// reached this number of items.
    private static final int BULK_VSHARDS = 64;

    private static final int BULK_ITEMS = 10_000;

    private final OutboxPort port;
    private final NodeOutbox dispatchers;

    OutboxOperations(OutboxPort port, NodeOutbox dispatchers) {
        this.port = port;
        this.dispatchers = dispatchers;
    }

    /// The items that some sizes count.
    static List<OutboxReport.Backlog> backlogIn(SortedMap<String, EntitySize> sizes) {
        List<OutboxReport.Backlog> backlog = new ArrayList<>();
        sizes.forEach((type, size) -> {
            EntityName row = EntityName.of(type, "");
            if (row.isInOutbox()
                    && size.count() > 0
                    && !OutboxLayout.isQueue(row)
                    && (OutboxLayout.isItem(row.kind())
                            || row.kind().startsWith(OutboxLayout.MESSAGE))) {
                backlog.add(
                        new OutboxReport.Backlog(
                                row.owner().type(), row.kind(), size.count(), size.bytes()));
            }
        });
        return backlog;
    }

    @Override
    public void register(Tasks registered) {
        registered
                .byName()
                .values()
                .forEach(one -> TaskCatalog.requireStorable(one, port.handlers.types().values()));
        port.handlers
                .context()
                .get()
                .register(registered, () -> port.handlers.tasks().register(registered));
    }

    @Override
    public boolean hasTasks() {
        return port.handlers.tasks().isRegistered();
    }

    @Override
    public List<OutboxReport.Backlog> backlog() {
        return backlogIn(port.queries().level(ReadLevel.LOCAL).gather(EntityQueries.SIZES, 0L));
    }

    @Override
    public List<OutboxItem> oldestFailures() {
        Map<String, OutboxItem> byType = new TreeMap<>();
        port.queries().level(ReadLevel.LOCAL).gather(EntityQueries.OLDEST_FAILURES, 0L).stream()
                .map(OutboxItem::decode)
                .sorted(Comparator.comparingLong(OutboxItem::createdMicros))
                .forEach(one -> byType.putIfAbsent(one.type(), one));
        return List.copyOf(byType.values());
    }

    @Override
    public List<OutboxItem> items(OutboxFilter filter, int max) {
        return list(filter, 0, VShardId.COUNT, max);
    }

    private List<OutboxItem> list(OutboxFilter filter, int fromVShard, int toVShard, int max) {
        String key = filter.key();
        List<VShardId> vshards =
                (key == null
                                ? IntStream.range(fromVShard, toVShard).mapToObj(VShardId::new)
                                : Stream.of(KeySlot.vshardOf(Bytes.utf8(key).toByteArray())))
                        .filter(one -> one.value() >= fromVShard && one.value() < toVShard)
                        .toList();
        return vshards.isEmpty()
                ? List.of()
                : list(
                        port.queries().over(VShardSet.of(vshards)),
                        row -> mayHave(row, filter),
                        filter::matches,
                        max);
    }

    /// Whether the rows with the type of this one may have items that pass a filter.
    private static boolean mayHave(EntityName row, OutboxFilter filter) {
        if (filter.type() != null && !filter.type().equals(row.owner().type())) {
            return false;
        } else if (filter.onlyAside()) {
            return row.kind().equals(OutboxLayout.ASIDE);
        }
        return (filter.onlyFailing() || filter.error() != null)
                ? row.kind().equals(EntityName.FAILING)
                : OutboxLayout.isItem(row.kind());
    }

    /// @param isListed gets a name with the stored type of some rows
    private static List<OutboxItem> list(
            Queries some, Predicate<EntityName> isListed, Predicate<OutboxItem> matches, int max) {
        List<OutboxItem> found = new ArrayList<>();
        for (Bytes name : some.gather(EntityQueries.TYPES, 0L)) {
            String stored = name.toUtf8();
            EntityName row = EntityName.of(stored, "");
            if (row.isInOutbox() && isListed.test(row)) {
                try (Stream<Map.Entry<String, Bytes>> all =
                        some.stream(EntityQueries.OUTBOX, stored)) {
                    all.map(one -> OutboxItem.decode(one.getValue()))
                            .filter(matches)
                            .limit(max)
                            .forEach(found::add);
                }
            }
        }
        return found.stream()
                .sorted(Comparator.comparingLong(OutboxItem::createdMicros))
                .limit(max)
                .toList();
    }

    @Override
    public Bulk retryAll(OutboxFilter filter, int fromVShard) {
        return changeAll(
                filter,
                fromVShard,
                Action.RETRY,
                item ->
                        !item.error().isEmpty()
                                && (filter.onlyAside() || !item.isAside())
                                && !item.isParkedTask());
    }

    @Override
    public Bulk dropAll(OutboxFilter filter, int fromVShard) {
        return changeAll(
                filter,
                fromVShard,
                Action.DROP,
                item -> !item.isQueueOfMessages() || !item.error().isEmpty());
    }

    private Bulk changeAll(
            OutboxFilter filter, int fromVShard, Action action, Predicate<OutboxItem> isChanged) {
        List<OutboxItem> changed = new ArrayList<>();
        int skipped = 0;
        int next = fromVShard;
        while (next < VShardId.COUNT && changed.size() < BULK_ITEMS) {
            int end = Math.min(VShardId.COUNT, next + BULK_VSHARDS);
            List<OutboxItem> listed = list(filter, next, end, Integer.MAX_VALUE);
            List<OutboxItem> chosen = listed.stream().filter(isChanged).toList();
            skipped += listed.size() - chosen.size();
            // those that wait in a queue first, or each would become due when the one before it is
            // dropped
            changed.addAll(change(chosen.stream().filter(OutboxItem::isQueued).toList(), action));
            changed.addAll(change(chosen.stream().filter(one -> !one.isQueued()).toList(), action));
            next = end;
        }
        return new Bulk(changed, skipped, next);
    }

    /// A retry holds only if the item still has its listed time: otherwise its task may have
    /// completed, and be parked (rule M19).
    ///
    /// @return those that were changed
    private List<OutboxItem> change(List<OutboxItem> items, Action action) {
        List<OutboxItem> changed = new ArrayList<>();
        for (List<OutboxItem> some :
                items.stream().gather(Gatherers.windowFixed(CHANGING_MAX)).toList()) {
            List<CompletableFuture<Outcome>> sent =
                    some.stream()
                            .map(one ->
                                    submit(
                                            one,
                                            action,
                                            action == Action.RETRY ? one.retryMicros() : 0,
                                            Bytes.EMPTY))
                            .toList();
            for (int i = 0; i < some.size(); i++) {
                if (OutboxPort.hasChanged(await(sent.get(i)))) {
                    changed.add(some.get(i));
                }
            }
        }
        return changed;
    }

    private CompletableFuture<Outcome> submit(
            OutboxItem item, Action action, long dueMicros, Bytes content) {
        return port.submit(
                new EntityRequest.Outbox(
                        item.type(), item.key(), item.id(), action, dueMicros, content));
    }

    @Override
    public int dropSome(String type) {
        // what it has sent to other types belongs to them, and is still delivered
        List<OutboxItem> items =
                list(
                        port.queries(),
                        row ->
                                OutboxLayout.isItem(row.kind())
                                        && (type.equals(row.owner().type())
                                                || row.kind().equals(OutboxLayout.QUEUE + type)
                                                || row.isDelayed()),
                        item ->
                                item.target().equals(type)
                                        || item.id().startsWith(OutboxLayout.QUEUE + type + "#")
                                        || (item.type().equals(type)
                                                && (item.isAside()
                                                        || (item.target().isEmpty()
                                                                && !item.isQueueOfMessages()))),
                        CHANGING_MAX);
        List<CompletableFuture<Outcome>> sent = new ArrayList<>();
        for (OutboxItem item : items) {
            for (long left = Math.min(item.count(), Math.ceilDiv(CHANGING_MAX, items.size()));
                    left > 0;
                    left--) {
                if (item.isQueueOfMessages()) {
                    // only the first message of a queue that fails can be dropped
                    sent.add(
                            submit(
                                    item,
                                    Action.FAIL,
                                    0,
                                    Bytes.utf8("its target's type is being deleted")));
                }
                sent.add(submit(item, Action.DROP, 0, Bytes.EMPTY));
            }
        }
        sent.forEach(one -> {
            var _ = Outcomes.applied(await(one));
        });
        return items.size();
    }

    @Override
    public boolean retry(String type, String key, String id) {
        return change(type, key, id, Action.RETRY);
    }

    @Override
    public boolean drop(String type, String key, String id) {
        return change(type, key, id, Action.DROP);
    }

    private boolean change(String type, String key, String id, Action action) {
        EntityChecks.requireKey(key, "the key of an entity");
        EntityRequest.Outbox request =
                new EntityRequest.Outbox(
                        EntityType.requireName(type), key, id, action, 0, Bytes.EMPTY);

        return OutboxPort.hasChanged(await(port.submit(request)));
    }

    private Outcome await(CompletableFuture<Outcome> outcome) {
        return port.node.await(
                outcome,
                GRACE,
                () -> new UnknownException("the request has no outcome long after its deadline"));
    }

    @Override
    public String pause() {
        return TaskPause.causeIn(port.zero.view());
    }

    @Override
    public void resume() {
        requireNoHandOver();
        commit(TaskPause.end());
    }

    @Override
    public List<String> pausedClasses() {
        return TaskPause.classesIn(port.zero.view());
    }

    @Override
    public void pauseClass(String name) {
        requireClass(name);
        commit(TaskPause.ofClass(name));
    }

    @Override
    public void resumeClass(String name) {
        requireNoHandOver();
        // a view that lags must not hide a pause
        if (!pausedClasses().contains(name)) {
            requireClass(name);
        }
        commit(TaskPause.endOfClass(name));
    }

    /// No task would run, and the operator has probably meant the standby.
    private void requireNoHandOver() {
        if (port.zero.closed() instanceof HandOverState handOver) {
            throw new IllegalArgumentException(handOver.refusal());
        }
    }

    /// A misspelt name would pause nothing.
    private void requireClass(String name) {
        Set<String> known = port.handlers.tasks().registered().byName().keySet();
        if (!known.contains(name)
                && backlog().stream()
                        .noneMatch(one -> one.kind().equals(OutboxLayout.TASK + name))) {
            throw new IllegalArgumentException(
                    "there is no class of tasks %s; this node has %s".formatted(name, known));
        }
    }

    private void commit(MetadataEntry entry) {
        Outcome outcome =
                await(port.zero.submit(MetadataCodec.encode(entry), Shards.DEFAULT_DEADLINE));
        var _ = port.zero.await(Outcomes.applied(outcome).at().index(), Shards.DEFAULT_DEADLINE);
    }

    @Override
    public void drain() {
        dispatchers.drain();
    }
}
