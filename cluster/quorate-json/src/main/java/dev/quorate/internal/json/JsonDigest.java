package dev.quorate.internal.json;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.io.OutputStream;
import java.util.Arrays;

/// A digest of compact JSON that ignores the order of properties and of array elements. Sets are
/// written as arrays, in an order that differs between JVMs and after a reload.
final class JsonDigest extends OutputStream {
    // `sum` and `member` of each enclosing object or array
    private long[] outer = new long[8];
    private int depth;

    // the hashes of the ended members of the present object or array, and of the present member
    private long sum;
    private long member;

    private byte[] text = new byte[32];

    // -1 outside of strings
    private int textLength = -1;
    private boolean isEscaped;

    static long of(Bytes json) {
        JsonDigest digest = new JsonDigest();
        for (int at = 0; at < json.length(); at++) {
            digest.write(json.at(at));
        }
        return digest.value();
    }

    long value() {
        return sum + member;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int at = offset; at < offset + length; at++) {
            write(bytes[at]);
        }
    }

    @Override
    public void write(int value) {
        byte next = (byte) value;
        if (textLength >= 0) {
            continueString(next);
            return;
        }
        switch (next) {
            case '{', '[' -> {
                outer = depth < outer.length ? outer : Arrays.copyOf(outer, 2 * depth);
                outer[depth++] = sum;
                outer[depth++] = Hash64.of(member, next);
                sum = 0;
                member = 0;
            }
            case '}', ']' -> {
                if (depth > 0) {
                    member = Hash64.of(outer[--depth], value());
                    sum = outer[--depth];
                }
            }
            case ',' -> {
                sum += member;
                member = 0;
            }
            case '"' -> textLength = 0;
            case ' ', '\t', '\n', '\r' -> {} // see Ordering
            default -> member = Hash64.of(member, next);
        }
    }

    private void continueString(byte next) {
        if (next == '"' && !isEscaped) {
            member = Hash64.of(member, Hash64.of(Bytes.wrap(Arrays.copyOf(text, textLength))));
            textLength = -1;
        } else {
            isEscaped = next == '\\' && !isEscaped;
            text = textLength < text.length ? text : Arrays.copyOf(text, 2 * textLength);
            text[textLength++] = next;
        }
    }
}
