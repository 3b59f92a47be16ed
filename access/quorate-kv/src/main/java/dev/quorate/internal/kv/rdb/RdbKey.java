package dev.quorate.internal.kv.rdb;

import dev.quorate.types.Bytes;
import java.util.List;
import java.util.function.ToLongFunction;

/// A key with its value.
///
/// @param expiryMillis Unix time at which it expires, or [#NEVER]
public record RdbKey(int database, Bytes name, long expiryMillis, RdbValue value) {
    /// The expiry of a key that has none, as in the reply to `PEXPIRETIME`.
    public static final long NEVER = -1;

    private static final long OBJECT_BYTES = 40;

    /// Whether the key has expired at this Unix time.
    public boolean isExpiredAt(long millis) {
        return expiryMillis != NEVER && expiryMillis <= millis;
    }

    /// Roughly the memory that the key takes.
    public long weightBytes() {
        return weight(name)
                + switch (value) {
                    case RdbValue.Text(Bytes content) -> weight(content);
                    case RdbValue.Items list -> sum(list.items(), RdbKey::weight);
                    case RdbValue.Members set -> sum(set.members(), RdbKey::weight);
                    case RdbValue.Fields hash ->
                            sum(hash.fields(), one -> weight(one.name()) + weight(one.value()));
                    case RdbValue.Scores sorted ->
                            sum(sorted.members(), one -> weight(one.member()));
                    case RdbValue.Entries stream ->
                            sum(stream.entries(), one -> sum(one.content(), RdbKey::weight));
                    case RdbValue.Unsupported _ -> 0;
                };
    }

    private static <T> long sum(List<T> elements, ToLongFunction<T> weight) {
        long sum = 0;
        for (T element : elements) {
            sum += weight.applyAsLong(element);
        }
        return sum;
    }

    private static long weight(Bytes bytes) {
        return OBJECT_BYTES + bytes.length();
    }
}
