package dev.quorate.types;

/// Identity of one replica of one group, issued by group 0 and never reused (rule R6). A node that
/// loses a replica gets a new one under a new id, so messages of the old one cannot count for it.
///
/// @param value strictly positive
public record ReplicaId(long value) implements Comparable<ReplicaId> {
    public ReplicaId {
        if (value <= 0) {
            throw new IllegalArgumentException("replica id must be positive: " + value);
        }
    }

    @Override
    public int compareTo(ReplicaId other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return "r" + value;
    }
}
