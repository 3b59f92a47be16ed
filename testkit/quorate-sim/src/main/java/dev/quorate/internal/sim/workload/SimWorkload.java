package dev.quorate.internal.sim.workload;

import dev.quorate.internal.sim.ClientProfile;
import dev.quorate.internal.sim.cluster.ClusterInspector;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.World;
import java.util.List;

/// The clients of a run.
public interface SimWorkload {
    /// Creates the clients of a run.
    interface Factory {
        /// Creates them.
        ///
        /// @param nodes all nodes; more are added later
        SimWorkload create(
                World world,
                List<SimNode> nodes,
                ClusterInspector inspector,
                RequestClient requests);
    }

    /// Starts the clients.
    void start();

    /// Lets the clients finish their current operation and then stops them.
    void stop();

    /// Sends operations that show whether the groups serve.
    void probe();

    /// Whether all groups that can serve have answered.
    boolean allServed();

    /// Groups that can serve but have not answered, for failure messages.
    String unserved();

    /// Checks what the clients have seen.
    void check();

    /// Replaces the clients' mix of operations, if there is one.
    default void useProfile(ClientProfile profile) {}
}
