package dev.quorate.internal.admin.http;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The latest slow commands of a node's Redis clients, latest first: the document at `/v1/slowlog`.
///
/// @param node id of the node
public record SlowLogDocument(long node, List<SlowCommand> commands) {
    /// A slow command.
    ///
    /// @param id counts up from 0 since the node's start
    /// @param time when it was received, in ISO 8601
    /// @param durationMicros until its answer was known
    /// @param waitMicros of a write: until it was in the log of its group's leader
    /// @param logMicros of a write: until a majority had it on disk; with the execution, if another
    ///   node led the group
    /// @param applyMicros of a write: until it was executed
    /// @param group null if the command concerned several groups, or none
    /// @param client address of the client
    /// @param clientName may be empty
    /// @param arguments shortened, with the name of the command; passwords are replaced
    public record SlowCommand(
            long id,
            String time,
            long durationMicros,
            @Nullable Long waitMicros,
            @Nullable Long logMicros,
            @Nullable Long applyMicros,
            @Nullable Long group,
            String client,
            String clientName,
            List<String> arguments) {
        public SlowCommand {
            arguments = List.copyOf(arguments);
        }
    }

    public SlowLogDocument {
        commands = List.copyOf(commands);
    }

    /// The same commands without their arguments, which are users' data.
    public SlowLogDocument withoutData() {
        return new SlowLogDocument(
                node,
                commands.stream()
                        .map(one ->
                                new SlowCommand(
                                        one.id(),
                                        one.time(),
                                        one.durationMicros(),
                                        one.waitMicros(),
                                        one.logMicros(),
                                        one.applyMicros(),
                                        one.group(),
                                        one.client(),
                                        one.clientName(),
                                        one.arguments().subList(0, 1)))
                        .toList());
    }
}
