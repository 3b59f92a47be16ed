package dev.quorate.internal.kvsim.entities;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.Tasks;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The releases of a program that splits a name, for [ProgramChanges]. None has `@Since`.
///
/// A visit sets the name to `user N`, where N counts the visits.
@SuppressWarnings("SameNameButDifferent") // they stand for the releases of one class
final class UserPrograms {
    static final String TYPE = "user";

    private static final Duration DELAY = Duration.ofMillis(700);
    private static final int ORDERS_MAX = 6;

    private UserPrograms() {}

    /// @param sends whether it also sends a delayed message, and starts a delayed task
    record Visit(boolean sends) implements Write<Totals> {}

    /// Replaces all orders by changed copies.
    record Reorder() implements Write<Totals> {}

    record Show() implements Read<Totals> {}

    record Delete() implements Write<Totals> {}

    /// What a write has added, or what an entity has.
    ///
    /// @param fault what the handler has found wrong; empty for nothing
    record Totals(long visits, long points, long notes, long bonus, long reminders, String fault) {
        static final Totals NONE = new Totals(0, 0, 0, 0, 0, "");

        Totals plus(Totals more) {
            return new Totals(
                    visits + more.visits,
                    points + more.points,
                    notes + more.notes,
                    bonus + more.bonus,
                    reminders + more.reminders,
                    fault + more.fault);
        }
    }

    record Reminded() implements Write<Void> {}

    /// The first release.
    static final class First {
        record Order(long quantity) {}

        record User(String name, long visits, long reminders, List<Order> orders) {}

        record Ping() implements Write<Void> {}

        record Remind(String text) {}

        static final Tasks TASKS = Tasks.of().on(Remind.class, (_, _) -> new Reminded());

        static final Entity<User> USER =
                Entity.of(TYPE, new User("", 0, 0, List.of()))
                        .onWrite(
                                Visit.class,
                                (user, visit) -> {
                                    User old = user.get();
                                    long visits = old.visits() + 1;
                                    user.set(
                                            new User(
                                                    "user " + visits,
                                                    visits,
                                                    old.reminders(),
                                                    plus(old.orders(), new Order(1))));
                                    if (visit.sends()) {
                                        var _ =
                                                user.send(
                                                        TYPE,
                                                        user.key(),
                                                        new Ping(),
                                                        user.time().plus(DELAY));
                                        var _ =
                                                user.start(
                                                        new Remind("soon"),
                                                        user.time().plus(DELAY));
                                    }
                                    return new Totals(1, 0, 0, 0, visit.sends() ? 1 : 0, "");
                                })
                        .onWrite(
                                Reorder.class,
                                (user, _) -> {
                                    User old = user.get();
                                    List<Order> orders =
                                            old.orders().stream()
                                                    .map(one -> new Order(one.quantity() + 1))
                                                    .toList();
                                    user.set(
                                            new User(
                                                    old.name(),
                                                    old.visits(),
                                                    old.reminders(),
                                                    orders.reversed()));
                                    return Totals.NONE;
                                })
                        .onWrite(Ping.class, (_, _) -> null)
                        .onWrite(
                                Reminded.class,
                                (user, _) -> {
                                    User old = user.get();
                                    user.set(
                                            new User(
                                                    old.name(),
                                                    old.visits(),
                                                    old.reminders() + 1,
                                                    old.orders()));
                                    return null;
                                })
                        .onWrite(Delete.class, UserPrograms::delete)
                        .onRead(Show.class, (_, _) -> Totals.NONE);

        private First() {}
    }

    record Order(long quantity, @Nullable String note) {}

    record Ping(long bonus) implements Write<Void> {}

    /// The task `Remind` after its renaming.
    record Notify(String text) {}

    static final Tasks RENAMED = Tasks.of().on(Notify.class, (_, _) -> new Reminded());
    static final Tasks TASKS = RENAMED.alias(Notify.class, "Remind");

    /// What the later releases do with a value.
    interface Counts<U> {
        long visits();

        long reminders();

        long points();

        long bonus();

        List<Order> orders();

        /// Empty if the name fits the visits.
        String fault();

        U with(long visits, long reminders, long points, long bonus, List<Order> orders);
    }

    /// The second release, with the parts of the name and further fields.
    record Split(
            @Nullable String name,
            @Nullable String last,
            long visits,
            long reminders,
            long points,
            long bonus,
            List<Order> orders)
            implements Counts<Split> {
        @Override
        public String fault() {
            return name == null ? "the name is gone while a node still uses it" : "";
        }

        @Override
        public Split with(
                long visits, long reminders, long points, long bonus, List<Order> orders) {
            return new Split(
                    "user " + visits, "" + visits, visits, reminders, points, bonus, orders);
        }
    }

    /// The third release, without the name.
    @JsonIgnoreProperties("name")
    record Parts(
            @Nullable String last,
            long visits,
            long reminders,
            long points,
            long bonus,
            List<Order> orders)
            implements Counts<Parts> {
        @Override
        public String fault() {
            return visits == 0 || ("" + visits).equals(last)
                    ? ""
                    : "the backfill has missed " + this;
        }

        @Override
        public Parts with(
                long visits, long reminders, long points, long bonus, List<Order> orders) {
            return new Parts("" + visits, visits, reminders, points, bonus, orders);
        }
    }

    /// The second release.
    ///
    /// @param fails whether the backfill throws for a key
    static Entity<Split> split(Predicate<String> fails) {
        return handling(new Split("", null, 0, 0, 0, 0, List.of()))
                .backfill(
                        "split-name",
                        user -> {
                            Split old = user.get();
                            if (fails.test(user.key())) {
                                throw new IllegalStateException("this name cannot be split");
                            }
                            user.set(
                                    new Split(
                                            old.name(),
                                            Objects.requireNonNull(old.name())
                                                    .substring("user ".length()),
                                            old.visits(),
                                            old.reminders(),
                                            old.points(),
                                            old.bonus(),
                                            old.orders()));
                        });
    }

    static final Entity<Parts> PARTS =
            handling(new Parts(null, 0, 0, 0, 0, List.of())).requires("split-name");

    private static <U extends Counts<U>> Entity<U> handling(U initial) {
        return Entity.of(TYPE, initial)
                .onWrite(
                        Visit.class,
                        (user, visit) -> {
                            U old = user.get();
                            List<Order> orders = plus(old.orders(), new Order(1, "gift"));
                            user.set(
                                    old.with(
                                            old.visits() + 1,
                                            old.reminders(),
                                            old.points() + 3,
                                            old.bonus(),
                                            orders));
                            long sent = visit.sends() ? 1 : 0;
                            if (visit.sends()) {
                                var _ =
                                        user.send(
                                                TYPE,
                                                user.key(),
                                                new Ping(7),
                                                user.time().plus(DELAY));
                                var _ = user.start(new Notify("soon"), user.time().plus(DELAY));
                            }
                            return new Totals(
                                    1,
                                    3,
                                    orders.size() - old.orders().size(),
                                    7 * sent,
                                    sent,
                                    old.fault());
                        })
                .onWrite(
                        Reorder.class,
                        (user, _) -> {
                            U old = user.get();
                            List<Order> orders =
                                    old.orders().stream()
                                            .map(one -> new Order(one.quantity() + 1, one.note()))
                                            .toList();
                            user.set(
                                    old.with(
                                            old.visits(),
                                            old.reminders(),
                                            old.points(),
                                            old.bonus(),
                                            orders.reversed()));
                            return Totals.NONE;
                        })
                .onWrite(Ping.class, (user, ping) -> add(user, 0, ping.bonus()))
                .onWrite(Reminded.class, (user, _) -> add(user, 1, 0))
                .onWrite(Delete.class, UserPrograms::delete)
                .onRead(
                        Show.class,
                        (user, _) -> {
                            U own = user.get();
                            long notes =
                                    own.orders().stream().filter(one -> one.note() != null).count();
                            return new Totals(
                                    own.visits(),
                                    own.points(),
                                    notes,
                                    own.bonus(),
                                    own.reminders(),
                                    own.fault());
                        });
    }

    private static <U extends Counts<U>> @Nullable Void add(
            EntityHandle<U> user, long reminders, long bonus) {
        U old = user.get();
        user.set(
                old.with(
                        old.visits(),
                        old.reminders() + reminders,
                        old.points(),
                        old.bonus() + bonus,
                        old.orders()));
        return null;
    }

    private static Totals delete(EntityHandle<?> user, Delete unused) {
        user.delete();
        return Totals.NONE;
    }

    private static <T> List<T> plus(List<T> orders, T added) {
        return orders.size() == ORDERS_MAX
                ? orders
                : Stream.concat(orders.stream(), Stream.of(added)).toList();
    }
}
