package dev.quorate.internal.kvsim.entities;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.sim.Prng;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.service.Since;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// An entity whose handlers are random, differ with each start of a node, fail, and take long. Each
/// write and timer appends one link to a chain, so the final state shows which runs have counted.
public final class RandomEntity {
    static final Sorted<Long, Link> CHAIN = Sorted.of("chain", Long.class, Link.class);
    static final Sorted<Long, Long> SCRAP = Sorted.of("scrap", Long.class, Long.class);

    /// The id of a timer's link.
    static final long TIMER = -1;

    private static final long TIMER_MICROS_MAX = 200_000;

    /// @param noise differs between runs
    /// @param sets whether this write has set the timer
    /// @param scrap the size of [#SCRAP] afterwards; each link adds one, or clears it
    record Link(long id, long noise, long micros, boolean sets, long scrap) {}

    /// @param mayFail false in a transaction, whose attempts could then end differently
    record Append(long id, boolean mayFail) implements Write<Tip> {}

    record Last() implements Read<Tip> {}

    record All() implements Read<List<Link>> {}

    /// The end of a chain.
    ///
    /// @param isMarked whether the write has stored a field of version 2
    record Tip(long length, Optional<Link> last, boolean isMarked) {}

    /// Long enough that effects store only its changed part.
    public record OldValue(String padding, long length) {}

    public record Value(String padding, long length, @Since(2) long mark) {}

    private static final String PADDING = "-".repeat(1_100);

    private final Prng random;
    private final Runnable detach;

    /// Whether handlers may be random at all.
    public boolean isRandom;

    /// Whether they may fail and take long.
    public boolean misbehaves;

    /// @param detach detaches the running handler
    public RandomEntity(Prng random, Runnable detach) {
        this.random = random;
        this.detach = detach;
    }

    /// Version 1 of the type.
    ///
    /// @param fee differs between programs
    public Entity<OldValue> oldType(long fee) {
        return type(
                new OldValue("", 0),
                fee,
                (one, length) -> {
                    one.set(new OldValue(PADDING, length));
                    return false;
                },
                OldValue::length);
    }

    /// Version 2. A few writes do not ask whether they may fill its field.
    public Entity<Value> type(long fee) {
        return type(
                new Value("", 0, 0),
                fee,
                (one, length) -> {
                    boolean marks = isRandom && (one.isActive(2) || random.chance(0.1));
                    one.set(new Value(PADDING, length, marks ? length : one.get().mark()));
                    return marks;
                },
                Value::length);
    }

    private <S> Entity<S> type(
            S initial,
            long fee,
            BiPredicate<EntityHandle<S>, Long> store,
            ToLongFunction<S> lengthOf) {
        BiFunction<EntityHandle<S>, Long, Tip> append =
                (one, id) -> {
                    long length = lengthOf.applyAsLong(one.get()) + 1;
                    one.put(CHAIN, length, link(one, id, fee, length));
                    boolean isMarked = store.test(one, length);
                    return new Tip(length, one.get(CHAIN, length), isMarked);
                };
        return Entity.of("random", initial)
                .with(CHAIN)
                .with(SCRAP)
                .onWrite(
                        Append.class,
                        (one, message) -> {
                            Tip before = tip(one);
                            Tip after = append.apply(one, message.id());
                            if (message.mayFail() && misbehaves && random.chance(0.1)) {
                                throw new Refusal(before);
                            }
                            misbehave(message.mayFail());
                            return after;
                        })
                .onRead(
                        Last.class,
                        (one, _) -> {
                            misbehave(/* mayFail= */ false);
                            return tip(one);
                        })
                .onRead(All.class, (one, _) -> one.range(CHAIN).values())
                .onTimer(one -> {
                    var _ = append.apply(one, TIMER);
                    misbehave(/* mayFail= */ true);
                });
    }

    private Link link(EntityHandle<?> one, long id, long fee, long length) {
        long noise = isRandom ? fee + random.nextInt(1 << 20) : length;
        if (noise % 7 == 0) {
            one.clear(SCRAP);
        } else {
            one.put(SCRAP, length, noise);
        }
        // may be detached between two accesses
        if (misbehaves && random.chance(0.03)) {
            detach.run();
        }
        boolean sets = id != TIMER && noise % 3 == 0 && one.timer().isEmpty();
        if (sets) {
            one.wakeAt(one.time().plusNanos(noise % TIMER_MICROS_MAX * 1_000));
        }
        return new Link(
                id, noise, LogTime.micros(one.time()), sets, one.range(SCRAP).keys().size());
    }

    private static Tip tip(EntityView<?> one) {
        return new Tip(
                one.size(CHAIN),
                one.range(CHAIN).descending().limit(1).values().stream().findFirst(),
                /* isMarked= */ false);
    }

    private void misbehave(boolean mayFail) {
        switch (misbehaves ? random.nextInt(40) : -1) {
            case 0 -> detach.run();
            case 1, 2 -> failIf(mayFail, () -> new IllegalStateException("as drawn"));
            case 3 -> failIf(mayFail, StackOverflowError::new);
            case 4 -> failIf(mayFail, OutOfMemoryError::new);
            case 5 -> failIf(mayFail, NoClassDefFoundError::new);
            default -> {}
        }
    }

    private static void failIf(boolean mayFail, Supplier<Throwable> failures) {
        if (mayFail) {
            Throwable failure = failures.get();
            if (failure instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) failure;
        }
    }
}
