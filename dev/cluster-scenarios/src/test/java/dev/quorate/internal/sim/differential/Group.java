package dev.quorate.internal.sim.differential;

import java.util.List;

/// Three replicas of one group, in one of the implementations.
interface Group {
    /// Starts a process from its durable data.
    void start(int node);

    /// Crashes a process, which loses its undurable data.
    void crash(int node);

    /// Whether the process considers itself the leader.
    boolean leads(int node);

    /// Proposes a command to a process. `applied` runs if the process learns that the command was
    /// committed; it may never learn that.
    void propose(int node, String command, Runnable applied);

    /// The commands that the process has applied since its start, in order.
    List<String> applied(int node);
}
