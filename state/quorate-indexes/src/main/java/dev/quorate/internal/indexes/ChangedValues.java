package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.types.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The values that the latest writes of one replica have replaced and stored. They show that a
/// write has not touched the rows of a query (rule P7), and are kept only for a while after one.
/// The lane owns it.
final class ChangedValues {
    private static final int CHANGES_MAX = 512;
    private static final int BYTES_MAX = 1 << 20;

    /// One write of an entity.
    record Change(EntityName name, EntityHead old, EntityHead next) {
        int bytes() {
            return name.name().length() + lengthOf(old) + lengthOf(next);
        }

        private static int lengthOf(EntityHead head) {
            Bytes value = head.value();
            return value == null ? 0 : value.length();
        }
    }

    /// @param index of the last entry in its batch
    private record Applied(Change change, long index) {}

    private final ArrayDeque<Applied> applied = new ArrayDeque<>();
    private final List<Change> applying = new ArrayList<>();
    private long bytes;

    /// It has all changes after this entry.
    private long sinceIndex = Long.MAX_VALUE;

    /// How many further changes it keeps, unless another query comes.
    private int left;

    /// A query reads the state after this entry.
    void read(long index) {
        sinceIndex = Math.min(sinceIndex, index);
        left = CHANGES_MAX;
    }

    void add(Change change) {
        if (left-- <= 0) {
            clear();
            return;
        }
        applying.add(change);
        bytes += change.bytes();
    }

    /// A batch has ended with this entry.
    void applied(long index) {
        applying.forEach(change -> applied.add(new Applied(change, index)));
        applying.clear();
        while (applied.size() > CHANGES_MAX || bytes > BYTES_MAX) {
            Applied oldest = applied.remove();
            bytes -= oldest.change().bytes();
            sinceIndex = oldest.index();
        }
    }

    void clear() {
        applied.clear();
        applying.clear();
        bytes = 0;
        left = 0;
        sinceIndex = Long.MAX_VALUE;
    }

    /// At least the changes after an entry; empty if it lacks some.
    Optional<List<Change>> after(long index) {
        return index < sinceIndex
                ? Optional.empty()
                : Optional.of(
                        applied.stream()
                                .filter(one -> one.index() > index)
                                .map(Applied::change)
                                .toList());
    }
}
