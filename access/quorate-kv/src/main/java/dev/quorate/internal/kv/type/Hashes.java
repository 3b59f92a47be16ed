package dev.quorate.internal.kv.type;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.FieldOrder;
import dev.quorate.internal.rows.keyspace.IndexUpdate;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Executes commands on hashes. Each field has its own row, so that it costs the same in a large
/// hash as in a small one.
public final class Hashes {

    private final Keyspace keys;

    public Hashes(Keyspace keys) {
        this.keys = keys;
    }

    public Reply set(KvWrite.HashSet set, long now) {
        keys.emits(KeyEvent.HSET);
        Cell old = keys.live(set.key(), now);
        if (old != null && !old.isHash()) {
            return Elements.WRONG_TYPE;
        }
        Cell hash = old == null ? Cell.hash(keys.newStamp(set.key(), now), 0, Cell.NEVER) : old;
        IndexUpdate index = new IndexUpdate(keys, set.key(), hash);
        Cell changed = hash;
        for (int i = 0; i < set.namesAndValues().size(); i += 2) {
            Bytes name = set.namesAndValues().get(i);
            boolean exists = keys.elements().field(set.key(), hash, name) != null;
            if (exists && set.onlyIfAbsent()) {
                return new Reply.Int(0);
            }
            if (!exists) {
                index.added(name);
                changed = FieldOrder.added(changed, name, keys.semantics());
            }
            keys.elements().putField(set.key(), hash, name, set.namesAndValues().get(i + 1));
        }
        index.save();
        keys.put(set.key(), changed);
        return set.answer() == KvWrite.Answer.OK
                ? Reply.OK
                : new Reply.Int(changed.fields() - hash.fields());
    }

    public Reply delete(Bytes key, List<Bytes> names, long now) {
        keys.emits(KeyEvent.HDEL);
        Cell hash = keys.live(key, now);
        if (hash == null || !hash.isHash()) {
            return hash == null ? new Reply.Int(0) : Elements.WRONG_TYPE;
        }
        IndexUpdate index = new IndexUpdate(keys, key, hash);
        Cell changed = hash;
        long removed = 0;
        for (Bytes name : names) {
            if (keys.elements().field(key, hash, name) != null) {
                keys.elements().removeField(key, hash, name);
                index.removed(name);
                changed = FieldOrder.removed(changed, name);
                removed++;
            }
        }
        index.save();
        if (removed == hash.fields()) {
            keys.remove(key);
        } else if (removed > 0) {
            keys.put(key, changed);
        }
        return new Reply.Int(removed);
    }

    public Reply increment(KvWrite.HashIncrement increment, long now) {
        keys.emits(KeyEvent.HINCRBY);
        Cell old = keys.live(increment.key(), now);
        if (old != null && !old.isHash()) {
            return Elements.WRONG_TYPE;
        }
        Cell hash =
                old == null ? Cell.hash(keys.newStamp(increment.key(), now), 0, Cell.NEVER) : old;
        Bytes present = keys.elements().field(increment.key(), hash, increment.name());
        OptionalLong number = present == null ? OptionalLong.of(0) : Decimal.parse(present);
        if (number.isEmpty()) {
            return new Reply.Failure("ERR hash value is not an integer");
        }
        long sum = number.getAsLong() + increment.delta();
        if (((number.getAsLong() ^ sum) & (increment.delta() ^ sum)) < 0) {
            return new Reply.Failure("ERR increment or decrement would overflow");
        }
        keys.elements()
                .putField(increment.key(), hash, increment.name(), Bytes.utf8(Long.toString(sum)));
        IndexUpdate index = new IndexUpdate(keys, increment.key(), hash);
        if (present == null) {
            index.added(increment.name());
        }
        index.save();
        keys.put(
                increment.key(),
                present == null
                        ? FieldOrder.added(hash, increment.name(), keys.semantics())
                        : hash);
        return new Reply.Int(sum);
    }

    public Reply fields(KvQuery.Fields query, long logMicros) {
        Cell hash = keys.live(query.key(), logMicros);
        if (hash != null && !hash.isHash()) {
            return Elements.WRONG_TYPE;
        }
        List<Reply> values = new ArrayList<>();
        long bytes = 0;
        for (Bytes name : query.names()) {
            Bytes value = hash == null ? null : keys.elements().field(query.key(), hash, name);
            bytes += value == null ? 0 : value.length();
            if (bytes > keys.semantics().replyBytesMax()) {
                throw LimitExceeded.ofReply(keys.semantics().replyBytesMax());
            }
            values.add(
                    switch (query.form()) {
                        case VALUE, VALUES -> value == null ? Reply.NIL : new Reply.Bulk(value);
                        case EXISTS -> new Reply.Int(value == null ? 0 : 1);
                        case LENGTH -> new Reply.Int(value == null ? 0 : value.length());
                    });
        }
        return query.form() == KvQuery.FieldForm.VALUES || values.isEmpty()
                ? new Reply.Sequence(values)
                : values.getFirst();
    }

    public Reply all(Bytes key, KvQuery.HashForm form, long logMicros) {
        Cell hash = keys.live(key, logMicros);
        if (hash != null && !hash.isHash()) {
            return Elements.WRONG_TYPE;
        }
        if (form == KvQuery.HashForm.COUNT) {
            return new Reply.Int(hash == null ? 0 : hash.fields());
        }
        List<Reply> found = hash == null ? List.of() : collect(key, hash, form);
        return form == KvQuery.HashForm.ALL
                ? new Reply.Dictionary(found)
                : new Reply.Sequence(found);
    }

    private List<Reply> collect(Bytes key, Cell hash, KvQuery.HashForm form) {
        List<Bytes> names = new ArrayList<>();
        List<Reply> found = new ArrayList<>();
        long[] bytes = {0};
        keys.elements()
                .visitFields(
                        key,
                        hash,
                        Bytes.EMPTY,
                        (name, value) -> {
                            if (FieldOrder.isIn(hash)) {
                                names.add(name);
                            }
                            add(form == KvQuery.HashForm.VALUES ? null : name, found, bytes);
                            add(form == KvQuery.HashForm.NAMES ? null : value, found, bytes);
                            return bytes[0] <= keys.semantics().replyBytesMax();
                        });
        if (bytes[0] > keys.semantics().replyBytesMax()) {
            throw LimitExceeded.ofReply(keys.semantics().replyBytesMax());
        }
        return FieldOrder.sorted(hash, names, found);
    }

    private static void add(@Nullable Bytes item, List<Reply> found, long[] bytes) {
        if (item != null) {
            found.add(new Reply.Bulk(item));
            bytes[0] += Reply.HEADER_BYTES + item.length();
        }
    }
}
