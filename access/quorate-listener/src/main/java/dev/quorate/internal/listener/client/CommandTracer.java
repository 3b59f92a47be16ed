package dev.quorate.internal.listener.client;

/// Receives the times of some commands. Called on the event loops of the connections, so it must
/// not block.
public interface CommandTracer {
    /// Whether to trace the command that has just been answered.
    boolean isSampled();

    /// A sampled command was answered.
    void answered(CommandTrace trace);
}
