package dev.quorate.api;

import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Opens the state machine of each group that a node hosts.
@FunctionalInterface
public interface StateMachineFactory {
    /// The version of a command that this build does not support.
    int UNKNOWN_VERSION = Integer.MAX_VALUE;

    /// Opens or creates the machine of `group`. Called on the lane that will own it.
    ///
    /// @throws StorageFull if the disk is full: the call is repeated later
    StateMachine open(GroupId group);

    /// The cluster version from which on the command may be in a log: in a rolling upgrade every
    /// node must first run a build that can apply it. Until then the command is refused and not
    /// proposed.
    ///
    /// Called before each write is accepted, on any thread: read only a few bytes.
    ///
    /// @return [#UNKNOWN_VERSION] for a command that this build cannot apply itself
    /// @throws IllegalArgumentException if the command is invalid: it is rejected
    default int versionOf(Bytes command) {
        return 1;
    }

    /// Approximate sizes of a group's stored vShards, in bytes and in their order; empty if they
    /// are not known. The cluster lets groups with far more data than others give vShards away.
    ///
    /// Called every minute, on the lane of the group's machine: estimates them without reading all
    /// data.
    default List<Long> storedBytes(GroupId group, List<VShardId> vshards) {
        return List.of();
    }

    /// Lets the node keep the setting `disk.reserve` free. Without it, all commands are accepted
    /// until the disk is full, and none after that. Called once.
    default Optional<ReserveUser> reserveUser() {
        return Optional.empty();
    }

    /// Deletes the data of a machine that cannot be opened, so that the next [#open] creates a new
    /// one, which a snapshot then replaces. Called on the lane that will own it.
    default void discard(GroupId group) {}

    /// The groups that have stored state. At its start, a node opens each of them to check that the
    /// state is its own (rule H2). Without this list, it opens the groups that it has hosted; a new
    /// node opens the first 16, and destroys those that are empty.
    default Optional<List<GroupId>> storedGroups() {
        return Optional.empty();
    }

    /// Opens a machine for that check, on the thread that starts the node.
    default StateMachine openForCheck(GroupId group) {
        return open(group);
    }

    /// Whether Quorate encodes all commands and queries, and routes each by its only vShard.
    default boolean hasOwnRouting() {
        return false;
    }

    /// Deletes the data of all other groups, durably: their replicas were removed from this node,
    /// and a new replica must not find it. Called at most once, after the stored states were
    /// checked and before any replica runs. Without [#storedGroups], it is called only if the node
    /// has had other groups.
    default void keepOnly(List<GroupId> hosted) {}

    /// Why the machines can never give vShards away; empty if they may. Splits and merges of groups
    /// are refused with this reason. Any thread.
    default String whyNotMovable() {
        return "";
    }

    /// Whether the calls of a machine, which never overlap, may come from different threads. Then a
    /// long call holds up only its own group; otherwise also the other groups of its lane.
    default boolean mayChangeThreads() {
        return false;
    }

    /// The version of each hosted service, by name. The node announces them to the cluster.
    default Map<String, Integer> versions() {
        return Map.of();
    }
}
