package dev.quorate.internal.storage;

import dev.quorate.internal.storage.journal.Location;
import dev.quorate.internal.storage.journal.RecordFormat;
import dev.quorate.internal.storage.journal.Segment;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;

/// Identity and limits of a journal.
///
/// @param segmentBytes size of a segment file; a multiple of 8
/// @param entryBytesMax largest payload of one entry; a segment must have room for it
/// @param sparesKept segments kept preallocated or recycled; the last one is a reserve that batches
///   with entries must not use (rule R8)
/// @param budgetBytes total size of all segments above which old ones are emptied by copying their
///   live records, as long as that frees a quarter of the journal
/// @param copyBytesMax approximate limit of the bytes that one commit copies
public record JournalOptions(
        ClusterId cluster,
        NodeId node,
        int segmentBytes,
        int entryBytesMax,
        int sparesKept,
        long budgetBytes,
        int copyBytesMax) {
    private static final int MIB = 1 << 20;

    public JournalOptions {
        int roomBytes = Segment.HEADER_BYTES + RecordFormat.BATCH_BYTES;
        if (segmentBytes <= 0 || segmentBytes > Location.OFFSET_MAX || segmentBytes % 8 != 0) {
            throw new IllegalArgumentException(
                    "segment bytes must be a multiple of 8 up to 1 GiB: " + segmentBytes);
        }
        if (entryBytesMax <= 0
                || RecordFormat.entryBytes(entryBytesMax) > Location.LENGTH_MAX
                || roomBytes + RecordFormat.entryBytes(entryBytesMax) > segmentBytes
                || roomBytes + RecordFormat.RECORD_BYTES_MAX > segmentBytes) {
            throw new IllegalArgumentException(
                    "an entry of %d bytes does not fit a segment of %d bytes"
                            .formatted(entryBytesMax, segmentBytes));
        }
        if (sparesKept < 1 || copyBytesMax < 1 || budgetBytes < 2L * segmentBytes) {
            throw new IllegalArgumentException(
                    "need a spare, bytes to copy and a budget of two segments: %d, %d, %d"
                            .formatted(sparesKept, copyBytesMax, budgetBytes));
        }
    }

    /// The defaults: segments of 64 MiB, entries up to 4 MiB, two spares, a budget of 4 GiB.
    public static JournalOptions of(ClusterId cluster, NodeId node) {
        return new JournalOptions(
                cluster, node, 64 * MIB, Limits.ENTRY_BYTES_MAX, 2, 4096L * MIB, MIB);
    }

    /// Largest number of recycled segments that are kept: a sixteenth of the budget. A flush of a
    /// state machine frees many segments at once, and deleted ones would have to be filled with
    /// zeros again soon afterwards.
    public int sparesMax() {
        return (int) Math.max(sparesKept, budgetBytes / 16 / segmentBytes);
    }

    /// Total size of all segments above which new load should be refused: half-way between the
    /// budget, which may be exceeded while old segments are emptied, and [#hardBytes()] (rule R8).
    public long softBytes() {
        return budgetBytes + (hardBytes() - budgetBytes) / 2;
    }

    /// Bytes of one group's entries above which it should not get more: half the budget, so that a
    /// group that cannot compact its log does not block the others (rule R9).
    public long shareBytes() {
        return budgetBytes / 2;
    }

    /// Total size of all segments above which entries are refused: a quarter above the budget (rule
    /// R8).
    public long hardBytes() {
        return budgetBytes + Math.max(budgetBytes / 4, 2L * segmentBytes);
    }

    /// Copy with another segment size, and a budget of as many segments as before.
    ///
    /// @param segmentBytes size of a segment file
    /// @param entryBytesMax largest payload of one entry
    public JournalOptions withSegments(int segmentBytes, int entryBytesMax) {
        long budgetSegments = budgetBytes / this.segmentBytes;
        return new JournalOptions(
                cluster,
                node,
                segmentBytes,
                entryBytesMax,
                sparesKept,
                budgetSegments * segmentBytes,
                copyBytesMax);
    }

    /// Copy with another budget.
    public JournalOptions withBudgetBytes(long budgetBytes) {
        return new JournalOptions(
                cluster, node, segmentBytes, entryBytesMax, sparesKept, budgetBytes, copyBytesMax);
    }

    /// Copy with another number of spare segments.
    public JournalOptions withSparesKept(int sparesKept) {
        return new JournalOptions(
                cluster, node, segmentBytes, entryBytesMax, sparesKept, budgetBytes, copyBytesMax);
    }
}
