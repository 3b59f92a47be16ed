package dev.quorate.metadata;

import dev.quorate.types.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The registry of group 0: named values, and the sessions of the nodes that own some of them.
/// Immutable.
public final class RegistryTable {
    /// The registry before the first value.
    public static final RegistryTable EMPTY =
            new RegistryTable(SortedTable.empty(), SortedTable.empty(), 0);

    /// Maximum number of values.
    public static final int VALUES_MAX = 65_536;

    /// Maximum size of all values, in bytes.
    public static final int BYTES_MAX = 8 << 20;

    private final SortedTable<RegistryKey, RegistryValue> values;
    private final SortedTable<NodeId, NodeSession> sessions;
    private final long bytes;

    private RegistryTable(
            SortedTable<RegistryKey, RegistryValue> values,
            SortedTable<NodeId, NodeSession> sessions,
            long bytes) {
        this.values = values;
        this.sessions = sessions;
        this.bytes = bytes;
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

    /// Whether there is no room for a new value, or for one that is larger than before.
    public boolean isFull(RegistryValue next) {
        RegistryValue old = values.get(next.key());
        int more = next.bytes() - (old == null ? 0 : old.bytes());
        return (old == null && values.size() >= VALUES_MAX)
                || (more > 0 && bytes + more > BYTES_MAX);
    }

    public RegistryTable with(RegistryValue value) {
        RegistryValue old = values.get(value.key());
        return new RegistryTable(
                values.with(value.key(), value),
                sessions,
                bytes + value.bytes() - (old == null ? 0 : old.bytes()));
    }

    public RegistryTable without(RegistryKey key) {
        RegistryValue old = values.get(key);
        return old == null
                ? this
                : new RegistryTable(values.without(key), sessions, bytes - old.bytes());
    }

    public RegistryTable with(NodeSession session) {
        return new RegistryTable(values, sessions.with(session.boot().node(), session), bytes);
    }

    /// A copy without the session of a node's starts before `incarnation`, and without the values
    /// that they own.
    public RegistryTable withoutBootsBefore(NodeId node, long incarnation) {
        NodeSession session = sessions.get(node);
        if (session == null || session.boot().incarnation() >= incarnation) {
            return this;
        }
        RegistryTable next = new RegistryTable(values, sessions.without(node), bytes);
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
                        && sessions.equals(that.sessions));
    }

    @Override
    public int hashCode() {
        return 31 * values.hashCode() + sessions.hashCode();
    }

    @Override
    public String toString() {
        return "RegistryTable[" + values.size() + " values]";
    }
}
