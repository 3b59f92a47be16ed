package dev.quorate.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// A disk in memory that loses data in a crash like a real one: any subset of the sectors written
/// since the last force survives, and a prefix of the name changes. A bad sector can be neither
/// read nor written in part; writing it as a whole repairs it.
public final class CrashDisk implements Disk {
    public static final int SECTOR_BYTES = 512;

    /// A simulated crash of the machine during an operation.
    static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final class Content {
        byte[] cache;
        byte[] durable;

        /// For each sector, its content after each write since the last force.
        final TreeMap<Integer, List<byte[]>> versions = new TreeMap<>();

        final BitSet bad = new BitSet();

        Content(int bytes) {
            cache = new byte[bytes];
            durable = new byte[bytes];
        }
    }

    /// The file names after each change since the last force; the last element is the current
    /// state.
    private List<TreeMap<String, Content>> names = new ArrayList<>(List.of(new TreeMap<>()));

    public long capacityBytes = Long.MAX_VALUE;
    int operationsUntilCrash = Integer.MAX_VALUE;
    int operationsUntilFailure = Integer.MAX_VALUE;
    int operationsUntilFull = Integer.MAX_VALUE;
    int operations;
    int forces;
    int writes;
    int operationsAfterFailure;

    /// Cuts the power: a random part of the unforced data survives.
    public void losePower(Random random) {
        operationsUntilCrash = Integer.MAX_VALUE;
        TreeMap<String, Content> survivors = names.get(random.nextInt(names.size()));
        names = new ArrayList<>(List.of(survivors));
        for (Content content : survivors.values()) {
            content.versions.forEach((sector, versions) -> {
                int chosen = random.nextInt(versions.size() + 1);
                if (chosen > 0) {
                    put(content.durable, sector, versions.get(chosen - 1));
                }
            });
            content.versions.clear();
            content.cache = content.durable.clone();
        }
    }

    /// Crashes the process but not the machine: nothing is lost, and nothing is forced.
    void killProcess() {
        operationsUntilCrash = Integer.MAX_VALUE;
    }

    /// Fills the disk completely and deletes spare segments.
    public void fill() {
        names.forEach(map -> map.keySet().removeIf(name -> name.endsWith(".spare")));
        capacityBytes = 0;
    }

    boolean hasSegment() {
        return names.getLast().keySet().stream().anyMatch(name -> name.endsWith(".segment"));
    }

    /// A copy of the file's bytes, for tests that change them.
    public byte[] bytes(String file) {
        return file(file).cache.clone();
    }

    /// Inverts a bit of the file, whether or not it is open.
    void flip(String file, int at) {
        Content content = file(file);
        content.cache[at] ^= 1;
        content.durable[at] ^= 1;
    }

    /// Makes the sector with this byte unreadable.
    public void markDefective(String file, long at) {
        file(file).bad.set((int) at / SECTOR_BYTES);
    }

    /// Whether some file has a bad sector.
    public boolean hasBadSector() {
        return names.getLast().values().stream().anyMatch(content -> !content.bad.isEmpty());
    }

    public void replace(String file, byte[] bytes) {
        Content content = new Content(bytes.length);
        content.cache = bytes.clone();
        content.durable = bytes.clone();
        names.getLast().put(file, content);
    }

    /// An independent copy; everything in it is durable.
    public CrashDisk copy() {
        CrashDisk copy = new CrashDisk();
        names.getLast()
                .forEach((file, content) -> {
                    copy.replace(file, content.cache);
                    copy.file(file).bad.or(content.bad);
                });
        return copy;
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.getLast().keySet());
    }

    @Override
    public long size(String file) {
        Content content = names.getLast().get(file);
        return content == null ? -1 : content.cache.length;
    }

    @Override
    public int read(String file, long offset, ByteBuffer target) {
        byte[] cache = file(file).cache;
        int count = (int) Math.max(0, Math.min(target.remaining(), cache.length - offset));
        int bad = file(file).bad.nextSetBit((int) offset / SECTOR_BYTES);
        long from = (long) bad * SECTOR_BYTES;
        if (bad >= 0 && from < offset + count) {
            throw new Unreadable("bad sector", from, from + SECTOR_BYTES, new IOException());
        }
        target.put(cache, count == 0 ? 0 : (int) offset, count);
        return count;
    }

    @Override
    public void preallocate(String file, long bytes) {
        operate();
        long used = names.getLast().values().stream().mapToLong(f -> f.cache.length).sum();
        if (used + bytes > capacityBytes) {
            throw new DiskFull("no room for " + file);
        }
        change().put(file, new Content((int) bytes));
    }

    @Override
    public void write(String file, long offset, ByteBuffer content) {
        Content to = file(file);
        int length = content.remaining();
        if (offset + length > to.cache.length) {
            throw new StorageFailure("write past the end of " + file);
        }
        content.get(to.cache, (int) offset, length);
        int last = (int) (offset + length - 1) / SECTOR_BYTES;
        for (int sector = (int) offset / SECTOR_BYTES; length > 0 && sector <= last; sector++) {
            int from = sector * SECTOR_BYTES;
            int to2 = Math.min(from + SECTOR_BYTES, to.cache.length);
            if (to.bad.get(sector) && (offset > from || offset + length < to2)) {
                throw new StorageFailure("a part of a bad sector of " + file);
            }
            to.bad.clear(sector);
            to.versions
                    .computeIfAbsent(sector, _ -> new ArrayList<>())
                    .add(Arrays.copyOfRange(to.cache, from, to2));
        }
        writes++;
        operate();
    }

    /// Added bytes that were not forced survive as zeros or not at all.
    @Override
    public void extend(String file, long offset, ByteBuffer content) {
        int end = (int) offset + content.remaining();
        if (size(file) < 0) {
            operate();
            change().put(file, new Content(0));
        }
        Content to = file(file);
        if (end > to.cache.length) {
            long used = names.getLast().values().stream().mapToLong(f -> f.cache.length).sum();
            if (used + end - to.cache.length > capacityBytes) {
                throw new DiskFull("no room for more of " + file);
            }
            to.cache = Arrays.copyOf(to.cache, end);
            to.durable = Arrays.copyOf(to.durable, end);
        }
        write(file, offset, content);
    }

    @Override
    public void force(String file) {
        operate();
        forces++;
        Content content = file(file);
        content.durable = content.cache.clone();
        content.versions.clear();
    }

    @Override
    public void rename(String from, String to) {
        operate();
        Map<String, Content> changed = change();
        Content content = changed.remove(from);
        if (content == null) {
            throw new StorageFailure("no file " + from);
        }
        changed.put(to, content);
    }

    @Override
    public void delete(String file) {
        operate();
        change().remove(file);
    }

    @Override
    public void forceNames() {
        operate();
        names = new ArrayList<>(List.of(names.getLast()));
    }

    private Map<String, Content> change() {
        TreeMap<String, Content> changed = new TreeMap<>(names.getLast());
        names.add(changed);
        return changed;
    }

    private Content file(String file) {
        Content content = names.getLast().get(file);
        if (content == null) {
            throw new StorageFailure("no file " + file);
        }
        return content;
    }

    private void operate() {
        operations++;
        if (--operationsUntilFull < 0) {
            capacityBytes = 0;
            operationsUntilFull = Integer.MAX_VALUE;
        }
        if (--operationsUntilCrash < 0) {
            throw new Crash();
        }
        if (--operationsUntilFailure < 0) {
            operationsAfterFailure++;
            throw new StorageFailure("the disk failed");
        }
    }

    private static void put(byte[] into, int sector, byte[] version) {
        System.arraycopy(version, 0, into, sector * SECTOR_BYTES, version.length);
    }
}
