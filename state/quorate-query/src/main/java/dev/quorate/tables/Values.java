package dev.quorate.tables;

import dev.quorate.internal.json.InputLimits;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.io.ParseException;
import org.locationtech.jts.io.WKBReader;
import org.locationtech.jts.io.WKBWriter;

/// The encoding and the order of values; `docs/formats/query.md` has the format.
public final class Values {
    private static final int NULL = 0xff;
    private static final long OBJECT_BYTES = 24;

    private Values() {}

    /// Widens the other classes of numbers and bytes to those of a [ValueType].
    public static Object widen(Object value) {
        return switch (value) {
            case Integer _, Short _, Byte _ -> (Object) ((Number) value).longValue();
            case Float number -> (Object) number.doubleValue();
            case byte[] bytes -> Bytes.copyOf(bytes);
            default -> value;
        };
    }

    /// Appends a value with its type.
    public static BytesWriter write(BytesWriter out, @Nullable Object value) {
        if (value == null) {
            return out.u8(NULL);
        }
        out.choice(ValueType.ALL, ValueType.of(value));
        return switch (value) {
            case Long number -> out.i64(number);
            case Double number -> out.i64(Double.doubleToLongBits(number));
            case Boolean truth -> out.i64(truth ? 1 : 0);
            case String text -> out.text(text);
            case Bytes bytes -> out.bytes(bytes);
            case BigDecimal number -> {
                byte[] digits = number.unscaledValue().toByteArray();
                yield out.i32(Integer.BYTES + digits.length)
                        .i32(number.scale())
                        .raw(digits, digits.length);
            }
            case float[] vector -> {
                byte[] floats = new byte[Float.BYTES * vector.length];
                ByteBuffer.wrap(floats).asFloatBuffer().put(vector);
                yield out.bytes(Bytes.wrap(floats));
            }
            case List<?> list -> out.bytes(encode(list::get, list.size()));
            case Geometry shape -> out.bytes(Bytes.wrap(new WKBWriter().write(shape)));
            default -> {
                Approximation result = (Approximation) value;
                BytesWriter content = new BytesWriter().bytes(result.sketch());
                yield out.bytes(
                        (switch (result) {
                                    case Approximation.DistinctCount _ -> content.u8(0);
                                    case Approximation.Quantiles _ -> content.u8(1);
                                    case Approximation.FrequentItems items ->
                                            content.u8(2).i64(items.furtherError());
                                })
                                .finish());
            }
        };
    }

    /// Reads what [#write] wrote.
    ///
    /// @throws MalformedBytes if it is something else
    public static @Nullable Object read(BytesReader in) {
        int tag = in.u8();
        if (tag == NULL) {
            return null;
        }
        if (tag >= ValueType.ALL.size()) {
            throw new MalformedBytes("a value of type " + tag);
        }
        return switch (ValueType.ALL.get(tag)) {
            case LONG -> (Object) in.i64();
            case DOUBLE -> (Object) Double.longBitsToDouble(in.i64());
            case BOOLEAN -> (Object) (in.i64() != 0);
            case STRING -> in.text();
            case BYTES -> in.bytes();
            case DECIMAL -> {
                BytesReader number = new BytesReader(in.bytes());
                int scale = number.i32();
                yield new BigDecimal(new BigInteger(number.rest().toByteArray()), scale);
            }
            case VECTOR -> {
                FloatBuffer floats = in.bytes().asBuffer().asFloatBuffer();
                float[] vector = new float[floats.remaining()];
                floats.get(vector);
                yield vector;
            }
            case SHAPE -> readShape(in.bytes());
            case LIST -> readList(new BytesReader(in.bytes()));
            case APPROXIMATION -> {
                BytesReader result = new BytesReader(in.bytes());
                Bytes sketch = result.bytes();
                yield switch (result.below(3)) {
                    case 0 -> new Approximation.DistinctCount(sketch);
                    case 1 -> new Approximation.Quantiles(sketch);
                    default -> new Approximation.FrequentItems(sketch, result.i64());
                };
            }
        };
    }

    private static List<Object> readList(BytesReader in) {
        List<Object> elements = new ArrayList<>();
        while (in.hasMore()) {
            elements.add(
                    in.choice(ValueType.ALL) == ValueType.LONG ? (Object) in.i64() : in.text());
        }
        return List.copyOf(elements);
    }

    /// Reads a value that an untrusted client may have written.
    ///
    /// @param type an ordered one
    /// @throws MalformedBytes if it is neither null nor of this type
    public static @Nullable Object read(Bytes encoded, ValueType type) {
        if (new BytesReader(encoded).u8() != NULL
                && new BytesReader(encoded).choice(ValueType.ALL) != type) {
            throw new MalformedBytes("a value that is not of type " + type);
        }
        Object value = read(new BytesReader(encoded));
        if (value instanceof BigDecimal number && InputLimits.isTooLong(number)) {
            throw new MalformedBytes("a number with too many digits");
        }
        return value;
    }

    private static Geometry readShape(Bytes encoded) {
        try {
            return new WKBReader(Shapes.FACTORY).read(encoded.toByteArray());
        } catch (ParseException failure) {
            throw new MalformedBytes("a shape: " + failure.getMessage());
        }
    }

    /// Reads one value of an encoded row, and skips those before it.
    public static @Nullable Object readAt(ByteBuffer row, int position) {
        for (int skipped = 0; ; skipped++) {
            int at = row.position();
            int tag = row.get(at) & 0xff;
            int length = 1;
            if (tag != NULL) {
                ValueType type = ValueType.ALL.get(tag);
                length +=
                        type == ValueType.LONG
                                        || type == ValueType.DOUBLE
                                        || type == ValueType.BOOLEAN
                                ? Long.BYTES
                                : Integer.BYTES + row.getInt(at + 1);
            }
            if (skipped == position) {
                return read(new BytesReader(Bytes.read(row, length)));
            }
            row.position(at + length);
        }
    }

    /// Encodes the first values of a row.
    public static Bytes encode(RowValues row, int width) {
        BytesWriter out = new BytesWriter();
        for (int i = 0; i < width; i++) {
            write(out, row.get(i));
        }
        return out.finish();
    }

    /// Decodes what [#encode] wrote.
    public static Tuple decode(Bytes encoded) {
        List<@Nullable Object> values = new ArrayList<>();
        for (BytesReader in = new BytesReader(encoded); in.hasMore(); ) {
            values.add(read(in));
        }
        return Tuple.copyOf(values::get, values.size());
    }

    /// Compares two values of ordered types; numbers may have different ones. NaN is the greatest
    /// number, and the two zeros are equal.
    public static int compare(Object left, Object right) {
        return switch (left) {
            case Long a when right instanceof Long b -> Long.compare(a, b);
            case String a -> a.compareTo((String) right);
            case Boolean a -> a.compareTo((Boolean) right);
            case Bytes a -> Bytes.compareUnsigned(a, (Bytes) right);
            default ->
                    left instanceof Double || right instanceof Double
                            ? Double.compare(
                                    ((Number) left).doubleValue() + 0.0,
                                    ((Number) right).doubleValue() + 0.0)
                            : decimal(left).compareTo(decimal(right));
        };
    }

    /// An integer or decimal as a decimal.
    public static BigDecimal decimal(Object number) {
        return number instanceof BigDecimal exact ? exact : BigDecimal.valueOf((Long) number);
    }

    /// The one of all equal values of a type that stands for them in a hash table.
    public static @Nullable Object canonical(@Nullable Object value) {
        if (value instanceof BigDecimal number) {
            BigDecimal stripped = number.stripTrailingZeros();
            return stripped.scale() < 0 ? stripped.setScale(0, RoundingMode.UNNECESSARY) : stripped;
        }
        return value instanceof Double number && number == 0 ? (Object) 0.0 : value;
    }

    /// The memory of a value, roughly.
    public static long memoryBytes(@Nullable Object value) {
        return switch (value) {
            case null -> 0;
            case String text -> 2 * OBJECT_BYTES + 2L * text.length();
            case Bytes bytes -> 2 * OBJECT_BYTES + bytes.length();
            case BigDecimal _ -> 4 * OBJECT_BYTES;
            case List<?> list ->
                    2 * OBJECT_BYTES + list.stream().mapToLong(Values::memoryBytes).sum();
            case float[] vector -> OBJECT_BYTES + (long) Float.BYTES * vector.length;
            case Geometry shape -> 2 * OBJECT_BYTES * (2L + shape.getNumPoints());
            case Approximation result -> 3 * OBJECT_BYTES + result.sketch().length();
            default -> OBJECT_BYTES;
        };
    }
}
