package dev.quorate.kv.keyspace;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import java.nio.ByteBuffer;

/// Names the head row of an entity, or that of the result which it keeps under an idempotency key.
///
/// @param type contains no zero byte
/// @param name the key in UTF-8, and after a separator the idempotency key
public record EntityName(String type, Bytes name) {
    /// Ends the type of kept results.
    private static final String RESULTS = "#once";

    /// Ends the type of the records of failed timers.
    private static final String FAILED_TIMERS = "#failed-timer";

    /// No part of UTF-8.
    private static final byte SEPARATOR = -1;

    /// The name of an entity.
    public static EntityName of(String type, String key) {
        return new EntityName(type, Bytes.utf8(key));
    }

    /// The name of a kept result of this entity, in the same slot.
    public EntityName result(String idempotencyKey) {
        Bytes own = Bytes.utf8(idempotencyKey);
        return new EntityName(
                type + RESULTS,
                new BytesWriter()
                        .raw(name.toByteArray(), name.length())
                        .u8(SEPARATOR)
                        .raw(own.toByteArray(), own.length())
                        .finish());
    }

    /// The name of the kept result of a transaction, in the slot of its idempotency key.
    public static EntityName ofTransaction(String scope, String idempotencyKey) {
        return of("", idempotencyKey).result(scope);
    }

    /// Whether it is from [#result].
    public boolean isResult() {
        return type.endsWith(RESULTS);
    }

    /// The name of the record that exists while this entity's timer fails.
    public EntityName failedTimer() {
        return new EntityName(failedTimersOf(type), name);
    }

    /// The type of these records.
    public static String failedTimersOf(String type) {
        return type + FAILED_TIMERS;
    }

    /// Whether it names a result or a failed timer, and no entity.
    public boolean isInternal() {
        return type.indexOf('#') >= 0;
    }

    /// The slot of the key.
    public int slot() {
        int length = 0;
        while (length < name.length() && name.at(length) != SEPARATOR) {
            length++;
        }
        byte[] key = new byte[length];
        name.asBuffer().get(key);
        return KeySlot.of(key);
    }

    /// The end of a row's name: sorted by type, then by key.
    public Bytes encode() {
        Bytes start = Bytes.utf8(type);
        byte[] encoded = new byte[start.length() + 1 + name.length()];
        start.copyTo(encoded, 0);
        name.copyTo(encoded, start.length() + 1);
        return Bytes.wrap(encoded);
    }

    /// Decodes what [#encode] wrote.
    public static EntityName decode(Bytes encoded) {
        for (int at = 0; at < encoded.length(); at++) {
            if (encoded.at(at) == 0) {
                ByteBuffer in = encoded.asBuffer();
                String type = Bytes.read(in, at).toUtf8();
                in.get();
                return new EntityName(type, Bytes.read(in, in.remaining()));
            }
        }
        throw new MalformedBytes("the name of an entity has no type");
    }
}
