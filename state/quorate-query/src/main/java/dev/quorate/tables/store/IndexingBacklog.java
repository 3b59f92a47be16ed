package dev.quorate.tables.store;

import dev.quorate.internal.node.Scheduler;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/// The changes that a node has yet to index. As a query it returns the age of the oldest one, in
/// nanoseconds, or 0. Thread-safe.
final class IndexingBacklog implements NodeOperation<Bytes, Long> {
    /// Callers need only its name and its codecs.
    private static final IndexingBacklog QUERY = new IndexingBacklog();

    private static final Duration REPLY = Duration.ofSeconds(1);
    private static final long POLL_NANOS = 20_000_000;
    private static final long WAIT_NANOS_MAX = 10_000_000_000L;

    /// When each change was queued.
    private final SequencedMap<Long, Long> queuedNanos = new LinkedHashMap<>();

    private long lastChange;

    /// Adds a change, and returns its number.
    synchronized long queued() {
        queuedNanos.put(++lastChange, System.nanoTime());
        return lastChange;
    }

    synchronized void indexed(long change) {
        queuedNanos.remove(change);
    }

    /// Waits until the leaders have indexed what they have queued by now. It polls, so that it
    /// takes no query thread from readers. Nodes that do not reply are left out.
    ///
    /// @return how long they have needed, in nanoseconds
    static long await(Quorate node) {
        Scheduler scheduler = node.internal().scheduler();
        long beganNanos = scheduler.nanos();
        Set<NodeId> busy =
                node.view().groups().stream()
                        .map(ClusterView.Group::leader)
                        .filter(Objects::nonNull)
                        .collect(Collectors.toSet());
        while (true) {
            long waitedNanos = scheduler.nanos() - beganNanos;
            Map<NodeId, Long> ages = ask(node, busy);
            busy.removeIf(leader -> ages.getOrDefault(leader, 0L) <= waitedNanos);
            if (busy.isEmpty() || waitedNanos > WAIT_NANOS_MAX) {
                return waitedNanos;
            }
            scheduler.sleep(POLL_NANOS);
        }
    }

    private static Map<NodeId, Long> ask(Quorate node, Set<NodeId> leaders) {
        try {
            return node.queries().within(REPLY).callEach(leaders, QUERY, Bytes.EMPTY);
        } catch (RejectedException _) {
            return Map.of(); // this node stops, or runs too many queries; the rows are written
        }
    }

    @Override
    public String name() {
        return "quorate.tables.backlog";
    }

    @Override
    public Codec<Bytes> requests() {
        return Formats.BYTES;
    }

    @Override
    public Codec<Long> results() {
        return Formats.LONG;
    }

    @Override
    public synchronized Long run(Bytes request, Budget budget) {
        return queuedNanos.isEmpty() ? 0 : System.nanoTime() - queuedNanos.firstEntry().getValue();
    }
}
