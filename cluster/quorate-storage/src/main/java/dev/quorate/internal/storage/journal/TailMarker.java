package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.types.Checksums;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// File that records the newest segment, and the position up to which it was forced when the lane
/// last became idle. This reveals the loss of a whole segment file or of its end. Two slots are
/// written alternately, so that one of them is always valid.
public final class TailMarker {
    static final String FILE = "anchor";

    /// "QUORANCH", read as a little-endian number.
    private static final long MAGIC = 0x48434E41524F5551L;

    private static final int SLOT_BYTES = 512;
    private static final int FILE_BYTES = 2 * SLOT_BYTES;
    private static final int CRC_AT = 32;
    private static final int CONTENT_BYTES = 40;

    private final Disk disk;
    private Statement latest;
    private boolean isLost;

    /// Content of a slot.
    ///
    /// @param generation number of this update
    /// @param sequence newest segment; 0 if unknown
    /// @param offset position up to which it was forced, in bytes
    private record Statement(long generation, long sequence, long offset) {}

    private TailMarker(Disk disk, Statement latest, boolean isLost) {
        this.disk = disk;
        this.latest = latest;
        this.isLost = isLost;
    }

    /// Reads the existing file, if any.
    public static TailMarker open(Disk disk) {
        Statement latest = new Statement(0, 0, 0);
        DamagedFileReader file = new DamagedFileReader(disk, FILE);
        if (disk.size(FILE) >= 0) {
            for (long at = 0; at < FILE_BYTES; at += SLOT_BYTES) {
                Statement statement = read(file, at);
                latest = statement.generation > latest.generation ? statement : latest;
            }
        }
        return new TailMarker(disk, latest, file.isLost(0, FILE_BYTES));
    }

    /// The newest segment that was ever started; 0 if unknown.
    long sequence() {
        return latest.sequence;
    }

    /// Position up to which a segment is known to be forced, in bytes.
    long forcedIn(long sequence) {
        return sequence == latest.sequence ? latest.offset : 0;
    }

    /// Creates the file if it does not exist, or replaces it if it is unreadable.
    ///
    /// @throws Disk.DiskFull if there is no room for it
    void provide() {
        if (isLost || disk.size(FILE) != FILE_BYTES) {
            disk.preallocate(FILE, FILE_BYTES);
            disk.forceNames();
            isLost = false;
        }
    }

    /// Records durably that a segment was forced up to an offset. Does nothing if the file could
    /// not be created.
    public void remember(long sequence, long offset) {
        if (isLost || disk.size(FILE) != FILE_BYTES) {
            return;
        }
        latest = new Statement(latest.generation + 1, sequence, offset);
        ByteBuffer slot = ByteBuffer.allocate(CONTENT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        slot.putLong(MAGIC).putLong(latest.generation).putLong(sequence).putLong(offset);
        slot.putInt(Checksums.crc32c(slot.slice(0, CRC_AT))).putInt(0).flip();
        disk.write(FILE, latest.generation % 2 * SLOT_BYTES, slot);
        disk.force(FILE);
    }

    private static Statement read(DamagedFileReader file, long at) {
        ByteBuffer slot = ByteBuffer.allocate(CONTENT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        boolean sound =
                file.read(at, slot) == CONTENT_BYTES
                        && slot.getLong(0) == MAGIC
                        && slot.getInt(CRC_AT) == Checksums.crc32c(slot.slice(0, CRC_AT))
                        && slot.getLong(16) > 0;
        return sound
                ? new Statement(slot.getLong(8), slot.getLong(16), slot.getLong(24))
                : new Statement(0, 0, 0);
    }
}
