package dev.quorate.kv.type;

import static dev.quorate.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.listener.request.CommandFlag.FAST;
import static dev.quorate.types.ClusterVersion.V2;

import dev.quorate.kv.keyspace.Cell;
import dev.quorate.kv.keyspace.KeyEvent;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.LimitExceeded;
import dev.quorate.kv.keyspace.RefusedWrite;
import dev.quorate.listener.request.AclCategory;
import dev.quorate.listener.request.CommandDefinition;
import dev.quorate.listener.request.CommandFamily;
import dev.quorate.listener.request.CommandGroup;
import dev.quorate.listener.resp.Reply;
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
                            .runs(StringParts::increment),
                    STRING.write("setbit", 4, DENYOOM)
                            .key(1)
                            .alsoIn(AclCategory.BITMAP)
                            .notIn(AclCategory.STRING)
                            .since(V2)
                            .emits(KeyEvent.SETBIT)
                            .doc("2.2.0", "O(N)", "Sets a bit and returns the one before.")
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

    private static final int FLOAT_BYTES_MAX = 255;
    private static final String INFINITE = "ERR increment would produce NaN or Infinity";
    private static final String NO_FLOAT = "ERR value is not a valid float";

    /// Digits after the point, as in Redis.
    private static final int FRACTION_DIGITS = 17;

    private final Keyspace keys;
    private final Words words;
    private final long now;
    private final int valueBytesMax;
    private final Elements elements;
    private final BitFields bitFields;

    public StringParts(Invocation call) {
        this.keys = call.keys();
        this.words = call.words();
        this.now = call.now();
        this.valueBytesMax = call.valueBytesMax();
        this.elements = new Elements(keys);
        this.bitFields = new BitFields(keys);
    }

    private Reply increment() {
        Bytes key = words.next();
        Cell old = elements.find(key, Cell.STRING, now);
        String sum = sum(old == null ? null : old.value(), words.next(), NO_FLOAT, INFINITE);
        put(key, old, Bytes.utf8(sum));
        return Reply.text(sum);
    }

    private Reply getBit() {
        Bytes key = words.next();
        long offset = bitOffset(words, Integer.MAX_VALUE);
        return new Reply.Int(bit(value(key), offset));
    }

    private Reply countBits() {
        byte[] value = value(words.next());
        Bits range = words.hasMore() ? bits(words, value.length, true) : all(value);
        words.end();
        long count = 0;
        keys.work().bytes(range.last() - range.first());
        for (long i = range.first(); i <= range.last(); i++) {
            count += bit(value, i);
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

    private byte[] value(Bytes key) {
        Cell cell = elements.find(key, Cell.STRING, now);
        return cell == null ? new byte[0] : cell.value().toByteArray();
    }

    private void put(Bytes key, @Nullable Cell old, Bytes value) {
        keys.put(key, new Cell(value, old == null ? Cell.NEVER : old.expiryMicros()));
    }

    private Reply setRange() {
        Bytes key = words.next();
        long offset = words.integer();
        if (offset < 0) {
            throw new RefusedWrite("ERR offset is out of range");
        }
        Bytes part = words.next();
        byte[] old = value(key);
        if (part.isEmpty()) {
            return new Reply.Int(old.length);
        }
        if (offset + part.length() > valueBytesMax || offset > valueBytesMax) {
            throw offset > REDIS_BYTES_MAX - part.length()
                    ? new RefusedWrite(TOO_LONG)
                    : new LimitExceeded(TOO_LONG);
        }
        byte[] value = Arrays.copyOf(old, Math.max(old.length, (int) offset + part.length()));
        part.asBuffer().get(value, (int) offset, part.length());
        put(key, keys.live(key, now), Bytes.wrap(value));
        return new Reply.Int(value.length);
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
        byte[] old = value(key);
        int at = (int) (offset >> 3);
        byte[] value = Arrays.copyOf(old, Math.max(old.length, at + 1));
        int mask = 1 << (7 - (offset & 7));
        value[at] = (byte) (bit.equals("1") ? value[at] | mask : value[at] & ~mask);
        put(key, keys.live(key, now), Bytes.wrap(value));
        return new Reply.Int(bit(old, offset));
    }

    /// Bits from the first to the last, inclusive.
    private record Bits(long first, long last) {}

    private static Bits all(byte[] value) {
        return new Bits(0, 8L * value.length - 1);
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
        byte[] value = value(key);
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
        Bits range = hasRange ? bits(rest, value.length, false) : all(value);
        rest.end();
        keys.work().bytes(range.last() - range.first());
        for (long i = range.first(); i <= range.last(); i++) {
            if (bit(value, i) == wanted) {
                return new Reply.Int(i);
            }
        }
        // behind the string there are zeros, unless the client has named an end
        boolean isOpen = wanted == 0 && bounds.size() < 2 && range.first() <= range.last();
        boolean isMissing = wanted == 0 && keys.live(key, now) == null;
        return new Reply.Int(isMissing ? 0 : isOpen ? 8L * value.length : -1);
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
            keys.put(target, new Cell(Bytes.wrap(result), Cell.NEVER));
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
