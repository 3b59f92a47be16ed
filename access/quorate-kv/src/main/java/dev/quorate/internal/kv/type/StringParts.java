package dev.quorate.internal.kv.type;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.rows.keyspace.StringPages;
import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes commands on parts of strings, on their bits, and on numbers with fractions.
public final class StringParts {
    private static final CommandFamily<CallHandler<StringParts>> STRING =
            new CommandFamily<>(CommandGroup.STRING);

    /// The definitions of these commands.
    public static final List<CommandDefinition<CallHandler<StringParts>>> COMMANDS =
            List.of(
                    STRING.read("bitcount", -2)
                            .key(1)
                            .alsoIn(AclCategory.BITMAP)
                            .notIn(AclCategory.STRING)
                            .since(V2)
                            .doc("2.6.0", "O(N)", "Counts the bits that are 1.")
                            .runs(StringParts::countBits),
                    STRING.write("bitfield", -2, DENYOOM)
                            .key(1)
                            .alsoIn(AclCategory.BITMAP)
                            .notIn(AclCategory.STRING)
                            .since(V2)
                            .emits(KeyEvent.SETBIT)
                            .doc("3.2.0", "O(N)", "Reads and writes integers of any width.")
                            .runs(strings -> strings.fields(/* mayWrite= */ true)),
                    STRING.read("bitfield_ro", -2, FAST)
                            .key(1)
                            .alsoIn(AclCategory.BITMAP)
                            .notIn(AclCategory.STRING)
                            .since(V2)
                            .doc("6.0.0", "O(N)", "Reads integers of any width.")
                            .runs(strings -> strings.fields(/* mayWrite= */ false)),
                    STRING.write("bitop", -4, DENYOOM)
                            .keys(2, -1)
                            .alsoIn(AclCategory.BITMAP)
                            .notIn(AclCategory.STRING)
                            .since(V2)
                            .emits(KeyEvent.SET)
                            .doc("2.6.0", "O(N)", "Combines the bits of strings.")
                            .runs(StringParts::combine),
                    STRING.read("bitpos", -3)
                            .key(1)
                            .alsoIn(AclCategory.BITMAP)
                            .notIn(AclCategory.STRING)
                            .since(V2)
                            .doc("2.8.7", "O(N)", "Finds the first bit that is 0 or 1.")
                            .runs(StringParts::bitPosition),
                    STRING.read("getbit", 3, FAST)
                            .key(1)
                            .alsoIn(AclCategory.BITMAP)
                            .notIn(AclCategory.STRING)
                            .since(V2)
                            .doc("2.2.0", "O(1)", "Returns a bit.")
                            .runs(StringParts::getBit),
                    STRING.write("incrbyfloat", 3, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.INCRBYFLOAT)
                            .doc("2.6.0", "O(1)", "Adds a number with a fraction.")
                            .differs("Adds decimal numbers exactly, within the range of a double.")
                            .runs(StringParts::increment),
                    STRING.write("setbit", 4, DENYOOM)
                            .key(1)
                            .alsoIn(AclCategory.BITMAP)
                            .notIn(AclCategory.STRING)
                            .since(V2)
                            .emits(KeyEvent.SETBIT)
                            .doc("2.2.0", "O(1)", "Sets a bit and returns the one before.")
                            .runs(StringParts::setBit),
                    STRING.write("setrange", 4, DENYOOM)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.SETRANGE)
                            .doc("2.2.0", "O(N)", "Replaces a part of the value of a key.")
                            .runs(StringParts::setRange));

    public static final String TOO_LONG =
            "ERR string exceeds maximum allowed size (proto-max-bulk-len)";

    /// Longest string of Redis.
    private static final long REDIS_BYTES_MAX = 1 << 29;

    /// Bits that `BITCOUNT` and `BITPOS` read together.
    private static final long PART_BITS_MAX = 8L * (512 << 10);

    private static final int FLOAT_BYTES_MAX = 255;
    private static final String INFINITE = "ERR increment would produce NaN or Infinity";
    private static final String NO_FLOAT = "ERR value is not a valid float";

    /// Digits after the point, as in Redis.
    private static final int FRACTION_DIGITS = 17;

    private final Keyspace keys;
    private final Words words;
    private final long now;
    private final int valueBytesMax;
    private final BitFields bitFields;

    public StringParts(Invocation call) {
        this.keys = call.keys();
        this.words = call.words();
        this.now = call.now();
        this.valueBytesMax = call.valueBytesMax();
        this.bitFields = new BitFields(keys);
    }

    private Reply increment() {
        Bytes key = words.next();
        Cell old = keys.live(key, now);
        StringValue string = StringValue.of(keys, key, old);
        // enough to see that it is too long
        Bytes start = Bytes.wrap(string.read(0, Math.min(string.length(), FLOAT_BYTES_MAX + 1)));
        String sum = sum(old == null ? null : start, words.next(), NO_FLOAT, INFINITE);
        keys.put(key, new Cell(Bytes.utf8(sum), old == null ? Cell.NEVER : old.expiryMicros()));
        return Reply.text(sum);
    }

    private Reply getBit() {
        Bytes key = words.next();
        long offset = bitOffset(words, Integer.MAX_VALUE);
        return new Reply.Int(bit(string(key).read((int) (offset >> 3), 1), offset & 7));
    }

    private Reply countBits() {
        StringValue value = string(words.next());
        Bits range = words.hasMore() ? bits(words, value.length(), true) : all(value);
        words.end();
        long count = 0;
        keys.work().bytes(range.last() - range.first());
        for (Bits part : range.parts()) {
            for (byte one : part.read(value, /* outside= */ 0)) {
                count += Integer.bitCount(one & 0xff);
            }
        }
        return new Reply.Int(count);
    }

    private Reply fields(boolean mayWrite) {
        return bitFields.execute(words, mayWrite, valueBytesMax, now);
    }

    /// Adds two decimal numbers.
    ///
    /// @param old null for 0
    /// @param error if the old value is no number
    /// @param infinite the error if `delta` is infinite
    static String sum(@Nullable Bytes old, Bytes delta, String error, String infinite) {
        if (delta.length() <= FLOAT_BYTES_MAX && Double.isInfinite(Words.real(delta, NO_FLOAT))) {
            throw new RefusedWrite(infinite).formerly(NO_FLOAT);
        }
        BigDecimal sum =
                number(delta, NO_FLOAT).add(old == null ? BigDecimal.ZERO : number(old, error));
        if (Double.isInfinite(sum.doubleValue())) {
            throw new RefusedWrite(INFINITE);
        }
        BigDecimal rounded = sum.setScale(FRACTION_DIGITS, RoundingMode.HALF_EVEN);
        return rounded.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString();
    }

    private static BigDecimal number(Bytes text, String error) {
        if (text.length() > FLOAT_BYTES_MAX || Double.isInfinite(Words.real(text, error))) {
            throw new RefusedWrite(error);
        }
        if (Words.real(text, error) == 0) {
            // perhaps not 0, but far below what is kept; exponents may be too long for BigDecimal
            return BigDecimal.ZERO;
        }
        try {
            return new BigDecimal(text.toUtf8());
        } catch (NumberFormatException e) {
            throw new RefusedWrite(error);
        }
    }

    private StringValue string(Bytes key) {
        return StringValue.of(keys, key, keys.live(key, now));
    }

    private byte[] value(Bytes key) {
        StringValue string = string(key);
        return string.read(0, string.length());
    }

    private void save(Bytes key, StringValue value) {
        var _ = keys.live(key, now); // released versions count the steps of a second read
        value.save(now);
    }

    private Reply setRange() {
        Bytes key = words.next();
        long offset = words.integer();
        if (offset < 0) {
            throw new RefusedWrite("ERR offset is out of range");
        }
        Bytes part = words.next();
        StringValue value = string(key);
        if (part.isEmpty()) {
            return new Reply.Int(value.length());
        }
        if (offset + part.length() > valueBytesMax || offset > valueBytesMax) {
            throw offset > REDIS_BYTES_MAX - part.length()
                    ? new RefusedWrite(TOO_LONG)
                    : new LimitExceeded(TOO_LONG);
        }
        value.edit((int) offset + part.length());
        value.write((int) offset, part.toByteArray());
        save(key, value);
        return new Reply.Int(value.length());
    }

    private static long bitOffset(Words words, int valueBytesMax) {
        String error = "ERR bit offset is not an integer or out of range";
        long offset;
        try {
            offset = words.integer();
        } catch (RefusedWrite e) {
            throw new RefusedWrite(error);
        }
        if (offset < 0 || offset >= 8L * REDIS_BYTES_MAX) {
            throw new RefusedWrite(error);
        }
        if (offset >= 8L * valueBytesMax) {
            throw new LimitExceeded(error);
        }
        return offset;
    }

    /// A bit, which is 0 behind the end.
    static int bit(byte[] value, long offset) {
        int at = (int) (offset >> 3);
        return at >= value.length ? 0 : (value[at] >> (7 - (offset & 7))) & 1;
    }

    private Reply setBit() {
        Bytes key = words.next();
        long offset = bitOffset(words, valueBytesMax);
        String bit = words.next().toUtf8();
        if (!bit.equals("0") && !bit.equals("1")) {
            throw new RefusedWrite("ERR bit is not an integer or out of range");
        }
        StringValue value = string(key);
        int at = (int) (offset >> 3);
        boolean grows = at >= value.length();
        value.edit(at + 1);
        byte[] old = value.read(at, 1);
        int before = bit(old, offset & 7);
        if (!grows && (before == 1) == bit.equals("1") && keys.semantics().watchesLikeRedis()) {
            return new Reply.Int(before);
        }
        int mask = 1 << (7 - (offset & 7));
        value.write(at, new byte[] {(byte) (bit.equals("1") ? old[0] | mask : old[0] & ~mask)});
        save(key, value);
        return new Reply.Int(before);
    }

    /// Bits from the first to the last, inclusive.
    private record Bits(long first, long last) {
        /// Consecutive parts that end with pages. They grow, so that a search which ends early
        /// reads little.
        List<Bits> parts() {
            List<Bits> parts = new ArrayList<>();
            long size = Byte.SIZE * StringPages.PAGE_BYTES;
            for (long from = first; from <= last; size = Math.min(2 * size, PART_BITS_MAX)) {
                long end = from - from % (Byte.SIZE * StringPages.PAGE_BYTES) + size;
                parts.add(new Bits(from, Math.min(last, end - 1)));
                from = end;
            }
            return parts;
        }

        /// The bytes that have these bits.
        ///
        /// @param outside replaces the other bits of the first and the last byte
        byte[] read(StringValue value, int outside) {
            byte[] bytes = value.read((int) (first >> 3), (int) ((last >> 3) - (first >> 3) + 1));
            replace(bytes, 0, 0xff00 >> (first & 7), outside);
            replace(bytes, bytes.length - 1, 0x7f >> (last & 7), outside);
            return bytes;
        }

        private static void replace(byte[] bytes, int at, int mask, int bit) {
            bytes[at] = (byte) (bit == 0 ? bytes[at] & ~mask : bytes[at] | mask);
        }

        /// The position of the first bit with this value; -1 if there is none.
        long find(StringValue value, int wanted) {
            for (Bits part : parts()) {
                byte[] bytes = part.read(value, 1 - wanted);
                for (int i = 0; i < bytes.length; i++) {
                    int hits = (wanted == 1 ? bytes[i] : ~bytes[i]) & 0xff;
                    if (hits != 0) {
                        return 8 * ((part.first() >> 3) + i)
                                + Integer.numberOfLeadingZeros(hits << 24);
                    }
                }
            }
            return -1;
        }
    }

    private static Bits all(StringValue value) {
        return new Bits(0, 8L * value.length() - 1);
    }

    /// `start [end [BYTE | BIT]]`.
    private static Bits bits(Words words, int length, boolean needsEnd) {
        long first = words.integer();
        long last = words.hasMore() || needsEnd ? words.integer() : -1;
        boolean isBits = false;
        if (words.hasMore()) {
            String unit = words.option();
            isBits = unit.equals("bit");
            if (!isBits && !unit.equals("byte")) {
                throw Words.syntax();
            }
        }
        long size = isBits ? 8L * length : length;
        long from = Math.clamp(first < 0 ? size + first : first, 0, size);
        // an end before the string counts as its first position, except for BITCOUNT if it is also
        // before the start
        boolean isEmpty = needsEnd && first < 0 && last < first;
        long to = isEmpty ? -1 : Math.min(size - 1, Math.max(0, last < 0 ? size + last : last));
        return isBits ? new Bits(from, to) : new Bits(8 * from, 8 * to + 7);
    }

    private Reply bitPosition() {
        Bytes key = words.next();
        StringValue value = string(key);
        long wanted = words.integer();
        if (wanted != 0 && wanted != 1) {
            throw new RefusedWrite("ERR The bit argument must be 1 or 0.");
        }
        boolean hasRange = words.hasMore();
        Words rest = new Words(List.of(Bytes.EMPTY));
        List<Bytes> bounds = words.rest();
        if (hasRange) {
            List<Bytes> named = new ArrayList<>(List.of(Bytes.EMPTY));
            named.addAll(bounds);
            rest = new Words(named);
        }
        Bits range = hasRange ? bits(rest, value.length(), false) : all(value);
        rest.end();
        keys.work().bytes(range.last() - range.first());
        long found = range.find(value, (int) wanted);
        if (found >= 0) {
            return new Reply.Int(found);
        }
        // behind the string there are zeros, unless the client has named an end
        boolean isOpen = wanted == 0 && bounds.size() < 2 && range.first() <= range.last();
        boolean isMissing = wanted == 0 && keys.live(key, now) == null;
        return new Reply.Int(isMissing ? 0 : isOpen ? 8L * value.length() : -1);
    }

    private Reply combine() {
        String operation = words.option();
        Bytes target = words.next();
        List<Bytes> from = words.rest();
        if (from.isEmpty() || !List.of("and", "or", "xor", "not").contains(operation)) {
            throw Words.syntax();
        }
        if (operation.equals("not") && from.size() != 1) {
            throw new RefusedWrite("ERR BITOP NOT must be called with a single source key.");
        }
        // one at a time: a short request may name a long value many times
        byte[] result = value(from.getFirst());
        for (int i = 0; operation.equals("not") && i < result.length; i++) {
            result[i] = (byte) ~result[i];
        }
        for (Bytes key : from.subList(1, from.size())) {
            byte[] other = value(key);
            result = Arrays.copyOf(result, Math.max(result.length, other.length));
            keys.work().bytes(8L * result.length);
            keys.work().check();
            combine(operation, result, other);
        }
        if (result.length == 0) {
            keys.remove(target);
        } else {
            StringValue.set(keys, target, Bytes.wrap(result), Cell.NEVER, /* old= */ null, now);
        }
        return new Reply.Int(result.length);
    }

    /// @param other counts as 0 behind its end
    private static void combine(String operation, byte[] result, byte[] other) {
        for (int i = 0; i < result.length; i++) {
            byte with = i < other.length ? other[i] : 0;
            result[i] =
                    switch (operation) {
                        case "and" -> (byte) (result[i] & with);
                        case "or" -> (byte) (result[i] | with);
                        default -> (byte) (result[i] ^ with);
                    };
        }
    }
}
