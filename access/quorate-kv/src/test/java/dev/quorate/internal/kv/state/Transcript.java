package dev.quorate.internal.kv.state;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.script.LuaInterpreter;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import java.util.HexFormat;
import java.util.List;

/// Applies the lines of a [TextLog] and describes all that each entry does: its encoding, the steps
/// that it takes, the rows afterwards, its reply, and its events and messages.
final class Transcript {
    private static final int TEXT_MAX = 300;

    private final TestMachine test = new TestMachine();
    private final TextLog log = new TextLog();
    private final int version;

    Transcript(int version) {
        this.version = version;
    }

    String apply(String line) {
        Command entry = log.next(line, version);
        Bytes result = test.machine.apply(List.of(entry)).getFirst();
        long steps = Work.STEPS_MAX - test.machine.stepsLeft();
        String reply = result.isEmpty() ? "" : text(ReplyCodec.decode(result));
        String events =
                changes(new KvQuery.Events(entry.index() - 1))
                        + changes(new KvQuery.Messages(entry.index() - 1));
        return String.join(
                        " ",
                        "entry=" + digest(entry.command()),
                        "rows=" + digest(Bytes.utf8(test.rows().toString())),
                        "steps=" + steps,
                        shortened(reply) + shortened(events))
                .strip();
    }

    private String changes(KvQuery query) {
        StringBuilder text = new StringBuilder();
        for (Change change : test.changes(query)) {
            text.append(" | ")
                    .append(text(change.key()))
                    .append(' ')
                    .append(text(change.content()));
        }
        return text.toString();
    }

    private static String text(Reply reply) {
        return switch (reply) {
            case Reply.Nil _ -> "(nil)";
            case Reply.NoSequence _ -> "(none)";
            case Reply.Simple(String text) -> "+" + text;
            case Reply.TooLarge(long bytes) -> "too large: " + bytes;
            case Reply.OtherSlots(String text) -> text(new Reply.Failure(text));
            case Reply.Failure(String text) -> "-" + text;
            case Reply.Int(long value) -> ":" + value;
            case Reply.Real real -> "," + real.text();
            case Reply.Bulk(Bytes value) -> "'" + text(value) + "'";
            case Reply.Sequence(List<Reply> items) -> text(items);
            case Reply.Dictionary(List<Reply> items) -> "map" + text(items);
            case Reply.Members(List<Reply> items) -> "set" + text(items);
            case Reply.Scored(List<Reply> items) -> "scored" + text(items);
            case Reply.Keyed(List<Reply> items) -> "keyed" + text(items);
            default -> throw new AssertionError(reply);
        };
    }

    private static String text(List<Reply> items) {
        return items.stream().map(Transcript::text).toList().toString();
    }

    private static String text(Bytes bytes) {
        StringBuilder text = new StringBuilder();
        for (byte one : bytes.toByteArray()) {
            text.append(
                    one >= ' ' ? Character.toString(one) : "\\x" + HexFormat.of().toHexDigits(one));
        }
        return text.toString();
    }

    private static String shortened(String text) {
        return text.length() <= TEXT_MAX
                ? text
                : text.substring(0, 40)
                        + "... length="
                        + text.length()
                        + " sha1="
                        + digest(Bytes.utf8(text));
    }

    private static String digest(Bytes content) {
        return LuaInterpreter.sha1(content).substring(0, 8);
    }
}
