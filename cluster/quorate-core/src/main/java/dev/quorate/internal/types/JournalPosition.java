package dev.quorate.internal.types;

/// A position in a node's journal. Positions only grow while one process writes the journal.
///
/// @param segment the segment's sequence number
/// @param offset in the segment, in bytes
public record JournalPosition(long segment, long offset) implements Comparable<JournalPosition> {
    /// Not reported.
    public static final JournalPosition UNKNOWN = new JournalPosition(0, 0);

    /// After every other position. A start reports it when it has itself found which data is
    /// missing, so that peers infer no further loss.
    public static final JournalPosition ALL = new JournalPosition(Long.MAX_VALUE, 0);

    public JournalPosition {
        if (segment < 0 || offset < 0) {
            throw new IllegalArgumentException(
                    "invalid journal position: " + segment + ":" + offset);
        }
    }

    @Override
    public int compareTo(JournalPosition other) {
        int bySegment = Long.compare(segment, other.segment);
        return bySegment != 0 ? bySegment : Long.compare(offset, other.offset);
    }

    @Override
    public String toString() {
        return segment + ":" + offset;
    }
}
