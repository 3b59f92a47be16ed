package dev.quorate.internal.sim.differential;

import dev.quorate.internal.sim.Prng;
import java.util.ArrayList;
import java.util.List;

/// The faults for a group of three nodes. The seed determines them before the run, so that they are
/// equal for both implementations.
///
/// @param faults in the order of their time
/// @param seed also determines the loss and delay of messages
record FaultSchedule(long seed, List<Fault> faults) {
    static final int NODES = 3;
    static final long SECOND = 1_000_000_000L;

    /// From this time on there are no faults: all links work and all nodes run.
    static final long CALM_NANOS = 90 * SECOND;

    /// One fault at a given time.
    sealed interface Fault {
        long nanos();

        /// Cuts the link from one node to another.
        record Cut(long nanos, int from, int to) implements Fault {}

        /// Restores all links.
        record Heal(long nanos) implements Fault {}

        /// Crashes a process, which loses its undurable data.
        record Crash(long nanos, int node) implements Fault {}

        /// Restarts a process.
        record Restart(long nanos, int node) implements Fault {}
    }

    FaultSchedule {
        faults = List.copyOf(faults);
    }

    static FaultSchedule drawn(long seed) {
        Prng random = new Prng(seed);
        List<Fault> faults = new ArrayList<>();
        long now = 8 * SECOND;
        while (now < CALM_NANOS - 10 * SECOND) {
            int node = random.nextInt(NODES);
            switch (random.nextInt(5)) {
                case 0 -> isolate(faults, now, node);
                case 1 -> faults.add(new Fault.Cut(now, node, (node + 1) % NODES));
                case 2 -> {
                    for (int from = 0; from < NODES; from++) {
                        if (from != node) {
                            faults.add(new Fault.Cut(now, from, node));
                        }
                    }
                }
                default -> {
                    faults.add(new Fault.Crash(now, node));
                    long down = random.nextLong(SECOND / 10, 8 * SECOND);
                    faults.add(new Fault.Restart(now + down, node));
                }
            }
            if (random.chance(0.6)) {
                faults.add(new Fault.Heal(now + random.nextLong(SECOND, 8 * SECOND)));
            }
            now += random.nextLong(SECOND, 9 * SECOND);
        }
        faults.sort((a, b) -> Long.compare(a.nanos(), b.nanos()));
        faults.add(new Fault.Heal(CALM_NANOS));
        for (int node = 0; node < NODES; node++) {
            faults.add(new Fault.Restart(CALM_NANOS, node));
        }
        return new FaultSchedule(seed, faults);
    }

    private static void isolate(List<Fault> faults, long now, int node) {
        for (int other = 0; other < NODES; other++) {
            if (other != node) {
                faults.add(new Fault.Cut(now, node, other));
                faults.add(new Fault.Cut(now, other, node));
            }
        }
    }
}
