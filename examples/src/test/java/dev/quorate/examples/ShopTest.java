package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entities.EntityTester;
import dev.quorate.entity.Tasks;
import dev.quorate.examples.Shop.Stage;
import dev.quorate.kvsim.EntitySimulation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ShopTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void anOrderThatIsChargedTooLateIsRefunded() {
        EntityTester<Shop.Order> orders = EntityTester.of(Shop.ORDER, Shop.ENTITIES);
        orders.with(Shop.STOCK).ask("apple", new Shop.Supply(1, 5, ""));
        orders.ask("o1", new Shop.Place("apple", "visa", TIMEOUT));
        orders.deliver();
        orders.advance(TIMEOUT);
        orders.finish(orders.started().getFirst(), new Shop.Charged("p1"));
        assertThat(orders.started().getFirst().task()).isEqualTo(new Shop.Refund("p1"));
        assertThat(orders.sent().getFirst().message()).isEqualTo(new Shop.Release());
    }

    /// Orders for a scarce item, with a payment service on the heap.
    private static final class Orders implements EntitySimulation.Model, Shop.Payments {
        private final Set<String> payments = new TreeSet<>();
        private final Set<String> refunds = new TreeSet<>();
        private long supplied;
        private int orders;

        @Override
        public void next(EntitySimulation.Client client) {
            if (client.random().nextInt(3) == 0) {
                supplied++;
                client.ask(Shop.STOCK, "apple", new Shop.Supply(1, 5, ""));
            } else {
                String card = client.random().nextInt(4) == 0 ? "declined" : "visa";
                Duration timeout = Duration.ofMillis(client.random().nextInt(2_000));
                client.ask(Shop.ORDER, "o" + orders++, new Shop.Place("apple", card, timeout));
            }
        }

        @Override
        public Tasks tasks() {
            return Shop.tasks(this);
        }

        @Override
        public boolean charge(String payment, String card, long price) {
            if (card.equals("visa")) {
                payments.add(payment);
            }
            return card.equals("visa");
        }

        @Override
        public void refund(String payment) {
            refunds.add(payment);
        }

        @Override
        public void check(EntitySimulation.Client client) {
            List<String> paid =
                    client.askEach(Shop.ORDER, new Shop.AwaitEnd()).values().stream()
                            .filter(order -> order.stage() == Stage.PAID)
                            .map(Shop.Order::note)
                            .toList();
            payments.removeAll(refunds);
            assertThat(paid).isNotEmpty().containsExactlyInAnyOrderElementsOf(payments);
            assertThat(client.ask(Shop.STOCK, "apple", new Shop.Supply(0, 5, "")).count())
                    .isEqualTo(supplied - paid.size());
        }
    }

    @Test
    void eachOrderIsPaidOnceOrUndone() {
        EntitySimulation.of(Shop.ENTITIES, Orders::new).seeds(1, 1).run();
    }
}
