package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimDisk;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.JournalPosition;
import java.util.List;
import java.util.function.Predicate;

/// The disk of one node with injected faults: slowness, lack of space, failures and data loss.
public final class FaultyDisk {
    private static final long CAPACITY_BYTES = 1L << 30;

    private final World world;
    private final Prng random;
    private final SimDisk disk;
    private long slowUntilNanos;
    private long slowestNanos;
    private long delayNanos;
    private long delayedUntilNanos;
    private long engineHangsUntilNanos;
    private int fills;
    private boolean refusesState;
    private boolean hasIgnoredForces;

    FaultyDisk(World world, Prng random) {
        this.world = world;
        this.random = random;
        disk = new SimDisk(random.fork(), CAPACITY_BYTES);
    }

    public SimDisk disk() {
        return disk;
    }

    /// Duration of the next force.
    long forceNanos() {
        Faults.Delays delays = world.faults.delays();
        long extraNanos = Math.clamp(delayedUntilNanos - world.nowNanos(), 0, delayNanos);
        return extraNanos
                + (world.nowNanos() < slowUntilNanos
                        ? 50_000_000L + random.nextLong(slowestNanos - 50_000_000L)
                        : random.between(delays.forceMin(), delays.forceMax()));
    }

    /// Adds `eachNanos` to every force for a while; none lasts longer than that.
    void delay(long eachNanos, long nanos) {
        delayNanos = eachNanos;
        delayedUntilNanos = world.nowNanos() + nanos;
    }

    void hangEngine(long nanos) {
        engineHangsUntilNanos = world.nowNanos() + nanos;
    }

    /// How long the next call of a state machine waits for its engine.
    long engineWaitNanos() {
        return Math.max(0, engineHangsUntilNanos - world.nowNanos());
    }

    /// Makes forces slow for a while.
    ///
    /// @param mostNanos duration of the longest force
    void slow(long nanos, long mostNanos) {
        slowestNanos = mostNanos;
        slowUntilNanos = world.nowNanos() + nanos;
    }

    /// Leaves space for at most one more file of the usual size for a while.
    void fill(long nanos) {
        int mine = ++fills;
        refusesState = random.nextBoolean();
        disk.limit(disk.usedBytes() + random.nextLong(2L * world.config.shell().segmentBytes()));
        world.events.after(
                nanos,
                () -> {
                    if (fills == mine) {
                        restoreSpace();
                    }
                });
    }

    /// Like [#fill], and no state can be saved, so that no log can be compacted to make room.
    void fillCompletely(long nanos) {
        fill(nanos);
        refusesState = true;
    }

    /// Like [#fill], but states can still be saved.
    void fillJournal(long nanos) {
        fill(nanos);
        refusesState = false;
    }

    private void restoreSpace() {
        refusesState = false;
        disk.limit(CAPACITY_BYTES);
    }

    /// Whether there is also no space for files other than the journal.
    boolean refusesState() {
        return refusesState;
    }

    /// Flips one stored bit of a journal file.
    ///
    /// @param spared positions that stay intact if they are drawn
    /// @return whether a bit has flipped
    boolean flipBit(Predicate<JournalPosition> spared) {
        List<String> segments = segments();
        if (segments.isEmpty()) {
            return false;
        }
        String file = random.pick(segments);
        long offset = random.nextLong(disk.size(file));
        long segment = Long.parseLong(file, 0, file.indexOf('.'), 16);
        if (spared.test(new JournalPosition(segment, offset))) {
            return false;
        }
        disk.flipBit(file, offset, random.nextInt(8));
        return true;
    }

    /// Makes a sector of a journal file unreadable.
    ///
    /// @return whether there was a file
    boolean damageSector() {
        List<String> segments = segments();
        if (segments.isEmpty()) {
            return false;
        }
        String file = random.pick(segments);
        disk.damageSector(file, random.nextLong(disk.size(file)));
        return true;
    }

    /// Deletes the newest journal file, like a directory restored from a copy.
    ///
    /// @return whether there was a file
    boolean loseNewestFile() {
        List<String> segments = segments();
        if (segments.isEmpty()) {
            return false;
        }
        disk.lose(segments.getLast());
        return true;
    }

    /// Ignores forces until the next power failure.
    void ignoreForces() {
        hasIgnoredForces = true;
        disk.ignoreForces();
    }

    /// Whether forces were ever ignored. If so, data can be missing without any sign of it.
    boolean everIgnoredForces() {
        return hasIgnoredForces;
    }

    boolean isFailing() {
        return disk.isFailing();
    }

    /// Ends lack of space and slowness.
    void calm() {
        slowUntilNanos = 0;
        delayedUntilNanos = 0;
        engineHangsUntilNanos = 0;
        fills++;
        restoreSpace();
    }

    private List<String> segments() {
        return disk.list().stream().filter(file -> file.endsWith(".segment")).toList();
    }
}
