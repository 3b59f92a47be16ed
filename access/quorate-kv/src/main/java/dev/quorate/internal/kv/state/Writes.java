package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Append;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.KvWrite.Delete;
import dev.quorate.internal.kv.command.KvWrite.Expire;
import dev.quorate.internal.kv.command.KvWrite.GetAndDelete;
import dev.quorate.internal.kv.command.KvWrite.GetAndExpire;
import dev.quorate.internal.kv.command.KvWrite.Increment;
import dev.quorate.internal.kv.command.KvWrite.Persist;
import dev.quorate.internal.kv.command.KvWrite.SetMany;
import dev.quorate.internal.kv.command.NamedScripts;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.olddata.ScriptReplay;
import dev.quorate.internal.kv.type.Elements;
import dev.quorate.internal.kv.type.Hashes;
import dev.quorate.internal.kv.type.KeyPages;
import dev.quorate.internal.kv.type.Refusals;
import dev.quorate.internal.kv.type.StringParts;
import dev.quorate.internal.kv.type.StringValue;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Executes writes with the results of Redis.
///
/// @see <a href="https://redis.io/docs/latest/commands/">Redis commands</a>
final class Writes {

    /// Size of the replies after which a batch ends.
    private static final int BATCH_REPLY_BYTES = 256 << 10;

    private final Keyspace keys;
    private final Hashes hashes;

    Writes(Keyspace keys) {
        this.keys = keys;
        this.hashes = new Hashes(keys);
    }

    /// Executes the write of an entry at its log time.
    Reply apply(KvWrite write, long stampMicros) {
        return StoredScripts.prepare(keys, write)
                ? applyPrepared(write, stampMicros)
                : NamedScripts.MISSING;
    }

    private Reply applyPrepared(KvWrite write, long stampMicros) {
        try {
            return undoneAtLimits(write, stampMicros);
        } catch (LimitExceeded limit) {
            return Refusals.ofWrite(
                    limit,
                    write instanceof KvWrite.Transaction
                            ? "EXECABORT Transaction discarded because of: "
                            : "");
        }
    }

    private Reply undoneAtLimits(KvWrite write, long stampMicros) {
        // the others check their limits before they change anything
        boolean mayEndLate =
                write instanceof KvWrite.Call
                        || write instanceof KvWrite.RunScript
                        || write instanceof KvWrite.Transaction
                        || (write instanceof SetMany many && needsStamps(many))
                        || (returnsValue(write) && keys.semantics().hasLargeValues());
        return mayEndLate
                ? keys.atomically(() -> reserved(write, execute(write, stampMicros)))
                : execute(write, stampMicros);
    }

    private boolean needsStamps(SetMany write) {
        for (Bytes word : write.keysAndValues()) {
            if (StringValue.needsPages(keys, word.length())) {
                return true;
            }
        }
        return false;
    }

    private static boolean returnsValue(KvWrite write) {
        return switch (write) {
            case KvWrite.Set set -> set.answer() == KvWrite.Answer.OLD;
            case KvWrite.SetIf set -> set.answer() == KvWrite.Answer.OLD;
            case GetAndDelete _, GetAndExpire _ -> true;
            default -> false;
        };
    }

    /// The reply, if the client's node has reserved memory for it.
    private Reply reserved(KvWrite write, Reply reply) {
        if (keys.semantics().hasLargeValues()
                && !keys.work().isLarge()
                && !new ReplyLimit(keys.work().replyBytesMax())
                        .admits(reply, !NamedScripts.callsOf(write).isEmpty())) {
            throw LimitExceeded.ofLargeReply(Reply.sizeBytes(reply));
        }
        return reply;
    }

    /// A write that meets a limit after others have used a part of it is left for the next entry.
    private Reply batch(List<KvWrite> writes, long stampMicros) {
        List<Reply> replies = new ArrayList<>();
        long bytes = 0;
        for (KvWrite write : writes) {
            Reply result;
            try {
                keys.work().check();
                result =
                        replies.isEmpty()
                                ? applyPrepared(write, stampMicros)
                                : undoneAtLimits(write, stampMicros);
            } catch (LimitExceeded _) {
                break;
            }
            Bytes reply = ReplyCodec.encode(result);
            replies.add(new Reply.Bulk(reply));
            bytes += reply.length();
            // later writes must not overtake one that runs again as a transaction
            if (result instanceof Reply.OtherSlots
                    || result instanceof Reply.TooLarge
                    || bytes > BATCH_REPLY_BYTES
                    || keys.work().left() < Work.STEPS_MAX / 2) {
                break;
            }
        }
        return new Reply.Sequence(replies);
    }

    private Reply execute(KvWrite write, long stampMicros) {
        try {
            return perform(write, stampMicros);
        } catch (RefusedWrite refused) {
            return Refusals.reply(keys.semantics(), refused);
        }
    }

    private Reply perform(KvWrite write, long stampMicros) {
        keys.emits(_ -> List.of());
        return switch (write) {
            case KvWrite.Set set -> set(set, stampMicros);
            case KvWrite.SetIf set -> setIf(set, stampMicros);
            case KvWrite.DeleteIf(Bytes key, boolean equal, Bytes expected) -> {
                Cell old = keys.live(key, stampMicros);
                if (Cell.isNoString(old)) {
                    yield Elements.WRONG_TYPE;
                }
                boolean holds =
                        old != null && StringValue.isEqual(keys, key, old, expected) == equal;
                if (holds) {
                    keys.remove(key);
                }
                yield new Reply.Int(holds ? 1 : 0);
            }
            case Delete(List<Bytes> deleted) -> delete(deleted, stampMicros);
            case Increment(Bytes key, long delta) -> increment(key, delta, stampMicros);
            case Append append -> append(append, stampMicros);
            case SetMany(List<Bytes> keysAndValues, Condition condition) ->
                    setMany(keysAndValues, condition, stampMicros);
            case GetAndDelete(Bytes key) -> getAndDelete(key, stampMicros);
            case GetAndExpire(Bytes key, Expiry expiry) -> getAndExpire(key, expiry, stampMicros);
            case Expire expire -> expire(expire, stampMicros);
            case KvWrite.KeepVersions(List<Bytes> watched) -> {
                watched.forEach(keys::watch);
                yield new Transactions(keys).versions(watched, stampMicros);
            }
            case Persist(Bytes key) -> persist(key, stampMicros);
            case KvWrite.HashSet set -> hashes.set(set, stampMicros);
            case KvWrite.HashDelete(Bytes key, List<Bytes> names) ->
                    hashes.delete(key, names, stampMicros);
            case KvWrite.HashIncrement increment -> hashes.increment(increment, stampMicros);
            case KvWrite.Batch(List<KvWrite> writes) -> batch(writes, stampMicros);
            case KvWrite.Clear clear -> new KeyPages(keys).clear(clear, stampMicros);
            case KvWrite.Call(DataCall call) -> new Calls(keys).execute(call, stampMicros);
            case KvWrite.RunScript(ScriptCall call) ->
                    Scripts.run(keys, call, steps(stampMicros), true, stampMicros);
            case KvWrite.Transaction transaction ->
                    new Transactions(keys).execute(transaction, steps(stampMicros), stampMicros);
        };
    }

    /// Executes the commands of a script or transaction. Every replica must give the same answers:
    /// there is no clock, and no position that another entry or a client has reached with `HSCAN`.
    private Transactions.Steps steps(long stampMicros) {
        KvQueries queries = new KvQueries(keys);
        return step -> {
            try {
                keys.work().check();
                return switch (step) {
                    case KvWrite.Step.Change(KvWrite write) -> change(write, stampMicros);
                    case KvWrite.Step.Ask(KvQuery query) ->
                            queries.answer(query, stampMicros, stampMicros);
                };
            } catch (RefusedWrite refused) {
                return Refusals.reply(keys.semantics(), refused);
            }
        };
    }

    private Reply change(KvWrite write, long stampMicros) {
        Reply reply = execute(write, stampMicros);
        if (!(write instanceof KvWrite.RunScript)) {
            ScriptReplay.checkSteps(keys.work());
        }
        return reply;
    }

    private Reply set(KvWrite.Set set, long now) {
        emitsSet(set.expiry());
        Cell old = keys.live(set.key(), now);
        if (set.answer() == KvWrite.Answer.OLD && Cell.isNoString(old)) {
            return Elements.WRONG_TYPE;
        }
        boolean holds =
                switch (set.condition()) {
                    case ALWAYS -> true;
                    case IF_ABSENT -> old == null;
                    case IF_PRESENT -> old != null;
                };
        // first, because the old pages may be overwritten
        Reply reply =
                switch (set.answer()) {
                    case OK -> holds ? Reply.OK : Reply.NIL;
                    case OLD -> value(set.key(), old);
                    case NUMBER -> new Reply.Int(holds ? 1 : 0);
                };
        if (holds) {
            store(set.key(), set.value(), set.expiry(), old, now);
        }
        return reply;
    }

    private Reply setIf(KvWrite.SetIf set, long now) {
        emitsSet(set.expiry());
        Cell old = keys.live(set.key(), now);
        if (Cell.isNoString(old)) {
            return Elements.WRONG_TYPE;
        }
        boolean holds = StringValue.isEqual(keys, set.key(), old, set.expected()) == set.equal();
        Reply outcome = holds ? Reply.OK : Reply.NIL;
        Reply reply = set.answer() == KvWrite.Answer.OLD ? value(set.key(), old) : outcome;
        if (holds) {
            store(set.key(), set.value(), set.expiry(), old, now);
        }
        return reply;
    }

    private void emitsSet(Expiry expiry) {
        if (expiry instanceof Expiry.Never || expiry instanceof Expiry.Keep) {
            keys.emits(_ -> List.of(KeyEvent.SET));
        } else {
            keys.emits(_ -> List.of(KeyEvent.SET, KeyEvent.EXPIRE));
        }
    }

    private Reply delete(List<Bytes> deleted, long now) {
        long count = 0;
        for (Bytes key : deleted) {
            if (keys.exists(key, now)) {
                keys.remove(key);
                count++;
            }
        }
        return new Reply.Int(count);
    }

    private Reply increment(Bytes key, long delta, long now) {
        keys.emits(KeyEvent.INCRBY);
        Cell old = keys.live(key, now);
        if (Cell.isNoString(old)) {
            return Elements.WRONG_TYPE;
        }
        long value = 0;
        if (old != null) {
            OptionalLong number = old.isPaged() ? OptionalLong.empty() : Decimal.parse(old.value());
            if (number.isEmpty()) {
                return new Reply.Failure("ERR value is not an integer or out of range");
            }
            value = number.getAsLong();
        }
        long sum = value + delta;
        if (((value ^ sum) & (delta ^ sum)) < 0) {
            return new Reply.Failure("ERR increment or decrement would overflow");
        }
        keys.put(key, new Cell(Bytes.utf8(Long.toString(sum)), expiryOf(old)));
        return new Reply.Int(sum);
    }

    private Reply append(Append append, long now) {
        keys.emits(KeyEvent.APPEND);
        Cell old = keys.live(append.key(), now);
        if (Cell.isNoString(old)) {
            return Elements.WRONG_TYPE;
        }
        StringValue string = StringValue.of(keys, append.key(), old);
        int end = string.length();
        long length = (long) end + append.suffix().length();
        if (length > append.maxBytes()) {
            throw new LimitExceeded(StringParts.TOO_LONG);
        }
        string.edit((int) length);
        string.write(end, append.suffix().toByteArray());
        string.save(now);
        return new Reply.Int(length);
    }

    private Reply setMany(List<Bytes> keysAndValues, Condition condition, long now) {
        keys.emits(KeyEvent.SET);
        boolean anyLive = false;
        for (int i = 0; i < keysAndValues.size(); i += 2) {
            anyLive |= keys.exists(keysAndValues.get(i), now);
        }
        boolean holds = condition != Condition.IF_ABSENT || !anyLive;
        for (int i = 0; holds && i < keysAndValues.size(); i += 2) {
            StringValue.set(
                    keys,
                    keysAndValues.get(i),
                    keysAndValues.get(i + 1),
                    Cell.NEVER,
                    /* old= */ null,
                    now);
        }
        return condition == Condition.ALWAYS ? Reply.OK : new Reply.Int(holds ? 1 : 0);
    }

    private Reply getAndDelete(Bytes key, long now) {
        Cell old = keys.live(key, now);
        if (Cell.isNoString(old)) {
            return Elements.WRONG_TYPE;
        }
        Reply reply = value(key, old);
        if (old != null) {
            keys.remove(key);
        }
        return reply;
    }

    private Reply getAndExpire(Bytes key, Expiry expiry, long now) {
        keys.emits(expiry instanceof Expiry.Never ? KeyEvent.PERSIST : KeyEvent.EXPIRE);
        Cell old = keys.live(key, now);
        if (Cell.isNoString(old)) {
            return Elements.WRONG_TYPE;
        }
        Reply reply = value(key, old);
        boolean isPersistent = old != null && !old.expires() && expiry instanceof Expiry.Never;
        if (old != null && !(isPersistent && keys.semantics().watchesLikeRedis())) {
            store(key, old.expiringAt(expiryMicros(expiry, old, now)), now);
        }
        return reply;
    }

    private Reply expire(Expire expire, long now) {
        keys.emits(KeyEvent.EXPIRE);
        Cell old = keys.live(expire.key(), now);
        if (old == null
                || (expire.onlyIfNone() && old.expires())
                || (expire.onlyIfSome() && !old.expires())) {
            return new Reply.Int(0);
        }
        long wanted = expiryMicros(expire.expiry(), old, now);
        boolean holds =
                switch (expire.bound()) {
                    case ANY -> true;
                    case LATER -> wanted > old.expiryMicros();
                    case EARLIER -> wanted < old.expiryMicros();
                };
        if (holds) {
            store(expire.key(), old.expiringAt(wanted), now);
        }
        return new Reply.Int(holds ? 1 : 0);
    }

    private Reply persist(Bytes key, long now) {
        keys.emits(KeyEvent.PERSIST);
        Cell old = keys.live(key, now);
        if (old == null || !old.expires()) {
            return new Reply.Int(0);
        }
        keys.put(key, old.expiringAt(Cell.NEVER));
        return new Reply.Int(1);
    }

    /// A kept expiry removes nothing: a locked key may outlive it.
    private void store(Bytes key, Bytes value, Expiry expiry, @Nullable Cell old, long now) {
        long expiryMicros = expiryMicros(expiry, old, now);
        if (expiryMicros <= (expiry instanceof Expiry.Keep ? 0 : now)) {
            keys.remove(key);
        } else {
            StringValue.set(keys, key, value, expiryMicros, old, now);
        }
    }

    /// Stores a value, or removes the key if its expiry is in the past.
    private void store(Bytes key, Cell cell, long now) {
        if (cell.expiryMicros() <= now) {
            keys.remove(key);
        } else {
            keys.put(key, cell);
        }
    }

    private static long expiryMicros(Expiry expiry, @Nullable Cell old, long now) {
        return switch (expiry) {
            case Expiry.Never() -> Cell.NEVER;
            case Expiry.Keep() -> expiryOf(old);
            case Expiry.After(long micros) -> Math.min(now, Expiry.LAST_MICROS) + micros;
            case Expiry.At(long micros) -> micros;
        };
    }

    private static long expiryOf(@Nullable Cell cell) {
        return cell == null ? Cell.NEVER : cell.expiryMicros();
    }

    private Reply value(Bytes key, @Nullable Cell cell) {
        return cell == null ? Reply.NIL : new Reply.Bulk(StringValue.whole(keys, key, cell));
    }
}
