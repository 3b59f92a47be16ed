package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Takes replies in RESP2 apart.
final class Replies {
    private static final Set<String> TEMPORARY =
            Set.of("TRYAGAIN", "CLUSTERDOWN", "UNKNOWN", "LOADING", "BUSY", "MASTERDOWN");

    private Replies() {}

    /// The first word of an error.
    static String code(Reply.AnyError error) {
        return error.text().split(" ", 2)[0];
    }

    /// Whether a reply is or contains an error that a later attempt may not get.
    static boolean isTemporary(Reply reply) {
        if (reply instanceof Reply.Sequence(List<Reply> items)) {
            for (Reply item : items) {
                if (isTemporary(item)) {
                    return true;
                }
            }
        }
        return reply instanceof Reply.AnyError error && TEMPORARY.contains(code(error));
    }

    /// The first error in the replies, also within that of `EXEC`; null if there is none.
    static Reply.@Nullable AnyError firstError(List<Reply> replies) {
        for (Reply reply : replies) {
            if (reply instanceof Reply.AnyError error) {
                return error;
            }
            Reply.AnyError inner =
                    reply instanceof Reply.Sequence(List<Reply> items) ? firstError(items) : null;
            if (inner != null) {
                return inner;
            }
        }
        return null;
    }

    static List<Reply> items(Reply reply) {
        if (reply instanceof Reply.Sequence(List<Reply> items)) {
            return items;
        }
        throw unexpected(reply);
    }

    static List<Bytes> strings(Reply reply) {
        return items(reply).stream().map(Replies::bytes).toList();
    }

    static Bytes bytes(Reply reply) {
        return switch (reply) {
            case Reply.Bulk(Bytes value) -> value;
            case Reply.Simple(String text) -> Bytes.utf8(text);
            default -> throw unexpected(reply);
        };
    }

    static String text(Reply reply) {
        return bytes(reply).toUtf8();
    }

    static long number(Reply reply) {
        if (reply instanceof Reply.Int(long number)) {
            return number;
        }
        throw unexpected(reply);
    }

    /// A property in a list of names and values; nil if it is missing.
    static Reply property(Reply reply, String name) {
        List<Reply> items = items(reply);
        for (int i = 0; i + 1 < items.size(); i += 2) {
            if (text(items.get(i)).equals(name)) {
                return items.get(i + 1);
            }
        }
        return Reply.NIL;
    }

    /// The lines of `INFO` by their names; empty if it was refused.
    static Map<String, String> info(Reply reply) {
        Map<String, String> lines = new HashMap<>();
        if (reply instanceof Reply.Bulk(Bytes text)) {
            text.toUtf8()
                    .lines()
                    .map(line -> line.split(":", 2))
                    .filter(parts -> parts.length == 2)
                    .forEach(parts -> lines.put(parts[0], parts[1]));
        }
        return lines;
    }

    private static CommandFailure unexpected(Reply reply) {
        String kind =
                reply instanceof Reply.AnyError error
                        ? error.text()
                        : reply.getClass().getSimpleName();
        return new CommandFailure("A server has sent an unexpected reply: " + kind + ".");
    }
}
