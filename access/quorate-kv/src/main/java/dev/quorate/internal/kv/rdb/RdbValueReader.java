package dev.quorate.internal.kv.rdb;

import com.moilioncircle.redis.replicator.Constants;
import dev.quorate.internal.kv.rdb.RdbException.Reason;
import dev.quorate.internal.kv.rdb.RdbValue.Field;
import dev.quorate.internal.kv.rdb.RdbValue.Fields;
import dev.quorate.internal.kv.rdb.RdbValue.Items;
import dev.quorate.internal.kv.rdb.RdbValue.Members;
import dev.quorate.internal.kv.rdb.RdbValue.Scored;
import dev.quorate.internal.kv.rdb.RdbValue.Scores;
import dev.quorate.internal.kv.rdb.RdbValue.Text;
import dev.quorate.internal.kv.rdb.RdbValue.Unsupported;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Reads a value in any of its encodings.
final class RdbValueReader {
    private static final Unsupported FIELD_EXPIRY = new Unsupported("hash with field expiry");

    /// Precedes the type of a key to which modules have attached data, since Redis 8.6.
    static final int KEY_METADATA = 243;

    /// Valkey numbers its own formats from here on, and gives other meanings to codes above 21.
    static final int FIRST_VALKEY_VERSION = 80;

    // types that the library lacks
    private static final int EXPIRING_HASH = 22;
    private static final int EXPIRING_HASH_LISTPACK = 23;
    private static final int STREAM_4 = 26;
    private static final int STREAM_5 = 27;
    private static final int ARRAY = 28;

    private final RdbInput in;
    private final boolean isValkey;

    RdbValueReader(RdbInput in, int version) {
        this.in = in;
        this.isValkey = version >= FIRST_VALKEY_VERSION;
    }

    /// @param type the byte that names the type and its encoding
    RdbValue read(int type) throws IOException {
        if (isValkey && type > EXPIRING_HASH) {
            throw unknown(type);
        }
        return switch (type) {
            case Constants.RDB_TYPE_STRING -> new Text(in.string());
            case Constants.RDB_TYPE_LIST -> new Items(strings(1));
            case Constants.RDB_TYPE_LIST_ZIPLIST -> new Items(in.ziplist());
            case Constants.RDB_TYPE_LIST_QUICKLIST -> nodes(in::ziplist);
            case Constants.RDB_TYPE_LIST_QUICKLIST_2 -> nodes(this::listNode);
            case Constants.RDB_TYPE_SET -> new Members(strings(1));
            case Constants.RDB_TYPE_SET_INTSET -> new Members(in.intset());
            case Constants.RDB_TYPE_SET_LISTPACK -> new Members(in.listpack());
            case Constants.RDB_TYPE_HASH -> fields(strings(2));
            case Constants.RDB_TYPE_HASH_ZIPMAP -> fields(in.zipmap());
            case Constants.RDB_TYPE_HASH_ZIPLIST -> fields(in.ziplist());
            case Constants.RDB_TYPE_HASH_LISTPACK -> fields(in.listpack());
            case EXPIRING_HASH -> isValkey ? valkeyFields() : expiringFields();
            case EXPIRING_HASH_LISTPACK -> packedExpiringFields();
            case Constants.RDB_TYPE_HASH_METADATA -> afterEarliestExpiry(this::expiringFields);
            case Constants.RDB_TYPE_HASH_LISTPACK_EX ->
                    afterEarliestExpiry(this::packedExpiringFields);
            case Constants.RDB_TYPE_ZSET -> scores(in::textScore);
            case Constants.RDB_TYPE_ZSET_2 -> scores(() -> Double.longBitsToDouble(in.readLong(8)));
            case Constants.RDB_TYPE_ZSET_ZIPLIST -> packedScores(in.ziplist());
            case Constants.RDB_TYPE_ZSET_LISTPACK -> packedScores(in.listpack());
            case Constants.RDB_TYPE_STREAM_LISTPACKS -> new RdbStreamReader(in, 1).read();
            case Constants.RDB_TYPE_STREAM_LISTPACKS_2 -> new RdbStreamReader(in, 2).read();
            case Constants.RDB_TYPE_STREAM_LISTPACKS_3 -> new RdbStreamReader(in, 3).read();
            case STREAM_4 -> new RdbStreamReader(in, 4).read();
            case STREAM_5 -> new RdbStreamReader(in, 5).read();
            case ARRAY -> skipArray();
            case Constants.RDB_TYPE_MODULE_2 ->
                    new Unsupported("value of the module type " + skipModuleData());
            default -> throw unknown(type);
        };
    }

    private RdbException unknown(int type) {
        return new RdbException(
                Reason.UNSUPPORTED,
                "is damaged, or newer than Redis 8.8 and Valkey 9.1: unknown type %d before byte %d"
                        .formatted(type, in.position()));
    }

    private RdbValue skipArray() throws IOException {
        long count = in.count();
        if (in.number() != 0) {
            in.number(); // index of the last insertion
        }
        for (long left = count; left > 0; left--) {
            in.number(); // index
            switch ((int) in.number()) {
                case 0, 3 -> in.string();
                case 1, 2 -> in.readLong(8); // an integer or a double
                default ->
                        throw RdbException.damaged(
                                "invalid element of an array before byte " + in.position());
            }
        }
        return new Unsupported("value of the type array");
    }

    /// Elements that come in groups of `size`; none if the last group is incomplete.
    private List<Bytes> grouped(List<Bytes> elements, int size) {
        if (elements.size() % size == 0) {
            return elements;
        }
        in.flaw(RdbException.damaged("incomplete elements before byte " + in.position()));
        return List.of();
    }

    private List<Bytes> strings(int perElement) throws IOException {
        List<Bytes> strings = new ArrayList<>();
        for (long left = in.count(); left > 0; left--) {
            for (int i = 0; i < perElement; i++) {
                strings.add(in.string());
            }
        }
        return strings;
    }

    private Items nodes(RdbInput.Reading<List<Bytes>> node) throws IOException {
        List<Bytes> items = new ArrayList<>();
        for (long left = in.count(); left > 0; left--) {
            items.addAll(node.read());
        }
        return new Items(items);
    }

    private List<Bytes> listNode() throws IOException {
        long container = in.number();
        if (container == Constants.QUICKLIST_NODE_CONTAINER_PLAIN) {
            return List.of(in.string());
        }
        if (container == Constants.QUICKLIST_NODE_CONTAINER_PACKED) {
            return in.listpack();
        }
        throw RdbException.damaged("invalid part of a list before byte " + in.position());
    }

    private Fields fields(List<Bytes> elements) {
        List<Bytes> pairs = grouped(elements, 2);
        List<Field> fields = new ArrayList<>(pairs.size() / 2);
        for (int i = 0; i < pairs.size(); i += 2) {
            fields.add(new Field(pairs.get(i), pairs.get(i + 1)));
        }
        return new Fields(fields);
    }

    private RdbValue valkeyFields() throws IOException {
        List<Field> fields = new ArrayList<>();
        boolean expires = false;
        for (long left = in.count(); left > 0; left--) {
            fields.add(new Field(in.string(), in.string()));
            expires |= in.readLong(8) != RdbKey.NEVER;
        }
        return expires ? FIELD_EXPIRY : new Fields(fields);
    }

    private RdbValue afterEarliestExpiry(RdbInput.Reading<RdbValue> fields) throws IOException {
        in.readLong(8);
        return fields.read();
    }

    /// A hash keeps this encoding when its last expiry is removed.
    private RdbValue expiringFields() throws IOException {
        List<Field> fields = new ArrayList<>();
        boolean expires = false;
        for (long left = in.count(); left > 0; left--) {
            expires |= in.number() != 0;
            fields.add(new Field(in.string(), in.string()));
        }
        return expires ? FIELD_EXPIRY : new Fields(fields);
    }

    private RdbValue packedExpiringFields() throws IOException {
        List<Bytes> triples = grouped(in.listpack(), 3);
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < triples.size(); i += 3) {
            if (!triples.get(i + 2).toUtf8().equals("0")) {
                return FIELD_EXPIRY;
            }
            fields.add(new Field(triples.get(i), triples.get(i + 1)));
        }
        return new Fields(fields);
    }

    private Scores scores(RdbInput.Reading<Double> score) throws IOException {
        List<Scored> members = new ArrayList<>();
        for (long left = in.count(); left > 0; left--) {
            members.add(valid(new Scored(in.string(), score.read())));
        }
        return new Scores(members);
    }

    private Scores packedScores(List<Bytes> elements) {
        List<Bytes> pairs = grouped(elements, 2);
        List<Scored> members = new ArrayList<>(pairs.size() / 2);
        for (int i = 0; i < pairs.size(); i += 2) {
            try {
                members.add(valid(Scored.parse(pairs.get(i), pairs.get(i + 1))));
            } catch (NumberFormatException _) {
                invalidScore();
            }
        }
        return new Scores(members);
    }

    private Scored valid(Scored member) {
        if (Double.isNaN(member.score())) {
            invalidScore();
        }
        return member;
    }

    private void invalidScore() {
        in.flaw(RdbException.damaged("a score is no number before byte " + in.position()));
    }

    /// Passes over what follows [#KEY_METADATA].
    void skipKeyMetadata() throws IOException {
        for (long left = in.count(); left > 0; left--) {
            in.readBytes(4); // name and version of its class
            skipModuleFields();
        }
    }

    /// Passes over what a module has stored, and returns the name of its type.
    String skipModuleData() throws IOException {
        long id = in.number();
        skipModuleFields();
        StringBuilder name = new StringBuilder();
        // nine letters of 6 bits, then a version of 10 bits
        for (int shift = 58; shift >= 10; shift -= 6) {
            name.append(Constants.MODULE_SET[(int) (id >>> shift) & 63]);
        }
        return name.toString();
    }

    private void skipModuleFields() throws IOException {
        while (true) {
            switch ((int) in.number()) {
                case Constants.RDB_MODULE_OPCODE_EOF -> {
                    return;
                }
                case Constants.RDB_MODULE_OPCODE_SINT, Constants.RDB_MODULE_OPCODE_UINT ->
                        in.number();
                case Constants.RDB_MODULE_OPCODE_FLOAT -> in.readBytes(Float.BYTES);
                case Constants.RDB_MODULE_OPCODE_DOUBLE -> in.readBytes(Double.BYTES);
                case Constants.RDB_MODULE_OPCODE_STRING -> in.string();
                default ->
                        throw RdbException.damaged(
                                "invalid data of a module before byte " + in.position());
            }
        }
    }
}
