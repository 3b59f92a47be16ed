package dev.quorate.internal.kvsim.entities;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Each call begins a trace, which must reach all that follows from it: a message, a delayed one,
/// tasks, a result and a refusal. Faults and moves change nothing (rule V13).
public final class TracedOrders {
    private static final String HEADER = "traceparent";

    /// The trace in whose scope a thread runs; 0 for none.
    private final ThreadLocal<Long> current = ThreadLocal.withInitial(() -> 0L);

    private final SimCluster cluster;
    private final Set<String> seen = new TreeSet<>();
    private final List<String> wrong = new ArrayList<>();
    private long lastTrace;

    record Order(long trace, String target) implements Write<Long> {}

    record Ship(long trace) implements Write<Long> {}

    record Decline(long trace) implements Write<Long> {}

    record Mail(long trace) {}

    record Bill(long trace) {}

    record Billed(long trace) implements Write<Long> {}

    private final Entity<Long> type =
            Entity.of("order", 0L)
                    .onWrite(
                            Order.class,
                            (it, order) -> {
                                it.send("order", order.target(), new Ship(order.trace()));
                                it.send(
                                        "order",
                                        order.target(),
                                        new Decline(order.trace()),
                                        it.time().plusMillis(200));
                                return it.set(reach("order", order.trace()));
                            })
                    .onWrite(
                            Ship.class,
                            (it, ship) -> {
                                it.start(new Mail(ship.trace()));
                                it.enqueue("bills", new Bill(ship.trace()));
                                return it.set(reach("ship", ship.trace()));
                            })
                    .onWrite(
                            Decline.class,
                            (_, decline) -> {
                                throw new Refusal("declined " + reach("decline", decline.trace()));
                            })
                    .onRefused(Decline.class, (_, decline, _) -> reach("refusal", decline.trace()))
                    .onWrite(Billed.class, (_, billed) -> reach("billed", billed.trace()));

    /// A tracer whose traces are numbers.
    private final class Tracer implements ObservationHandler<Observation.Context> {
        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStart(Observation.Context context) {
            context.put(
                    HEADER,
                    context instanceof ReceiverContext<?> receiver
                            ? extract(receiver)
                            : current.get());
            if (context instanceof SenderContext<?> sender && current.get() != 0) {
                inject(sender, "00-%032x-0000000000000001-01".formatted(current.get()));
            }
        }

        private static <C> long extract(ReceiverContext<C> receiver) {
            String header =
                    receiver.getGetter().get(Objects.requireNonNull(receiver.getCarrier()), HEADER);
            return Long.parseLong(Objects.requireNonNull(header).split("-", -1)[1], 16);
        }

        private static <C> void inject(SenderContext<C> sender, String header) {
            sender.getSetter().set(sender.getCarrier(), HEADER, header);
        }

        @Override
        public void onScopeOpened(Observation.Context context) {
            current.set(context.getRequired(HEADER));
        }

        @Override
        public void onScopeClosed(Observation.Context context) {
            current.remove();
        }
    }

    private TracedOrders(SimCluster cluster) {
        this.cluster = cluster;
    }

    public static Map<String, Integer> play(SimCluster cluster) {
        return new TracedOrders(cluster).run();
    }

    private long reach(String step, long trace) {
        seen.add(step + " " + trace);
        if (current.get() != trace) {
            wrong.add("%s of trace %d has run in trace %d".formatted(step, trace, current.get()));
        }
        return trace;
    }

    private Map<String, Integer> run() {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new Tracer());
        SimEntities program = new SimEntities(cluster, Entities.of(type), Entities.of(type));
        try {
            program.starting = (process, _) -> process.node.observer.reportTo(registry);
            program.tasks =
                    _ ->
                            Tasks.of()
                                    .on(
                                            Mail.class,
                                            (_, mail) -> {
                                                var _ = reach("mail", mail.trace());
                                                return null;
                                            })
                                    .on(
                                            Bill.class,
                                            (_, bill) -> new Billed(reach("bill", bill.trace())));
            program.start(StoreScenario.STORE_CALM.config(program.random), 1);
            program.load(_ -> order(program));
            cluster.storm(1);
            program.settle();
            program.awaitOutboxes();

            if (!wrong.isEmpty() || seen.size() != 7 * lastTrace) {
                throw cluster.unsafe(
                        wrong.isEmpty() ? "only these steps have run: " + seen : wrong.getFirst());
            }
            return program.counts;
        } finally {
            program.close();
        }
    }

    private void order(SimEntities program) {
        Order order = new Order(++lastTrace, program.random.pick(CrossSlotMix.TAGS) + "target");
        String key = program.random.pick(CrossSlotMix.TAGS) + "order";
        var _ =
                program.call(
                        false,
                        node -> {
                            current.set(order.trace());
                            return node.entities()
                                    .ref(type, key)
                                    .once("order " + order.trace())
                                    .ask(order);
                        });
    }
}
