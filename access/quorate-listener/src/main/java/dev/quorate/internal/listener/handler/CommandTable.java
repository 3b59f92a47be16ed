package dev.quorate.internal.listener.handler;

import dev.quorate.internal.listener.remote.RemoteCommands;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.types.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Table of the commands of a listener: the only source for the arity check, key extraction, the
/// `COMMAND` replies and the compatibility page.
public final class CommandTable {
    private static final int NAME_BYTES_MAX = 32;

    private final Map<String, CommandDefinition<ListenerCommand>> byName = new LinkedHashMap<>();

    /// Creates a table with these commands, in their order.
    public CommandTable(List<CommandDefinition<ListenerCommand>> commands) {
        commands.forEach(this::add);
    }

    /// All commands, those with keys first.
    public List<CommandSpec> all() {
        return byName.values().stream().map(CommandDefinition::spec).toList();
    }

    /// Finds a command by its name, in any case; null if there is none.
    public @Nullable CommandSpec find(Bytes name) {
        var command = definition(name);
        return command == null ? null : command.spec();
    }

    private @Nullable CommandDefinition<ListenerCommand> definition(Bytes name) {
        return name.length() > NAME_BYTES_MAX ? null : byName.get(CommandSpec.lower(name));
    }

    /// The command of a request, whose number of arguments is verified.
    CommandDefinition<ListenerCommand> check(List<Bytes> request) throws RefusedException {
        var command = definition(request.getFirst());
        if (command == null) {
            throw RefusedException.because(unknown(request));
        }
        CommandSpec spec = command.spec();
        if (!spec.fits(request.size())) {
            throw spec.group() == CommandGroup.QUORATE
                    ? RemoteCommands.arity(spec, request.size())
                    : RefusedException.arity(spec.name());
        }
        return command;
    }

    private void add(CommandDefinition<ListenerCommand> command) {
        CommandSpec spec = command.spec();
        if (byName.put(spec.name(), command) != null) {
            throw new IllegalStateException("duplicate command: " + spec.name());
        }
    }

    private static String unknown(List<Bytes> request) {
        StringBuilder arguments = new StringBuilder();
        for (Bytes argument : request.subList(1, request.size())) {
            if (arguments.length() >= 128) {
                break;
            }
            arguments.append('\'').append(start(argument, 128 - arguments.length())).append("' ");
        }
        return "ERR unknown command '"
                + start(request.getFirst(), 128)
                + "', with args beginning with: "
                + arguments;
    }

    private static String start(Bytes text, int max) {
        return Bytes.read(text.asBuffer(), Math.min(max, text.length())).toUtf8();
    }
}
