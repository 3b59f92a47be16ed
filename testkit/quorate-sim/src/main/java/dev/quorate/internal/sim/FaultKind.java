package dev.quorate.internal.sim;

import java.util.Locale;
import java.util.Optional;

/// The kinds of faults. Some are rates, per node (or per cluster) and simulated second; the others
/// are chances, per occasion.
public enum FaultKind {
    /// Rate: a process crashes at any time.
    CRASH(0.3),
    /// Chance, per turn, of a crash after only a part of the turn's effects.
    CRASH_IN_TURN(0.0005),
    /// Chance, per journal batch, of a power cut between two disk operations.
    TORN_WRITE(0.002),
    /// Rate: the network splits in two.
    PARTITION(0.2),
    /// Rate: the link between two nodes fails in one direction.
    CUT(0.2),
    /// Chance that failed links recover one by one, in any order, instead of all at once.
    SWIZZLED_HEAL(0.5),
    /// Rate: a process is paused while its clocks run.
    PAUSE(0.2),
    /// Rate: a process is slow for a while.
    SLOW_PROCESS(0.2),
    /// Rate: a machine is suspended: its process and its monotonic clock stop, its wall clock runs.
    SUSPEND(0.1),
    /// Rate: a disk is slow for a while.
    SLOW_DISK(0.2),
    /// Rate: a disk has no space for new files for a while.
    FULL_DISK(0.2),
    /// Rate: a disk fails; the process must stop and restarts with the data on the disk.
    FAILED_FORCE(0.1),
    /// Rate: a stored bit of a journal flips.
    BIT_ROT(0.1),
    /// Rate: a sector of a journal becomes unreadable.
    BAD_SECTOR(0.1),
    /// Rate: the newest file of a journal is missing at the next start.
    LOST_FILE(0.05),
    /// Rate: for a while a disk reports forces as done that are not, then the power fails.
    LYING_FORCE(0.05),
    /// Chance that a fetched snapshot is unreadable when it is installed.
    DAMAGED_SNAPSHOT(0.5),
    /// Chance, per flush, that a state machine has lost its undurable state and is reopened while
    /// the process runs on. Less often the loss shows in a call that applies commands.
    GONE_BACK(0.2),
    /// Rate: a node restarts with an empty disk.
    WIPE(0.05),
    /// Rate: a node's directory is replaced by a copy that is up to ten seconds old.
    ROLLBACK(0.05),
    /// Rate: a wall clock jumps by up to an hour.
    CLOCK_JUMP(0.1),
    /// Rate: a wall clock jumps by a year.
    YEAR_JUMP(0.05),
    /// Rate: a monotonic clock changes its speed, within the bound that leases allow.
    DRIFT(0.5),
    /// Rate: a monotonic clock changes its speed far beyond that bound.
    WILD_DRIFT(0.5),
    /// Chance that a message is lost.
    LOSS(0.05),
    /// Chance that a message is delivered twice.
    REPEAT(0.05),
    /// Chance that a message takes up to two seconds.
    LATE(0.01),
    /// Chance, per input, that a process pauses in the middle of a turn. It then continues with the
    /// inputs that arrived meanwhile, and executes the effects of all of them afterwards.
    PAUSE_IN_TURN(0.0005),
    /// Rate: the links of one node fail and recover many times in a second, or delay their messages
    /// for about an election timeout.
    FLAPPING(1),
    /// Rate: for a while only some links exist: a star or a ring.
    PARTIAL_MESH(0.1),
    /// Rate: for a while forces take up to two seconds, on one node or on all of them.
    SLOW_DISKS(0.1),
    /// Rate, while a node installs a snapshot: that node or the sending leader crashes.
    CRASH_IN_INSTALL(3),
    /// Rate: a process crashes and loses the files of its state machines and of group 0's state.
    LOST_STATE(0.1),
    /// Chance that a process, or all of them, restart right after a step of a protocol. It falls
    /// with each repetition of that kind of step, so that rare steps are hit about as often as
    /// common ones.
    CRASH_AT_STEP(0.005),
    /// Like [#CRASH_AT_STEP], for a state machine that is flushed and reopened, and so loses what
    /// it has in memory.
    REOPEN_AT_STEP(0.05),
    /// Like [#CRASH_AT_STEP], for a message that is held back, often until a later one of its kind
    /// is sent.
    HELD_MESSAGE(0.1),
    /// Chance, per storm, that all processes pause for seconds or minutes, while work is under way.
    STALL(0.4),
    /// Chance that a client abandons a running call.
    ABANDON(0.05);

    private final double usual;

    FaultKind(double usual) {
        this.usual = usual;
    }

    /// Frequency if the kind was requested but the scenario has not drawn it.
    double usual() {
        return usual;
    }

    /// The name on command lines, such as `bit-rot`.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The kind with that name.
    public static Optional<FaultKind> named(String label) {
        for (FaultKind kind : values()) {
            if (kind.label().equals(label)) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }
}
