package dev.quorate.internal.kvsim.entities;

import dev.quorate.entity.Entity;
import dev.quorate.internal.kvsim.archive.SimBank;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Write;
import dev.quorate.service.Since;
import java.util.List;

/// Two versions of an entity, and clients that check that neither loses what the other has stored.
public final class EvolvingEntity implements EntitySimulation.Model {
    public static final Entity<OldTally> OLD =
            Entity.of("tally", new OldTally(0))
                    .onWrite(
                            Count.class,
                            (one, _) -> one.set(new OldTally(one.get().count() + 1)).count());

    public static final Entity<Tally> NEW =
            Entity.of("tally", new Tally(0, 0))
                    .onWrite(
                            Count.class,
                            (one, _) ->
                                    one.set(new Tally(one.get().count() + 1, one.get().stars()))
                                            .count())
                    .onWrite(
                            Star.class,
                            (one, _) ->
                                    one.set(new Tally(one.get().count(), one.get().stars() + 1)));

    private static final String KEY = SimBank.ACCOUNTS.getFirst();

    private long count;
    private long stars;

    public record OldTally(long count) {}

    public record Tally(long count, @Since(2) long stars) {}

    record Count() implements Write<Long> {}

    @Since(2)
    record Star() implements Write<Tally> {}

    @Override
    public void next(EntitySimulation.Client client) {
        Entity<?> type = client.isUpgraded() ? NEW : OLD;
        boolean isStar = client.isUpgraded() && client.random().nextInt(4) == 0;
        Write<?> message = isStar ? new Star() : new Count();
        if (client.random().nextInt(3) == 0) {
            client.transact(List.of(KEY), tx -> tx.ask(type, KEY, message));
        } else {
            client.ask(type, KEY, message);
        }
        stars += isStar ? 1 : 0;
        count += isStar ? 0 : 1;
    }

    @Override
    public void check(EntitySimulation.Client client) {
        Tally found = client.ask(NEW, KEY, new Star());
        if (!found.equals(new Tally(count, stars + 1))) {
            throw new AssertionError(
                    found + " after " + count + " counts and " + (stars + 1) + " stars");
        }
    }
}
