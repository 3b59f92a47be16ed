package dev.quorate.internal.sim.invariant;

import dev.quorate.internal.sim.world.SimClock;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.GroupId;
import java.util.Map;
import java.util.TreeMap;

/// The entries that a bounded read must include: all that were acknowledged before its bound, minus
/// the possible difference between wall clocks (rule R15).
public final class BoundedReadCheck {
    /// Maximum difference between the wall clocks of two nodes, unless one has jumped.
    private static final long SKEW_NANOS = 2_000L * SimClock.SKEW_MICROS_MAX;

    private final World world;
    private final Map<GroupId, TreeMap<Long, Long>> acknowledged = new TreeMap<>();

    public BoundedReadCheck(World world) {
        this.world = world;
    }

    /// Records an acknowledged write.
    public void acknowledged(GroupId group, long index, long nowNanos) {
        TreeMap<Long, Long> byTime = acknowledged.computeIfAbsent(group, _ -> new TreeMap<>());
        long before = byTime.isEmpty() ? 0 : byTime.lastEntry().getValue();
        byTime.put(nowNanos, Math.max(before, index));
    }

    /// The index that a read at `calledNanos` must include.
    public long requiredIndex(GroupId group, long calledNanos, long boundNanos) {
        if (world.clocksJumped()) {
            return 0;
        }
        Map.Entry<Long, Long> last =
                acknowledged
                        .getOrDefault(group, new TreeMap<>())
                        .floorEntry(calledNanos - boundNanos - SKEW_NANOS);
        return last == null ? 0 : last.getValue();
    }
}
