package dev.quorate.internal.sim;

import dev.quorate.internal.sim.cluster.PowerCut;
import dev.quorate.internal.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A disk in memory that loses data like a real one. A power failure loses or keeps each sector
/// that was not forced. Names survive only up to some operation after the last [#forceNames], as on
/// a journaling file system.
///
/// Sectors are written as a whole. A bad sector can be neither read nor written in part; writing it
/// as a whole repairs it.
public final class SimDisk implements Disk {
    private static final int SECTOR_BYTES = 512;

    /// A file's content, independent of its name: as read now, and as it would be after a crash.
    private static final class Inode {
        private byte[] seen;
        private byte[] kept;
        private final BitSet dirty = new BitSet();
        private final BitSet bad = new BitSet();

        Inode(int bytes) {
            seen = new byte[bytes];
            kept = new byte[bytes];
        }

        void settle(int sector) {
            int from = sector * SECTOR_BYTES;
            int length = Math.min(SECTOR_BYTES, seen.length - from);
            System.arraycopy(seen, from, kept, from, length);
            dirty.clear(sector);
        }

        void revert(int sector) {
            int from = sector * SECTOR_BYTES;
            int length = Math.min(SECTOR_BYTES, seen.length - from);
            System.arraycopy(kept, from, seen, from, length);
            dirty.clear(sector);
        }

        void settleAll() {
            for (int s = dirty.nextSetBit(0); s >= 0; s = dirty.nextSetBit(s + 1)) {
                settle(s);
            }
        }
    }

    /// A change of names: removes `from`, and gives `to` the content `inode`.
    private record NameChange(@Nullable String from, @Nullable String to, @Nullable Inode inode) {}

    private final Prng random;
    private long capacityBytes;
    private final TreeMap<String, Inode> names = new TreeMap<>();
    private TreeMap<String, Inode> keptNames = new TreeMap<>();
    private final List<NameChange> unforcedNames = new ArrayList<>();
    private long cutAfterOperations = Long.MAX_VALUE;
    private boolean failing;
    private boolean ignoresForces;
    private long forces;
    private long writtenBytes;
    private long preallocatedBytes;

    /// @param random decides what a crash keeps
    /// @param capacityBytes space for files; more throw [DiskFull]
    public SimDisk(Prng random, long capacityBytes) {
        this.random = random;
        this.capacityBytes = capacityBytes;
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.keySet());
    }

    @Override
    public long size(String file) {
        Inode inode = names.get(file);
        return inode == null ? -1 : inode.seen.length;
    }

    @Override
    public int read(String file, long offset, ByteBuffer target) {
        byte[] content = inode(file).seen;
        int length = (int) Math.min(target.remaining(), Math.max(0, content.length - offset));
        requireReadable(file, offset, length);
        target.put(content, length == 0 ? 0 : (int) offset, length);
        return length;
    }

    @Override
    public void preallocate(String file, long bytes) {
        operate(file);
        if (usedBytes() + bytes > capacityBytes) {
            throw new DiskFull("no room for " + file + " of " + bytes + " bytes");
        }
        Inode inode = new Inode(Math.toIntExact(bytes));
        preallocatedBytes += bytes;
        change(new NameChange(null, file, inode));
    }

    @Override
    public void write(String file, long offset, ByteBuffer content) {
        operate(file);
        Inode inode = inode(file);
        int length = content.remaining();
        if (length == 0) {
            return;
        }
        int first = Math.toIntExact(offset / SECTOR_BYTES);
        int last = Math.toIntExact((offset + length - 1) / SECTOR_BYTES);
        repairSectors(file, offset, length);
        for (int sector = first; sector <= last; sector++) {
            // an overwritten sector may have been written to the disk in its previous state
            if (inode.dirty.get(sector) && random.chance(0.3)) {
                inode.settle(sector);
            }
        }
        grow(inode, Math.toIntExact(offset + length));
        content.get(inode.seen, Math.toIntExact(offset), length);
        inode.dirty.set(first, last + 1);
        writtenBytes += length;
    }

    @Override
    public void force(String file) {
        operate(file);
        Inode inode = inode(file);
        if (!ignoresForces) {
            inode.settleAll();
        }
        forces++;
    }

    @Override
    public void rename(String from, String to) {
        operate(from);
        change(new NameChange(from, to, inode(from)));
    }

    @Override
    public void delete(String file) {
        operate(file);
        inode(file);
        change(new NameChange(file, null, null));
    }

    @Override
    public void forceNames() {
        operate("the directory");
        if (ignoresForces) {
            return;
        }
        keptNames = new TreeMap<>(names);
        unforcedNames.clear();
    }

    /// Simulates a power failure: keeps a random part of what was not forced. The disk can be used
    /// again at once.
    public void crash() {
        int kept = unforcedNames.isEmpty() ? 0 : random.nextInt(unforcedNames.size() + 1);
        for (NameChange change : unforcedNames.subList(0, kept)) {
            apply(keptNames, change);
        }
        unforcedNames.clear();
        names.clear();
        names.putAll(keptNames);
        double keep = random.pick(List.of(0.0, 0.1, 0.5, 0.9, 1.0));
        for (Inode inode : names.values()) {
            BitSet dirty = inode.dirty;
            for (int s = dirty.nextSetBit(0); s >= 0; s = dirty.nextSetBit(s + 1)) {
                if (random.chance(keep)) {
                    inode.settle(s);
                } else {
                    inode.revert(s);
                }
            }
        }
        cutAfterOperations = Long.MAX_VALUE;
        failing = false;
        ignoresForces = false;
    }

    /// Changes the capacity. Existing files stay, even if they take more.
    public void limit(long bytes) {
        capacityBytes = bytes;
    }

    /// Makes the disk ignore forces, but report success, until the next crash.
    public void ignoreForces() {
        ignoresForces = true;
    }

    /// Deletes a file permanently, even if it was forced.
    public void lose(String file) {
        inode(file);
        names.remove(file);
        keptNames.remove(file);
        unforcedNames.removeIf(change -> file.equals(change.from()) || file.equals(change.to()));
    }

    /// Throws [PowerCut] at the operation that follows the next `operations` ones.
    public void cutPowerAfter(long operations) {
        cutAfterOperations = operations;
    }

    /// Makes every write fail until the next crash.
    public void fail() {
        failing = true;
    }

    /// Whether writes fail.
    public boolean isFailing() {
        return failing;
    }

    /// Deletes everything, like a replacement of the disk.
    public void wipe() {
        names.clear();
        keptNames.clear();
        unforcedNames.clear();
    }

    /// Copies all files. The returned action restores exactly these files.
    public Runnable copy() {
        TreeMap<String, byte[]> then = new TreeMap<>();
        names.forEach((name, inode) -> then.put(name, inode.seen.clone()));
        return () -> {
            wipe();
            then.forEach((name, content) -> {
                Inode inode = new Inode(content.length);
                inode.seen = content.clone();
                inode.kept = content.clone();
                names.put(name, inode);
                keptNames.put(name, inode);
            });
        };
    }

    /// Flips one stored bit.
    public void flipBit(String file, long offset, int bit) {
        Inode inode = inode(file);
        int at = Math.toIntExact(offset);
        inode.seen[at] ^= (byte) (1 << bit);
        inode.kept[at] ^= (byte) (1 << bit);
    }

    /// Makes the sector with this byte unreadable.
    public void damageSector(String file, long offset) {
        inode(file).bad.set(Math.toIntExact(offset / SECTOR_BYTES));
    }

    /// Number of forces so far.
    public long forces() {
        return forces;
    }

    /// Number of bytes written so far.
    public long writtenBytes() {
        return writtenBytes;
    }

    /// Heap that it has allocated for new files so far, and that a real disk would not need.
    public long allocatedBytes() {
        return 2 * preallocatedBytes;
    }

    /// Total size of all files, in bytes.
    public long usedBytes() {
        long sum = 0;
        for (Inode inode : names.values()) {
            sum += inode.seen.length;
        }
        return sum;
    }

    private void requireReadable(String file, long offset, int length) {
        int bad = inode(file).bad.nextSetBit(Math.toIntExact(offset / SECTOR_BYTES));
        long from = (long) bad * SECTOR_BYTES;
        if (bad >= 0 && from < offset + length) {
            throw new Unreadable(
                    "a bad sector of " + file + " at " + from,
                    from,
                    from + SECTOR_BYTES,
                    new IOException("simulated"));
        }
    }

    /// Repairs bad sectors that are written as a whole. Writing a part of one fails, because the
    /// disk would have to read the rest.
    private void repairSectors(String file, long offset, int length) {
        Inode inode = inode(file);
        int first = Math.toIntExact(offset / SECTOR_BYTES);
        for (int s = inode.bad.nextSetBit(first); s >= 0; s = inode.bad.nextSetBit(s + 1)) {
            long from = (long) s * SECTOR_BYTES;
            if (from >= offset + length) {
                return;
            }
            if (from < offset || from + SECTOR_BYTES > offset + length) {
                throw new StorageFailure("a part of a bad sector of " + file + " at " + from);
            }
            inode.bad.clear(s);
        }
    }

    private void operate(String file) {
        if (cutAfterOperations-- <= 0) {
            throw new PowerCut();
        }
        if (failing) {
            throw new StorageFailure("simulated error on " + file);
        }
    }

    private Inode inode(String file) {
        Inode inode = names.get(file);
        if (inode == null) {
            throw new StorageFailure("no such file: " + file);
        }
        return inode;
    }

    private void change(NameChange change) {
        unforcedNames.add(change);
        apply(names, change);
    }

    private static void apply(Map<String, Inode> names, NameChange change) {
        if (change.from() != null) {
            names.remove(change.from());
        }
        if (change.to() != null && change.inode() != null) {
            names.put(change.to(), change.inode());
        }
    }

    private static void grow(Inode inode, int bytes) {
        if (bytes > inode.seen.length) {
            inode.seen = Arrays.copyOf(inode.seen, bytes);
            inode.kept = Arrays.copyOf(inode.kept, bytes);
        }
    }
}
