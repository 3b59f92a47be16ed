package dev.quorate.internal.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The possible faults of a run and their frequency. Immutable.
public final class Faults {
    /// No faults; messages take 0.1 to 1 ms, forces 0.2 to 1 ms.
    public static final Faults NONE =
            new Faults(
                    new EnumMap<>(FaultKind.class),
                    new Delays(
                            Duration.ofSeconds(1),
                            Duration.ofMillis(1),
                            Duration.ofNanos(200_000),
                            Duration.ofMillis(1)),
                    0);

    private static final Duration DELAY_MIN = Duration.ofNanos(100_000);

    /// Durations of a run.
    ///
    /// @param downMax longest time until a crashed node restarts; half of them restart at once
    /// @param delayMax longest network delay, except for late messages
    /// @param forceMin shortest disk force
    /// @param forceMax longest disk force, except on slow disks
    public record Delays(
            Duration downMax, Duration delayMax, Duration forceMin, Duration forceMax) {}

    private final EnumMap<FaultKind, Double> rates;
    private final Delays delays;
    private final int lossesMax;

    private Faults(EnumMap<FaultKind, Double> rates, Delays delays, int lossesMax) {
        this.rates = rates;
        this.delays = delays;
        this.lossesMax = lossesMax;
    }

    // ---- values --------------------------------------------------------------------------------

    /// Frequency of a kind: a rate or a chance, as [FaultKind] says.
    public double of(FaultKind kind) {
        Double rate = rates.get(kind);
        return rate == null ? 0 : rate;
    }

    /// The kinds with a frequency above zero.
    public List<FaultKind> kinds() {
        return List.copyOf(rates.keySet());
    }

    /// Number of nodes that may lose data in the whole run.
    public int lossesMax() {
        return lossesMax;
    }

    /// For the other packages of this module.
    public Duration delayMin() {
        return DELAY_MIN;
    }

    /// For the other packages of this module.
    public Delays delays() {
        return delays;
    }

    // ---- variants ------------------------------------------------------------------------------

    /// These faults, with another frequency of one kind.
    public Faults with(FaultKind kind, double rate) {
        EnumMap<FaultKind, Double> others = new EnumMap<>(rates);
        if (rate > 0) {
            others.put(kind, rate);
        } else {
            others.remove(kind);
        }
        return new Faults(others, delays, lossesMax);
    }

    /// These faults, limited to the given kinds.
    public Faults only(Collection<FaultKind> kept) {
        EnumMap<FaultKind, Double> others = new EnumMap<>(FaultKind.class);
        for (Map.Entry<FaultKind, Double> rate : rates.entrySet()) {
            if (kept.contains(rate.getKey())) {
                others.put(rate.getKey(), rate.getValue());
            }
        }
        return new Faults(others, delays, lossesMax);
    }

    /// Exactly the given kinds, with their frequency here or else their usual one.
    public Faults exactly(Collection<FaultKind> wanted) {
        EnumMap<FaultKind, Double> others = new EnumMap<>(FaultKind.class);
        for (FaultKind kind : wanted) {
            others.put(kind, rates.getOrDefault(kind, kind.usual()));
        }
        return new Faults(others, delays, lossesMax);
    }

    /// These faults, with another number of nodes that may lose data.
    public Faults withLossesMax(int nodesMax) {
        return new Faults(rates, delays, nodesMax);
    }

    /// These faults, with another duration of every disk force.
    public Faults withForces(Duration least, Duration most) {
        return withDelays(new Delays(delays.downMax, delays.delayMax, least, most));
    }

    private Faults withDelays(Delays others) {
        return new Faults(rates, others, lossesMax);
    }

    // ---- mixtures ------------------------------------------------------------------------------

    /// A mix of all kinds. Some seeds leave a kind out, because frequent faults hide the effects of
    /// others. One node may lose data.
    public static Faults storm(Prng random) {
        Faults faults =
                NONE.withDelays(
                                new Delays(
                                        random.pick(
                                                List.of(
                                                        Duration.ofMillis(20),
                                                        Duration.ofMillis(500),
                                                        Duration.ofSeconds(3))),
                                        Duration.ofMillis(1 + random.nextInt(20)),
                                        NONE.delays.forceMin,
                                        Duration.ofMillis(1 + random.nextInt(10))))
                        .with(FaultKind.CRASH, rate(random, 0.5))
                        .with(FaultKind.CRASH_IN_TURN, chance(random, 0.5, 0.001))
                        .with(FaultKind.TORN_WRITE, chance(random, 0.5, 0.003))
                        .with(FaultKind.PARTITION, rate(random, 0.2))
                        .with(FaultKind.CUT, rate(random, 0.2))
                        .with(FaultKind.SWIZZLED_HEAL, random.chance(0.5) ? 0.5 : 0)
                        .with(FaultKind.PAUSE, rate(random, 0.2))
                        .with(FaultKind.SLOW_PROCESS, rate(random, 0.1))
                        .with(FaultKind.SLOW_DISK, rate(random, 0.1))
                        .with(FaultKind.LOSS, chance(random, 0.4, 0.1))
                        .with(FaultKind.REPEAT, chance(random, 0.4, 0.1))
                        .with(FaultKind.LATE, chance(random, 0.5, 0.02));
        faults = random.chance(0.3) ? faults.and(clocks(random)) : faults;
        faults = random.chance(0.3) ? faults.and(faultyDisks(random)).withLossesMax(1) : faults;
        return faults.with(FaultKind.DAMAGED_SNAPSHOT, chance(random, 0.5, 0.5))
                .with(FaultKind.GONE_BACK, chance(random, 0.7, 0.2))
                .with(FaultKind.PAUSE_IN_TURN, faults.of(FaultKind.PAUSE) / 1000)
                .andPerhaps(
                        random,
                        0.2,
                        List.of(
                                FaultKind.FLAPPING,
                                FaultKind.PARTIAL_MESH,
                                FaultKind.SLOW_DISKS,
                                FaultKind.CRASH_IN_INSTALL));
    }

    /// These faults, and each of the others with the given probability, at its usual frequency.
    private Faults andPerhaps(Prng random, double probability, List<FaultKind> others) {
        Prng separate = random.separate();
        Faults faults = this;
        for (FaultKind kind : others) {
            if (separate.chance(probability)) {
                faults = faults.with(kind, kind.usual());
            }
        }
        return faults;
    }

    /// These faults and some of those that every scenario with faults has.
    Faults harsher(Prng random) {
        return rates.isEmpty()
                ? this
                : andPerhaps(
                        random,
                        0.5,
                        List.of(
                                FaultKind.CRASH_AT_STEP,
                                FaultKind.REOPEN_AT_STEP,
                                FaultKind.HELD_MESSAGE,
                                FaultKind.STALL,
                                FaultKind.ABANDON));
    }

    /// Crashes of every kind, on a reliable network.
    public static Faults crashes(Prng random) {
        Faults storm = storm(random);
        Delays delays = storm.delays;
        return NONE.withDelays(
                        new Delays(
                                delays.downMax,
                                NONE.delays.delayMax,
                                NONE.delays.forceMin,
                                delays.forceMax))
                .with(FaultKind.CRASH, 0.2 + random.nextDouble())
                .with(FaultKind.CRASH_IN_TURN, random.nextDouble() * 0.002)
                .with(FaultKind.TORN_WRITE, random.nextDouble() * 0.01)
                .andPerhaps(random, 0.5, List.of(FaultKind.CRASH_IN_INSTALL));
    }

    /// Partitions, failed links, loss and delays, without crashes.
    public static Faults partitions(Prng random) {
        return storm(random)
                .only(
                        List.of(
                                FaultKind.PAUSE,
                                FaultKind.PAUSE_IN_TURN,
                                FaultKind.SWIZZLED_HEAL,
                                FaultKind.LOSS,
                                FaultKind.REPEAT,
                                FaultKind.LATE))
                .with(FaultKind.PARTITION, 0.1 + random.nextDouble() * 0.3)
                .with(FaultKind.CUT, 0.1 + random.nextDouble() * 0.3)
                .andPerhaps(random, 0.4, List.of(FaultKind.FLAPPING, FaultKind.PARTIAL_MESH));
    }

    /// Disks that hang from time to time, with leader changes while writes are in flight (rule R1).
    public static Faults slowDisk(Prng random) {
        Faults storm = storm(random);
        return storm.only(List.of(FaultKind.TORN_WRITE, FaultKind.PARTITION, FaultKind.PAUSE))
                .withDelays(
                        new Delays(
                                storm.delays.downMax,
                                storm.delays.delayMax,
                                Duration.ofMillis(1),
                                Duration.ofMillis(10 + random.nextInt(40))))
                .with(FaultKind.CRASH, storm.of(FaultKind.CRASH) / 4)
                .with(FaultKind.SLOW_DISK, 0.3 + random.nextDouble() * 0.5)
                .andPerhaps(random, 0.4, List.of(FaultKind.SLOW_DISKS, FaultKind.CRASH_IN_INSTALL));
    }

    /// Faults during the transfer of snapshots: hanging disks, crashes of senders and receivers,
    /// and replicas that are cut off until they need a snapshot (rule R4).
    public static Faults installs(Prng random) {
        return slowDisk(random)
                .with(FaultKind.PARTITION, 0.3 + random.nextDouble() * 0.5)
                .with(FaultKind.CRASH, random.nextDouble() * 0.3)
                .with(FaultKind.SLOW_DISKS, random.nextDouble() * 0.6)
                .with(FaultKind.CRASH_IN_INSTALL, 1 + random.nextDouble() * 10)
                .with(FaultKind.DAMAGED_SNAPSHOT, chance(random, 0.7, 0.3));
    }

    /// Full disks and failing disks that keep all durable data (rule R8).
    public static Faults fullDisks(Prng random) {
        return storm(random)
                .only(List.of(FaultKind.TORN_WRITE, FaultKind.CRASH, FaultKind.PAUSE))
                .with(FaultKind.GONE_BACK, chance(random, 0.5, 0.3))
                .with(FaultKind.FULL_DISK, 0.1 + random.nextDouble() * 0.3)
                .with(FaultKind.FAILED_FORCE, rate(random, 0.3));
    }

    /// Disks that lose durable data (rules R5, R7, R25), on so many nodes that a majority sometimes
    /// remains and sometimes not.
    public static Faults damage(Prng random, int nodes) {
        return storm(random)
                .only(
                        List.of(
                                FaultKind.CRASH,
                                FaultKind.TORN_WRITE,
                                FaultKind.DAMAGED_SNAPSHOT,
                                FaultKind.PARTITION,
                                FaultKind.PAUSE))
                .and(faultyDisks(random))
                .withLossesMax(1 + random.nextInt(nodes))
                .with(FaultKind.BAD_SECTOR, rate(random, 0.3))
                .with(FaultKind.ROLLBACK, rate(random, 0.1));
    }

    /// Clocks that jump or drift up to the bound of leases, and suspended machines (rules R11,
    /// R14), with leader changes.
    public static Faults badClocks(Prng random) {
        return storm(random)
                .only(
                        List.of(
                                FaultKind.PAUSE,
                                FaultKind.PAUSE_IN_TURN,
                                FaultKind.CUT,
                                FaultKind.LOSS))
                .and(clocks(random))
                .with(FaultKind.DRIFT, 0.5)
                .with(FaultKind.PARTITION, 0.1 + random.nextDouble() * 0.4)
                .with(FaultKind.YEAR_JUMP, rate(random, 0.1))
                .with(FaultKind.SUSPEND, 0.05 + random.nextDouble() * 0.2)
                .andPerhaps(random, 0.4, List.of(FaultKind.FLAPPING));
    }

    /// [#badClocks] and monotonic clocks of any speed: leases are not safe then, everything else
    /// must be (rule R11).
    public static Faults wildClocks(Prng random) {
        return badClocks(random).with(FaultKind.WILD_DRIFT, 0.5);
    }

    private static Faults clocks(Prng random) {
        return NONE.with(FaultKind.CLOCK_JUMP, rate(random, 0.1))
                .with(FaultKind.DRIFT, rate(random, 0.5))
                .with(FaultKind.SUSPEND, rate(random, 0.1));
    }

    private static Faults faultyDisks(Prng random) {
        return NONE.with(FaultKind.FULL_DISK, rate(random, 0.1))
                .with(FaultKind.FAILED_FORCE, rate(random, 0.1))
                .with(FaultKind.BIT_ROT, rate(random, 0.3))
                .with(FaultKind.LOST_FILE, rate(random, 0.1))
                .with(FaultKind.LYING_FORCE, rate(random, 0.1))
                .with(FaultKind.WIPE, rate(random, 0.1))
                .andPerhaps(random, 0.3, List.of(FaultKind.LOST_STATE));
    }

    private Faults and(Faults others) {
        EnumMap<FaultKind, Double> both = new EnumMap<>(rates);
        both.putAll(others.rates);
        return new Faults(both, delays, lossesMax);
    }

    private static double rate(Prng random, double most) {
        return random.chance(0.3) ? 0 : random.nextDouble() * most;
    }

    private static double chance(Prng random, double leftOut, double most) {
        return random.chance(leftOut) ? 0 : random.nextDouble() * most;
    }

    @Override
    public String toString() {
        List<String> words = new ArrayList<>();
        rates.forEach((kind, rate) -> words.add("%s %.4f".formatted(kind.label(), rate)));
        return words + ", at most " + lossesMax + " nodes lose data";
    }
}
