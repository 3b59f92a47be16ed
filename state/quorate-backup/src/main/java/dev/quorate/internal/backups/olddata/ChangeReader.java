package dev.quorate.internal.backups.olddata;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.types.Checksums;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads archived changes from a position on, to their end or the first damage: the changes after
/// it cannot be used. The incomplete last frame of a killed or running writer is no damage.
public final class ChangeReader implements AutoCloseable {
    static final int MAGIC = 0x51434847;
    static final int VERSION = 2;
    static final int UNTIL = 2;
    static final int USERS = 3;

    /// Largest frame that is possible: some changes, and one with the longest value.
    private static final int FRAME_BYTES_MAX = 2 * Limits.VALUE_BYTES_MAX;

    private static final int HEADER_BYTES = Integer.BYTES + 1 + Long.BYTES;
    private static final int PREFIX_BYTES = 2 * Integer.BYTES;
    private static final int UNTIL_BYTES = 1 + Long.BYTES;

    private final Path backups;
    private ChangePosition position;
    private @Nullable DataInputStream file;

    /// Size of the file that was opened last, at that time; -1 for none.
    private long size = -1;

    /// Number of the last file of the sequence. Read first: all files before it are final.
    private final int lastFile;

    private @Nullable String damage;

    /// Opens the files of a directory for backups.
    public ChangeReader(Path backups, ChangePosition from) throws IOException {
        this.backups = backups;
        position = from;
        int last = from.file();
        for (ChangePosition start : new ChangeFiles(backups).list()) {
            if (start.isNeededFor(from)) {
                last = Math.max(last, start.file());
            }
        }
        lastFile = last;
    }

    /// Some changes, a change of users, or the end of a round.
    ///
    /// @param untilMicros all changes up to this log time were read; 0 if that is not known
    public record Frame(
            List<RowChange> changes, long untilMicros, SavedUsers.@Nullable Since users) {}

    /// The end of what was read.
    public ChangePosition position() {
        return position;
    }

    /// Why [#next] has returned null before the end of the sequence; null if it has not.
    public @Nullable String damage() {
        return damage;
    }

    /// The next frame; null at the end, after which it must not be called.
    public @Nullable Frame next() throws IOException {
        while (true) {
            DataInputStream in = file == null ? open() : file;
            if (in == null) {
                return null;
            }
            if (position.offset() < size) {
                return frame(in);
            }
            if (position.file() == lastFile) {
                return null;
            }
            close();
            position = position.nextFile();
        }
    }

    private @Nullable DataInputStream open() throws IOException {
        Path path = position.path(backups);
        if (!Files.exists(path)) {
            damage = path + " is missing";
            return null;
        }
        long before = size;
        size = Files.size(path);
        long start = Math.max(position.offset(), HEADER_BYTES);
        if (size < start) {
            boolean isNew = position.offset() == 0 && position.file() == lastFile;
            damage = isNew ? null : path + " is damaged: its end is missing";
            return null;
        }
        DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(path), 1 << 16));
        file = in;
        int magic = in.readInt();
        int version = in.readByte();
        long expected = in.readLong();
        if (magic != MAGIC || version < 1 || version > VERSION) {
            damage = path + " is damaged, or has a format that only a newer build reads";
            return null;
        }
        if (before >= 0 && before != expected) {
            damage =
                    "the file before %s is damaged: it has %d bytes instead of %d"
                            .formatted(path, before, expected);
            return null;
        }
        in.skipNBytes(start - HEADER_BYTES);
        position = position.at(start);
        return in;
    }

    private @Nullable Frame frame(DataInputStream in) throws IOException {
        long left = size - position.offset() - PREFIX_BYTES;
        if (left < 0) {
            return end(/* isTorn= */ true);
        }
        int sum = in.readInt();
        int length = in.readInt();
        if (length < 1 || length > FRAME_BYTES_MAX) {
            return end(sum == 0 && length == 0 && isZero(in, left));
        }
        byte[] content = in.readNBytes((int) Math.min(length, left));
        if (content.length < length) {
            return end(!containsRoundEnd(sum, content));
        }
        if (Checksums.crc32c(ByteBuffer.wrap(content, 0, length)) != sum) {
            return end(/* isTorn= */ false);
        }
        position = position.at(position.offset() + PREFIX_BYTES + length);
        BytesReader frame = new BytesReader(Bytes.wrap(content));
        return switch (frame.u8()) {
            case UNTIL -> new Frame(List.of(), frame.i64(), null);
            case USERS ->
                    new Frame(
                            List.of(),
                            0,
                            new SavedUsers.Since(frame.i64(), SavedUsers.decode(frame.bytes())));
            default -> new Frame(RowChange.list(frame.rest()), 0, null);
        };
    }

    /// @param isTorn whether an interrupted write explains the rest of the file
    private @Nullable Frame end(boolean isTorn) {
        if (!isTorn || position.file() < lastFile) {
            damage =
                    "%s is damaged at byte %d".formatted(position.path(backups), position.offset());
        }
        return null;
    }

    /// After a power failure a file can end with blocks that were never written.
    private static boolean isZero(DataInputStream in, long count) throws IOException {
        for (long i = 0; i < count; i++) {
            if (in.read() != 0) {
                return false;
            }
        }
        return true;
    }

    /// Whether a round ends in what seems an incomplete frame. Then the frame's length is damaged.
    private static boolean containsRoundEnd(int sum, byte[] rest) {
        byte[] all =
                ByteBuffer.allocate(PREFIX_BYTES + rest.length)
                        .putInt(sum)
                        .putInt(0)
                        .put(rest)
                        .array();
        for (int at = PREFIX_BYTES; at + UNTIL_BYTES <= all.length; at++) {
            if (all[at] == UNTIL
                    && Checksums.crc32c(ByteBuffer.wrap(all, at, UNTIL_BYTES))
                            == ByteBuffer.wrap(all).getInt(at - PREFIX_BYTES)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        DataInputStream in = file;
        file = null;
        if (in != null) {
            in.close();
        }
    }
}
