package dev.quorate.internal.listener.remote;

import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Protocol;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// A request `Q.TAG tag command argument…`, whose reply is a push.
///
/// @param command without the first two words; may be empty
public record TaggedRequest(long tag, List<Bytes> command) {
    private static final String NAME = "q.tag";
    private static final Reply PUSH_KIND = Reply.text("q.reply");

    /// Null for any other request, and for one that cannot be answered by a push.
    public static @Nullable TaggedRequest of(ConnectionContext session, List<Bytes> request) {
        if (request.size() < 2
                || !isRemote(request)
                || !CommandSpec.lower(request.getFirst()).equals(NAME)
                || session.protocol() != Protocol.RESP3
                || session.transaction().isOpen()) {
            return null;
        }
        OptionalLong tag = Decimal.parse(request.get(1));
        return tag.isEmpty()
                ? null
                : new TaggedRequest(tag.getAsLong(), request.subList(2, request.size()));
    }

    /// Whether the name of a request begins with `Q.`. This runs for every command.
    public static boolean isRemote(List<Bytes> request) {
        Bytes name = request.getFirst();
        return name.length() > 2 && name.at(1) == '.' && Character.toLowerCase(name.at(0)) == 'q';
    }

    /// The error if the command cannot be tagged; otherwise null.
    public @Nullable Reply refusal() {
        if (command.isEmpty()) {
            return RemoteReplies.error(
                    RemoteError.malformed("the command after the tag is missing"));
        }
        if (!isRemote(command) || CommandSpec.lower(command.getFirst()).equals(NAME)) {
            return RemoteReplies.error(
                    RemoteError.malformed(
                            "only the other commands Q.* can be tagged, not "
                                    + RemoteArguments.shown(command.getFirst())));
        }
        return null;
    }

    /// The items of the push with a reply.
    public static List<Reply> push(long tag, Reply reply) {
        return List.of(PUSH_KIND, new Reply.Int(tag), reply);
    }
}
