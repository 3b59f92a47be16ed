package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.type.Elements;
import dev.quorate.internal.kv.type.HashPages;
import dev.quorate.internal.kv.type.Hashes;
import dev.quorate.internal.kv.type.KeyCounting;
import dev.quorate.internal.kv.type.KeyPages;
import dev.quorate.internal.kv.type.Refusals;
import dev.quorate.internal.kv.type.StringValue;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvQuery.Exists;
import dev.quorate.kv.command.KvQuery.ExpiryOf;
import dev.quorate.kv.command.KvQuery.Form;
import dev.quorate.kv.command.KvQuery.Get;
import dev.quorate.kv.command.KvQuery.GetMany;
import dev.quorate.kv.command.KvQuery.Length;
import dev.quorate.kv.command.KvQuery.Range;
import dev.quorate.kv.command.KvQuery.Size;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes queries with the results of Redis.
///
/// @see <a href="https://redis.io/docs/latest/commands/">Redis commands</a>
final class KvQueries {
    private static final long NO_KEY = -2;
    private static final long NO_EXPIRY = -1;

    private static final long MICROS_PER_MILLI = 1_000;
    private static final long MILLIS_PER_SECOND = 1_000;

    private final Keyspace keys;
    private final KeyPages pages;
    private final Hashes hashes;
    private final HashPages hashPages;
    private final Calls calls;

    KvQueries(Keyspace keys) {
        this.keys = keys;
        this.pages = new KeyPages(keys);
        this.hashes = new Hashes(keys);
        this.calls = new Calls(keys);
        this.hashPages = new HashPages(keys);
    }

    /// Executes one query.
    ///
    /// @param logMicros applied log time: keys that have expired by then do not exist
    /// @param nowMicros wall clock, used only for the time left until an expiry
    Reply answer(KvQuery query, long logMicros, long nowMicros) {
        return switch (query) {
            case Get(Bytes key) -> value(key, keys.live(key, logMicros));
            case GetMany(List<Bytes> wanted) -> getMany(wanted, logMicros);
            case Exists(List<Bytes> wanted) ->
                    new Reply.Int(
                            wanted.stream().filter(key -> keys.exists(key, logMicros)).count());
            case KvQuery.Fields fields -> hashes.fields(fields, logMicros);
            case KvQuery.Hash(Bytes key, KvQuery.HashForm form) -> hashes.all(key, form, logMicros);
            case KvQuery.Fingerprint(List<Bytes> watched) -> {
                Bytes fingerprint = new Transactions(keys).fingerprint(watched, logMicros);
                yield fingerprint == null
                        ? new Reply.Failure("ERR a hash is too large to be watched")
                        : new Reply.Bulk(fingerprint);
            }
            case KvQuery.Call(DataCall call) -> calls.answer(call, logMicros, nowMicros);
            case KvQuery.RunScript(ScriptCall call) ->
                    Scripts.run(keys, call, step -> answer(step, logMicros), false, logMicros);
            case KvQuery.Versions(List<Bytes> watched) ->
                    watched.stream()
                                    .allMatch(key ->
                                            keys.isWatched(key, Math.max(logMicros, nowMicros)))
                            ? new Transactions(keys).versions(watched, logMicros)
                            : Reply.NIL;
            case KvQuery.HashPage page -> hashPages.page(page, Cell.HASH, logMicros);
            case Length(Bytes key) -> {
                Cell cell = keys.live(key, logMicros);
                if (Cell.isNoString(cell)) {
                    yield Elements.WRONG_TYPE;
                }
                yield new Reply.Int(cell == null ? 0 : cell.length());
            }
            case Range(Bytes key, long first, long last) ->
                    range(key, keys.live(key, logMicros), first, last);
            case KvQuery.Type(Bytes key) -> {
                Cell cell = keys.live(key, logMicros);
                yield new Reply.Simple(cell == null ? "none" : cell.type().toUtf8());
            }
            case ExpiryOf(Bytes key, Form form) ->
                    new Reply.Int(
                            expiry(
                                    keys.live(key, logMicros),
                                    form,
                                    Math.max(logMicros, nowMicros)));
            case Size() -> new Reply.Int(keys.status().keys());
            case KvQuery.Count count -> new KeyCounting(keys).count(count);
            case KvQuery.Page page -> pages.page(page, logMicros);
            case KvQuery.Random random -> pages.random(random, logMicros);
            case KvQuery.Changes _,
                    KvQuery.Follow _,
                    KvQuery.Messages _,
                    KvQuery.LastMessage _,
                    KvQuery.Events _ ->
                    throw new IllegalStateException("changes are answered from the history");
        };
    }

    /// Executes a command of a script that only reads.
    private Reply answer(Step step, long logMicros) {
        try {
            keys.work().check();
            return switch (step) {
                case Step.Ask(KvQuery query) -> answer(query, logMicros, logMicros);
                case Step.Change _ -> throw new IllegalStateException("a write in a query");
            };
        } catch (RefusedWrite refused) {
            return Refusals.reply(keys.semantics(), refused);
        }
    }

    /// The answer may be much larger than the request, which may repeat a key many times.
    private Reply getMany(List<Bytes> wanted, long logMicros) {
        List<Reply> values = new ArrayList<>(wanted.size());
        long bytes = 0;
        for (Bytes key : wanted) {
            Cell live = keys.live(key, logMicros);
            Cell cell = Cell.isNoString(live) ? null : live;
            bytes += cell == null ? 0 : cell.length();
            if (bytes > keys.semantics().replyBytesMax()) {
                throw LimitExceeded.ofReply(keys.semantics().replyBytesMax());
            }
            values.add(value(key, cell));
        }
        return new Reply.Sequence(values);
    }

    private Reply range(Bytes key, @Nullable Cell cell, long first, long last) {
        if (Cell.isNoString(cell)) {
            return Elements.WRONG_TYPE;
        }
        StringValue value = StringValue.of(keys, key, cell);
        long length = value.length();
        long from = Math.max(0, first < 0 ? length + first : first);
        long to = Math.min(length - 1, last < 0 ? Math.max(0, length + last) : last);
        if (from > to || (first < 0 && last < 0 && first > last)) {
            return new Reply.Bulk(Bytes.EMPTY);
        }
        return new Reply.Bulk(Bytes.wrap(value.read((int) from, (int) (to - from + 1))));
    }

    static long expiry(@Nullable Cell cell, Form form, long nowMicros) {
        if (cell == null) {
            return NO_KEY;
        }
        if (!cell.expires()) {
            return NO_EXPIRY;
        }
        long atMillis = cell.expiryMicros() / MICROS_PER_MILLI;
        // a key exists until its expiry time is reached in the log, so at least 1 ms is left
        long leftMillis = Math.max(1, (cell.expiryMicros() - nowMicros) / MICROS_PER_MILLI);
        return switch (form) {
            case SECONDS_LEFT -> (leftMillis + MILLIS_PER_SECOND / 2) / MILLIS_PER_SECOND;
            case MILLIS_LEFT -> leftMillis;
            case AT_SECONDS -> (atMillis + MILLIS_PER_SECOND / 2) / MILLIS_PER_SECOND;
            case AT_MILLIS -> atMillis;
        };
    }

    private Reply value(Bytes key, @Nullable Cell cell) {
        if (Cell.isNoString(cell)) {
            return Elements.WRONG_TYPE;
        }
        return cell == null ? Reply.NIL : new Reply.Bulk(StringValue.whole(keys, key, cell));
    }
}
