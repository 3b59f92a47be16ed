package dev.quorate.internal.swim;

/// The boot epoch of a node, and the number of suspicions that it has refuted since. Only the node
/// itself increases it; of two statements about a node, the one with the greater incarnation is the
/// newer.
///
/// The boot epoch is compared first, so that a restarted node overrides every statement about its
/// earlier boots, even if it has not stored its refutation count.
///
/// @param boot the node's durable count of starts; 0 is before the first
/// @param count refutations since the start; 0 for a node that was never suspected
public record Incarnation(long boot, int count) implements Comparable<Incarnation> {
    /// The incarnation of a node that was never heard from.
    public static final Incarnation NONE = new Incarnation(0, 0);

    /// Highest boot epoch that still has a successor.
    public static final long BOOT_MAX = Long.MAX_VALUE >> 1;

    public Incarnation {
        if (boot < 0 || boot > BOOT_MAX || count < 0) {
            throw new IllegalArgumentException("incarnation out of range: " + boot + "." + count);
        }
    }

    /// The next higher incarnation, or this one if it is the highest.
    public Incarnation next() {
        if (count < Integer.MAX_VALUE) {
            return new Incarnation(boot, count + 1);
        }
        return boot < BOOT_MAX ? new Incarnation(boot + 1, 0) : this;
    }

    /// Whether this incarnation is newer.
    public boolean isAfter(Incarnation other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Incarnation other) {
        int byBoot = Long.compare(boot, other.boot);
        return byBoot != 0 ? byBoot : Integer.compare(count, other.count);
    }

    @Override
    public String toString() {
        return boot + "." + count;
    }
}
