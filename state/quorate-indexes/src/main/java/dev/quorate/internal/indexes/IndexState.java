package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the indexes of a replica reflect. A Lucene commit has it, too.
///
/// @param position of the marks: all changes before it are indexed
/// @param progress by the field of each index, and by its [ColumnIndex#auditField]
record IndexState(long position, Map<String, Progress> progress) {
    static final IndexState EMPTY = new IndexState(0, Map.of());

    private static final String POSITION = "position";

    /// How far one index is built, in the order of vShards (rule X6).
    ///
    /// @param fingerprint see [ColumnIndex#fingerprint]
    /// @param vshards those before this one are complete
    /// @param after the last key that is done in the next one; null for none
    /// @param rows how many are done, for display
    record Progress(String fingerprint, int vshards, @Nullable Bytes after, long rows) {
        Progress(String fingerprint) {
            this(fingerprint, 0, null, 0);
        }

        boolean isAtStart() {
            return vshards == 0 && after == null;
        }

        boolean isReady() {
            return vshards == VShardId.COUNT;
        }
    }

    /// The progress of an index, as far as it still holds for rows with these marks.
    Progress of(ColumnIndex index, KeyMarks.Frozen marks) {
        Progress known = progress.get(index.field());
        String fingerprint = index.fingerprint(marks);
        return known != null && known.fingerprint().equals(fingerprint) && marks.continues(position)
                ? known
                : new Progress(fingerprint);
    }

    /// The data of a commit.
    ///
    /// @param doubtful the fields that the next start must compare with their rows
    Map<String, String> encode(Set<String> doubtful) {
        Map<String, String> data = new TreeMap<>(Map.of(POSITION, Long.toString(position)));
        progress.forEach((field, one) ->
                data.put(
                        field,
                        (doubtful.contains(field) ? "0 0" : one.vshards() + " " + one.rows())
                                + " "
                                + one.fingerprint()));
        return data;
    }

    static IndexState decode(Iterable<Map.Entry<String, String>> data) {
        long position = 0;
        Map<String, Progress> progress = new TreeMap<>();
        for (Map.Entry<String, String> entry : data) {
            if (entry.getKey().equals(POSITION)) {
                position = Long.parseLong(entry.getValue());
            } else {
                String[] parts = entry.getValue().split(" ", 3);
                progress.put(
                        entry.getKey(),
                        new Progress(
                                parts[2],
                                Integer.parseInt(parts[0]),
                                null,
                                Long.parseLong(parts[1])));
            }
        }
        return new IndexState(position, progress);
    }
}
