package dev.quorate.metadata;

/// The range of cluster versions that a node's build supports.
///
/// @param min oldest, at least 0
/// @param max newest, at most [#VERSION_MAX]
public record VersionRange(int min, int max) {
    /// Highest version that the formats can represent.
    public static final int VERSION_MAX = 0xffff;

    public VersionRange {
        if (min < 0 || max < min || max > VERSION_MAX) {
            throw new IllegalArgumentException("not a range of versions: " + min + ".." + max);
        }
    }

    /// Whether the node supports `version`.
    public boolean contains(int version) {
        return min <= version && version <= max;
    }

    @Override
    public String toString() {
        return min + ".." + max;
    }
}
