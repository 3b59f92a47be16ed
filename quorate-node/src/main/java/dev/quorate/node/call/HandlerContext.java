package dev.quorate.node.call;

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

    /// Whether the cluster version has [dev.quorate.types.ClusterFeature#ENTITY_EFFECTS].
    default boolean hasEffects() {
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

    /// Whether the free space of this node's disk is below its reserve.
    default boolean isDiskLow() {
        return false;
    }

    /// Why a transaction must not add data to a vShard; null if it may.
    default @Nullable String growthRefusal(VShardId vshard) {
        return null;
    }
}
