package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.world.SimClock;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.NodeId;

/// Injects faults into one node: into its process, its clocks and its disk. Network faults are in
/// [SimNetwork].
public final class NodeFaults {
    private final World world;
    private final SimNode node;
    private final FaultyDisk disk;
    private final SimClock clock;
    private final ProcessPause processPause;
    private final NodeId id;

    NodeFaults(SimNode node, FaultyDisk disk, SimClock clock, ProcessPause processPause) {
        this.world = node.world();
        this.node = node;
        this.disk = disk;
        this.clock = clock;
        this.processPause = processPause;
        this.id = node.id();
    }

    // ---- process and clocks --------------------------------------------------------------------

    /// Pauses the process.
    public void pause(long nanos) {
        event("process paused for " + nanos + " ns");
        processPause.begin(nanos);
    }

    /// Pauses the process in the middle of its next turn. The turn then continues with the inputs
    /// that arrived meanwhile.
    public void pauseInTurn(long nanos) {
        event("process pauses for " + nanos + " ns in its next turn");
        processPause.beginInNextTurn(nanos);
    }

    /// Suspends the whole machine: the process and its monotonic clock stop, the wall clock runs.
    public void suspend(long nanos) {
        if (processPause.isPaused()) {
            return;
        }
        event("machine suspended for " + nanos + " ns");
        clock.hold(world.nowNanos());
        // planned before the postponed actions, so that the clock runs when they do
        world.events.after(nanos, () -> clock.release(world.nowNanos()));
        processPause.begin(nanos);
    }

    /// Makes every turn take up to 100 ms for a while.
    void slowProcess(long nanos) {
        event("process slow for " + nanos + " ns");
        processPause.slowDown(nanos);
    }

    /// Changes the wall clock.
    public void jumpClock(long micros) {
        world.clockJumped(id);
        event("wall clock jumps by " + micros + " µs");
        long beforeMicros = node.clusterMicros();
        clock.jump(micros);
        // rule R14 holds for other threads too, which read the time before the core's next step
        long movedMicros = Math.abs(node.clusterMicros() - beforeMicros);
        if (node.hasCore()
                && !processPause.isPaused()
                && movedMicros > 2 * RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX) {
            throw world.unsafe("the cluster's time on " + id + " has jumped with its wall clock");
        }
    }

    /// Changes the speed of the monotonic clock.
    public void drift(long ppm) {
        event("monotonic clock drifts by " + ppm + " ppm");
        world.clockDrifts(ppm);
        clock.drift(world.nowNanos(), ppm);
        node.clockChanged();
    }

    // ---- disk faults without data loss ---------------------------------------------------------

    /// Makes every force take 50 to 500 ms for a while.
    public void slowDisk(long nanos) {
        event("disk slow for " + nanos + " ns");
        disk.slow(nanos, 500_000_000L);
    }

    /// Makes every force take up to 2 s for a while.
    void slowDiskFurther(long nanos) {
        event("disk very slow for " + nanos + " ns");
        disk.slow(nanos, 2_000_000_000L);
    }

    /// Makes every force take `eachNanos` longer for a while.
    public void delayForces(long eachNanos, long nanos) {
        event("forces take " + eachNanos + " ns for " + nanos + " ns");
        disk.delay(eachNanos, nanos);
    }

    /// Blocks the state machines for a while.
    public void hangEngine(long nanos) {
        event("engine hangs for " + nanos + " ns");
        disk.hangEngine(nanos);
    }

    /// Makes every fetch of a snapshot fail.
    public void blockSnapshots() {
        event("the port for snapshots is blocked");
        node.fetcher.isBlocked = true;
    }

    /// Leaves no space for new files, or for one more, for a while.
    public void fillDisk(long nanos) {
        event("disk full for " + nanos + " ns");
        disk.fill(nanos);
    }

    /// Like [#fillDisk], and the node cannot make room by compacting its logs.
    public void fillDiskCompletely(long nanos) {
        event("disk completely full for " + nanos + " ns");
        disk.fillCompletely(nanos);
    }

    /// Like [#fillDisk], but the node can still save its states.
    public void fillJournal(long nanos) {
        event("journal full for " + nanos + " ns");
        disk.fillJournal(nanos);
    }

    /// Makes every write to the disk fail until the process restarts.
    void failDisk() {
        event("disk fails");
        disk.disk().fail();
    }

    // ---- data loss -----------------------------------------------------------------------------

    /// Flips a stored bit of the journal. Not during a write, and not in a batch whose fsync is not
    /// recorded yet: such damage cannot be told from a torn write (rule R5).
    public void flipBit() {
        if (node.isJournalIdle() && disk.flipBit(node::isUnconfirmed)) {
            event("a bit of the journal flips");
            world.recordLoss(id);
            if (node.random().nextBoolean()) {
                node.crash("after a flipped bit");
            }
        }
    }

    /// Makes a sector of the journal unreadable. The node notices at a start, or when it reads the
    /// sector or overwrites a part of it. This is possible during a write too, because a bad sector
    /// is never taken for a torn write.
    public void damageSector() {
        if (disk.damageSector()) {
            event("a sector of the journal becomes unreadable");
            world.recordLoss(id);
            if (node.random().nextBoolean()) {
                node.crash("after a sector became unreadable");
            }
        }
    }

    /// Crashes the process and deletes the newest file of its journal.
    public void loseNewestFile() {
        if (node.isJournalIdle()) {
            node.crash("to lose a file");
            if (disk.loseNewestFile()) {
                event("the newest journal file is lost");
                world.recordLoss(id);
            }
        }
    }

    /// Crashes the process and deletes its state machines and group 0's state.
    void loseState() {
        node.crash("to lose its state");
        event("the files of the state machines are lost");
        node.storage.loseState();
        world.recordStateLoss(id);
    }

    /// Makes the disk ignore forces for a while, then cuts its power.
    public void ignoreForces(long nanos) {
        event("disk ignores forces for " + nanos + " ns");
        world.recordLoss(id);
        disk.ignoreForces();
        node.crashLater(nanos, "with a disk that ignored forces");
    }

    /// Copies the node's directory, and replaces the directory by the copy after a while.
    public void rollBack(long nanos) {
        event("the directory is copied");
        world.recordLoss(id);
        Runnable copy = node.storage.copy();
        world.events.after(
                nanos,
                () -> {
                    if (!node.isRetired() && !node.storage.wiped) {
                        node.crash("before its directory is replaced");
                        event("the directory is replaced by the copy");
                        copy.run();
                        node.startLater();
                    }
                });
    }

    /// Ends all faults of the node. Corrects a clock that is too wrong for elections to succeed.
    void calm() {
        disk.calm();
        node.fetcher.isBlocked = false;
        clock.release(world.nowNanos());
        clock.limitDrift(world.nowNanos());
        processPause.end();
        if (disk.isFailing()) {
            node.crash("with a failed disk");
        }
    }

    private void event(String what) {
        world.event(id.value(), what);
    }
}
