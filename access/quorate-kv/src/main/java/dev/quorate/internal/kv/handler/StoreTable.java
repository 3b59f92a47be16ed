package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.client.StoreConnectionContext;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.listener.handler.CommandTable;
import dev.quorate.internal.listener.handler.ConnectionCommands;
import dev.quorate.internal.listener.handler.ListenerCommand;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandSpec;
import java.util.List;
import java.util.stream.Stream;

/// The commands of a listener of the store.
public final class StoreTable {
    /// The commands of this build, those with keys first.
    public static final CommandTable ALL =
            new CommandTable(
                    Stream.of(
                                    DataRequests.COMMANDS.stream().map(StoreTable::data).toList(),
                                    KeyTransfer.COMMANDS,
                                    KeyBatches.COMMANDS,
                                    TransactionCommands.COMMANDS,
                                    ScriptingCommands.COMMANDS,
                                    PubSubCommands.COMMANDS,
                                    DatabaseCommands.COMMANDS,
                                    ReplicationCommands.COMMANDS,
                                    SentinelCommands.COMMANDS,
                                    ServerCommands.COMMANDS,
                                    ConnectionCommands.REMOTE.stream()
                                            .map(ServerCommands::shared)
                                            .toList())
                            .flatMap(List::stream)
                            .map(StoreTable::planned)
                            .toList());

    private StoreTable() {}

    private static CommandDefinition<CommandPlanner> data(CommandSpec spec) {
        return new CommandDefinition<>(spec, call -> call.server().data().plan(call));
    }

    /// Only a [CommandDispatcher] has this table, and it creates its sessions.
    private static CommandDefinition<ListenerCommand> planned(
            CommandDefinition<CommandPlanner> command) {
        return new CommandDefinition<>(
                command.spec(),
                (server, session, request) ->
                        ((CommandDispatcher) server)
                                .plan(command, (StoreConnectionContext) session, request));
    }
}
