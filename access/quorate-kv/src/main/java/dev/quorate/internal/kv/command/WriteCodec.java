package dev.quorate.internal.kv.command;

import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Append;
import dev.quorate.internal.kv.command.KvWrite.Bound;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.KvWrite.Delete;
import dev.quorate.internal.kv.command.KvWrite.Expire;
import dev.quorate.internal.kv.command.KvWrite.GetAndDelete;
import dev.quorate.internal.kv.command.KvWrite.GetAndExpire;
import dev.quorate.internal.kv.command.KvWrite.Increment;
import dev.quorate.internal.kv.command.KvWrite.Persist;
import dev.quorate.internal.kv.command.KvWrite.SetMany;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.command.KvWrite.Watched;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.Database;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.util.ArrayList;
import java.util.List;

/// Encoding of writes: a header, an opcode, then the fields in the order of the record. The header
/// is the byte 1, or the byte 2 and the cluster version whose semantics apply, from 4 on. Steps of
/// a transaction have the header 1 and the semantics of the transaction.
///
/// From cluster version 5 on, the header may be the byte 3, the version, and a [ReplyLimit].
///
/// Logs contain these bytes, so numbers are never reused. A new field or choice needs a new opcode,
/// for which [#versionOf] returns the cluster version that supports it.
public final class WriteCodec {
    private static final int VERSION = 1;
    private static final int VERSIONED = 2;
    private static final int LIMITED = 3;
    private static final int LIMITED_HEADER_BYTES = 2 + Integer.BYTES;
    private static final int SET = 1;
    private static final int DELETE = 2;
    private static final int INCREMENT = 3;
    private static final int APPEND = 4;
    private static final int SET_MANY = 5;
    private static final int GET_AND_DELETE = 6;
    private static final int GET_AND_EXPIRE = 7;
    private static final int EXPIRE = 8;
    private static final int PERSIST = 9;

    // since cluster version 2
    private static final int CLEAR = 10;
    private static final int SET_IF = 11;
    private static final int DELETE_IF = 12;
    private static final int HASH_SET = 13;
    private static final int HASH_DELETE = 14;
    private static final int HASH_INCREMENT = 15;
    private static final int TRANSACTION = 16;
    private static final int RUN_SCRIPT = 17;
    private static final int CALL = 18;

    // since cluster version 3
    private static final int RUN_SCRIPT_WITH_SELECTORS = 19;

    // since cluster version 4
    private static final int BATCH = 20;
    private static final int KEEP_VERSIONS = 21;
    // 22 is the opcode of RowWrites
    private static final int CLEAR_DATABASE = 23;

    /// Result of [#versionOf] for writes that this build does not support.
    public static final int UNKNOWN = Integer.MAX_VALUE;

    // in the order of their encoded numbers: append only
    private static final List<Condition> CONDITIONS =
            List.of(Condition.ALWAYS, Condition.IF_ABSENT, Condition.IF_PRESENT);
    private static final List<Answer> ANSWERS = List.of(Answer.OK, Answer.OLD, Answer.NUMBER);
    private static final List<Bound> BOUNDS = List.of(Bound.ANY, Bound.LATER, Bound.EARLIER);

    private WriteCodec() {}

    /// Encodes a write without a cluster version, as a step of another write has it. As an entry,
    /// it has the semantics of versions 1 to 3.
    public static Bytes encode(KvWrite write) {
        return encode(write, new BytesWriter().u8(VERSION));
    }

    /// Encodes a write with the semantics of a cluster version.
    public static Bytes encode(KvWrite write, int clusterVersion) {
        BytesWriter out = new BytesWriter();
        return encode(write, out.u8(VERSIONED).u8(clusterVersion));
    }

    /// Encodes a write with a limit, which applies to each write of a batch.
    public static Bytes encode(KvWrite write, int clusterVersion, ReplyLimit limit) {
        return limit.isNone()
                ? encode(write, clusterVersion)
                : encode(
                        write, new BytesWriter().u8(LIMITED).u8(clusterVersion).i32(limit.bytes()));
    }

    /// The limit of a valid write.
    public static ReplyLimit limitOf(Bytes encoded) {
        return encoded.at(0) == LIMITED ? readHeader(new BytesReader(encoded)) : ReplyLimit.NONE;
    }

    private static ReplyLimit readHeader(BytesReader in) {
        int header = in.u8();
        if (header != VERSION && !isKnown(header, in.u8())) {
            throw new MalformedBytes("write of version " + header);
        }
        return header == LIMITED ? new ReplyLimit(in.i32()) : ReplyLimit.NONE;
    }

    private static Bytes encode(KvWrite write, BytesWriter out) {
        switch (write) {
            case KvWrite.Set(
                            Bytes key,
                            Bytes value,
                            Condition condition,
                            Answer answer,
                            Expiry e) -> {
                out.u8(SET).bytes(key).bytes(value);
                out.choice(CONDITIONS, condition).choice(ANSWERS, answer);
                expiry(e, out);
            }
            case Delete(List<Bytes> keys) -> out.u8(DELETE).list(keys);
            case Increment(Bytes key, long delta) -> out.u8(INCREMENT).bytes(key).i64(delta);
            case Append(Bytes key, Bytes suffix, int max) ->
                    out.u8(APPEND).bytes(key).bytes(suffix).i32(max);
            case SetMany(List<Bytes> keysAndValues, Condition condition) ->
                    out.u8(SET_MANY).list(keysAndValues).choice(CONDITIONS, condition);
            case GetAndDelete(Bytes key) -> out.u8(GET_AND_DELETE).bytes(key);
            case GetAndExpire(Bytes key, Expiry e) -> {
                out.u8(GET_AND_EXPIRE).bytes(key);
                expiry(e, out);
            }
            case Expire(
                            Bytes key,
                            Expiry e,
                            boolean onlyIfNone,
                            boolean onlyIfSome,
                            Bound bound) -> {
                out.u8(EXPIRE).bytes(key);
                expiry(e, out);
                out.u8(onlyIfNone ? 1 : 0).u8(onlyIfSome ? 1 : 0).choice(BOUNDS, bound);
            }
            case KvWrite.KeepVersions(List<Bytes> keys) -> out.u8(KEEP_VERSIONS).list(keys);
            case Persist(Bytes key) -> out.u8(PERSIST).bytes(key);
            case KvWrite.SetIf set -> {
                out.u8(SET_IF).bytes(set.key()).bytes(set.value());
                out.u8(set.equal() ? 1 : 0).bytes(set.expected()).choice(ANSWERS, set.answer());
                expiry(set.expiry(), out);
            }
            case KvWrite.DeleteIf(Bytes key, boolean equal, Bytes expected) ->
                    out.u8(DELETE_IF).bytes(key).u8(equal ? 1 : 0).bytes(expected);
            case KvWrite.HashSet(
                            Bytes key,
                            List<Bytes> namesAndValues,
                            boolean onlyIfAbsent,
                            Answer answer) -> {
                out.u8(HASH_SET).bytes(key).list(namesAndValues);
                out.u8(onlyIfAbsent ? 1 : 0).choice(ANSWERS, answer);
            }
            case KvWrite.HashDelete(Bytes key, List<Bytes> names) ->
                    out.u8(HASH_DELETE).bytes(key).list(names);
            case KvWrite.HashIncrement(Bytes key, Bytes name, long delta) ->
                    out.u8(HASH_INCREMENT).bytes(key).bytes(name).i64(delta);
            case KvWrite.Batch(List<KvWrite> writes) ->
                    out.u8(BATCH).list(writes.stream().map(WriteCodec::encode).toList());
            case KvWrite.Transaction(List<Watched> watched, List<Step> steps) ->
                    transaction(watched, steps, out);
            case KvWrite.Call(DataCall call) -> call.write(out.u8(CALL));
            case KvWrite.RunScript(ScriptCall call) ->
                    call.write(
                            out.u8(call.hasSelectors() ? RUN_SCRIPT_WITH_SELECTORS : RUN_SCRIPT));
            case KvWrite.Clear clear -> write(clear, out);
        }
        return out.finish();
    }

    private static void write(KvWrite.Clear clear, BytesWriter out) {
        Database database = clear.database();
        out.u8(database == null ? CLEAR : CLEAR_DATABASE);
        out.bytes(clear.vshards().bits()).bytes(clear.from()).i32(clear.max());
        if (database != null) {
            out.u8(database.number());
        }
    }

    private static void transaction(List<Watched> watched, List<Step> steps, BytesWriter out) {
        out.u8(TRANSACTION).i32(watched.size());
        watched.forEach(seen -> out.list(seen.keys()).bytes(seen.fingerprint()));
        out.i32(steps.size());
        for (Step step : steps) {
            switch (step) {
                case Step.Change(KvWrite change) -> out.u8(1).bytes(encode(change));
                case Step.Ask(KvQuery query) -> out.u8(2).bytes(QueryCodec.encode(query));
            }
        }
    }

    /// Lowest cluster version that has the encoding of a write, or [#UNKNOWN] if this build does
    /// not support it. Checks header and opcode only, also of the steps of a transaction: the
    /// commands that it names may need a later version.
    public static int versionOf(Bytes encoded) {
        if (encoded.length() < 2) {
            return 1;
        }
        if (encoded.at(0) == VERSION) {
            return versionOfOpcode(encoded.at(1), encoded);
        }
        int version = encoded.at(1) & 0xff;
        int opcodeAt = opcodeAt(encoded);
        boolean isKnown = isKnown(encoded.at(0), version) && encoded.length() > opcodeAt;
        return isKnown
                ? Math.max(version, versionOfOpcode(encoded.at(opcodeAt), encoded))
                : UNKNOWN;
    }

    /// The position of the opcode behind a header with a cluster version.
    private static int opcodeAt(Bytes encoded) {
        return encoded.at(0) == LIMITED ? LIMITED_HEADER_BYTES : 2;
    }

    private static boolean isKnown(int header, int version) {
        return ((header == VERSIONED && PastFeature.VERSIONED_COMMANDS.isIn(version))
                        || (header == LIMITED && PastFeature.REPLY_LIMITS.isIn(version)))
                && version <= ClusterVersion.LATEST;
    }

    private static int versionOfOpcode(int opcode, Bytes encoded) {
        if (opcode >= BATCH && opcode <= CLEAR_DATABASE && encoded.at(0) != VERSION) {
            return ClusterVersion.V4;
        }
        if (opcode < SET || opcode > RUN_SCRIPT_WITH_SELECTORS) {
            return UNKNOWN;
        }
        if (opcode == TRANSACTION) {
            return versionOfSteps(encoded);
        }
        return opcode <= PERSIST ? 1 : opcode <= CALL ? 2 : 3;
    }

    /// The cluster version whose semantics apply to a valid write. Versions 1 to 3 have the same.
    public static int semanticsOf(Bytes encoded) {
        return encoded.at(0) != VERSION ? encoded.at(1) & 0xff : ClusterVersion.V3;
    }

    private static int versionOfSteps(Bytes transaction) {
        int version = 2;
        try {
            for (Step step : ((KvWrite.Transaction) decode(transaction)).steps()) {
                if (step instanceof Step.Change(KvWrite.RunScript(ScriptCall call))
                        && call.hasSelectors()) {
                    version = 3;
                }
            }
            return version;
        } catch (MalformedBytes _) {
            return UNKNOWN;
        }
    }

    private static KvWrite.Batch batch(List<Bytes> writes) {
        if (writes.isEmpty()
                || writes.stream()
                        .anyMatch(one ->
                                one.length() < 2 || one.at(0) != VERSION || one.at(1) >= BATCH)) {
            throw new MalformedBytes("an empty or nested batch");
        }
        return new KvWrite.Batch(writes.stream().map(WriteCodec::decode).toList());
    }

    private static KvWrite.Transaction transaction(BytesReader in) {
        List<Watched> watched = new ArrayList<>();
        for (int left = in.count(8); left > 0; left--) {
            watched.add(new Watched(in.list(), in.bytes()));
        }
        List<Step> steps = new ArrayList<>();
        for (int left = in.count(5); left > 0; left--) {
            int kind = in.u8();
            Bytes step = in.bytes();
            boolean isNested =
                    step.length() > 1
                            && kind == 1
                            && (step.at(0) != VERSION
                                    || step.at(1) == TRANSACTION
                                    || step.at(1) >= BATCH);
            if (isNested || kind < 1 || kind > 2) {
                throw new MalformedBytes("a step of kind " + kind);
            }
            steps.add(
                    kind == 1
                            ? new Step.Change(decode(step))
                            : new Step.Ask(QueryCodec.decode(step)));
        }
        return new KvWrite.Transaction(watched, steps);
    }

    /// Decodes a write.
    ///
    /// @throws MalformedBytes if the bytes are not exactly one write of a known version
    public static KvWrite decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        var _ = readHeader(in);
        KvWrite write = body(in);
        in.end();
        return write;
    }

    private static KvWrite body(BytesReader in) {
        int opcode = in.u8();
        return switch (opcode) {
            case SET ->
                    new KvWrite.Set(
                            in.bytes(),
                            in.bytes(),
                            in.choice(CONDITIONS),
                            in.choice(ANSWERS),
                            expiry(in));
            case DELETE -> new Delete(in.list());
            case CALL -> new KvWrite.Call(DataCall.read(in));
            case RUN_SCRIPT, RUN_SCRIPT_WITH_SELECTORS -> script(in, opcode);
            case INCREMENT -> new Increment(in.bytes(), in.i64());
            case APPEND -> new Append(in.bytes(), in.bytes(), in.i32());
            case SET_MANY -> new SetMany(pairs(in), in.choice(CONDITIONS));
            case GET_AND_DELETE -> new GetAndDelete(in.bytes());
            case GET_AND_EXPIRE -> new GetAndExpire(in.bytes(), expiry(in));
            case EXPIRE ->
                    new Expire(
                            in.bytes(),
                            expiry(in),
                            in.below(2) == 1,
                            in.below(2) == 1,
                            in.choice(BOUNDS));
            case KEEP_VERSIONS -> new KvWrite.KeepVersions(in.list());
            case PERSIST -> new Persist(in.bytes());
            case TRANSACTION -> transaction(in);
            case BATCH -> batch(in.list());
            case SET_IF ->
                    new KvWrite.SetIf(
                            in.bytes(),
                            in.bytes(),
                            in.below(2) == 1,
                            in.bytes(),
                            in.choice(ANSWERS),
                            expiry(in));
            case DELETE_IF -> new KvWrite.DeleteIf(in.bytes(), in.below(2) == 1, in.bytes());
            case HASH_SET ->
                    new KvWrite.HashSet(
                            in.bytes(), pairs(in), in.below(2) == 1, in.choice(ANSWERS));
            case HASH_DELETE -> new KvWrite.HashDelete(in.bytes(), in.list());
            case HASH_INCREMENT -> new KvWrite.HashIncrement(in.bytes(), in.bytes(), in.i64());
            case CLEAR -> new KvWrite.Clear(QueryCodec.vshards(in), in.bytes(), in.i32());
            case CLEAR_DATABASE ->
                    new KvWrite.Clear(
                            QueryCodec.vshards(in),
                            in.bytes(),
                            in.i32(),
                            new Database(in.below(Database.COUNT)));
            default -> throw new MalformedBytes("write with opcode " + opcode);
        };
    }

    private static KvWrite script(BytesReader in, int opcode) {
        ScriptCall call = ScriptCall.read(in);
        if (call.hasSelectors() != (opcode == RUN_SCRIPT_WITH_SELECTORS)) {
            throw new MalformedBytes("permissions of a script that do not fit opcode " + opcode);
        }
        return new KvWrite.RunScript(call);
    }

    private static List<Bytes> pairs(BytesReader in) {
        List<Bytes> pairs = in.list();
        if (pairs.isEmpty() || pairs.size() % 2 != 0) {
            throw new MalformedBytes(pairs.size() + " keys and values");
        }
        return pairs;
    }

    private static void expiry(Expiry expiry, BytesWriter out) {
        switch (expiry) {
            case Expiry.Never() -> out.u8(0);
            case Expiry.Keep() -> out.u8(1);
            case Expiry.After(long micros) -> out.u8(2).i64(micros);
            case Expiry.At(long micros) -> out.u8(3).i64(micros);
        }
    }

    private static Expiry expiry(BytesReader in) {
        int kind = in.below(4);
        if (kind < 2) {
            return kind == 0 ? new Expiry.Never() : new Expiry.Keep();
        }
        long micros = in.i64();
        if (micros > Expiry.LAST_MICROS || micros < -Expiry.LAST_MICROS) {
            throw new MalformedBytes("expiry out of range: " + micros);
        }
        return kind == 2 ? new Expiry.After(micros) : new Expiry.At(micros);
    }

    /// Whether a write may contain a [DataCall]. Cheaper than decoding it.
    public static boolean namesCommands(Bytes encoded) {
        int at = !encoded.isEmpty() && encoded.at(0) != VERSION ? opcodeAt(encoded) : 1;
        return encoded.length() > at
                && (encoded.at(at) == CALL
                        || encoded.at(at) == TRANSACTION
                        || encoded.at(at) == BATCH);
    }

    /// Header and opcode of a write that is [#UNKNOWN], for a message.
    public static String describe(Bytes encoded) {
        return (encoded.at(0) == VERSIONED || encoded.at(0) == LIMITED)
                        && encoded.length() > opcodeAt(encoded)
                ? "cluster version "
                        + (encoded.at(1) & 0xff)
                        + " and opcode "
                        + (encoded.at(opcodeAt(encoded)) & 0xff)
                : "format " + (encoded.at(0) & 0xff) + " and opcode " + (encoded.at(1) & 0xff);
    }
}
