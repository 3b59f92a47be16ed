package dev.quorate.internal.backups.export;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The changes in a range of a replica's recording that were not passed on yet. They may be evicted
/// from memory, and read again later.
final class HeldPage {
    /// Memory of a change beside its bytes.
    private static final int CHANGE_BYTES = 128;

    final GroupId group;

    // its positions in the recording
    final long from;
    final long to;

    private @Nullable List<RowChange> changes;
    private long bytes;
    private long firstMicros;

    HeldPage(GroupId group, long from, long to, List<RowChange> changes) {
        this.group = group;
        this.from = from;
        this.to = to;
        load(changes);
    }

    void load(List<RowChange> all) {
        changes = all;
        bytes = all.stream().mapToLong(change -> CHANGE_BYTES + change.bytes()).sum();
        firstMicros = all.stream().mapToLong(RowChange::micros).min().orElse(Long.MAX_VALUE);
    }

    void evict() {
        changes = null;
    }

    boolean isEvicted() {
        return changes == null;
    }

    /// The memory that it needs while it is not evicted.
    long bytes() {
        return bytes;
    }

    /// The earliest time of its changes.
    long firstMicros() {
        return firstMicros;
    }

    /// Removes and returns the changes up to a time, in the order in which they were written.
    List<RowChange> takeUntil(long untilMicros) {
        if (firstMicros > untilMicros) {
            return List.of();
        }
        List<RowChange> all = Objects.requireNonNull(changes);
        load(all.stream().filter(change -> change.micros() > untilMicros).toList());
        return all.stream().filter(change -> change.micros() <= untilMicros).toList();
    }
}
