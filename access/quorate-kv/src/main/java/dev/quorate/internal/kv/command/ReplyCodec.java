package dev.quorate.internal.kv.command;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.util.ArrayList;
import java.util.List;

/// Encoding of replies between the state machine and the Redis listener.
public final class ReplyCodec {
    private static final int NIL = 0;
    private static final int SIMPLE = 1;
    private static final int ERROR = 2;
    private static final int NUMBER = 3;
    private static final int BULK = 4;
    private static final int SEQUENCE = 5;
    private static final int DICTIONARY = 6;
    private static final int NO_SEQUENCE = 7;
    private static final int REAL = 8;
    private static final int MEMBERS = 9;
    private static final int SCORED = 10;
    private static final int KEYED = 11;
    private static final int OTHER_SLOTS = 12;
    private static final int TOO_LARGE = 20;

    /// Precedes the result of an entry that has published, from cluster version 4 on.
    private static final int PUBLISHED = 30;

    private static final int DEPTH_MAX = 104;

    private ReplyCodec() {}

    /// Encodes a reply.
    public static Bytes encode(Reply reply) {
        BytesWriter out = new BytesWriter();
        write(reply, out);
        return out.finish();
    }

    /// Encodes the reply to an entry that has published a message.
    public static Bytes encodePublished(Reply reply) {
        BytesWriter out = new BytesWriter().u8(PUBLISHED);
        write(reply, out);
        return out.finish();
    }

    /// Whether a reply is from [#encodePublished].
    public static boolean hasPublished(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == PUBLISHED;
    }

    /// Decodes a reply.
    ///
    /// @throws MalformedBytes if the bytes are not exactly one reply, or nested too deeply
    public static Reply decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        if (hasPublished(encoded)) {
            in.u8();
        }
        Reply reply = read(in, 0);
        in.end();
        return reply;
    }

    private static void write(Reply reply, BytesWriter out) {
        switch (reply) {
            case Reply.Nil() -> out.u8(NIL);
            case Reply.NoSequence() -> out.u8(NO_SEQUENCE);
            case Reply.Simple(String text) -> out.u8(SIMPLE).bytes(Bytes.utf8(text));
            case Reply.OtherSlots(String text) -> out.u8(OTHER_SLOTS).bytes(Bytes.utf8(text));
            case Reply.TooLarge(long bytes) -> out.u8(TOO_LARGE).i64(bytes);
            case Reply.AnyError error -> out.u8(ERROR).bytes(Bytes.utf8(error.text()));
            case Reply.Int(long value) -> out.u8(NUMBER).i64(value);
            case Reply.Verbatim(String text) -> write(Reply.text(text), out);
            case Reply.Bulk(Bytes value) -> out.u8(BULK).bytes(value);
            case Reply.Sequence(List<Reply> items) -> write(SEQUENCE, items, out);
            case Reply.Real(double value) -> out.u8(REAL).i64(Double.doubleToLongBits(value));
            case Reply.Members(List<Reply> items) -> write(MEMBERS, items, out);
            case Reply.Scored(List<Reply> items) -> write(SCORED, items, out);
            case Reply.Dictionary(List<Reply> items) -> write(DICTIONARY, items, out);
            case Reply.Keyed(List<Reply> items) -> write(KEYED, items, out);
        }
    }

    private static void write(int kind, List<Reply> items, BytesWriter out) {
        out.u8(kind).i32(items.size());
        items.forEach(item -> write(item, out));
    }

    private static Reply read(BytesReader in, int depth) {
        if (depth > DEPTH_MAX) {
            throw new MalformedBytes("reply nested deeper than " + DEPTH_MAX);
        }
        int kind = in.u8();
        return switch (kind) {
            case NIL -> Reply.NIL;
            case NO_SEQUENCE -> new Reply.NoSequence();
            case SIMPLE -> new Reply.Simple(in.bytes().toUtf8());
            case ERROR -> new Reply.Failure(in.bytes().toUtf8());
            case OTHER_SLOTS -> new Reply.OtherSlots(in.bytes().toUtf8());
            case TOO_LARGE -> new Reply.TooLarge(in.i64());
            case NUMBER -> new Reply.Int(in.i64());
            case BULK -> new Reply.Bulk(in.bytes());
            case SEQUENCE -> new Reply.Sequence(items(in, depth));
            case REAL -> new Reply.Real(Double.longBitsToDouble(in.i64()));
            case MEMBERS -> new Reply.Members(items(in, depth));
            case SCORED -> new Reply.Scored(items(in, depth));
            case DICTIONARY, KEYED -> {
                List<Reply> items = items(in, depth);
                if (items.size() % 2 != 0) {
                    throw new MalformedBytes("a name without a value");
                }
                yield kind == KEYED ? new Reply.Keyed(items) : new Reply.Dictionary(items);
            }
            default -> throw new MalformedBytes("reply of kind " + kind);
        };
    }

    private static List<Reply> items(BytesReader in, int depth) {
        int count = in.count(1);
        List<Reply> items = new ArrayList<>(Math.min(count, 1024));
        for (int i = 0; i < count; i++) {
            items.add(read(in, depth + 1));
        }
        return items;
    }
}
