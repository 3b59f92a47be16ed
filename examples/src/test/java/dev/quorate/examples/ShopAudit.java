package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Compares the orders and the stock of an [OperatedShop] with what its payment server has seen.
final class ShopAudit {
    private ShopAudit() {}

    /// Checks a shop whose orders have all ended.
    ///
    /// @return the number of cancelled orders, by cause
    static Map<String, Integer> check(
            ExampleProcess node, PaymentServer payments, int placed, long supplied)
            throws IOException {
        Map<String, String> paid = new HashMap<>();
        Map<String, Integer> cancelled = new TreeMap<>();
        String[] orders = node.execute("ends").split(",", -1);
        for (String order : orders) {
            String[] parts = order.split("=", -1);
            // an attempt of a node that has lost its leadership may repeat an earlier one
            assertThat(String.join(" ", payments.events.get(parts[0]).stream().distinct().toList()))
                    .as("the webhooks of " + order)
                    .matches(
                            "PLACED (REMINDER )?"
                                    + (parts[1].contains("-") ? "PAID" : "CANCELLED"));
            if (parts[1].contains("-")) {
                paid.put(parts[1], parts[0]);
            } else {
                cancelled.merge(parts[1], 1, Integer::sum);
            }
        }
        System.out.println(
                "paid: "
                        + paid.size()
                        + ", cancelled: "
                        + cancelled
                        + ", refunds: "
                        + payments.refunds.size());
        assertThat(orders.length).isEqualTo(placed);
        assertThat(Set.copyOf(payments.cards.values()).size())
                .as("one id for each order")
                .isEqualTo(payments.cards.size());
        Map<String, String> charged = new HashMap<>(payments.cards);
        charged.keySet().removeAll(payments.refunds);
        assertThat(paid.equals(charged)).as("the payments are those of the paid orders").isTrue();
        assertThat(node.execute("left")).isEqualTo(Long.toString(supplied - paid.size()));
        return cancelled;
    }
}
