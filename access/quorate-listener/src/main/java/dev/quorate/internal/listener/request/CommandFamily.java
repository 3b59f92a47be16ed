package dev.quorate.internal.listener.request;

/// Begins the definitions of commands in one group.
///
/// @param <H> type of their handlers
public record CommandFamily<H>(CommandGroup group) {
    /// A command that may change keys.
    public CommandBuilder<H> write(String name, int arity, CommandFlag... flags) {
        return command(name, arity, flags).flags(CommandFlag.WRITE);
    }

    /// A command that only reads keys.
    public CommandBuilder<H> read(String name, int arity, CommandFlag... flags) {
        return command(name, arity, flags).flags(CommandFlag.READONLY);
    }

    /// Any other command.
    public CommandBuilder<H> command(String name, int arity, CommandFlag... flags) {
        return new CommandBuilder<H>(group, name, arity).flags(flags);
    }
}
