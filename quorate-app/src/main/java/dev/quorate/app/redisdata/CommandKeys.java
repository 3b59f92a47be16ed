package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the keys of a command by asking Redis, which also has the commands of its modules and of
/// later versions.
final class CommandKeys {
    /// For `XGROUP`, whose keys `COMMAND INFO` lists only below its subcommands.
    private static final Positions SECOND = new Positions(2, 2, 1);

    private static final Positions VARYING = new Positions(0, 0, 0);

    private final RetryingClient redis;
    private final Map<String, Positions> known = new HashMap<>(Map.of("xgroup", SECOND));

    /// @param last counts from the end if it is negative
    private record Positions(int first, int last, int step) {}

    CommandKeys(RetryingClient redis) {
        this.redis = redis;
    }

    /// @param name of the command, in lower case
    List<Bytes> of(String name, List<Bytes> command) {
        Positions positions = known.computeIfAbsent(name, this::lookUp);
        if (positions.equals(VARYING)) {
            List<Object> question = new ArrayList<>(List.of("command", "getkeys"));
            question.addAll(command);
            Reply keys = redis.ask(question.toArray());
            if (keys instanceof Reply.AnyError error) {
                throw new CommandFailure(
                        "%s has replicated the command %s, whose keys are unknown (%s)."
                                .formatted(redis.endpoint(), name, error.text()));
            }
            return Replies.strings(keys);
        }
        int last = positions.last() < 0 ? command.size() + positions.last() : positions.last();
        List<Bytes> keys = new ArrayList<>();
        for (int i = positions.first(); i <= last && i < command.size(); i += positions.step()) {
            keys.add(command.get(i));
        }
        return keys;
    }

    private Positions lookUp(String name) {
        if (Replies.items(redis.call(0, "command", "info", name)).getFirst()
                        instanceof Reply.Sequence(List<Reply> info)
                && Replies.number(info.get(3)) > 0
                && !Replies.strings(info.get(2)).contains(Bytes.utf8("movablekeys"))) {
            return new Positions(
                    (int) Replies.number(info.get(3)),
                    (int) Replies.number(info.get(4)),
                    (int) Math.max(1, Replies.number(info.get(5))));
        }
        return VARYING;
    }
}
