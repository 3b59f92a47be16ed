package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;

/// Names the head row of an entity, or that of the result which it keeps under an idempotency key.
///
/// @param type contains no zero byte
/// @param name the key in UTF-8, and after a separator the idempotency key
public record EntityName(String type, Bytes name) {
    /// Ends the type of kept results.
    private static final String RESULTS = "#once";

    /// Ends the type of the records of failed timers.
    private static final String FAILED_TIMERS = "#failed-timer";

    /// Follows the sender's type in the types of its outbox.
    public static final String OUTBOX = OutboxReport.ROWS;

    /// The kind of the rows that mark the failing items of an outbox.
    public static final String FAILING = "failing";

    /// The kind of the row that marks an outbox that is almost full.
    public static final String FULL = "full";

    /// The kind of the messages and tasks that wait for their time.
    public static final String DELAYED = "delayed";

    /// Begins the kinds of tasks that are due, or wait for a retry.
    public static final String TASK = "task.";

    /// No part of UTF-8.
    private static final byte SEPARATOR = -1;

    /// The name of an entity.
    public static EntityName of(String type, String key) {
        return new EntityName(type, Bytes.utf8(key));
    }

    /// The name of a kept result of this entity, in the same slot.
    public EntityName result(String idempotencyKey) {
        return hidden(RESULTS, idempotencyKey);
    }

    private EntityName hidden(String suffix, String rest) {
        return new EntityName(type + suffix, joined(name, SEPARATOR, Bytes.utf8(rest)));
    }

    private static Bytes joined(Bytes start, byte separator, Bytes end) {
        byte[] all = new byte[start.length() + 1 + end.length()];
        start.copyTo(all, 0);
        all[start.length()] = separator;
        end.copyTo(all, start.length() + 1);
        return Bytes.wrap(all);
    }

    /// The name of a row in this entity's outbox.
    ///
    /// @param kind contains no `#`
    public EntityName inOutbox(String kind, String rest) {
        return hidden(OUTBOX + "." + kind, rest);
    }

    /// Whether it is from [#inOutbox].
    public boolean isInOutbox() {
        return type.contains(OUTBOX);
    }

    /// Whether its kind is [#DELAYED]. Its time is then a timer, which the leader fires.
    public boolean isDelayed() {
        return type.endsWith(OUTBOX + "." + DELAYED);
    }

    /// The kind that [#inOutbox] has got.
    public String kind() {
        return type.substring(type.indexOf(OUTBOX) + OUTBOX.length() + 1);
    }

    /// The rest that [#inOutbox] has got, or the idempotency key of a result.
    public String rest() {
        return name.slice(keyLength() + 1, name.length()).toUtf8();
    }

    /// The entity that has this row in its outbox.
    public EntityName owner() {
        return new EntityName(type.substring(0, type.indexOf(OUTBOX)), name.slice(0, keyLength()));
    }

    /// The key of the entity to which this row belongs.
    public String key() {
        return name.slice(0, keyLength()).toUtf8();
    }

    /// The type of the kept results of a type.
    public static String resultsOf(String type) {
        return type + RESULTS;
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

    /// Whether it names a result, a failed timer or a row of an outbox, and no entity.
    public boolean isInternal() {
        return type.indexOf('#') >= 0;
    }

    /// The slot of the key.
    public int slot() {
        return KeySlot.of(name, keyLength());
    }

    private int keyLength() {
        int length = 0;
        while (length < name.length() && name.at(length) != SEPARATOR) {
            length++;
        }
        return length;
    }

    /// The end of a row's name: sorted by type, then by key.
    public Bytes encode() {
        return joined(Bytes.utf8(type), (byte) 0, name);
    }

    /// Decodes what [#encode] wrote.
    public static EntityName decode(Bytes encoded) {
        for (int at = 0; at < encoded.length(); at++) {
            if (encoded.at(at) == 0) {
                return new EntityName(
                        encoded.slice(0, at).toUtf8(), encoded.slice(at + 1, encoded.length()));
            }
        }
        throw new MalformedBytes("the name of an entity has no type");
    }
}
