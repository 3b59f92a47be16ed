package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.world.World;
import java.util.ArrayDeque;

/// Pauses a process or slows it down. Postpones the actions of a paused process until it continues.
final class ProcessPause {
    private final World world;
    private final ArrayDeque<Runnable> postponed = new ArrayDeque<>();
    private long untilNanos;
    private long slowUntilNanos;
    private long nextTurnNanos;

    ProcessPause(World world) {
        this.world = world;
    }

    boolean isPaused() {
        return world.nowNanos() < untilNanos;
    }

    /// Whether the process is paused or slow.
    boolean isPausedOrSlow() {
        return isPaused() || world.nowNanos() < slowUntilNanos;
    }

    /// Time until the process's next turn.
    long turnNanos(Prng random) {
        return world.nowNanos() < slowUntilNanos
                ? random.nextLong(1_000_000L, 100_000_000L)
                : 2_000 + random.nextInt(30_000);
    }

    /// Makes turns take long for a while.
    void slowDown(long nanos) {
        slowUntilNanos = Math.max(slowUntilNanos, world.nowNanos() + nanos);
    }

    /// Whether the process pauses now, in the middle of a turn.
    boolean beginsInTurn(Prng random) {
        if (nextTurnNanos > 0) {
            begin(nextTurnNanos);
            nextTurnNanos = 0;
            return true;
        }
        double chance = world.faults.of(FaultKind.PAUSE_IN_TURN);
        if (chance <= 0 || !random.chance(chance)) {
            return false;
        }
        begin(random.nextLong(10_000_000L, 2_000_000_000L));
        return true;
    }

    /// Makes the process pause in the middle of its next turn.
    void beginInNextTurn(long nanos) {
        nextTurnNanos = nanos;
    }

    /// Starts a pause, or extends it.
    void begin(long nanos) {
        untilNanos = Math.max(untilNanos, world.nowNanos() + nanos);
        world.events.at(untilNanos, this::resume);
    }

    /// Ends the pause.
    void end() {
        untilNanos = Math.min(untilNanos, world.nowNanos());
        slowUntilNanos = 0;
        world.events.after(0, this::resume);
    }

    /// Resets everything after a crash of the process.
    void reset() {
        untilNanos = 0;
        slowUntilNanos = 0;
        nextTurnNanos = 0;
    }

    void postpone(Runnable action) {
        postponed.add(action);
    }

    /// Runs the postponed actions in order, unless the process is paused again.
    private void resume() {
        for (int left = postponed.size(); left > 0 && !isPaused(); left--) {
            postponed.removeFirst().run();
        }
    }
}
