package dev.quorate.internal.node.directory;

import dev.quorate.api.StateMachineFactory;
import java.nio.file.Path;

/// A factory whose machines keep their files in the directory of the node that starts with it.
public interface DirectoryMachines {
    /// The factory for one node.
    StateMachineFactory in(Path nodeDirectory);

    /// What the node in a directory uses in place of any factory.
    static StateMachineFactory bind(StateMachineFactory factory, Path nodeDirectory) {
        return factory instanceof DirectoryMachines unbound ? unbound.in(nodeDirectory) : factory;
    }
}
