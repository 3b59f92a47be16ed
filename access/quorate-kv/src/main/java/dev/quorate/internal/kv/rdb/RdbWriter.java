package dev.quorate.internal.kv.rdb;

import com.moilioncircle.redis.replicator.Constants;
import dev.quorate.internal.kv.rdb.RdbValue.Field;
import dev.quorate.internal.kv.rdb.RdbValue.Scored;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Writes an RDB file of version 10, which Redis loads since 7.0. It uses the general encodings;
/// Redis chooses compact ones while it loads.
public final class RdbWriter {
    private final RdbOutput out;
    private final ListpackLayout layout;
    private int database = -1;

    /// Writes the header. The caller buffers and closes the target.
    public RdbWriter(OutputStream target, ListpackLayout layout) throws IOException {
        this.layout = layout;
        this.out = new RdbOutput(target);
        out.raw("REDIS0010".getBytes(StandardCharsets.US_ASCII));
    }

    /// Appends a key. Redis refuses a file in which a key, member or field is repeated.
    ///
    /// @throws IllegalArgumentException if the value is [RdbValue.Unsupported]
    public void write(RdbKey key) throws IOException {
        if (key.database() != database) {
            database = key.database();
            out.code(Constants.RDB_OPCODE_SELECTDB);
            out.number(database);
        }
        if (key.expiryMillis() != RdbKey.NEVER) {
            out.code(Constants.RDB_OPCODE_EXPIRETIME_MS);
            out.time(key.expiryMillis());
        }
        switch (key.value()) {
            case RdbValue.Text(Bytes content) -> {
                start(Constants.RDB_TYPE_STRING, key);
                out.string(content);
            }
            case RdbValue.Items(List<Bytes> items) -> strings(Constants.RDB_TYPE_LIST, key, items);
            case RdbValue.Members(List<Bytes> members) ->
                    strings(Constants.RDB_TYPE_SET, key, members);
            case RdbValue.Fields(List<Field> fields) -> {
                start(Constants.RDB_TYPE_HASH, key);
                out.number(fields.size());
                for (Field field : fields) {
                    out.string(field.name());
                    out.string(field.value());
                }
            }
            case RdbValue.Scores(List<Scored> members) -> {
                start(Constants.RDB_TYPE_ZSET_2, key);
                out.number(members.size());
                for (Scored member : members) {
                    out.string(member.member());
                    out.score(member.score());
                }
            }
            case RdbValue.Entries stream -> {
                start(Constants.RDB_TYPE_STREAM_LISTPACKS_2, key);
                new RdbStreamWriter(out, layout).write(stream);
            }
            case RdbValue.Unsupported(String type) ->
                    throw new IllegalArgumentException("cannot write a " + type);
        }
    }

    private void start(int type, RdbKey key) throws IOException {
        out.code(type);
        out.string(key.name());
    }

    private void strings(int type, RdbKey key, List<Bytes> strings) throws IOException {
        start(type, key);
        out.number(strings.size());
        for (Bytes string : strings) {
            out.string(string);
        }
    }

    /// Writes the end mark and the checksum, and flushes the target.
    public void finish() throws IOException {
        out.code(Constants.RDB_OPCODE_EOF);
        out.checksum();
    }
}
