package dev.quorate.node.call;

import dev.quorate.entity.Tasks;
import dev.quorate.node.Scheduler;
import dev.quorate.types.VShardId;
import org.jspecify.annotations.Nullable;

/// What the handlers of entities need from the node that runs them. Thread-safe; no method blocks.
public interface HandlerContext {
    /// For handlers outside a cluster.
    HandlerContext ALONE = new HandlerContext() {};

    /// For a node that has not read the cluster's metadata yet.
    HandlerContext STARTING =
            new HandlerContext() {
                @Override
                public boolean isActive(String type, int version) {
                    return false;
                }

                @Override
                public String whySuspended() {
                    return "its node is starting";
                }
            };

    /// Whether every node has a version of a type. Asking requests its activation (rule E10).
    default boolean isActive(String type, int version) {
        return true;
    }

    /// A random number that is not negative, for the id of a task.
    default long randomId() {
        return Scheduler.system().randomId();
    }

    /// Why this program must not write entities now; empty if it may.
    default String whySuspended() {
        return "";
    }

    /// Compares classes of tasks with their stored shapes, before they are registered.
    ///
    /// @throws dev.quorate.node.directory.StartRefused if the node would misread waiting ones; it
    ///   then stops
    default void checkTasks(Tasks tasks) {}

    /// Whether the registered tasks have passed that comparison.
    default boolean areTasksChecked() {
        return true;
    }

    /// Notes that a message to a type is in an outbox.
    default void waits(String type, String message) {}

    /// Whether the free space of this node's disk is below its reserve.
    default boolean isDiskLow() {
        return false;
    }

    /// Why a transaction must not add data to a vShard; null if it may.
    default @Nullable String growthRefusal(VShardId vshard) {
        return null;
    }
}
