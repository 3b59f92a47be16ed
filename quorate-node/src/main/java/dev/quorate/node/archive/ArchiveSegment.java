package dev.quorate.node.archive;

import dev.quorate.backup.RowChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.Checksums;
import dev.quorate.types.MalformedBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// All changes of the cluster in a range of log time, as one object. The next segment begins where
/// this one ends. `docs/formats/changes.md` has the format.
///
/// @param changes in the order of log time
public record ArchiveSegment(Header header, List<SavedUsers.Since> users, List<RowChange> changes) {
    private static final int MAGIC = 0x51534547;
    private static final int VERSION = 1;

    /// A range of log time whose changes are not archived.
    ///
    /// @param cause empty if no archive was wanted then
    public record Gap(long afterMicros, long untilMicros, String cause) {}

    /// The range of a segment, and the state of the archive at its end.
    ///
    /// @param archive the id of the archive
    /// @param lineage see `ArchiveSettings.lineage`
    /// @param writer id of the node
    /// @param sinceMicros no change after this time is missing
    /// @param gaps those that lie within the retention
    public record Header(
            long afterMicros,
            long untilMicros,
            String archive,
            String lineage,
            long writer,
            long sinceMicros,
            List<Gap> gaps) {
        /// Whether the segment stands for a gap, and has no changes.
        public boolean isGap() {
            return sinceMicros > afterMicros;
        }

        Header from(long earlierMicros) {
            return new Header(
                    earlierMicros, untilMicros, archive, lineage, writer, sinceMicros, gaps);
        }
    }

    /// Joins consecutive segments, none of which is a gap.
    static ArchiveSegment join(List<ArchiveSegment> parts) {
        return new ArchiveSegment(
                parts.getLast().header.from(parts.getFirst().header.afterMicros()),
                parts.stream().flatMap(part -> part.users.stream()).toList(),
                parts.stream().flatMap(part -> part.changes.stream()).toList());
    }

    /// Encodes the segment.
    public Bytes encode() {
        BytesWriter out = new BytesWriter().i32(MAGIC).u8(VERSION);
        out.i64(header.afterMicros)
                .i64(header.untilMicros)
                .text(header.archive)
                .text(header.lineage);
        out.i64(header.writer).i64(header.sinceMicros).i32(header.gaps.size());
        header.gaps.forEach(gap -> out.i64(gap.afterMicros).i64(gap.untilMicros).text(gap.cause));
        out.i32(users.size());
        users.forEach(one -> out.i64(one.micros()).bytes(one.users().encode()));
        changes.forEach(change -> change.write(out));
        Bytes content = out.finish();
        ByteBuffer all = ByteBuffer.allocate(content.length() + Integer.BYTES);
        return Bytes.wrap(
                all.put(content.asBuffer()).putInt(Checksums.crc32c(content.asBuffer())).array());
    }

    /// Decodes what [#encode] wrote.
    ///
    /// @throws MalformedBytes if it is something else
    public static ArchiveSegment decode(Bytes encoded) {
        int length = encoded.length() - Integer.BYTES;
        if (length < 0
                || Checksums.crc32c(encoded.asBuffer().slice(0, length))
                        != encoded.asBuffer().getInt(length)) {
            throw new MalformedBytes("it was changed or truncated");
        }
        BytesReader in = new BytesReader(Bytes.read(encoded.asBuffer(), length));
        if (in.i32() != MAGIC || in.u8() != VERSION) {
            throw new MalformedBytes("it has a format that only a newer build reads");
        }
        Header header =
                new Header(in.i64(), in.i64(), in.text(), in.text(), in.i64(), in.i64(), gaps(in));
        List<SavedUsers.Since> users = new ArrayList<>();
        for (int left = in.count(Long.BYTES); left > 0; left--) {
            users.add(new SavedUsers.Since(in.i64(), SavedUsers.decode(in.bytes())));
        }
        return new ArchiveSegment(header, users, RowChange.list(in.rest()));
    }

    private static List<Gap> gaps(BytesReader in) {
        List<Gap> gaps = new ArrayList<>();
        for (int left = in.count(2 * Long.BYTES); left > 0; left--) {
            gaps.add(new Gap(in.i64(), in.i64(), in.text()));
        }
        return List.copyOf(gaps);
    }
}
