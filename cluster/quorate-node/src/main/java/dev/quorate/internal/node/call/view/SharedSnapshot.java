package dev.quorate.internal.node.call.view;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.transaction.RunDiscarded;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;

/// One moment of all groups: their slots then, and either their views or the replies that they gave
/// while they were locked. It is opened by one thread, and afterwards read by many.
final class SharedSnapshot {
    /// A third of the time after which views expire.
    static final Duration RENEWAL = Duration.ofSeconds(3);

    /// Select the replicas that may have opened a view: this node's, and the leader.
    static final List<ReadLevel> REPLICAS = List.of(ReadLevel.LOCAL, ReadLevel.LEASE);

    private final ClientNode node;
    private final long id;
    private final long takenNanos;
    private final List<GroupId> owners;
    private final SortedMap<GroupId, SlotSet> masks;
    // a slot of each group's latest lock: a replica that has applied that one has the others, too
    private final Map<GroupId, Integer> anchors = new TreeMap<>();
    private final List<GroupId> views = new ArrayList<>();
    private final Map<ViewRequest.ReadLocked, List<Bytes>> replies = new HashMap<>();
    private final AtomicInteger users = new AtomicInteger(1);

    /// Opens the views. The caller holds the slots, and is the first user. A snapshot of only some
    /// slots serves actions under its locks, which open their own views.
    SharedSnapshot(ClientNode node, SlotAccess locked, SlotSet slots) {
        this.node = node;
        id = node.scheduler().randomId();
        takenNanos = node.scheduler().nanos();
        Function<VShardId, GroupId> holder =
                vshard -> locked.groupOf(vshard.value() * KeySlot.PER_VSHARD);
        masks = slots.byGroup(holder);
        if (!slots.equals(SlotSet.ALL)) {
            owners = node.owners().get();
            return;
        }
        owners = VShardId.all().stream().map(holder).toList();
        masks.forEach((group, mask) -> anchors.put(group, lockedLast(mask, locked)));
        Bytes open = new ViewRequest.Open(id).encode();
        Iterator<Bytes> opened =
                locked.read(
                                anchors.values().stream()
                                        .map(slot -> new SlotBytes(slot, open))
                                        .toList())
                        .iterator();
        for (GroupId group : anchors.keySet()) {
            if (opened.next().at(0) == 1) {
                views.add(group);
            }
        }
    }

    /// A slot of the latest lock on these slots of one group. A lock may cover any part of a
    /// vShard.
    static int lockedLast(SlotSet mask, SlotAccess locked) {
        int last = mask.first();
        for (SlotSet rest = mask; !rest.isEmpty(); ) {
            int slot = rest.first();
            last = locked.stampOf(slot) > locked.stampOf(last) ? slot : last;
            rest = rest.minus(locked.lockedWith(slot));
        }
        return last;
    }

    /// The group of each vShard.
    List<GroupId> owners() {
        return owners;
    }

    /// Identifies the views.
    ///
    /// @throws RunDiscarded if there are none
    long viewsId() {
        if (!hasViews()) {
            throw new RunDiscarded();
        }
        return id;
    }

    long takenNanos() {
        return takenNanos;
    }

    /// Reports this snapshot to the leader of slot 0, and passes on how many nodes take snapshots.
    void announce(IntConsumer nodes) {
        owners.stream()
                .limit(1)
                .forEach(group -> {
                    var _ =
                            send(
                                            group,
                                            new ViewRequest.Announce(node.id()),
                                            ReadLevel.LEASE,
                                            RENEWAL)
                                    .thenAccept(reply -> {
                                        if (reply instanceof Outcome.Applied applied) {
                                            nodes.accept(new BytesReader(applied.result()).i32());
                                        }
                                    });
                });
    }

    private SortedMap<GroupId, SlotSet> masksOf(SlotSet slots) {
        SortedMap<GroupId, SlotSet> parts = new TreeMap<>(masks);
        parts.replaceAll((_, mask) -> mask.intersection(slots));
        parts.values().removeIf(SlotSet::isEmpty);
        return parts;
    }

    boolean hasViews() {
        return views.size() == masks.size();
    }

    /// Asks the groups while they are locked.
    List<Bytes> readLocked(SlotAccess locked, SlotSet slots, Bytes query) {
        List<SlotBytes> asked = new ArrayList<>();
        masksOf(slots)
                .forEach((group, mask) ->
                        asked.add(
                                new SlotBytes(
                                        Objects.requireNonNull(anchors.get(group)),
                                        new ViewRequest.ReadLocked(mask, query).encode())));
        List<Bytes> answers = locked.read(asked);
        replies.put(new ViewRequest.ReadLocked(slots, query), answers);
        return answers;
    }

    /// Answers a query after the locks have ended.
    ///
    /// @throws RunDiscarded if that needs a new snapshot
    List<Bytes> read(SlotSet slots, Bytes query, long endNanos) {
        if (!hasViews()) {
            List<Bytes> known = replies.get(new ViewRequest.ReadLocked(slots, query));
            if (known == null) {
                throw new RunDiscarded();
            }
            return known;
        }
        SortedMap<GroupId, SlotSet> open = masksOf(slots);
        SortedMap<GroupId, Bytes> answers = new TreeMap<>();
        for (ReadLevel replica : REPLICAS) {
            Map<GroupId, CompletableFuture<Outcome>> asked = new TreeMap<>();
            open.forEach((group, mask) ->
                    asked.put(
                            group,
                            send(
                                    group,
                                    new ViewRequest.Read(id, mask, query),
                                    replica,
                                    node.until(endNanos))));
            asked.forEach((group, reply) ->
                    contentOf(node.await(reply, node.until(endNanos), RunDiscarded::new))
                            .ifPresent(answer -> answers.put(group, answer)));
            open.keySet().removeAll(answers.keySet());
        }
        if (!open.isEmpty()) {
            throw new RunDiscarded();
        }
        return List.copyOf(answers.values());
    }

    /// Empty if the replica does not have the view, or has not answered.
    private static Optional<Bytes> contentOf(Outcome reply) {
        return switch (reply) {
            case Outcome.Applied applied ->
                    new BytesReader(applied.result()).list().stream().findFirst();
            case Outcome.Rejected rejected
                    when rejected.code() == Outcome.Code.QUERY_FAILED
                            || rejected.code() == Outcome.Code.INVALID ->
                    throw new RejectedException(rejected);
            case Outcome.Rejected _, Outcome.Unknown _ -> Optional.empty();
        };
    }

    private CompletableFuture<Outcome> send(
            GroupId group, ViewRequest request, ReadLevel replica, Duration limit) {
        return node.groups().apply(group).askInternal(request, replica, limit, Reach.FORWARD);
    }

    private void sendToViews(ViewRequest request) {
        for (GroupId group : views) {
            for (ReadLevel replica : REPLICAS) {
                var _ = send(group, request, replica, RENEWAL);
            }
        }
    }

    /// Renews the views from now on, as long as they have a user.
    void keepOpen() {
        if (hasViews()) {
            node.scheduler()
                    .after(
                            RENEWAL.toNanos(),
                            () -> {
                                if (users.get() > 0) {
                                    sendToViews(new ViewRequest.Renew(id));
                                    keepOpen();
                                }
                            });
        }
    }

    /// Adds a user; the caller is one already.
    SharedSnapshot retain() {
        users.incrementAndGet();
        return this;
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            sendToViews(new ViewRequest.Close(id));
        }
    }
}
