package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.export.LogAnchor;
import dev.quorate.internal.backups.objects.Compression;
import dev.quorate.internal.types.Checksums;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.MalformedBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// All changes of the cluster in a range of log time, as one object. The next segment begins where
/// this one ends. `docs/formats/changes.md` has the format.
///
/// @param changes in the order of log time
/// @param marks the numbers of the backups that the cluster has begun in that range (rule A9)
/// @param manifest what a standby needs beside the rows, as of the range's end or later; null if it
///   is that of the segment before (rule S5)
public record ArchiveSegment(
        Header header,
        List<SavedUsers.Since> users,
        List<RowChange> changes,
        List<Long> marks,
        Overflow overflow,
        @Nullable BackupManifest manifest) {
    private static final int MAGIC = 0x51534547;
    private static final int UNLINKED = 1;
    private static final int LINKED = 2;
    private static final int VERSIONED = 3;

    /// A segment without marks and overflow.
    public ArchiveSegment(Header header, List<SavedUsers.Since> users, List<RowChange> changes) {
        this(header, users, changes, List.of(), Overflow.NONE);
    }

    /// A segment without a manifest.
    public ArchiveSegment(
            Header header,
            List<SavedUsers.Since> users,
            List<RowChange> changes,
            List<Long> marks,
            Overflow overflow) {
        this(header, users, changes, marks, overflow, null);
    }

    /// What a segment says about the end of the archive.
    public sealed interface Ending {
        /// The ending of an ordinary segment.
        Ending NONE = new None();

        /// The ending of the last segment of a hand-over.
        Ending FINAL = new Final();

        /// The cluster goes on writing.
        record None() implements Ending {}

        /// The cluster is closed, and has no later write (rule S6).
        record Final() implements Ending {}

        /// A standby takes over (rule S7). A seal covers no time, so its successor would need its
        /// own name, and readers pass over it.
        ///
        /// @param standby names it
        record Seal(String standby) implements Ending {}
    }

    /// A range of log time whose changes are not archived.
    ///
    /// @param cause empty if no archive was wanted then
    public record Gap(long afterMicros, long untilMicros, String cause) {}

    /// The changes of the segment's last moment, if they are in objects of their own, its *parts*.
    ///
    /// @param id random; in the names of the parts
    /// @param checksums CRC-32C of each part's changes
    public record Overflow(long id, List<Integer> checksums) {
        public static final Overflow NONE = new Overflow(0, List.of());

        public int parts() {
            return checksums.size();
        }
    }

    /// What ties a segment to one history (rule A7).
    ///
    /// @param previous the [Header#id] of the segment before it; 0 if that is not known
    /// @param lastAfterMicros its start; for a pack, that of the last segment in it
    /// @param digest of the anchors
    public record Link(
            String cluster,
            long previous,
            long lastAfterMicros,
            List<LogAnchor> anchors,
            long digest) {
        /// Computes the digest.
        public Link(String cluster, long previous, long lastAfterMicros, List<LogAnchor> anchors) {
            this(cluster, previous, lastAfterMicros, anchors, digestOf(anchors));
        }

        private static long digestOf(List<LogAnchor> anchors) {
            long digest = 0;
            for (LogAnchor anchor : anchors) {
                digest = Hash64.of(Hash64.of(digest, anchor.index()), anchor.stampMicros());
            }
            return digest;
        }
    }

    /// The range of a segment, and the state of the archive at its end.
    ///
    /// @param archive the id of the archive
    /// @param lineage see `ArchiveSettings.lineage`
    /// @param writer id of the node
    /// @param sinceMicros no change after this time is missing
    /// @param gaps those that lie within the retention
    /// @param link null before cluster version 6
    /// @param clusterVersion of the writer; 0 before version 7
    public record Header(
            long afterMicros,
            long untilMicros,
            String archive,
            String lineage,
            long writer,
            long sinceMicros,
            List<Gap> gaps,
            @Nullable Link link,
            int clusterVersion,
            Ending ending) {
        /// A header before cluster version 7.
        public Header(
                long afterMicros,
                long untilMicros,
                String archive,
                String lineage,
                long writer,
                long sinceMicros,
                List<Gap> gaps,
                @Nullable Link link) {
            this(
                    afterMicros,
                    untilMicros,
                    archive,
                    lineage,
                    writer,
                    sinceMicros,
                    gaps,
                    link,
                    0,
                    Ending.NONE);
        }

        /// A header before cluster version 6.
        public Header(
                long afterMicros,
                long untilMicros,
                String archive,
                String lineage,
                long writer,
                long sinceMicros,
                List<Gap> gaps) {
            this(afterMicros, untilMicros, archive, lineage, writer, sinceMicros, gaps, null);
        }

        /// Whether the segment stands for a gap, and has no changes.
        public boolean isGap() {
            return sinceMicros > afterMicros;
        }

        /// Names the history: all segments from one gap to the next. Never 0.
        public long history() {
            return Hash64.of(Hash64.of(Bytes.utf8(archive)), sinceMicros) | 1;
        }

        /// Names the end of this segment, and of a pack that ends with it. Never 0.
        long id() {
            return Hash64.of(Hash64.of(history(), untilMicros), link == null ? 0 : link.digest) | 1;
        }

        List<LogAnchor> anchors() {
            return link == null ? List.of() : link.anchors();
        }

        /// Whether it is of this cluster, as far as it says.
        public boolean isOf(String cluster) {
            return link == null || link.cluster().equals(cluster);
        }

        /// Whether it stands for damaged segments at the end of the archive.
        public boolean isDamaged() {
            return lineage.equals(SegmentFolder.DAMAGED);
        }

        /// The seal that follows this segment, which has a link.
        public ArchiveSegment seal(String standby) {
            Link own = Objects.requireNonNull(link);
            return new ArchiveSegment(
                    new Header(
                            untilMicros,
                            untilMicros,
                            archive,
                            lineage,
                            0,
                            sinceMicros,
                            gaps,
                            new Link(own.cluster, id(), untilMicros, own.anchors),
                            clusterVersion,
                            new Ending.Seal(standby)),
                    List.of(),
                    List.of());
        }

        /// Whether it was written directly after another one, as far as it says.
        boolean follows(Header other) {
            return history() == other.history()
                    && afterMicros == other.untilMicros
                    && (link == null || link.previous() == 0 || link.previous() == other.id());
        }

        private Header with(long otherAfterMicros, @Nullable Link other) {
            return new Header(
                    otherAfterMicros,
                    untilMicros,
                    archive,
                    lineage,
                    writer,
                    sinceMicros,
                    gaps,
                    other,
                    clusterVersion,
                    ending);
        }
    }

    /// Joins consecutive segments, none of which is a gap or has an overflow.
    static ArchiveSegment join(List<ArchiveSegment> parts) {
        Header first = parts.getFirst().header;
        Header last = parts.getLast().header;
        Link link =
                last.link == null
                        ? null
                        : new Link(
                                last.link.cluster,
                                first.link == null ? 0 : first.link.previous,
                                last.link.lastAfterMicros,
                                last.link.anchors);
        return new ArchiveSegment(
                last.with(first.afterMicros, link),
                parts.stream().flatMap(part -> part.users.stream()).toList(),
                parts.stream().flatMap(part -> part.changes.stream()).toList(),
                parts.stream().flatMap(part -> part.marks.stream()).toList(),
                Overflow.NONE,
                parts.stream()
                        .map(part -> Optional.ofNullable(part.manifest))
                        .flatMap(Optional::stream)
                        .reduce((_, later) -> later)
                        .orElse(null));
    }

    /// Whether it reaches a time after its start, and shows that nothing has changed then.
    public boolean lacksChangeAt(long micros) {
        return !header.isGap()
                && micros <= header.untilMicros - (overflow.parts() == 0 ? 0 : 1)
                && changes.stream().noneMatch(change -> change.micros() == micros);
    }

    /// What it has after a time in its range.
    ArchiveSegment after(long micros) {
        return new ArchiveSegment(
                header.with(micros, header.link),
                users.stream().filter(one -> one.micros() > micros).toList(),
                changes.stream().filter(one -> one.micros() > micros).toList(),
                marks,
                overflow,
                manifest);
    }

    /// What a [SegmentReader] needs of it, in little memory.
    public ArchiveSegment outline() {
        Link link = header.link;
        Link small =
                link == null
                        ? null
                        : new Link(
                                link.cluster.intern(),
                                link.previous,
                                link.lastAfterMicros,
                                List.of(),
                                link.digest);
        List<Gap> cause = header.isGap() ? header.gaps : List.of();
        return new ArchiveSegment(
                new Header(
                        header.afterMicros,
                        header.untilMicros,
                        header.archive.intern(),
                        "",
                        header.writer,
                        header.sinceMicros,
                        cause,
                        small,
                        header.clusterVersion,
                        header.ending),
                List.of(),
                List.of(),
                marks,
                overflow);
    }

    ArchiveSegment with(Overflow other) {
        return new ArchiveSegment(header, users, changes, marks, other, manifest);
    }

    /// Encodes the segment.
    public Bytes encode() {
        Link link = header.link;
        int format = header.clusterVersion > 0 ? VERSIONED : link == null ? UNLINKED : LINKED;
        BytesWriter out = new BytesWriter().i32(MAGIC).u8(format);
        out.i64(header.afterMicros)
                .i64(header.untilMicros)
                .text(header.archive)
                .text(header.lineage);
        out.i64(header.writer).i64(header.sinceMicros).i32(header.gaps.size());
        header.gaps.forEach(gap -> out.i64(gap.afterMicros).i64(gap.untilMicros).text(gap.cause));
        if (link != null) {
            out.text(link.cluster)
                    .i64(link.previous)
                    .i64(link.lastAfterMicros)
                    .i32(link.anchors.size());
            link.anchors.forEach(
                    one -> out.i64(one.group().value()).i64(one.index()).i64(one.stampMicros()));
            if (format == VERSIONED) {
                write(header.ending, out.i32(header.clusterVersion));
            }
            out.i32(marks.size());
            marks.forEach(out::i64);
            out.i64(overflow.id).i32(overflow.parts());
            overflow.checksums.forEach(out::i32);
        }
        if (format == VERSIONED) {
            out.bytes(manifest == null ? Bytes.EMPTY : manifest.encode());
        }
        out.i32(users.size());
        users.forEach(one -> out.i64(one.micros()).bytes(one.users().encode()));
        changes.forEach(change -> change.write(out));
        Bytes content = out.finish();
        ByteBuffer all = ByteBuffer.allocate(content.length() + Integer.BYTES);
        Bytes whole =
                Bytes.wrap(
                        all.put(content.asBuffer())
                                .putInt(Checksums.crc32c(content.asBuffer()))
                                .array());
        return link == null ? whole : Compression.compress(whole);
    }

    private static void write(Ending ending, BytesWriter out) {
        var _ =
                switch (ending) {
                    case Ending.None _ -> out.u8(0);
                    case Ending.Final _ -> out.u8(1);
                    case Ending.Seal(String standby) -> out.u8(2).text(standby);
                };
    }

    private static Ending readEnding(BytesReader in) {
        return switch (in.below(3)) {
            case 0 -> Ending.NONE;
            case 1 -> Ending.FINAL;
            default -> new Ending.Seal(in.text());
        };
    }

    /// Decodes what [#encode] wrote.
    ///
    /// @throws MalformedBytes if it is something else
    public static ArchiveSegment decode(Bytes stored) {
        Bytes encoded = Compression.expand(stored);
        int length = encoded.length() - Integer.BYTES;
        if (length < 0
                || Checksums.crc32c(encoded.asBuffer().slice(0, length))
                        != encoded.asBuffer().getInt(length)) {
            throw new MalformedBytes("it was changed or truncated");
        }
        BytesReader in = new BytesReader(Bytes.read(encoded.asBuffer(), length));
        int version = in.i32() == MAGIC ? in.u8() : 0;
        if (version < UNLINKED || version > VERSIONED) {
            throw new MalformedBytes("it has a format that only a newer build reads");
        }
        boolean isLinked = version >= LINKED;
        Header header =
                new Header(
                        in.i64(),
                        in.i64(),
                        in.text(),
                        in.text(),
                        in.i64(),
                        in.i64(),
                        list(in, () -> new Gap(in.i64(), in.i64(), in.text())),
                        isLinked
                                ? new Link(
                                        in.text(),
                                        in.i64(),
                                        in.i64(),
                                        list(
                                                in,
                                                () ->
                                                        new LogAnchor(
                                                                new GroupId(in.i64()),
                                                                in.i64(),
                                                                in.i64())))
                                : null,
                        version == VERSIONED ? in.i32() : 0,
                        version == VERSIONED ? readEnding(in) : Ending.NONE);
        List<Long> marks = isLinked ? list(in, in::i64) : List.of();
        Overflow overflow = isLinked ? new Overflow(in.i64(), list(in, in::i32)) : Overflow.NONE;
        Bytes manifest = version == VERSIONED ? in.bytes() : Bytes.EMPTY;
        List<SavedUsers.Since> users =
                list(in, () -> new SavedUsers.Since(in.i64(), SavedUsers.decode(in.bytes())));
        return new ArchiveSegment(
                header,
                users,
                RowChange.list(in.rest()),
                marks,
                overflow,
                manifest.isEmpty() ? null : BackupManifest.decode(manifest));
    }

    private static <T> List<T> list(BytesReader in, Supplier<T> item) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(Integer.BYTES); left > 0; left--) {
            items.add(item.get());
        }
        return List.copyOf(items);
    }
}
