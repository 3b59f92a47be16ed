package dev.quorate.internal.raft;

import dev.quorate.internal.raft.Restored.Configured;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;

/// The configurations in a replica's log, oldest first. The last one is in force, whether committed
/// or not (thesis §4.1); the first is the one in force where the log begins.
final class Configurations {
    private final ArrayList<Configured> all = new ArrayList<>();

    /// The last of them.
    private Configured latest;

    /// @param initial in force from index 0 on, unless a restored configuration is
    Configurations(Configuration initial, List<Configured> restored) {
        if (restored.isEmpty() || restored.getFirst().index() > 0) {
            all.add(new Configured(0, initial));
        }
        all.addAll(restored);
        latest = all.getLast();
    }

    /// The configuration in force.
    Configuration latest() {
        return latest.configuration();
    }

    /// Index of its entry; if it has none in the log, at most the index where the log begins.
    long latestIndex() {
        return latest.index();
    }

    /// The configuration in force at `index`.
    Configuration at(long index) {
        return all.get(slotAt(index)).configuration();
    }

    void append(long index, Configuration configuration) {
        if (index <= latestIndex()) {
            throw new InvariantBroken(
                    "configuration at " + index + " after one at " + latestIndex());
        }
        latest = new Configured(index, configuration);
        all.add(latest);
    }

    /// Removes the configurations from `index` on, because the log was truncated there.
    ///
    /// @return whether the configuration in force has changed
    boolean truncateFrom(long index) {
        boolean changed = false;
        while (all.size() > 1 && latestIndex() >= index) {
            all.removeLast();
            latest = all.getLast();
            changed = true;
        }
        return changed;
    }

    /// Removes configurations that are obsolete because the log now begins after `index`.
    void compact(long index) {
        while (all.size() > 1 && all.get(1).index() <= index) {
            all.removeFirst();
        }
    }

    /// Replaces all configurations, because the log now begins after a snapshot at `index`.
    void reset(long index, Configuration configuration) {
        all.clear();
        latest = new Configured(index, configuration);
        all.add(latest);
    }

    /// Whether any configuration in this list contains the replica.
    boolean everContained(ReplicaId replica) {
        return all.stream().anyMatch(known -> known.configuration().contains(replica));
    }

    private int slotAt(long index) {
        int slot = all.size() - 1;
        while (slot > 0 && all.get(slot).index() > index) {
            slot--;
        }
        return slot;
    }
}
