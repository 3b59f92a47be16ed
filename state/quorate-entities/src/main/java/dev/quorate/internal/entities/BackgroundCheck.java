package dev.quorate.internal.entities;

import dev.quorate.api.ReadLevel;
import dev.quorate.entity.EntitySize;
import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.node.ClusterView;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Reads all values in the replicas of a node after its start, and again where one has failed, for
/// `health` (rules V2 and V5). Thread-safe.
final class BackgroundCheck {
    /// A start has more urgent work.
    private static final long DELAY_NANOS = 10_000_000_000L;

    private static final long RETRY_NANOS = 5_000_000_000L;

    /// It rests for so many times as long as it has read.
    private static final int REST_FACTOR = 9;

    /// The rows of a stored type in one vShard.
    private record Place(String storedType, int vshard) {}

    /// @param example the key and cause of one
    private record Failures(long count, String example) {}

    private final Map<Place, Failures> failing =
            new ConcurrentSkipListMap<>(
                    Comparator.comparing(Place::storedType).thenComparingInt(Place::vshard));
    private final Set<Place> suspected = ConcurrentHashMap.newKeySet();

    /// A call or query could not read this entity.
    void suspect(EntityName entity) {
        suspected.add(new Place(entity.type(), entity.slot() / KeySlot.PER_VSHARD));
    }

    /// By the type of their entities.
    List<HandlerReport.Unreadable> report() {
        Map<String, HandlerReport.Unreadable> byType = new TreeMap<>();
        failing.forEach((place, found) -> {
            EntityName row = EntityName.of(place.storedType(), "");
            String type = (row.isInOutbox() ? row.owner() : row).type();
            byType.merge(
                    type,
                    new HandlerReport.Unreadable(type, found.count(), found.example()),
                    (one, other) ->
                            new HandlerReport.Unreadable(
                                    type, one.count() + other.count(), one.example()));
        });
        return List.copyOf(byType.values());
    }

    /// The work of one run of a node. One thread owns it.
    final class Run {
        private final OutboxPort port;
        private final Supplier<SortedMap<String, EntitySize>> sizes;
        private final long startedNanos;

        // vShards by stored type: those that were never read, and those that are read again
        private final SortedMap<String, BitSet> unread = new TreeMap<>();
        private final SortedMap<String, BitSet> again = new TreeMap<>();

        private boolean hasListedAll;
        private long retryAtNanos;

        /// @param sizes those of the node's replicas
        Run(OutboxPort port, Supplier<SortedMap<String, EntitySize>> sizes) {
            this.port = port;
            this.sizes = sizes;
            startedNanos = port.node.scheduler().nanos();
            retryAtNanos = startedNanos;
        }

        /// Reads some vShards.
        ///
        /// @return the pause before the next round; negative if there was nothing to do
        long round() {
            long begunNanos = port.node.scheduler().nanos();
            SortedMap<String, EntitySize> stored = sizes.get();
            SortedMap<String, BitSet> due = due(begunNanos, stored.keySet());
            if (due.isEmpty() || !Rounds.arePossible(port)) {
                return -1;
            }
            String type = due.firstKey();
            BitSet left = Objects.requireNonNull(due.get(type));
            long count = stored.getOrDefault(type, new EntitySize(0, 0)).count();
            List<Integer> some = left.stream().limit(Rounds.vshardsFor(count)).boxed().toList();
            read(type, some);
            some.forEach(left::clear);
            if (!again.isEmpty()) {
                retryAtNanos = port.node.scheduler().nanos() + RETRY_NANOS;
            }
            due.values().removeIf(BitSet::isEmpty);
            return REST_FACTOR * (port.node.scheduler().nanos() - begunNanos);
        }

        private SortedMap<String, BitSet> due(long nowNanos, Set<String> types) {
            if (!hasListedAll && nowNanos - startedNanos >= DELAY_NANOS) {
                hasListedAll = true;
                types.stream()
                        .filter(StoredValue::areIn)
                        .forEach(type -> unread.put(type, VShardSet.ALL.toBitSet()));
            }
            if (again.isEmpty() && nowNanos - retryAtNanos >= 0) {
                List<Place> places =
                        Stream.concat(suspected.stream(), failing.keySet().stream()).toList();
                places.forEach(suspected::remove);
                places.forEach(one ->
                        again.computeIfAbsent(one.storedType(), _ -> new BitSet())
                                .set(one.vshard()));
            }
            return again.isEmpty() ? unread : again;
        }

        private void read(String type, List<Integer> vshards) {
            ClusterView view = port.cluster.view();
            List<Integer> own =
                    vshards.stream()
                            .filter(one -> {
                                ClusterView.Group group = view.groupOf(new VShardId(one));
                                return group != null && group.replicas().contains(port.node.id());
                            })
                            .toList();
            Map<Place, Failures> found = new HashMap<>();
            if (!own.isEmpty()) {
                try (Stream<Map.Entry<String, Bytes>> rows =
                        Rounds.over(port, own).level(ReadLevel.LOCAL).stream(
                                EntityQueries.UNREADABLE, type)) {
                    rows.forEach(row ->
                            found.merge(
                                    new Place(
                                            type,
                                            KeySlot.vshardOf(Bytes.utf8(row.getKey()).toByteArray())
                                                    .value()),
                                    new Failures(1, row.getValue().toUtf8()),
                                    (one, _) -> new Failures(one.count() + 1, one.example())));
                }
            }
            failing.putAll(found);
            vshards.stream()
                    .map(one -> new Place(type, one))
                    .filter(one -> !found.containsKey(one))
                    .forEach(failing::remove);
        }
    }
}
