package dev.quorate.internal.node.call;

import dev.quorate.entity.Tasks;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.types.ClusterFeature;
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
                public boolean isAccepted() {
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
        return SystemScheduler.INSTANCE.randomId();
    }

    /// Why this program must not write entities now; empty if it may.
    default String whySuspended() {
        return "";
    }

    /// Registers tasks, and compares them with the stored names and samples. None runs meanwhile.
    ///
    /// @throws dev.quorate.node.directory.StartRefused if the node would misread waiting ones; it
    ///   then stops
    default void register(Tasks tasks, Runnable registration) {
        registration.run();
    }

    /// Whether the program and its registered tasks have passed the checks of a start.
    default boolean isAccepted() {
        return true;
    }

    /// Whether a write of a type must keep the fields that this program has retired, since other
    /// nodes may use them. Asking requests their end (rule V6).
    default boolean keepsRetiredFields(String type) {
        return false;
    }

    /// Lengthens the time that handlers get.
    default MinDeadline minDeadline() {
        return MinDeadline.NONE;
    }

    /// Gets each run of a handler.
    default CallObserver observer() {
        return CallObserver.NONE;
    }

    /// Whether the cluster's version has a feature.
    default boolean has(ClusterFeature feature) {
        return false;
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
