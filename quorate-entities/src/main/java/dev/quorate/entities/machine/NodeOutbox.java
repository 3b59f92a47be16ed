package dev.quorate.entities.machine;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.EntitySize;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.Tasks;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.entity.wire.OutboxHost;
import dev.quorate.entity.wire.OutboxItem;
import dev.quorate.entity.wire.OutboxReport;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.keyspace.OutboxIndex.Ticket;
import dev.quorate.metadata.MetadataCodec;
import dev.quorate.metadata.TaskPause;
import dev.quorate.node.Queries;
import dev.quorate.node.Scheduler;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.node.call.Outcomes;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Passes the tickets of a node's leaders to its dispatchers, and serves operators. Thread-safe.
final class NodeOutbox implements OutboxHost {
    private static final long SWEEP_NANOS = 200_000_000;
    private static final long DRAIN_NANOS = 5_000_000_000L;
    private static final long DRAIN_POLL_NANOS = 10_000_000;
    private static final Duration GRACE = Duration.ofMinutes(1);

    private static final int DROPPED_MAX = 250;

    private final OutboxPort port;

    private final Scheduler scheduler;
    private final TaskRunner tasks;
    private final MessageDispatcher messages;
    private boolean isSweepPlanned;

    NodeOutbox(OutboxPort port) {
        this.port = port;
        scheduler = port.node.scheduler();
        tasks = new TaskRunner(port);
        messages = new MessageDispatcher(port);
    }

    /// Called on the lane of a leader.
    void take(GroupId group, List<Ticket> tickets) {
        for (Ticket one : tickets) {
            if (OutboxLayout.isQueue(one.name())) {
                messages.add(group, one);
            } else {
                tasks.add(group, one);
            }
        }
        scheduler.after(0, this::start);
        planSweep();
    }

    private void start() {
        tasks.start();
        messages.start();
    }

    private synchronized void planSweep() {
        if (!isSweepPlanned && !port.isClosed()) {
            isSweepPlanned = true;
            scheduler.after(SWEEP_NANOS, this::sweep);
        }
    }

    /// Also notices a new leadership, and the end of a pause.
    private void sweep() {
        synchronized (this) {
            isSweepPlanned = false;
        }
        boolean hasTasks = tasks.sweep();
        if (messages.sweep() || hasTasks) {
            start();
            planSweep();
        }
    }

    /// Adds the oldest waiting ticket to the figures of the replicas.
    OutboxReport report(List<OutboxReport.Backlog> backlog, List<OutboxReport.Failing> failing) {
        TreeMap<Long, Map.Entry<EntityName, String>> byTime = new TreeMap<>();
        BiConsumer<Ticket, String> visitor =
                (ticket, why) ->
                        byTime.put(ticket.head().timerMicros(), Map.entry(ticket.name(), why));
        tasks.forEachWaiting(visitor);
        messages.forEachWaiting(visitor);
        if (byTime.isEmpty()) {
            return new OutboxReport(backlog, failing, 0, "");
        }
        EntityName oldest = byTime.firstEntry().getValue().getKey();
        String why = byTime.firstEntry().getValue().getValue();
        return new OutboxReport(
                backlog,
                failing,
                Math.max(0, port.zero.nowMicros() - byTime.firstKey()),
                "%s of entity %s, %s%s"
                        .formatted(
                                oldest.kind(),
                                oldest.owner().type(),
                                Handlers.keyOf(oldest.owner()),
                                why.isEmpty() ? "" : ": " + why));
    }

    List<String> hungTasks() {
        return tasks.hung();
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
        port.handlers.context().get().checkTasks(registered);
        port.handlers.tasks().register(registered);
    }

    @Override
    public boolean hasTasks() {
        return port.handlers.tasks().isRegistered();
    }

    private Queries queries() {
        return Objects.requireNonNull(port.cluster.queries());
    }

    @Override
    public List<OutboxReport.Backlog> backlog() {
        return backlogIn(queries().level(ReadLevel.LOCAL).gather(EntityQueries.SIZES, 0L));
    }

    @Override
    public List<OutboxItem> oldestFailures() {
        Map<String, OutboxItem> byType = new TreeMap<>();
        queries().level(ReadLevel.LOCAL).gather(EntityQueries.OLDEST_FAILURES, 0L).stream()
                .map(OutboxItem::decode)
                .sorted(Comparator.comparingLong(OutboxItem::createdMicros))
                .forEach(one -> byType.putIfAbsent(one.type(), one));
        return List.copyOf(byType.values());
    }

    @Override
    public List<OutboxItem> items(
            @Nullable String type, @Nullable String key, boolean onlyFailing, int max) {
        Queries some =
                key == null
                        ? queries()
                        : queries()
                                .over(
                                        VShardSet.of(
                                                List.of(
                                                        KeySlot.vshardOf(
                                                                Bytes.utf8(key).toByteArray()))));
        return list(
                some,
                row ->
                        (onlyFailing
                                        ? row.kind().equals(EntityName.FAILING)
                                        : OutboxLayout.isItem(row.kind()))
                                && (type == null || type.equals(row.owner().type())),
                key,
                max);
    }

    /// @param isListed gets a name with the stored type of some rows
    private List<OutboxItem> list(
            Queries some, Predicate<EntityName> isListed, @Nullable String key, int max) {
        List<OutboxItem> found = new ArrayList<>();
        for (Bytes name : some.gather(EntityQueries.TYPES, 0L)) {
            String stored = name.toUtf8();
            EntityName row = EntityName.of(stored, "");
            if (row.isInOutbox() && isListed.test(row)) {
                try (Stream<Map.Entry<String, Bytes>> all =
                        some.stream(EntityQueries.OUTBOX, stored)) {
                    all.map(one -> OutboxItem.decode(one.getValue()))
                            .filter(one -> key == null || one.key().equals(key))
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
    public int dropSome(String type) {
        List<OutboxItem> items =
                list(
                        queries(),
                        row ->
                                OutboxLayout.isItem(row.kind())
                                        && (type.equals(row.owner().type())
                                                || row.kind().equals(OutboxLayout.QUEUE + type)),
                        null,
                        DROPPED_MAX);
        List<CompletableFuture<Outcome>> sent = new ArrayList<>();
        for (OutboxItem item : items) {
            boolean isToType = item.id().startsWith(OutboxLayout.QUEUE + type + "#");
            // only the first message of a queue that fails can be dropped, and no node delivers
            // these
            for (long left =
                            isToType
                                    ? Math.min(
                                            item.count(), Math.ceilDiv(DROPPED_MAX, items.size()))
                                    : 1;
                    left > 0;
                    left--) {
                if (isToType) {
                    sent.add(
                            port.submit(
                                    new EntityRequest.Outbox(
                                            item.type(),
                                            item.key(),
                                            item.id(),
                                            Action.FAIL,
                                            0,
                                            Bytes.utf8("its target's type is being deleted"))));
                }
                sent.add(
                        port.submit(
                                new EntityRequest.Outbox(
                                        item.type(),
                                        item.key(),
                                        item.id(),
                                        Action.DROP,
                                        0,
                                        Bytes.EMPTY)));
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
        EntityLimits.requireKey(key, "the key of an entity");
        EntityRequest.Outbox request =
                new EntityRequest.Outbox(
                        EntityType.requireName(type), key, id, action, 0, Bytes.EMPTY);
        Outcome outcome = await(port.submit(request));
        return switch (EntityResult.decode(Outcomes.applied(outcome).result())) {
            case EntityResult.Value(Bytes existed) -> Boolean.parseBoolean(existed.toUtf8());
            case EntityResult.Failed(EntityException cause) -> throw cause;
            case EntityResult.Refused _, EntityResult.Unsupported _ ->
                    throw new IllegalStateException("no result of an operator's request");
        };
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
        Outcome outcome =
                await(
                        port.zero.submit(
                                MetadataCodec.encode(TaskPause.end()), Shards.DEFAULT_DEADLINE));
        var _ = port.zero.await(Outcomes.applied(outcome).at().index(), Shards.DEFAULT_DEADLINE);
    }

    @Override
    public void drain() {
        long untilNanos = scheduler.nanos() + DRAIN_NANOS;
        while (!tasks.drain() && !port.isClosed() && scheduler.nanos() - untilNanos < 0) {
            scheduler.sleep(DRAIN_POLL_NANOS);
        }
        close();
    }

    void close() {
        port.close();
        var _ = tasks.drain();
        tasks.interruptAll();
    }
}
