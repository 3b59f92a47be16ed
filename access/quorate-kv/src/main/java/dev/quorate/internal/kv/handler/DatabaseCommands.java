package dev.quorate.internal.kv.handler;

import static dev.quorate.internal.kv.handler.CommandPlanner.replying;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.listener.request.CommandFlag.NOSCRIPT;

import dev.quorate.internal.kv.handler.CommandPlanner.Call;
import dev.quorate.internal.kv.request.DatabaseNames;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.handler.ConnectionCommands;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The commands that name a database.
final class DatabaseCommands {
    /// The definitions of these commands.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    new CommandDefinition<CommandPlanner>(
                            ConnectionCommands.SELECT.spec(), replying(DatabaseCommands::select)),
                    new CommandFamily<CommandPlanner>(CommandGroup.GENERIC)
                            .write("move", 3, NOSCRIPT, FAST)
                            .key(1)
                            .doc("1.0.0", "O(N)", "Moves a key to another database.")
                            .differs(
                                    "Works like RENAMENX between slots, and has its events. Not in"
                                            + " scripts.")
                            .runs(DatabaseCommands::move));

    private DatabaseCommands() {}

    private static Reply select(Call call) throws RefusedException {
        call.session().select(parse(call, call.request().get(1), "SELECT"));
        return Reply.OK;
    }

    private static Database parse(Call call, Bytes word, String command) throws RefusedException {
        if (call.server().role() != ListenerRole.PLAIN && !word.equals(Bytes.utf8("0"))) {
            throw RefusedException.because("ERR " + command + " is not allowed in cluster mode");
        }
        return DatabaseNames.parse(word);
    }

    private static Plan move(Call call) throws RefusedException {
        Bytes from = call.request().get(1);
        Bytes to = DatabaseNames.moved(from, parse(call, call.request().get(2), "MOVE"));
        if (from.equals(to)) {
            throw RefusedException.because("ERR source and destination objects are the same");
        }
        call.session()
                .mapReply(reply ->
                        reply.equals(new Reply.Failure("ERR no such key"))
                                ? new Reply.Int(0)
                                : reply);
        List<Bytes> renaming = List.of(Bytes.utf8("renamenx"), from, to);
        CommandSpec spec = Objects.requireNonNull(DataRequests.find(renaming.getFirst()));
        return call.server().data().plan(new Call(call.server(), call.session(), spec, renaming));
    }

    /// Replaces the option `DB` of `COPY` by the stored name of the target.
    static List<Bytes> withoutDatabase(Call call) throws RefusedException {
        List<Bytes> request = new ArrayList<>(call.request());
        for (int i = 3; i + 1 < request.size() && call.server().route().spansSlots(); ) {
            if (CommandSpec.lower(request.get(i)).equals("db")) {
                request.set(
                        2,
                        DatabaseNames.moved(
                                request.get(2), DatabaseNames.parse(request.get(i + 1))));
                request.subList(i, i + 2).clear();
            } else {
                i++;
            }
        }
        return request;
    }
}
