package dev.quorate.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.node.Json;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.service.Since;
import dev.quorate.sim.ServiceSimulation;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The rehearsal of a rollout, for the section "Tests" in `docs/services.md`.
class RolloutExampleTest {
    record Pay(long amount) {}

    record PayWithFee(long amount, @Since(2) long fee) {}

    private static final Service<Pay, Long, Long> OLD =
            Json.service("till", () -> new Till<Pay>(Pay::amount) {});
    private static final Service<PayWithFee, Long, Long> NEW =
            Json.service("till", () -> new Till<PayWithFee>(pay -> pay.amount() + pay.fee()) {});

    private abstract static class Till<C> implements ServiceState<C, Long, Long, Long> {
        private final ToLongFunction<C> price;
        private long total;

        Till(ToLongFunction<C> price) {
            this.price = price;
        }

        @Override
        public Long apply(ServiceCommand<C> pay) {
            total += price.applyAsLong(pay.command());
            return total;
        }

        @Override
        public Long query(String key, Long unused) {
            return total;
        }

        @Override
        public Long save() {
            return total;
        }

        @Override
        public void load(Long saved) {
            total = saved;
        }
    }

    static final class Payments implements ServiceSimulation.Model {
        private long paid;

        @Override
        public void next(ServiceSimulation.Client client) {
            if (client.isUpgraded()) {
                long fee = client.random().nextInt(2);
                client.write(NEW, "shop", new PayWithFee(10, fee), reply -> add(reply, 10 + fee));
            } else {
                client.write(OLD, "shop", new Pay(10), reply -> add(reply, 10));
            }
        }

        private void add(ServiceSimulation.Reply<Long> reply, long amount) {
            paid += reply instanceof ServiceSimulation.Reply.Value ? amount : 0;
        }

        @Override
        public void check(ServiceSimulation.State end) {
            assertThat(end.read(NEW, "shop", 0L)).isEqualTo(paid);
        }
    }

    @Test
    @Tag("full")
    void feesCanBeRolledOutAndBack() {
        ServiceSimulation.rollout(Services.of(OLD), Services.of(NEW), Payments::new)
                .seeds(1, 3)
                .run();
    }
}
