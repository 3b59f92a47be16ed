package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes `BITFIELD`, which reads and writes integers of any width within a string.
final class BitFields {
    private static final String INVALID_TYPE =
            "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported"
                    + " but i64 is.";
    private static final String INVALID_OFFSET = "ERR bit offset is not an integer or out of range";

    /// As in Redis, whose strings are that long.
    private static final long OFFSET_END = 8L << 29;

    private final Keyspace keys;

    /// Whether the present command has changed its string.
    private boolean hasChanged;

    BitFields(Keyspace keys) {
        this.keys = keys;
    }

    /// What happens to a number that does not fit into its field.
    private enum Overflow {
        WRAP,
        SAT,
        FAIL
    }

    /// An integer in a string.
    ///
    /// @param offset of its first bit
    private record Field(boolean isSigned, int bits, long offset) {
        BigInteger least() {
            return isSigned ? BigInteger.ONE.shiftLeft(bits - 1).negate() : BigInteger.ZERO;
        }

        BigInteger greatest() {
            return BigInteger.ONE.shiftLeft(isSigned ? bits - 1 : bits).subtract(BigInteger.ONE);
        }

        /// Makes a number fit; null if it must not be written.
        @Nullable BigInteger fit(BigInteger number, Overflow overflow) {
            boolean isGreater = number.compareTo(greatest()) > 0;
            if (!isGreater && number.compareTo(least()) >= 0) {
                return number;
            }
            return switch (overflow) {
                case FAIL -> null;
                case SAT -> isGreater ? greatest() : least();
                case WRAP -> {
                    BigInteger size = BigInteger.ONE.shiftLeft(bits);
                    BigInteger low = number.mod(size);
                    yield low.compareTo(greatest()) > 0 ? low.subtract(size) : low;
                }
            };
        }

        /// The bytes that have its bits.
        byte[] bytesIn(StringValue string) {
            return string.read(start(), (int) end() - start());
        }

        /// The position of these bytes.
        int start() {
            return (int) (offset >> 3);
        }

        /// @param value from [#bytesIn]
        BigInteger read(byte[] value) {
            long bitsRead = 0;
            for (long i = offset & 7; i < (offset & 7) + bits; i++) {
                bitsRead = bitsRead << 1 | StringParts.bit(value, i);
            }
            int unused = Long.SIZE - bits;
            return BigInteger.valueOf(
                    isSigned ? bitsRead << unused >> unused : bitsRead << unused >>> unused);
        }

        void write(byte[] value, BigInteger number) {
            for (int i = 0; i < bits; i++) {
                long position = (offset & 7) + i;
                int mask = 1 << (7 - (position & 7));
                int at = (int) (position >> 3);
                boolean isOne = number.testBit(bits - 1 - i);
                value[at] = (byte) (isOne ? value[at] | mask : value[at] & ~mask);
            }
        }

        /// Length of a string that ends with this field.
        long end() {
            return (offset + bits + 7) >> 3;
        }
    }

    /// @param operand of `SET` and `INCRBY`
    private record Operation(String name, Field field, long operand, Overflow overflow) {}

    /// `BITFIELD key [GET type offset | [OVERFLOW …] SET type offset value | …]`.
    Reply execute(Words words, boolean mayWrite, int valueBytesMax, long now) {
        Bytes key = words.next();

        List<Operation> operations = new ArrayList<>();
        Overflow overflow = Overflow.WRAP;
        long length = 0;
        while (words.hasMore()) {
            String name = words.option();
            switch (name) {
                case "get" -> operations.add(new Operation(name, field(words), 0, overflow));
                case "set", "incrby" -> {
                    Field field = field(words);
                    operations.add(new Operation(name, field, words.integer(), overflow));
                    length = Math.max(length, field.end());
                }
                case "overflow" -> overflow = overflow(words);
                default -> throw Words.syntax();
            }
        }
        if (length > 0 && !mayWrite) {
            throw new RefusedWrite("ERR BITFIELD_RO only supports the GET subcommand");
        }
        if (length > valueBytesMax) {
            throw new LimitExceeded(INVALID_OFFSET);
        }
        StringValue value = StringValue.of(keys, key, keys.live(key, now));
        hasChanged = length > value.length();
        if (length > 0) {
            value.edit((int) length);
        }
        List<Reply> answers = new ArrayList<>();
        for (Operation operation : operations) {
            keys.work().bytes(Long.SIZE * (long) Long.SIZE);
            keys.work().check();
            answers.add(execute(operation, value));
        }
        if (keys.semantics().watchesLikeRedis() ? hasChanged : length > 0) {
            value.save(now);
        }
        return new Reply.Sequence(answers);
    }

    private static Overflow overflow(Words words) {
        return switch (words.option()) {
            case "wrap" -> Overflow.WRAP;
            case "sat" -> Overflow.SAT;
            case "fail" -> Overflow.FAIL;
            default -> throw new RefusedWrite("ERR Invalid OVERFLOW type specified");
        };
    }

    private static Field field(Words words) {
        String type = words.next().toUtf8();
        boolean isSigned = type.startsWith("i");
        if (!type.matches("[iu][1-9][0-9]?")) {
            throw new RefusedWrite(INVALID_TYPE);
        }
        int bits = Integer.parseInt(type.substring(1));
        if (bits > (isSigned ? Long.SIZE : Long.SIZE - 1)) {
            throw new RefusedWrite(INVALID_TYPE);
        }
        return new Field(isSigned, bits, offset(words.next(), bits));
    }

    /// A position in bits, or after `#` in fields of this width.
    private static long offset(Bytes word, int bits) {
        String text = word.toUtf8();
        boolean isCounted = text.startsWith("#");
        String digits = isCounted ? text.substring(1) : text;
        if (!digits.matches("0|[1-9][0-9]{0,9}")) {
            throw new RefusedWrite(INVALID_OFFSET);
        }
        long offset = Long.parseLong(digits) * (isCounted ? bits : 1);
        if (offset >= OFFSET_END) {
            throw new RefusedWrite(INVALID_OFFSET);
        }
        return offset;
    }

    private Reply execute(Operation operation, StringValue string) {
        Field field = operation.field();
        byte[] value = field.bytesIn(string);
        BigInteger old = field.read(value);
        if (operation.name().equals("get")) {
            return new Reply.Int(old.longValue());
        }
        BigInteger operand = BigInteger.valueOf(operation.operand());
        boolean isSet = operation.name().equals("set");
        if (isSet && !field.isSigned() && operand.signum() < 0) {
            // Redis reads it as an unsigned number
            operand = operand.add(BigInteger.ONE.shiftLeft(Long.SIZE));
        }
        BigInteger changed = field.fit(isSet ? operand : old.add(operand), operation.overflow());
        if (changed == null) {
            return Reply.NIL;
        }
        hasChanged |= !changed.equals(old);
        field.write(value, changed);
        string.write(field.start(), value);
        return new Reply.Int((isSet ? old : changed).longValue());
    }
}
