package dev.quorate.metadata;

/// The name of one object in the embedding application's catalog. The kind is part of the name, so
/// that a table and an index may have the same name.
///
/// @param tenant the owning tenant; 0 when there are no tenants
/// @param kind the application's word for the type of object
public record DescriptorId(long tenant, String kind, String name)
        implements Comparable<DescriptorId> {
    /// Maximum number of characters of the kind and of the name.
    public static final int TEXT_LENGTH_MAX = 256;

    public DescriptorId {
        GroupInfo.requireNotNegative("tenant", tenant);
        if (kind.length() > TEXT_LENGTH_MAX || name.isEmpty() || name.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "kind and name of a descriptor have at most "
                            + TEXT_LENGTH_MAX
                            + " characters, and the name is not empty");
        }
    }

    @Override
    public int compareTo(DescriptorId other) {
        int order = Long.compare(tenant, other.tenant);
        if (order == 0) {
            order = kind.compareTo(other.kind);
        }
        return order == 0 ? name.compareTo(other.name) : order;
    }

    @Override
    public String toString() {
        return kind + " " + name;
    }
}
