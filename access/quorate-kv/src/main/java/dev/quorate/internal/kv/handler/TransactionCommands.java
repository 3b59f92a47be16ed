package dev.quorate.internal.kv.handler;

import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.listener.request.CommandFlag.LOADING;
import static dev.quorate.internal.listener.request.CommandFlag.NOSCRIPT;
import static dev.quorate.internal.listener.request.CommandFlag.STALE;

import dev.quorate.internal.kv.handler.CommandPlanner.Call;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.InTransaction;
import dev.quorate.internal.listener.request.RefusedException;
import java.util.List;

/// The commands that begin, guard and end a [dev.quorate.internal.kv.client.QueuedTransaction].
final class TransactionCommands {
    private static final CommandFamily<CommandPlanner> TRANSACTIONS =
            new CommandFamily<>(CommandGroup.TRANSACTIONS);

    /// The definitions of these commands.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    TRANSACTIONS
                            .command("discard", 1, NOSCRIPT, LOADING, STALE, FAST)
                            .inTransaction(InTransaction.CONTROLS)
                            .doc("2.0.0", "O(N)", "Forgets the commands since MULTI.")
                            .runs(call -> call.transaction().discard(call.session())),
                    TRANSACTIONS
                            .command("exec", 1, NOSCRIPT, LOADING, STALE, FAST)
                            .inTransaction(InTransaction.CONTROLS)
                            .alsoIn(AclCategory.SLOW)
                            .notIn(AclCategory.FAST)
                            .doc("1.2.0", "O(N)", "Executes the commands since MULTI as one.")
                            .differs("On the cluster port, all keys must be in one slot.")
                            .runs(TransactionCommands::execute),
                    TRANSACTIONS
                            .command("multi", 1, NOSCRIPT, LOADING, STALE, FAST)
                            .inTransaction(InTransaction.CONTROLS)
                            .doc("1.2.0", "O(N)", "Begins a transaction.")
                            .differs(
                                    "Up to 32 MiB of commands. While the disks are full, only the"
                                            + " EXEC gets OOM.")
                            .runs(call -> call.transaction().begin(call.session())),
                    TRANSACTIONS
                            .command("unwatch", 1, NOSCRIPT, LOADING, STALE, FAST)
                            .inTransaction(InTransaction.QUEUED)
                            .doc("2.2.0", "O(N)", "Forgets the watched keys.")
                            .runs(call -> call.transaction().unwatch()),
                    TRANSACTIONS
                            .command("watch", -2, NOSCRIPT, LOADING, STALE, FAST)
                            .keys(1, -1)
                            .inTransaction(InTransaction.CONTROLS)
                            .doc(
                                    "2.2.0",
                                    "O(N)",
                                    "Lets the next EXEC fail if one of these keys changes.")
                            .differs(
                                    "See [transactions](#transactions). Takes at most 65,535 keys,"
                                        + " and the same time for a key of any size: a log entry,"
                                        + " or a read if the key was watched in the last 15"
                                        + " seconds. After an error, EXEC replies nil even if a"
                                        + " later WATCH succeeds, until UNWATCH, DISCARD or RESET.")
                            .runs(TransactionCommands::watch));

    private TransactionCommands() {}

    private static Plan execute(Call call) throws RefusedException {
        CommandDispatcher server = call.server();
        return call.transaction()
                .execute(
                        call.session(),
                        server.clients().users(),
                        server.rulesOf(call.session()),
                        server.route());
    }

    private static Plan watch(Call call) throws RefusedException {
        return call.transaction().watch(call.spec(), call.request(), call.server().route());
    }
}
