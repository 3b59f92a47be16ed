package dev.quorate.examples;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.message.Refusal;
import dev.quorate.node.Quorate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The [Shop] with a load, an audit and an admin interface. The file `payments` in its directory
/// has the port of the payment server.
public final class OperatedShop {
    static final int ITEMS = 100;

    private static final int OUTSTANDING = 64;

    private OperatedShop() {}

    public static void main(String[] args) throws Exception {
        ExampleNode.run(
                args,
                Shop.ENTITIES,
                node -> {
                    int port = Integer.parseInt(Files.readString(Path.of(args[0], "payments")));
                    node.register(
                            Shop.tasks(PaymentServer.client(port))
                                    .and(Shop.webhooks(PaymentServer.webhooks(port))));
                    return words ->
                            switch (words.getFirst()) {
                                case "place" ->
                                        place(
                                                node,
                                                Integer.parseInt(words.get(1)),
                                                Integer.parseInt(words.get(2)),
                                                Duration.parse(words.get(3)));
                                case "ends" -> ends(node);
                                case "left" -> left(node);
                                case "admin" ->
                                        NodeAdmin.start(
                                                        node,
                                                        node.config().directory(),
                                                        new InetSocketAddress(
                                                                InetAddress.getLoopbackAddress(),
                                                                0))
                                                .url();
                                default -> Shop.execute(node, words);
                            };
                });
    }

    /// Each order has its number as its card, and one in twenty is declined.
    private static String place(Quorate node, int from, int to, Duration timeout)
            throws InterruptedException {
        Semaphore free = new Semaphore(OUTSTANDING);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        for (int order = from; order < to; order++) {
            free.acquire();
            String card = order % 20 == 0 ? "declined" : "o" + order;
            var _ =
                    node.entity(Shop.ORDER, "o" + order)
                            .withDeadline(Duration.ofMinutes(1))
                            .askAsync(new Shop.Place("i" + order % ITEMS, card, timeout))
                            .whenComplete((_, thrown) -> {
                                // a repetition is refused
                                if (thrown != null
                                        && !(thrown instanceof Refusal
                                                || thrown.getCause() instanceof Refusal)) {
                                    failure.set(thrown);
                                }
                                free.release();
                            });
        }
        free.acquire(OUTSTANDING);
        return failure.get() == null ? "placed" : "failed: " + failure.get();
    }

    private static String ends(Quorate node) {
        try (var all =
                node.entities(Shop.ORDER)
                        .with(node.queries().within(Duration.ofMinutes(2)))
                        .askEach(new Shop.AwaitEnd())) {
            return all.map(one -> one.getKey() + "=" + one.getValue().note())
                    .collect(Collectors.joining(","));
        }
    }

    private static String left(Quorate node) {
        return Long.toString(
                IntStream.range(0, ITEMS)
                        .mapToLong(item ->
                                node.entity(Shop.STOCK, "i" + item)
                                        .ask(new Shop.Supply(0, 5, ""))
                                        .count())
                        .sum());
    }
}
