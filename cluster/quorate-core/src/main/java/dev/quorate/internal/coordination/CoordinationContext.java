package dev.quorate.internal.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.RequestId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// What the parts of a [Coordinator] share: time, view, timer and effects.
final class CoordinationContext {
    static final long SECOND_NANOS = 1_000_000_000;

    /// Pause before an entry that group 0 has refused is proposed again.
    static final long BACKOFF_NANOS = 100_000_000;

    /// Limit of a proposal that belongs to no single call. It is replaced afterwards.
    static final long BACKGROUND_NANOS = 8 * SECOND_NANOS;

    /// Changes nothing. Once it is applied here, the view and its log time are current.
    static final MetadataEntry TICK = new MetadataEntry.Batch(List.of());

    /// How far [#logMicros] may be behind without making entries expire early.
    private static final long CLOCK_ERROR_MICROS = 10_000_000;

    final NodeBoot self;
    final RandomGenerator random;

    /// Monotonic time since the coordinator was created, so that times compare directly.
    long nanos;

    /// The wall clock without its backward jumps, which would hide a later suspend from a
    /// [Validity]. Only its differences have a meaning.
    long wallMicros;

    /// Estimate of the present log time.
    long logMicros;

    /// The time to which log time may jump when more nodes compare their clocks.
    long latestMicros;

    MetadataView view = MetadataView.EMPTY;
    long wakeNanos = Long.MAX_VALUE;

    /// Proposals about leases that are in progress.
    int leaseProposals;

    private final Consumer<CoordinationEffect> effects;
    private final Map<Long, Consumer<Outcome>> attempts = new TreeMap<>();
    private final Map<RegistryKey, List<RegistryValue>> queues = new TreeMap<>();
    private long lastWallMicros;
    private long lastAttempt;
    private long lastApplied;
    private long lastAppliedNanos;

    CoordinationContext(
            NodeBoot self, RandomGenerator random, Consumer<CoordinationEffect> effects) {
        this.self = self;
        this.random = random;
        this.effects = effects;
    }

    /// See [CoordinationMachine#observe].
    void observe(
            long nowNanos,
            long nowWallMicros,
            long clusterMicros,
            long laterMicros,
            MetadataView next) {
        boolean isSetBack = nowWallMicros < lastWallMicros;
        wallMicros += isSetBack ? (nowNanos - nanos) / 1_000 : nowWallMicros - lastWallMicros;
        lastWallMicros = nowWallMicros;
        nanos = nowNanos;
        if (next.index() > view.index()) {
            view = next;
            queues.clear();
        }
        logMicros = Math.max(clusterMicros, view.stampMicros());
        latestMicros = Math.max(laterMicros, logMicros);
    }

    /// See [CoordinationMachine#waitNanos].
    long waitNanos() {
        return wakeNanos == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, wakeNanos - nanos);
    }

    void emit(CoordinationEffect effect) {
        effects.accept(effect);
    }

    /// Whether a time has come; if not, sets the timer to it.
    boolean isDue(long atNanos) {
        if (nanos >= atNanos) {
            return true;
        }
        wakeAt(atNanos);
        return false;
    }

    void wakeAt(long atNanos) {
        wakeNanos = Math.min(wakeNanos, atNanos);
    }

    /// Requests another step without delay.
    void wake() {
        wakeAt(nanos);
    }

    /// Returns the number of the attempt.
    long send(Bytes entry, long limitNanos, Consumer<Outcome> receiver) {
        attempts.put(++lastAttempt, receiver);
        emit(new CoordinationEffect.Propose(lastAttempt, entry, Duration.ofNanos(limitNanos)));
        return lastAttempt;
    }

    /// Whether group 0 is working through earlier attempts, so that this one is probably not lost.
    boolean isQueued(long attempt) {
        return lastApplied > 0 && lastApplied < attempt && !isDue(lastAppliedNanos + SECOND_NANOS);
    }

    void replied(long attempt, Outcome outcome) {
        if (outcome instanceof Outcome.Applied && attempt > lastApplied) {
            lastApplied = attempt;
            lastAppliedNanos = nanos;
        }
        Consumer<Outcome> receiver = attempts.remove(attempt);
        if (receiver != null) {
            receiver.accept(outcome);
            wake();
        }
    }

    /// Whether group 0 has recorded this start of the node. It refuses sessions and leases before.
    boolean isRegistered() {
        NodeInfo node = view.topology().node(self.node());
        return node != null && node.incarnation() >= self.incarnation();
    }

    /// The owned values of a kind and name, the oldest first.
    List<RegistryValue> queue(String kind, String name) {
        return queues.computeIfAbsent(
                new RegistryKey(kind, name, ""),
                _ ->
                        view.registry().valuesOf(kind, name).stream()
                                .filter(value -> value.owner() != null)
                                .sorted(Comparator.comparingLong(RegistryValue::createdIndex))
                                .toList());
    }

    /// Wraps an entry so that only one of its copies is applied. The id is backdated: it expires,
    /// and frees its place in group 0, soon after the last retry.
    CatalogEntry.Once once(MetadataEntry entry, long untilNanos) {
        long lastsMicros =
                Math.min((untilNanos - nanos) / 1_000 + CLOCK_ERROR_MICROS, RequestId.VALID_MICROS);
        long createdMicros = Math.max(0, logMicros + lastsMicros - RequestId.VALID_MICROS);
        return new CatalogEntry.Once(RequestId.create(createdMicros / 1_000, random), entry);
    }
}
