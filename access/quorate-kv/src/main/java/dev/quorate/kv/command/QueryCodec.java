package dev.quorate.kv.command;

import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.kv.command.KvQuery.Exists;
import dev.quorate.kv.command.KvQuery.ExpiryOf;
import dev.quorate.kv.command.KvQuery.FieldForm;
import dev.quorate.kv.command.KvQuery.Form;
import dev.quorate.kv.command.KvQuery.Get;
import dev.quorate.kv.command.KvQuery.GetMany;
import dev.quorate.kv.command.KvQuery.HashForm;
import dev.quorate.kv.command.KvQuery.Length;
import dev.quorate.kv.command.KvQuery.Range;
import dev.quorate.kv.command.KvQuery.Size;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encoding of queries: a version, an opcode, then the fields in the order of the record.
public final class QueryCodec {
    private static final int VERSION = 1;

    /// In place of the version: a reply that is not small is refused.
    private static final int SMALL = 2;

    /// In place of the version: the query has a [ReplyLimit].
    private static final int LIMITED = 3;

    private static final int GET = 1;
    private static final int GET_MANY = 2;
    private static final int EXISTS = 3;
    private static final int LENGTH = 4;
    private static final int RANGE = 5;
    private static final int TYPE = 6;
    private static final int EXPIRY_OF = 7;
    private static final int SIZE = 8;
    private static final int CHANGES = 9;
    private static final int PAGE = 10;
    private static final int RANDOM = 11;
    private static final int FIELDS = 12;
    private static final int HASH = 13;
    private static final int HASH_PAGE = 14;
    private static final int FINGERPRINT = 15;
    private static final int RUN_SCRIPT = 16;
    private static final int CALL = 17;
    private static final int MESSAGES = 18;
    private static final int EVENTS = 19;
    private static final int COUNT = 20;
    private static final int FOLLOW = 21;
    private static final int VERSIONS = 22;
    // 23 is the opcode of RowQuery
    private static final int LAST_MESSAGE = 30;
    private static final int MESSAGES_OR_LOST = 35;

    /// In the order of their encoded numbers: append only.
    private static final List<Form> FORMS =
            List.of(Form.SECONDS_LEFT, Form.MILLIS_LEFT, Form.AT_SECONDS, Form.AT_MILLIS);

    private static final List<FieldForm> FIELD_FORMS =
            List.of(FieldForm.VALUE, FieldForm.VALUES, FieldForm.EXISTS, FieldForm.LENGTH);
    private static final List<HashForm> HASH_FORMS =
            List.of(HashForm.COUNT, HashForm.ALL, HashForm.NAMES, HashForm.VALUES);

    private QueryCodec() {}

    /// Encodes a query.
    public static Bytes encode(KvQuery query) {
        return encode(query, new BytesWriter().u8(VERSION));
    }

    /// Encodes a query that gets [Reply.TooLarge] unless the limit admits its reply.
    public static Bytes encodeSmall(KvQuery query, ReplyLimit limit) {
        BytesWriter out = new BytesWriter();
        return encode(query, limit.isNone() ? out.u8(SMALL) : out.u8(LIMITED).i32(limit.bytes()));
    }

    /// The limit of a valid query; null unless it is from [#encodeSmall].
    public static @Nullable ReplyLimit limitOf(Bytes encoded) {
        return readHeader(new BytesReader(encoded));
    }

    private static @Nullable ReplyLimit readHeader(BytesReader in) {
        int header = in.u8();
        return switch (header) {
            case VERSION -> null;
            case SMALL -> ReplyLimit.NONE;
            case LIMITED -> new ReplyLimit(in.i32());
            default -> throw new MalformedBytes("query of version " + header);
        };
    }

    private static Bytes encode(KvQuery query, BytesWriter out) {
        switch (query) {
            case Get(Bytes key) -> out.u8(GET).bytes(key);
            case GetMany(List<Bytes> keys) -> out.u8(GET_MANY).list(keys);
            case Exists(List<Bytes> keys) -> out.u8(EXISTS).list(keys);
            case Length(Bytes key) -> out.u8(LENGTH).bytes(key);
            case Range(Bytes key, long first, long last) ->
                    out.u8(RANGE).bytes(key).i64(first).i64(last);
            case KvQuery.Type(Bytes key) -> out.u8(TYPE).bytes(key);
            case ExpiryOf(Bytes key, Form form) -> out.u8(EXPIRY_OF).bytes(key).choice(FORMS, form);
            case KvQuery.Versions(List<Bytes> keys) -> out.u8(VERSIONS).list(keys);
            case Size() -> out.u8(SIZE);
            case KvQuery.Count(VShardSet vshards, boolean isAll, boolean withExpiring) ->
                    out.u8(COUNT).bytes(vshards.bits()).u8(isAll ? 1 : 0).u8(withExpiring ? 1 : 0);
            case KvQuery.Page(
                            VShardSet vshards,
                            Bytes from,
                            long mark,
                            int rowsMax,
                            Bytes pattern,
                            Bytes type,
                            Database database) -> {
                out.u8(PAGE).bytes(vshards.bits()).bytes(from).i64(mark).i32(rowsMax);
                write(database, out.bytes(pattern).bytes(type));
            }
            case KvQuery.Fields(Bytes key, List<Bytes> names, FieldForm form) ->
                    out.u8(FIELDS).bytes(key).list(names).choice(FIELD_FORMS, form);
            case KvQuery.Hash(Bytes key, HashForm form) ->
                    out.u8(HASH).bytes(key).choice(HASH_FORMS, form);
            case KvQuery.Fingerprint(List<Bytes> keys) -> out.u8(FINGERPRINT).list(keys);
            case KvQuery.HashPage page -> {
                out.u8(HASH_PAGE).bytes(page.key()).i64(page.mark()).i32(page.rowsMax());
                out.bytes(page.pattern()).u8(page.namesOnly() ? 1 : 0);
            }
            case KvQuery.Call(DataCall call) -> call.write(out.u8(CALL));
            case KvQuery.RunScript(ScriptCall call) -> call.write(out.u8(RUN_SCRIPT));
            case KvQuery.Random(VShardSet vshards, long seed, Database database) ->
                    write(database, out.u8(RANDOM).bytes(vshards.bits()).i64(seed));
            case KvQuery.LastMessage(int slot) -> out.u8(LAST_MESSAGE).i32(slot);
            case KvQuery.Messages(long after, boolean namesLost) ->
                    out.u8(namesLost ? MESSAGES_OR_LOST : MESSAGES).i64(after);
            case KvQuery.Events(long after) -> out.u8(EVENTS).i64(after);
            case KvQuery.Follow(Bytes key, WatchRequest request) ->
                    request.write(out.u8(FOLLOW).bytes(key));
            case KvQuery.Changes(Bytes key, long after) -> out.u8(CHANGES).bytes(key).i64(after);
        }
        return out.finish();
    }

    /// Decodes a query.
    ///
    /// @throws MalformedBytes if the bytes are not exactly one query of a known version
    public static KvQuery decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        var _ = readHeader(in);
        int opcode = in.u8();
        KvQuery query =
                switch (opcode) {
                    case GET -> new Get(in.bytes());
                    case GET_MANY -> new GetMany(in.list());
                    case EXISTS -> new Exists(in.list());
                    case LENGTH -> new Length(in.bytes());
                    case RANGE -> new Range(in.bytes(), in.i64(), in.i64());
                    case TYPE -> new KvQuery.Type(in.bytes());
                    case EXPIRY_OF -> new ExpiryOf(in.bytes(), in.choice(FORMS));
                    case VERSIONS -> new KvQuery.Versions(in.list());
                    case SIZE -> new Size();
                    case COUNT ->
                            new KvQuery.Count(vshards(in), in.below(2) == 1, in.below(2) == 1);
                    case CALL -> new KvQuery.Call(DataCall.read(in));
                    case RUN_SCRIPT -> new KvQuery.RunScript(ScriptCall.read(in));
                    case PAGE ->
                            new KvQuery.Page(
                                    vshards(in),
                                    in.bytes(),
                                    in.i64(),
                                    in.i32(),
                                    in.bytes(),
                                    in.bytes(),
                                    database(in));
                    case FIELDS ->
                            new KvQuery.Fields(in.bytes(), in.list(), in.choice(FIELD_FORMS));
                    case HASH -> new KvQuery.Hash(in.bytes(), in.choice(HASH_FORMS));
                    case FINGERPRINT -> new KvQuery.Fingerprint(in.list());
                    case HASH_PAGE ->
                            new KvQuery.HashPage(
                                    in.bytes(), in.i64(), in.i32(), in.bytes(), in.below(2) == 1);
                    case RANDOM -> new KvQuery.Random(vshards(in), in.i64(), database(in));
                    case LAST_MESSAGE -> new KvQuery.LastMessage(in.i32());
                    case MESSAGES -> new KvQuery.Messages(in.i64());
                    case MESSAGES_OR_LOST -> new KvQuery.Messages(in.i64(), /* namesLost= */ true);
                    case EVENTS -> new KvQuery.Events(in.i64());
                    case FOLLOW -> new KvQuery.Follow(in.bytes(), WatchRequest.read(in));
                    case CHANGES -> new KvQuery.Changes(in.bytes(), in.i64());
                    default -> throw new MalformedBytes("query with opcode " + opcode);
                };
        in.end();
        return query;
    }

    /// Leaves out database 0, so that nodes of earlier versions can read the query.
    private static void write(Database database, BytesWriter out) {
        if (!database.isFirst()) {
            out.u8(database.number());
        }
    }

    private static Database database(BytesReader in) {
        if (!in.hasMore()) {
            return Database.FIRST;
        }
        Database database = new Database(in.below(Database.COUNT));
        if (database.isFirst()) {
            throw new MalformedBytes("a query that names database 0");
        }
        return database;
    }

    public static VShardSet vshards(BytesReader in) {
        Bytes bits = in.bytes();
        if (bits.length() > VShardSet.BYTES_MAX) {
            throw new MalformedBytes("a set of vShards of " + bits.length() + " bytes");
        }
        return new VShardSet(bits);
    }
}
