package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.rdb.RdbException;
import dev.quorate.internal.kv.rdb.RdbPayload;
import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.kv.rdb.ValueCommands;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.Checksums;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A whole value outside of the store, as the command that creates it; a stream needs several. So a
/// value from a client is checked like every other command.
///
/// ```text
/// DUMP: version:1 type:1 arguments (count:4, length:4 and bytes of each) CRC32C:4
/// ```
///
/// @param arguments of [Type#creator], after the key; the commands of a stream ([DumpedStream])
public record DumpedValue(Type type, List<Bytes> arguments) {
    private static final int VERSION = 1;
    private static final int CHECKSUM_BYTES = 4;
    private static final List<Type> TYPES = List.of(Type.values());

    /// A dump and its key are arguments of one request.
    private static final int DUMP_BYTES_MAX =
            Limits.REQUEST_BYTES_MAX - Limits.KEY_BYTES_MAX - 1_024;

    /// Redis compresses its payloads. Packed elements count twice, see [RdbPayload#decode].
    private static final long EXPANDED_BYTES_MAX = Limits.REQUEST_BYTES_MAX;

    /// Types with the commands that read and create their values. Their order is part of the
    /// format: append only.
    public enum Type {
        STRING("string", "get KEY", "set"),
        HASH("hash", "hgetall KEY", "hset"),
        LIST("list", "lrange KEY 0 -1", "rpush"),
        SET("set", "smembers KEY", "sadd"),
        SORTED_SET("zset", "zrange KEY 0 -1 withscores", "zadd"),
        STREAM("stream", "xinfo stream KEY full count 0", "");

        private final String text;

        @SuppressWarnings("ImmutableEnumChecker") // from List.of
        private final List<String> reader;

        private final String creator;

        Type(String text, String reader, String creator) {
            this.text = text;
            this.reader = List.of(reader.split(" ", -1));
            this.creator = creator;
        }

        /// The type with this name in the answer of `TYPE`.
        public static Type of(String name) throws RefusedException {
            for (Type type : values()) {
                if (type.text.equals(name)) {
                    return type;
                }
            }
            throw RefusedException.because("ERR a " + name + " cannot be dumped");
        }

        /// The command that reads a value.
        public List<Bytes> reading(Bytes key) {
            List<Bytes> words = new ArrayList<>(reader.size());
            for (String word : reader) {
                words.add(word.equals("KEY") ? key : Bytes.utf8(word));
            }
            return words;
        }
    }

    public DumpedValue {
        arguments = List.copyOf(arguments);
    }

    /// The value in the answer to [Type#reading]; it has no arguments if the key does not exist.
    public static DumpedValue of(Type type, Reply content) {
        if (type == Type.STREAM) {
            return new DumpedValue(type, DumpedStream.commands(content));
        }
        List<Bytes> parts = new ArrayList<>();
        collect(content, parts);
        if (type == Type.SORTED_SET) {
            for (int i = 0; i + 1 < parts.size(); i += 2) {
                Collections.swap(parts, i, i + 1); // ZADD has the scores first
            }
        }
        return new DumpedValue(type, parts);
    }

    private static void collect(Reply reply, List<Bytes> parts) {
        switch (reply) {
            case Reply.Bulk(Bytes value) -> parts.add(value);
            case Reply.Real real -> parts.add(Bytes.utf8(real.text()));
            case Reply.Sequence(List<Reply> items) -> items.forEach(one -> collect(one, parts));
            case Reply.Dictionary(List<Reply> items) -> items.forEach(one -> collect(one, parts));
            case Reply.Members(List<Reply> items) -> items.forEach(one -> collect(one, parts));
            case Reply.Scored(List<Reply> items) -> items.forEach(one -> collect(one, parts));
            case Reply.Keyed(List<Reply> items) -> items.forEach(one -> collect(one, parts));
            case Reply.Nil _, Reply.NoSequence _ -> {}
            case Reply.Int _, Reply.Simple _, Reply.Verbatim _, Reply.AnyError _ ->
                    throw new IllegalStateException("not a part of a value: " + reply);
        }
    }

    /// The commands that create the value.
    ///
    /// @throws RefusedException if they come from a client and are none
    public List<List<Bytes>> creating(Bytes key) throws RefusedException {
        if (type == Type.STREAM) {
            return DumpedStream.creating(key, arguments);
        }
        List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8(type.creator), key));
        words.addAll(arguments);
        return List.of(words);
    }

    /// Bytes that are no dump.
    public static RefusedException badChecksum() {
        return RefusedException.because("ERR DUMP payload version or checksum are wrong");
    }

    /// A dump with a valid checksum whose content is no value.
    public static RefusedException badFormat() {
        return RefusedException.because("ERR Bad data format");
    }

    /// The reply to `DUMP`.
    ///
    /// @throws RefusedException at the limit, so that a transaction does not go on to delete the
    ///   key
    public Reply reply() throws RefusedException {
        Bytes dump = encode();
        if (dump.length() > DUMP_BYTES_MAX) {
            throw RefusedException.limit("ERR the value exceeds " + DUMP_BYTES_MAX + " bytes");
        }
        return new Reply.Bulk(dump);
    }

    public Bytes encode() {
        Bytes content = new BytesWriter().u8(VERSION).choice(TYPES, type).list(arguments).finish();
        byte[] bytes = content.toByteArray();
        return new BytesWriter()
                .raw(bytes, bytes.length)
                .i32(Checksums.crc32c(content.asBuffer()))
                .finish();
    }

    /// The value in a dump of this store; null for other bytes.
    public static @Nullable DumpedValue decodeOwn(Bytes dump) {
        int length = dump.length() - CHECKSUM_BYTES;
        try {
            Bytes content = Bytes.read(dump.asBuffer(), Math.max(0, length));
            BytesReader end =
                    new BytesReader(Bytes.read(dump.asBuffer().position(length), CHECKSUM_BYTES));
            BytesReader in = new BytesReader(content);
            if (end.i32() != Checksums.crc32c(content.asBuffer()) || in.u8() != VERSION) {
                return null;
            }
            DumpedValue value = new DumpedValue(in.choice(TYPES), in.list());
            in.end();
            return value;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// The value in a payload of `RESTORE`.
    ///
    /// @throws RefusedException if the bytes are no answer to `DUMP`, of this store or of Redis
    public static DumpedValue decode(Bytes dump) throws RefusedException {
        DumpedValue own = decodeOwn(dump);
        if (own != null) {
            return own;
        }
        if (!RdbPayload.isIntact(dump)) {
            throw badChecksum();
        }
        try {
            RdbValue value = RdbPayload.decode(dump, EXPANDED_BYTES_MAX);
            if (value instanceof RdbValue.Unsupported(String what)) {
                throw RefusedException.because("ERR a " + what + " cannot be restored");
            }
            return of(value);
        } catch (RdbException e) {
            throw e.reason() == RdbException.Reason.TOO_LARGE
                    ? RefusedException.limit(
                            "ERR the value is too large for RESTORE: use quorate import")
                    : badFormat();
        }
    }

    /// A value of Redis.
    ///
    /// @throws IllegalArgumentException if it is [RdbValue.Unsupported]
    public static DumpedValue of(RdbValue value) {
        Type type =
                switch (value) {
                    case RdbValue.Text _ -> Type.STRING;
                    case RdbValue.Fields _ -> Type.HASH;
                    case RdbValue.Items _ -> Type.LIST;
                    case RdbValue.Members _ -> Type.SET;
                    case RdbValue.Scores _ -> Type.SORTED_SET;
                    case RdbValue.Entries _ -> Type.STREAM;
                    case RdbValue.Unsupported(String what) ->
                            throw new IllegalArgumentException("the store has no " + what);
                };
        List<Bytes> arguments = new ArrayList<>();
        for (List<Bytes> command : ValueCommands.creating(Bytes.EMPTY, value)) {
            if (type == Type.STREAM) {
                arguments.add(DumpedStream.withoutKey(command));
            } else {
                arguments.addAll(command.subList(2, command.size()));
            }
        }
        return new DumpedValue(type, arguments);
    }
}
