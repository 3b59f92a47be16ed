package dev.quorate.internal.kv.rdb;

import com.moilioncircle.redis.replicator.io.RedisInputStream;
import com.moilioncircle.redis.replicator.rdb.BaseRdbParser;
import com.moilioncircle.redis.replicator.util.ByteArray;
import com.moilioncircle.redis.replicator.util.CRC64;
import com.moilioncircle.redis.replicator.util.Lzf;
import dev.quorate.internal.kv.rdb.RdbException.Reason;
import dev.quorate.types.Bytes;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The library's input, with a checksum and with bounds: it allocates memory for the bytes that
/// arrive, and never for a length that the input only claims.
final class RdbInput extends RedisInputStream {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int STRING_BYTES_MAX = Integer.MAX_VALUE - 8;

    /// A string is copied while it grows.
    private static final long HEAP_SHARE_BYTES =
            Math.min(STRING_BYTES_MAX, Runtime.getRuntime().maxMemory() / 4);

    /// Three bytes of LZF stand for at most 264.
    private static final int EXPANSION_MAX = 88;

    /// What an element costs besides its bytes.
    private static final int ELEMENT_BYTES = 8;

    private static final int END_OF_PACK = 0xff;

    private final BaseRdbParser parser = new Parser();
    private long earlierChecksum;
    private long budgetBytes;
    private @Nullable RdbException flaw;

    /// @param budgetBytes most bytes that all strings and elements may expand to
    RdbInput(InputStream source, long budgetBytes) {
        super(source, BUFFER_BYTES);
        this.budgetBytes = budgetBytes;
    }

    RdbInput(byte[] content, long budgetBytes) {
        super(new ByteArrayInputStream(content), Math.clamp(content.length, 1, BUFFER_BYTES));
        this.budgetBytes = budgetBytes;
    }

    /// Something that reads from the input.
    interface Reading<T> {
        T read() throws IOException;
    }

    /// Translates the unchecked failures with which the library reports invalid bytes.
    <T> T checked(Reading<T> reading) throws IOException {
        try {
            return reading.read();
        } catch (EOFException _) {
            throw new RdbException(
                    Reason.TRUNCATED,
                    "is truncated: it ends after "
                            + total
                            + " bytes, before its end mark and checksum");
        } catch (AssertionError
                | IndexOutOfBoundsException
                | IllegalArgumentException
                | UnsupportedOperationException _) {
            throw RdbException.damaged("invalid encoding before byte " + position());
        }
    }

    /// Records a problem of the present value that does not hide where the value ends.
    void flaw(RdbException found) {
        flaw = flaw == null ? found : flaw;
    }

    /// Returns the first [#flaw] since the last call, or null.
    @Nullable RdbException takeFlaw() {
        RdbException taken = flaw;
        flaw = null;
        return taken;
    }

    /// Number of bytes that were read.
    long position() {
        return total - (tail - head);
    }

    /// CRC-64 of the bytes that were read.
    long checksum() {
        return CRC64.crc64(buf, 0, head, earlierChecksum);
    }

    boolean isAtEnd() throws IOException {
        return head >= tail && in.read() < 0;
    }

    @Override
    protected void fill() throws IOException {
        earlierChecksum = CRC64.crc64(buf, 0, tail, earlierChecksum);
        super.fill();
    }

    @Override
    public ByteArray readBytes(long length) throws IOException {
        if (length < 0) {
            throw RdbException.damaged("impossible length before byte " + position());
        }
        if (length > HEAP_SHARE_BYTES) {
            skip(length, /* notify= */ false); // a damaged length usually leads to the end
            return omitted(length);
        }
        byte[] bytes = new byte[(int) Math.min(length, buf.length)];
        for (int done = 0; done < length; ) {
            if (head >= tail) {
                fill();
            }
            int count = (int) Math.min(tail - head, length - done);
            if (done + count > bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * bytes.length));
            }
            System.arraycopy(buf, head, bytes, done, count);
            head += count;
            done += count;
        }
        return new ByteArray(bytes);
    }

    private ByteArray omitted(long length) {
        flaw(
                new RdbException(
                        Reason.TOO_LARGE,
                        "has a string of "
                                + length
                                + " bytes, which exceeds a quarter of the heap"));
        return new ByteArray(0);
    }

    /// An unsigned number in the encoding of lengths.
    long number() throws IOException {
        BaseRdbParser.Len length = parser.rdbLoadLen();
        if (length.encoded) {
            throw RdbException.damaged("invalid number before byte " + position());
        }
        return length.len;
    }

    /// The number of the elements that follow.
    long count() throws IOException {
        long count = number();
        if (count < 0) {
            throw RdbException.damaged("impossible count before byte " + position());
        }
        return count;
    }

    double textScore() throws IOException {
        return parser.rdbLoadDoubleValue();
    }

    Bytes string() throws IOException {
        return charged(Bytes.wrap(parser.rdbLoadEncodedStringObject().first()));
    }

    /// Counts an element against the budget.
    Bytes charged(Bytes element) throws RdbException {
        requireBudget(element.length() + (long) ELEMENT_BYTES);
        budgetBytes -= element.length() + (long) ELEMENT_BYTES;
        return element;
    }

    private void requireBudget(long bytes) throws RdbException {
        if (bytes > budgetBytes) {
            throw new RdbException(Reason.TOO_LARGE, "is too large");
        }
    }

    /// Takes the elements out of a string that contains several.
    interface Unpacking {
        void unpack(RdbInput pack, List<Bytes> elements) throws IOException;
    }

    /// Reads a string, and returns the elements in it. Invalid content is a [#flaw].
    List<Bytes> packed(Unpacking unpacking) throws IOException {
        RdbInput pack = new RdbInput(string().toByteArray(), budgetBytes);
        List<Bytes> elements = new ArrayList<>();
        try {
            boolean isComplete =
                    pack.checked(() -> {
                        unpacking.unpack(pack, elements);
                        return pack.isAtEnd();
                    });
            if (!isComplete) {
                throw RdbException.damaged("surplus bytes after elements");
            }
        } catch (RdbException e) {
            if (e.reason() == Reason.TOO_LARGE) {
                throw e;
            }
            flaw(RdbException.damaged("invalid packed elements before byte " + position()));
            elements.clear();
        }
        budgetBytes = pack.budgetBytes;
        return elements;
    }

    /// Compares the header of a listpack or ziplist with what was read.
    void requireHeader(long size, int count, int found) throws RdbException {
        if (size != position() || (count != found && count != ListpackBuilder.COUNT_UNKNOWN)) {
            throw RdbException.damaged("elements do not match their header");
        }
    }

    List<Bytes> listpack() throws IOException {
        return packed(ListpackReader::unpack);
    }

    List<Bytes> ziplist() throws IOException {
        return packed((pack, elements) -> {
            long size = pack.readUInt(4);
            pack.readBytes(4); // offset of the last element
            int count = pack.read() | pack.read() << 8;
            while (!pack.takesEndMark()) {
                elements.add(
                        pack.charged(Bytes.wrap(BaseRdbParser.StringHelper.zipListEntry(pack))));
            }
            pack.requireHeader(size, count, elements.size());
        });
    }

    List<Bytes> intset() throws IOException {
        return packed((pack, elements) -> {
            int width = pack.readInt(4);
            if (width != 2 && width != 4 && width != 8) {
                throw RdbException.damaged("invalid set of integers before byte " + position());
            }
            for (long left = pack.readUInt(4); left > 0; left--) {
                long member = width == 8 ? pack.readLong(8) : pack.readInt(width);
                elements.add(pack.charged(Bytes.utf8(Long.toString(member))));
            }
        });
    }

    /// Names and values of a hash of Redis 2.4 and earlier.
    List<Bytes> zipmap() throws IOException {
        return packed((pack, elements) -> {
            pack.readBytes(1);
            while (!pack.takesEndMark()) {
                elements.add(pack.charged(Bytes.wrap(pack.readBytes(pack.mapLength()).first())));
                int length = pack.mapLength();
                int unused = pack.read();
                elements.add(pack.charged(Bytes.wrap(pack.readBytes(length).first())));
                pack.readBytes(unused);
            }
        });
    }

    private int mapLength() throws IOException {
        int first = read();
        return first < 254 ? first : readInt(4);
    }

    boolean takesEndMark() throws IOException {
        if (head >= tail) {
            fill();
        }
        boolean isEnd = Byte.toUnsignedInt(buf[head]) == END_OF_PACK;
        if (isEnd) {
            head++;
        }
        return isEnd;
    }

    /// Checks the claimed length of a compressed string before it is allocated.
    private final class Parser extends BaseRdbParser {
        Parser() {
            super(RdbInput.this);
        }

        @Override
        public ByteArray rdbLoadLzfStringObject(int flags) throws IOException {
            long compressedLength = count();
            long length = count();
            ByteArray compressed = readBytes(compressedLength);
            if (length > compressedLength * EXPANSION_MAX) {
                throw RdbException.damaged("impossible length before byte " + position());
            }
            requireBudget(length);
            if (Math.max(length, compressedLength) > HEAP_SHARE_BYTES) {
                return omitted(length);
            }
            return Lzf.decode(compressed, length);
        }
    }
}
