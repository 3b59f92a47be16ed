package dev.quorate.metadata;

/// Name of a value in the registry of group 0. Values of one kind and name belong together, such as
/// the waiting owners of one lock.
///
/// @param kind what the value is for, such as `lock`
/// @param member distinguishes values of one name; may be empty
public record RegistryKey(String kind, String name, String member)
        implements Comparable<RegistryKey> {
    /// Maximum number of characters of each part.
    public static final int TEXT_LENGTH_MAX = 256;

    public RegistryKey {
        for (String part : new String[] {kind, name, member}) {
            if (part.length() > TEXT_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "a name has at most %d characters, not %d"
                                .formatted(TEXT_LENGTH_MAX, part.length()));
            }
        }
        if (kind.isEmpty() || name.isEmpty()) {
            throw new IllegalArgumentException("a name must not be empty");
        }
    }

    /// Whether both belong together.
    boolean hasNameOf(RegistryKey other) {
        return kind.equals(other.kind) && name.equals(other.name);
    }

    @Override
    public int compareTo(RegistryKey other) {
        int order = kind.compareTo(other.kind);
        if (order == 0) {
            order = name.compareTo(other.name);
        }
        return order == 0 ? member.compareTo(other.member) : order;
    }

    @Override
    public String toString() {
        return kind + " " + name + (member.isEmpty() ? "" : " " + member);
    }
}
