package dev.quorate.internal.storage.journal;

/// Calculates how many new segments a batch needs, so that they can be created before it is
/// written.
final class SegmentFill {
    private final int segmentBytes;
    private long end;
    private int segmentsStarted;

    /// @param end end of the records in the current segment, in bytes
    SegmentFill(int segmentBytes, long end) {
        this.segmentBytes = segmentBytes;
        this.end = end;
    }

    /// Adds a record of `length` bytes.
    void add(int length) {
        if (end + length > segmentBytes) {
            segmentsStarted++;
            end = Segment.HEADER_BYTES;
        }
        end += length;
    }

    int segmentsStarted() {
        return segmentsStarted;
    }
}
