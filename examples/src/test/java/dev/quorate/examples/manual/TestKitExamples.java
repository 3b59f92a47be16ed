package dev.quorate.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.examples.ReplicatedCounter;
import dev.quorate.service.Services;
import dev.quorate.sim.ServiceSimulation;
import dev.quorate.sim.StateMachineContract;
import dev.quorate.types.Bytes;
import java.util.List;

/// The examples of the section "Tests" in `docs/services.md`.
final class TestKitExamples {
    private TestKitExamples() {}

    static final class Deliveries implements ServiceSimulation.Model {
        private long delivered;

        @Override
        public void next(ServiceSimulation.Client client) {
            client.write(Stock.SERVICE, "bolts", 1L, _ -> delivered++);
        }

        @Override
        public void check(ServiceSimulation.State end) {
            long stored = end.read(Stock.SERVICE, "bolts", 0L);
            assertThat(stored).isEqualTo(delivered);
        }
    }

    static void noDeliveryIsLost() {
        ServiceSimulation.of(Services.of(Stock.SERVICE), Deliveries::new).seeds(1, 50).run();
    }

    static void counterKeepsTheContract() {
        List<Bytes> commands = List.of(Bytes.utf8("+1"), Bytes.utf8("-3"));
        StateMachineContract.check(() -> _ -> new ReplicatedCounter(), commands);
    }

    static void giveToBoth(ServiceSimulation.Client client) {
        if (client.number() == 0) {
            client.snapshot(
                    all -> all.readEachKey(Accounts.ACCOUNTS, new Accounts.Balance()),
                    balances -> assertThat(balances.get("ada")).isEqualTo(balances.get("bob")));
        } else {
            client.transact(
                    List.of("ada", "bob"),
                    tx -> {
                        tx.write(Accounts.ACCOUNTS, "ada", new Accounts.Deposit(1));
                        return tx.write(Accounts.ACCOUNTS, "bob", new Accounts.Deposit(1));
                    },
                    _ -> {});
        }
    }
}
