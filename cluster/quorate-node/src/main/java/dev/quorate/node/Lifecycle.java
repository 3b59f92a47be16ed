package dev.quorate.node;

/// Lifecycle state of a node. [#mayBecome] defines the legal transitions.
public sealed interface Lifecycle {
    /// Reads configuration and directory.
    record Starting() implements Lifecycle {}

    /// Restarts with the logs in its journal.
    record Restarting() implements Lifecycle {}

    /// Founds its cluster together with the other founders.
    record Bootstrapping() implements Lifecycle {}

    /// Newly joined: it receives its replicas.
    ///
    /// @param nodes number of known nodes of the cluster, itself included
    record Joining(int nodes) implements Lifecycle {}

    /// Has the cluster's metadata, and all groups that it holds have a leader.
    ///
    /// @param nodes number of nodes in the cluster
    record Ready(int nodes) implements Lifecycle {}

    /// Runs, but cannot serve all its groups.
    record Degraded(String cause) implements Lifecycle {}

    /// Hands over leadership before it stops; still serves.
    record Draining() implements Lifecycle {}

    /// Closes in order.
    record Stopping() implements Lifecycle {}

    /// Has failed: serves nothing and must be restarted.
    record Failed(String reason) implements Lifecycle {}

    /// The node has closed.
    record Stopped() implements Lifecycle {}

    /// The node was removed from its cluster and has closed: it cannot start again.
    record Removed(String why) implements Lifecycle {}

    /// Whether the transition to `next` is legal.
    default boolean mayBecome(Lifecycle next) {
        return switch (this) {
            case Starting _ ->
                    next instanceof Restarting
                            || next instanceof Bootstrapping
                            || next instanceof Joining
                            || next instanceof Stopping
                            || next instanceof Failed;
            case Restarting _, Bootstrapping _ -> isLater(next);
            case Joining _ -> next instanceof Joining || isLater(next);
            case Ready _, Degraded _ -> next instanceof Draining || isLater(next);
            case Draining _ -> next instanceof Stopping || next instanceof Failed;
            case Stopping _ ->
                    next instanceof Stopped || next instanceof Removed || next instanceof Failed;
            case Failed _ -> next instanceof Stopped;
            case Stopped _, Removed _ -> false;
        };
    }

    private static boolean isLater(Lifecycle next) {
        return next instanceof Ready
                || next instanceof Degraded
                || next instanceof Stopping
                || next instanceof Failed;
    }

    /// Whether the listeners should accept requests.
    default boolean serving() {
        return switch (this) {
            case Ready _, Degraded _, Draining _ -> true;
            case Starting _,
                    Restarting _,
                    Bootstrapping _,
                    Joining _,
                    Stopping _,
                    Stopped _,
                    Removed _,
                    Failed _ ->
                    false;
        };
    }

    /// Whether the process is still useful: false after a failure, a stop or a removal.
    default boolean alive() {
        return !(this instanceof Failed || this instanceof Stopped || this instanceof Removed);
    }

    /// The state as one word, for programs.
    default String word() {
        return switch (this) {
            case Starting _ -> "starting";
            case Restarting _ -> "restarting";
            case Bootstrapping _ -> "bootstrapping";
            case Joining _ -> "joining";
            case Ready _ -> "ready";
            case Degraded _ -> "degraded";
            case Draining _ -> "draining";
            case Stopping _ -> "stopping";
            case Stopped _ -> "stopped";
            case Removed _ -> "removed";
            case Failed _ -> "failed";
        };
    }

    /// The state with its cause or number of nodes, for people.
    default String describe() {
        return switch (this) {
            case Joining(int nodes) -> "joining a cluster of " + nodes;
            case Ready(int nodes) -> "ready in a cluster of " + nodes;
            case Degraded(String cause) -> "degraded: " + cause;
            case Failed(String reason) -> "failed: " + reason;
            case Removed(String why) -> "removed from its cluster: " + why;
            case Starting _, Restarting _, Bootstrapping _, Draining _, Stopping _, Stopped _ ->
                    word();
        };
    }
}
