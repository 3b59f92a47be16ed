package dev.quorate.kv.rdb;

import com.moilioncircle.redis.replicator.Constants;
import dev.quorate.kv.rdb.RdbException.Reason;
import dev.quorate.kv.rdb.RdbValue.Field;
import dev.quorate.kv.rdb.RdbValue.Fields;
import dev.quorate.kv.rdb.RdbValue.Items;
import dev.quorate.kv.rdb.RdbValue.Members;
import dev.quorate.kv.rdb.RdbValue.Scored;
import dev.quorate.kv.rdb.RdbValue.Scores;
import dev.quorate.kv.rdb.RdbValue.Text;
import dev.quorate.kv.rdb.RdbValue.Unsupported;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Reads a value in any of its encodings.
final class RdbValueReader {
    private static final Unsupported FIELD_EXPIRY = new Unsupported("hash with field expiry");

    private final RdbInput in;

    RdbValueReader(RdbInput in) {
        this.in = in;
    }

    /// @param type the byte that names the type and its encoding
    RdbValue read(int type) throws IOException {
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
            case Constants.RDB_TYPE_HASH_METADATA -> expiringFields();
            case Constants.RDB_TYPE_HASH_LISTPACK_EX -> packedExpiringFields();
            case Constants.RDB_TYPE_ZSET -> scores(in::textScore);
            case Constants.RDB_TYPE_ZSET_2 -> scores(() -> Double.longBitsToDouble(in.readLong(8)));
            case Constants.RDB_TYPE_ZSET_ZIPLIST -> packedScores(in.ziplist());
            case Constants.RDB_TYPE_ZSET_LISTPACK -> packedScores(in.listpack());
            case Constants.RDB_TYPE_STREAM_LISTPACKS -> new RdbStreamReader(in, 1).read();
            case Constants.RDB_TYPE_STREAM_LISTPACKS_2 -> new RdbStreamReader(in, 2).read();
            case Constants.RDB_TYPE_STREAM_LISTPACKS_3 -> new RdbStreamReader(in, 3).read();
            case Constants.RDB_TYPE_MODULE_2 ->
                    new Unsupported("value of the module type " + skipModuleData());
            default ->
                    throw new RdbException(
                            Reason.UNSUPPORTED,
                            "is damaged, or of a newer Redis: unknown type %d before byte %d"
                                    .formatted(type, in.position()));
        };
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

    private static Fields fields(List<Bytes> pairs) {
        List<Field> fields = new ArrayList<>(pairs.size() / 2);
        for (int i = 0; i < pairs.size(); i += 2) {
            fields.add(new Field(pairs.get(i), pairs.get(i + 1)));
        }
        return new Fields(fields);
    }

    /// A hash keeps this encoding when its last expiry is removed.
    private RdbValue expiringFields() throws IOException {
        in.readLong(8); // the earliest expiry
        List<Field> fields = new ArrayList<>();
        boolean expires = false;
        for (long left = in.count(); left > 0; left--) {
            expires |= in.number() != 0;
            fields.add(new Field(in.string(), in.string()));
        }
        return expires ? FIELD_EXPIRY : new Fields(fields);
    }

    private RdbValue packedExpiringFields() throws IOException {
        in.readLong(8); // the earliest expiry
        List<Bytes> triples = in.listpack();
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < triples.size(); i += 3) {
            if (Long.parseLong(triples.get(i + 2).toUtf8()) != 0) {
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

    private Scores packedScores(List<Bytes> pairs) throws RdbException {
        List<Scored> members = new ArrayList<>(pairs.size() / 2);
        for (int i = 0; i < pairs.size(); i += 2) {
            members.add(valid(Scored.parse(pairs.get(i), pairs.get(i + 1))));
        }
        return new Scores(members);
    }

    private Scored valid(Scored member) throws RdbException {
        if (Double.isNaN(member.score())) {
            throw RdbException.damaged("a score is no number before byte " + in.position());
        }
        return member;
    }

    /// Passes over what a module has stored, and returns the name of its type.
    String skipModuleData() throws IOException {
        long id = in.number();
        while (true) {
            switch ((int) in.number()) {
                case Constants.RDB_MODULE_OPCODE_EOF -> {
                    StringBuilder name = new StringBuilder();
                    // nine letters of 6 bits, then a version of 10 bits
                    for (int shift = 58; shift >= 10; shift -= 6) {
                        name.append(Constants.MODULE_SET[(int) (id >>> shift) & 63]);
                    }
                    return name.toString();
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
