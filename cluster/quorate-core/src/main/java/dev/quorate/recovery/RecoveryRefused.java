package dev.quorate.recovery;

import dev.quorate.types.GroupId;

/// The cluster cannot be recovered in this way; the message names the reason and the remedy.
public final class RecoveryRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// @param sentence reason and remedy, without a full stop
    public RecoveryRefused(String sentence) {
        super(sentence);
    }

    public static RecoveryRefused installing(GroupId group) {
        return new RecoveryRefused(
                group
                        + " was installing a snapshot: start the surviving nodes for a minute, so"
                        + " that they complete it, stop them, and repeat this");
    }

    /// The recovery needs other state machines than it was given.
    public static RecoveryRefused needsMachines(String cause) {
        return new RecoveryRefused(
                cause
                        + ". If the nodes run inside an application, name its state machines with"
                        + " --machines and --class-path");
    }
}
