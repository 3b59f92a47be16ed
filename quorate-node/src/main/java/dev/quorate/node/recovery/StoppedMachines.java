package dev.quorate.node.recovery;

import dev.quorate.api.StateMachine;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.GroupId;

/// The state machines of stopped nodes.
public interface StoppedMachines {
    /// Opens the durable state of a group. What is applied to it must not reach the disk. Several
    /// may be open at a time.
    StateMachine scratch(QuorateConfig config, GroupId group);

    /// Like [#scratch], for a group without data.
    StateMachine blank(GroupId group);

    /// Closes the files that [#scratch] has opened.
    void release();

    /// Deletes the state of a group, if there is one.
    void discard(QuorateConfig config, GroupId group);
}
