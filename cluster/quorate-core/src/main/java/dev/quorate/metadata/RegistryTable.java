package dev.quorate.metadata;

import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.SequenceEntries;
import dev.quorate.internal.metadata.SortedTable;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The registry of group 0: named values, the sessions of the nodes that own some of them, and the
/// part of the clients. Immutable.
public final class RegistryTable {
    /// The registry before the first value.
    public static final RegistryTable EMPTY =
            new RegistryTable(
                    SortedTable.empty(),
                    SortedTable.empty(),
                    Usage.NONE,
                    Usage.NONE,
                    ClientTable.EMPTY);

    /// Maximum number of values. From cluster version 5 on, sequences have a quota of their own, of
    /// the same size.
    public static final int VALUES_MAX = 65_536;

    /// Maximum size of all values, in bytes.
    public static final int BYTES_MAX = 8 << 20;

    private static final int DIGITS_MAX = 19;

    private final SortedTable<RegistryKey, RegistryValue> values;
    private final SortedTable<NodeId, NodeSession> sessions;
    private final Usage all;
    private final Usage sequences;
    private final ClientTable clients;

    /// Tombstones of sequences are few, and do not count: a drop must work when the quota is full.
    private record Usage(int count, long bytes) {
        static final Usage NONE = new Usage(0, 0);

        static Usage of(@Nullable RegistryValue value) {
            return value == null || SequenceEntries.isTombstone(value.key())
                    ? NONE
                    : new Usage(1, value.bytes());
        }

        Usage plus(Usage other) {
            return new Usage(count + other.count, bytes + other.bytes);
        }

        Usage minus(Usage other) {
            return new Usage(count - other.count, bytes - other.bytes);
        }
    }

    private RegistryTable(
            SortedTable<RegistryKey, RegistryValue> values,
            SortedTable<NodeId, NodeSession> sessions,
            Usage all,
            Usage sequences,
            ClientTable clients) {
        this.clients = clients;
        this.values = values;
        this.sessions = sessions;
        this.all = all;
        this.sequences = sequences;
    }

    /// The value with this key; null if there is none.
    public @Nullable RegistryValue value(RegistryKey key) {
        return values.get(key);
    }

    /// The values of a kind and name, by member.
    public List<RegistryValue> valuesOf(String kind, String name) {
        RegistryKey first = new RegistryKey(kind, name, "");
        return values.valuesFrom(first, value -> value.key().hasNameOf(first));
    }

    /// The values of a kind, by name and member.
    public List<RegistryValue> valuesOf(String kind) {
        return values.valuesFrom(
                new RegistryKey(kind, "\0", ""), value -> value.key().kind().equals(kind));
    }

    /// All values, by key.
    public List<RegistryValue> values() {
        return values.values();
    }

    /// The session of a node; null if it has none. It may have expired.
    public @Nullable NodeSession session(NodeId node) {
        return sessions.get(node);
    }

    /// All sessions, by node.
    public List<NodeSession> sessions() {
        return sessions.values();
    }

    /// Whether there is no room for a new value, or for one that is larger than before. From
    /// cluster version 5 on, the number of an existing sequence may always grow.
    public boolean isFull(RegistryValue next, int version) {
        Usage more = Usage.of(next).minus(Usage.of(values.get(next.key())));
        boolean isSequence = isSequence(next.key());
        if (PastFeature.SEQUENCE_QUOTA.isIn(version)
                && isSequence
                && more.count == 0
                && next.content().length() <= DIGITS_MAX) {
            return false;
        }
        Usage after = usage(isSequence, version).plus(more);
        return (more.count > 0 && after.count > VALUES_MAX)
                || (more.bytes > 0 && after.bytes > BYTES_MAX);
    }

    /// The used part of a quota.
    public double used(boolean isSequence, int version) {
        Usage usage = usage(isSequence, version);
        return Math.min(
                1, Math.max((double) usage.count / VALUES_MAX, (double) usage.bytes / BYTES_MAX));
    }

    private Usage usage(boolean isSequence, int version) {
        if (!PastFeature.SEQUENCE_QUOTA.isIn(version)) {
            return all;
        }
        return isSequence ? sequences : all.minus(sequences);
    }

    private static boolean isSequence(RegistryKey key) {
        return key.kind().equals(IssuedNumbers.SEQUENCE);
    }

    public RegistryTable with(RegistryValue value) {
        return changed(value.key(), values.with(value.key(), value));
    }

    public RegistryTable without(RegistryKey key) {
        return values.get(key) == null ? this : changed(key, values.without(key));
    }

    private RegistryTable changed(RegistryKey key, SortedTable<RegistryKey, RegistryValue> next) {
        Usage more = Usage.of(next.get(key)).minus(Usage.of(values.get(key)));
        return new RegistryTable(
                next,
                sessions,
                all.plus(more),
                isSequence(key) ? sequences.plus(more) : sequences,
                clients);
    }

    public RegistryTable with(NodeSession session) {
        return new RegistryTable(
                values, sessions.with(session.boot().node(), session), all, sequences, clients);
    }

    /// The sessions, claims and timed locks of clients.
    public ClientTable clients() {
        return clients;
    }

    /// A copy with another part of the clients.
    public RegistryTable with(ClientTable next) {
        return new RegistryTable(values, sessions, all, sequences, next);
    }

    /// Whether a client or a node may wait for one of the changes since an earlier table.
    public boolean concernsClientsSince(RegistryTable earlier) {
        return !clients.equals(earlier.clients) || !values.equals(earlier.values);
    }

    /// The kinds and names whose values or claims differ from those of an earlier table. The time
    /// depends on the number of changes.
    public Set<RegistryKey> queuesChangedSince(RegistryTable earlier) {
        Set<RegistryKey> queues = new TreeSet<>();
        values.compare(
                earlier.values,
                value -> queues.add(new RegistryKey(value.key().kind(), value.key().name(), "")));
        clients.compare(earlier.clients, queues::add);
        return queues;
    }

    /// Whether something has changed since an earlier table, and only locks or sessions have.
    boolean differsOnlyInLocksFrom(RegistryTable earlier) {
        return !equals(earlier)
                && queuesChangedSince(earlier).stream()
                        .allMatch(queue -> queue.kind().equals(ClientClaim.LOCK));
    }

    /// A copy without the session of a node's starts before `incarnation`, and without the values
    /// that they own.
    public RegistryTable withoutBootsBefore(NodeId node, long incarnation) {
        NodeSession session = sessions.get(node);
        if (session == null || session.boot().incarnation() >= incarnation) {
            return this;
        }
        RegistryTable next =
                new RegistryTable(values, sessions.without(node), all, sequences, clients);
        for (RegistryValue value : values.values()) {
            if (session.boot().equals(value.owner())) {
                next = next.without(value.key());
            }
        }
        return next;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof RegistryTable that
                        && values.equals(that.values)
                        && sessions.equals(that.sessions)
                        && clients.equals(that.clients));
    }

    @Override
    public int hashCode() {
        return Objects.hash(values, sessions, clients);
    }

    @Override
    public String toString() {
        return "RegistryTable[" + values.size() + " values]";
    }
}
