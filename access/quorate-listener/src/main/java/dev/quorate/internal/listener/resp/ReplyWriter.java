package dev.quorate.internal.listener.resp;

import dev.quorate.types.Bytes;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Encodes replies in a protocol version.
public final class ReplyWriter {
    private ReplyWriter() {}

    /// Appends a reply to `out`.
    public static void write(Reply reply, Protocol protocol, ByteBuf out) {
        switch (reply) {
            case Reply.Nil() -> text(protocol == Protocol.RESP3 ? "_" : "$-1", out);
            case Reply.NoSequence() -> text(protocol == Protocol.RESP3 ? "_" : "*-1", out);
            case Reply.Simple(String text) -> text("+" + oneLine(text), out);
            case Reply.AnyError error -> text("-" + oneLine(error.text()), out);
            case Reply.Int(long value) -> header(':', value, out);
            case Reply.Bulk(Bytes value) -> string('$', value, out);
            case Reply.Verbatim(String text) -> {
                boolean isTyped = protocol == Protocol.RESP3;
                string(isTyped ? '=' : '$', Bytes.utf8(isTyped ? "txt:" + text : text), out);
            }
            case Reply.Sequence(List<Reply> items) -> {
                header('*', items.size(), out);
                items.forEach(item -> write(item, protocol, out));
            }
            case Reply.Real real -> {
                if (protocol == Protocol.RESP3) {
                    text("," + real.text(), out);
                } else {
                    write(Reply.text(real.text()), protocol, out);
                }
            }
            case Reply.Members(List<Reply> items) -> {
                header(protocol == Protocol.RESP3 ? '~' : '*', items.size(), out);
                items.forEach(item -> write(item, protocol, out));
            }
            case Reply.Scored(List<Reply> items) -> {
                boolean isNested = protocol == Protocol.RESP3;
                header('*', isNested ? items.size() / 2L : items.size(), out);
                for (int i = 0; i < items.size(); i++) {
                    if (isNested && i % 2 == 0) {
                        header('*', 2, out);
                    }
                    write(items.get(i), protocol, out);
                }
            }
            case Reply.Keyed keyed -> {
                if (protocol == Protocol.RESP3) {
                    write(new Reply.Dictionary(keyed.namesAndValues()), protocol, out);
                } else {
                    write(new Reply.Sequence(keyed.pairs()), protocol, out);
                }
            }
            case Reply.Dictionary(List<Reply> items) -> {
                if (protocol == Protocol.RESP3) {
                    header('%', items.size() / 2L, out);
                } else {
                    header('*', items.size(), out);
                }
                items.forEach(item -> write(item, protocol, out));
            }
        }
    }

    /// Appends a message that is no answer.
    public static void writeMessage(List<Reply> items, Protocol protocol, ByteBuf out) {
        header(protocol == Protocol.RESP3 ? '>' : '*', items.size(), out);
        items.forEach(item -> write(item, protocol, out));
    }

    private static void string(char type, Bytes value, ByteBuf out) {
        header(type, value.length(), out);
        out.writeBytes(value.asBuffer());
        end(out);
    }

    private static void header(char type, long value, ByteBuf out) {
        text(type + Long.toString(value), out);
    }

    private static void text(String text, ByteBuf out) {
        out.writeCharSequence(text, StandardCharsets.UTF_8);
        end(out);
    }

    private static void end(ByteBuf out) {
        out.writeByte('\r').writeByte('\n');
    }

    /// Replaces line ends, which would split a status or an error into two replies.
    private static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }
}
