package dev.quorate.node.recovery;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.GroupId;
import java.util.Optional;

/// The state machines of stopped nodes. An application whose machines have their own storage
/// implements this for `quorate recover --machines`.
public interface StoppedMachines {
    /// For machines that keep no files, such as services. The recovery loads the states that their
    /// nodes have saved.
    static StoppedMachines inMemory(StateMachineFactory factory) {
        return new StoppedMachines() {
            @Override
            public StateMachine scratch(QuorateConfig config, GroupId group) {
                return blank(group);
            }

            @Override
            public StateMachine blank(GroupId group) {
                StateMachine machine = factory.open(group);
                if (machine.durableApplied() > 0) {
                    machine.close();
                    throw new RecoveryRefused(
                            "the machine of "
                                    + group
                                    + " has its own storage, which a recovery must not change:"
                                    + " implement StoppedMachines for it");
                }
                return machine;
            }

            @Override
            public boolean hasSavedStates() {
                return true;
            }

            @Override
            public void release() {}

            @Override
            public void discard(QuorateConfig config, GroupId group) {}
        };
    }

    /// Opens the durable state of a group. What is applied to it must not reach the disk. Several
    /// may be open at a time.
    StateMachine scratch(QuorateConfig config, GroupId group);

    /// Like [#scratch], for a group without data.
    StateMachine blank(GroupId group);

    /// Whether the nodes save these machines in `states/`, from where the recovery loads them.
    default boolean hasSavedStates() {
        return false;
    }

    /// For machines whose commands need the catalog: this listener gets what has survived of it,
    /// before any log is replayed.
    default Optional<Catalog.Listener> listener() {
        return Optional.empty();
    }

    /// Closes the files that [#scratch] has opened.
    void release();

    /// Deletes the state of a group, if there is one.
    void discard(QuorateConfig config, GroupId group);
}
