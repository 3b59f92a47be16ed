package dev.quorate.internal.admin.http;

import dev.quorate.internal.node.call.CallObserver;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The latest slow commands and handlers of a node, latest first: the document at `/v1/slowlog`.
///
/// @param node id of the node
public record SlowLogDocument(long node, List<SlowCommand> commands, List<SlowHandler> handlers) {
    /// A slow run of the application's code.
    ///
    /// @param time when it began, in ISO 8601
    /// @param waitMicros before that; null if it is not known
    /// @param kind `handler`, `delivery`, `transaction` or `procedure`
    /// @param type of the entity; may be empty, like `key` and `traceId`
    public record SlowHandler(
            String time,
            long durationMicros,
            @Nullable Long waitMicros,
            String kind,
            String type,
            String message,
            String key,
            String traceId) {
        /// Converts an entry of the node's log.
        public static SlowHandler of(CallObserver.SlowRun run) {
            return new SlowHandler(
                    run.began().truncatedTo(ChronoUnit.MILLIS).toString(),
                    run.nanos() / 1_000,
                    run.waitedNanos() < 0 ? null : run.waitedNanos() / 1_000,
                    run.kind(),
                    run.type(),
                    run.message(),
                    run.key(),
                    run.traceId());
        }

        private SlowHandler withoutKey() {
            return new SlowHandler(
                    time, durationMicros, waitMicros, kind, type, message, "", traceId);
        }
    }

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
        // a node of 0.4.0 has none
        handlers = handlers == null ? List.of() : List.copyOf(handlers);
    }

    /// The same entries without their arguments and keys, which are users' data.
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
                        .toList(),
                handlers.stream().map(SlowHandler::withoutKey).toList());
    }
}
