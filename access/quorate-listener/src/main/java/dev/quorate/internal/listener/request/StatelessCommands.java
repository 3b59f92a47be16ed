package dev.quorate.internal.listener.request;

import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.listener.request.CommandFlag.LOADING;
import static dev.quorate.internal.listener.request.CommandFlag.STALE;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Commands that use neither keys nor a connection, so that scripts can call them, too.
public final class StatelessCommands {
    /// Handler of such a command. Scripts call it with any number of arguments.
    @FunctionalInterface
    public interface Handler {
        /// Executes the command at a time, in microseconds since the epoch.
        Reply run(List<Bytes> request, long micros) throws RefusedException;
    }

    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final CommandFamily<Handler> CONNECTION =
            new CommandFamily<>(CommandGroup.CONNECTION);
    private static final CommandFamily<Handler> SERVER = new CommandFamily<>(CommandGroup.SERVER);

    /// `ECHO`.
    public static final CommandDefinition<Handler> ECHO =
            CONNECTION
                    .command("echo", 2, LOADING, STALE, FAST)
                    .inTransaction(InTransaction.QUEUED)
                    .since(V2)
                    .doc("1.0.0", "O(1)", "Returns its argument.")
                    .runs((request, _) -> echo(request));

    /// `PING`.
    public static final CommandDefinition<Handler> PING =
            CONNECTION
                    .command("ping", -1, FAST)
                    .tips(CommandTip.ALL_SHARDS, CommandTip.ALL_SUCCEEDED)
                    .forSubscribers()
                    .inTransaction(InTransaction.QUEUED)
                    .since(V2)
                    .doc("1.0.0", "O(1)", "Returns PONG, or its argument.")
                    .runs((request, _) -> ping(request));

    /// `TIME`.
    public static final CommandDefinition<Handler> TIME =
            SERVER.command("time", 1, LOADING, STALE, FAST)
                    .inTransaction(InTransaction.QUEUED)
                    .since(V2)
                    .doc("2.6.0", "O(1)", "Returns the time of the node.")
                    .differs(
                            "In MULTI it is evaluated when it is queued. In scripts it is log"
                                    + " time.")
                    .runs((_, micros) -> time(micros));

    private StatelessCommands() {}

    /// A command; null if a cluster version has none of this name.
    public static @Nullable CommandDefinition<Handler> find(Bytes name, int version) {
        for (var command : List.of(ECHO, PING, TIME)) {
            if (command.spec().name().equals(CommandSpec.lower(name))
                    && command.spec().since() <= version) {
                return command;
            }
        }
        return null;
    }

    /// The refusal of a script's call with a wrong number of arguments.
    public static RefusedException wrongNumber() {
        return RefusedException.because(
                "ERR Wrong number of args calling Redis command from script");
    }

    private static Reply echo(List<Bytes> request) throws RefusedException {
        if (request.size() != 2) {
            throw wrongNumber();
        }
        return new Reply.Bulk(request.get(1));
    }

    private static Reply ping(List<Bytes> request) {
        return request.size() == 1 ? new Reply.Simple("PONG") : new Reply.Bulk(request.get(1));
    }

    private static Reply time(long micros) {
        return Reply.list(
                Reply.text(Long.toString(micros / MICROS_PER_SECOND)),
                Reply.text(Long.toString(micros % MICROS_PER_SECOND)));
    }
}
