package dev.quorate.lock;

import java.time.Duration;
import java.util.Optional;

/// The locks and elections of a cluster. Nodes and clients compete for the same names. Methods
/// block, and throw a [dev.quorate.message.NotAppliedException] or an
/// [dev.quorate.message.UnknownOutcomeException] if the cluster refuses or does not reply.
/// Thread-safe.
public interface Locks {
    /// The most characters in the name of a lock or an election.
    int NAME_LENGTH_MAX = 256;

    /// Waits for a lock, however long that takes. Callers get it in the order of their requests. It
    /// is not reentrant.
    FencedLock lock(String name) throws InterruptedException;

    /// Waits for a lock for a limited time, which may be zero.
    ///
    /// @return empty if others held it all the time
    Optional<? extends FencedLock> tryLock(String name, Duration limit) throws InterruptedException;

    /// Takes a lock for a fixed time, without waiting. It competes with [#lock] and [#tryLock] for
    /// its name.
    ///
    /// @return empty if it is held
    Optional<TimedLock> tryLockFor(String name, Duration time);

    /// Stands for election. One candidate leads at a time, in the order of their calls.
    ///
    /// @param value for those who look for the leader, such as its address
    Candidacy campaign(String election, String value);

    /// Whether calls are accepted: false once the node or client is closed.
    boolean isOpen();

    /// Runs a task while this process leads an election: at once, and again after each pause. A
    /// loss interrupts the task, and the process stands again when the task has returned. An
    /// exception of the task is logged.
    ///
    /// @return stops the task and resigns when it is closed
    default Leadership whileLeader(String election, Duration pause, Leadership.Task task) {
        return Leadership.start(this, election, pause, task);
    }
}
