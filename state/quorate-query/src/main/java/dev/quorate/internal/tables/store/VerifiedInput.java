package dev.quorate.internal.tables.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.RandomAccessInput;
import org.apache.lucene.util.BitUtil;
import org.jspecify.annotations.Nullable;

/// A file, or a slice of one, that is read in blocks whose checksums are verified. The process
/// keeps verified blocks in a direct-mapped cache. Each thread uses a clone of its own.
final class VerifiedInput extends IndexInput implements RandomAccessInput {
    private static final long CACHE_BYTES =
            Math.min(Runtime.getRuntime().maxMemory() / 16, 1L << 30);
    private static final AtomicReferenceArray<@Nullable Block> CACHE =
            new AtomicReferenceArray<>(
                    Integer.highestOneBit((int) (CACHE_BYTES / FileChecksums.BLOCK_BYTES)));

    /// Each opened file takes a range of ids for its blocks.
    private static final AtomicLong NEXT_ID = new AtomicLong();

    private static final byte[] NO_BYTES = {};

    private static final class Block {
        final long id;
        final byte[] bytes;

        Block(long id, byte[] bytes) {
            this.id = id;
            this.bytes = bytes;
        }
    }

    private final IndexInput file;
    private final int[] checksums;
    private final Supplier<RuntimeException> onDamage;
    private final long firstId;
    private long start;
    private long length;
    private boolean ownsFile = true;
    private long position;
    private byte[] block = NO_BYTES;
    private int number = -1;

    VerifiedInput(IndexInput file, int[] checksums, Supplier<RuntimeException> onDamage) {
        super(file.toString());
        this.file = file;
        this.checksums = checksums;
        this.onDamage = onDamage;
        firstId = NEXT_ID.getAndAdd(checksums.length);
        length = file.length();
    }

    /// Loads the block of a position, and returns the offset in it.
    private int locate(long at, int count) throws IOException {
        if (at < 0 || at > length - count) {
            throw outside(at);
        }
        int wanted = (int) ((start + at) >>> FileChecksums.BLOCK_SHIFT);
        if (wanted != number) {
            block = load(wanted);
            number = wanted;
        }
        return (int) (start + at) & (FileChecksums.BLOCK_BYTES - 1);
    }

    private EOFException outside(long at) {
        return new EOFException("position " + at + " is outside " + this);
    }

    private byte[] load(int wanted) throws IOException {
        long id = firstId + wanted;
        int slot = (int) id & (CACHE.length() - 1);
        Block cached = CACHE.get(slot);
        if (cached != null && cached.id == id) {
            return cached.bytes;
        }
        long from = (long) wanted << FileChecksums.BLOCK_SHIFT;
        byte[] bytes = new byte[(int) Math.min(FileChecksums.BLOCK_BYTES, file.length() - from)];
        file.randomAccessSlice(from, bytes.length).readBytes(0, bytes, 0, bytes.length);
        if (FileChecksums.of(bytes, bytes.length) != checksums[wanted]) {
            throw onDamage.get();
        }
        CACHE.lazySet(slot, new Block(id, bytes));
        return bytes;
    }

    /// A little-endian number that spans two blocks.
    private long across(long at, int count) throws IOException {
        long value = 0;
        for (int i = 0; i < count; i++) {
            value |= (readByte(at + i) & 0xffL) << (Byte.SIZE * i);
        }
        return value;
    }

    @Override
    public byte readByte() throws IOException {
        return readByte(position++);
    }

    @Override
    public byte readByte(long at) throws IOException {
        int offset = locate(at, 1);
        return block[offset];
    }

    @Override
    public short readShort() throws IOException {
        short value = readShort(position);
        position += Short.BYTES;
        return value;
    }

    @Override
    public short readShort(long at) throws IOException {
        int offset = locate(at, Short.BYTES);
        return offset + Short.BYTES <= block.length
                ? (short) BitUtil.VH_LE_SHORT.get(block, offset)
                : (short) across(at, Short.BYTES);
    }

    @Override
    public int readInt() throws IOException {
        int value = readInt(position);
        position += Integer.BYTES;
        return value;
    }

    @Override
    public int readInt(long at) throws IOException {
        int offset = locate(at, Integer.BYTES);
        return offset + Integer.BYTES <= block.length
                ? (int) BitUtil.VH_LE_INT.get(block, offset)
                : (int) across(at, Integer.BYTES);
    }

    @Override
    public long readLong() throws IOException {
        long value = readLong(position);
        position += Long.BYTES;
        return value;
    }

    @Override
    public long readLong(long at) throws IOException {
        int offset = locate(at, Long.BYTES);
        return offset + Long.BYTES <= block.length
                ? (long) BitUtil.VH_LE_LONG.get(block, offset)
                : across(at, Long.BYTES);
    }

    @Override
    public void readBytes(byte[] into, int from, int count) throws IOException {
        readBytes(position, into, from, count);
        position += count;
    }

    @Override
    public void readBytes(long at, byte[] into, int from, int count) throws IOException {
        for (int done = 0; done < count; ) {
            int offset = locate(at + done, count - done);
            int part = Math.min(count - done, block.length - offset);
            System.arraycopy(block, offset, into, from + done, part);
            done += part;
        }
    }

    @Override
    public void readFloats(float[] into, int from, int count) throws IOException {
        for (int done = 0; done < count; ) {
            int offset = locate(position, Float.BYTES * (count - done));
            int part = Math.min(count - done, (block.length - offset) / Float.BYTES);
            if (part == 0) {
                into[from + done++] = Float.intBitsToFloat(readInt());
            } else {
                ByteBuffer.wrap(block, offset, Float.BYTES * part)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .asFloatBuffer()
                        .get(into, from + done, part);
                position += (long) Float.BYTES * part;
                done += part;
            }
        }
    }

    @Override
    public void readInts(int[] into, int from, int count) throws IOException {
        int bytes = Integer.BYTES * count;
        int offset = count == 0 ? 0 : locate(position, bytes);
        if (offset + bytes > block.length) {
            super.readInts(into, from, count);
            return;
        }
        for (int i = 0; i < count; i++) {
            into[from + i] = (int) BitUtil.VH_LE_INT.get(block, offset + Integer.BYTES * i);
        }
        position += bytes;
    }

    @Override
    public long getFilePointer() {
        return position;
    }

    @Override
    public void seek(long at) throws IOException {
        if (at < 0 || at > length) {
            throw outside(at);
        }
        position = at;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public VerifiedInput clone() {
        VerifiedInput copy = (VerifiedInput) super.clone();
        copy.ownsFile = false;
        // another thread may be changing these two fields of the original
        copy.block = NO_BYTES;
        copy.number = -1;
        return copy;
    }

    @Override
    public IndexInput slice(String description, long offset, long count) {
        Objects.checkFromIndexSize(offset, count, length);
        VerifiedInput slice = clone();
        slice.start = start + offset;
        slice.length = count;
        slice.position = 0;
        return slice;
    }

    @Override
    public void close() throws IOException {
        if (ownsFile) {
            file.close();
        }
    }
}
