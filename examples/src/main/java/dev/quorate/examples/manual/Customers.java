package dev.quorate.examples.manual;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.Sorted;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.time.Duration;
import java.util.List;

/// The code of `docs/entities.md`.
final class Customers {
    record Account(long credit) {}

    record Order(long id, long price) {}

    record Pay(long amount) implements Write<Account> {}

    record Place(Order order) implements Write<Account> {}

    record Open(long after) implements Read<List<Order>> {}

    record NoCredit(long missing) {}

    static final Sorted<Long, Order> OPEN = Sorted.of("open", Long.class, Order.class);

    static final Entity<Account> CUSTOMER =
            Entity.of("customer", new Account(0))
                    .with(OPEN)
                    .onWrite(Pay.class, (customer, pay) -> add(customer, pay.amount()))
                    .onWrite(Place.class, Customers::place)
                    .onRead(
                            Open.class,
                            (customer, open) ->
                                    customer.range(OPEN).after(open.after()).limit(100).values())
                    .onTimer(customer -> customer.clear(OPEN));

    static Account place(EntityHandle<Account> customer, Place place) {
        customer.put(OPEN, place.order().id(), place.order());
        customer.wakeAt(customer.time().plus(Duration.ofHours(1)));
        return add(customer, -place.order().price());
    }

    static Account add(EntityHandle<Account> customer, long amount) {
        long credit = customer.get().credit() + amount;
        if (credit < 0) {
            throw new Refusal(new NoCredit(-credit)); // also undoes the order and the timer
        }
        return customer.set(new Account(credit));
    }

    private Customers() {}

    static String order(Quorate node, String idempotencyKey, Order order) {
        try {
            return "left: "
                    + node.entity(CUSTOMER, "ada").once(idempotencyKey).ask(new Place(order));
        } catch (Refusal refusal) {
            return "missing: " + refusal.reason(NoCredit.class).orElseThrow().missing();
        }
    }

    static long transferAndCount(Quorate node) {
        node.transact(
                List.of("ada", "bob"),
                tx -> {
                    tx.ask(CUSTOMER, "ada", new Pay(-5));
                    return tx.ask(CUSTOMER, "bob", new Pay(5));
                });
        return node.snapshot(moment -> {
            try (var all = node.entities(CUSTOMER).at(moment).askEach(new Open(0))) {
                return all.filter(one -> !one.getValue().isEmpty()).count();
            }
        });
    }
}
