package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.sim.Bank;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import dev.quorate.sim.ServiceSimulation.Client;
import dev.quorate.sim.ServiceSimulation.Model;
import dev.quorate.sim.ServiceSimulation.Reply;
import dev.quorate.sim.ServiceSimulation.State;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An application's service under simulated faults.
class ServiceSimulationTest {
    /// Pays into and out of a few accounts, and adds up what was answered.
    private static final class Payments implements Model {
        private final Service<Long, Long, Long> bank;
        private final TreeMap<String, Long> expected = new TreeMap<>();
        private int answered;

        Payments(Service<Long, Long, Long> bank) {
            this.bank = bank;
        }

        @Override
        public void next(Client client) {
            String account = "a" + client.random().nextInt(4);
            if (client.random().nextInt(4) == 0) {
                client.read(bank, account, 0L, _ -> answered++);
                return;
            }
            long money = client.random().nextInt(100) - 40L;
            client.write(
                    bank,
                    account,
                    money,
                    reply -> {
                        answered++;
                        if (reply instanceof Reply.Value<Long>) {
                            expected.merge(account, money, Long::sum);
                        }
                    });
        }

        @Override
        public void check(State end) {
            expected.forEach((account, money) ->
                    assertThat(end.read(bank, account, 0L)).as(account).isEqualTo(money));
        }
    }

    @Test
    @Tag("sized")
    void acknowledgedPaymentsAreThereOnce() {
        Service<Long, Long, Long> bank = Bank.service(() -> 0);
        Payments[] last = new Payments[1];
        ServiceSimulation.of(
                        Services.of(bank),
                        () -> {
                            last[0] = new Payments(bank);
                            return last[0];
                        })
                .seeds(1, Integer.getInteger("service.seeds", 20))
                .run();
        assertThat(last[0].answered).isPositive();
    }

    @Test
    void aStateThatDiffersBetweenReplicasIsFoundWithItsSeed() {
        long[] calls = {0};
        Service<Long, Long, Long> broken = Bank.service(() -> ++calls[0] % 50 == 0 ? 1 : 0);
        assertThatThrownBy(() ->
                        ServiceSimulation.of(Services.of(broken), () -> new Payments(broken))
                                .seeds(1, 20)
                                .run())
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(
                        "-Dquorate.seed=0x", "of service bank differs between replicas");
    }

    @Test
    void aForgetfulMethodIsNamedWithServiceAndKey() {
        assertThatThrownBy(() ->
                        simulate(() ->
                                new Bank(() -> 0) {
                                    @Override
                                    public void add(String saved) {}
                                }))
                .hasMessageContainingAll(
                        "key \"a", "of service bank differs after save(key) and add()");
        assertThatThrownBy(() ->
                        simulate(() ->
                                new Bank(() -> 0) {
                                    @Override
                                    public void remove(String key) {}
                                }))
                .hasMessageContaining("after remove(key)");
        assertThatThrownBy(() ->
                        simulate(() ->
                                new Bank(() -> 0) {
                                    @Override
                                    public void load(String saved) {}
                                }))
                .hasMessageContainingAll("key \"a", "after save() and load()");
    }

    @Test
    void aTimerThatThrowsFailsTheRunAlthoughTheNodesContinue() {
        assertThatThrownBy(() ->
                        simulate(() ->
                                new Bank(() -> 0) {
                                    @Override
                                    public long wakeAtMicros() {
                                        throw new IllegalStateException("no deadline");
                                    }
                                }))
                .hasMessageContainingAll("timer of service bank", "no deadline");
    }

    private static void simulate(Supplier<Bank> state) {
        Service<Long, Long, Long> bank = Bank.of(state);
        ServiceSimulation.of(Services.of(bank), () -> new Payments(bank)).run();
    }
}
