package dev.quorate.internal.kvsim;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.kvsim.archive.BankArchive;
import dev.quorate.internal.kvsim.archive.SimBank;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.Disaster;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.recovery.Survivors;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The scenarios that run operations during transactions across groups. Clients transfer money
/// while vShards move, changes are archived and backups are taken.
///
/// The total must hold in every backup and at every archived point in time. Without faults the
/// archive must have no gap. No lock may remain, and no view of a crashed backup or check.
public enum BankScenario implements CountingScenario {
    /// At the end a backup is restored, under faults and while transactions lock slots.
    ///
    /// Checks rules R33 and L5.
    BANK,

    /// A majority is lost, and `quorate recover` continues with survivors that may lag.
    BANK_RECOVER;

    private static final int SECONDS = 2;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        SimBank bank = new SimBank(cluster);
        StoreScenario sizes = this == BANK ? StoreScenario.STORE_CALM : StoreScenario.STORE_RECOVER;
        boolean isCalm = this == BANK && bank.random.chance(0.3);
        cluster.create(
                bank,
                sizes.config(bank.random),
                isCalm ? Faults.NONE : StoreDraws.drawFaults(bank.random),
                SECONDS,
                cluster.drawBuild());
        return bank.play("the bank", () -> run(bank, isCalm));
    }

    private void run(SimBank bank, boolean isCalm) {
        settle(bank);
        bank.repeat(Duration.ofMillis(bank.random.pick(List.of(15, 60))), bank::transfer);
        bank.repeat(
                Duration.ofMillis(bank.random.pick(List.of(100, 500))),
                new MoveOperator(bank)::act);
        if (this == BANK_RECOVER) {
            recover(bank);
            return;
        }
        BankArchive archive = new BankArchive(bank, isCalm);
        bank.repeat(Duration.ofMillis(50), () -> bank.operate(archive::follow));
        bank.cluster.storm(1.5);
        SimArchive.Backup backup = archive.stop();
        bank.stop();
        bank.cluster.simulation().heal();
        if (isCalm && bank.cluster.isHarsh()) {
            // the archive has not asked the new group for anything yet
            new MoveOperator(bank).moveAfterCancellation();
        }
        // merges wait for the archive, which is checked after the last write
        archive.resume();
        bank.cluster.await(
                "the end of all transfers",
                ClusterRest.LIMIT,
                () -> bank.hasCalls() ? "a call has no reply" : new ClusterRest(bank).locks());
        archive.finish();
        Map<String, Long> balances = settle(bank);
        bank.requireTotal("the bank", balances);
        archive.requireWhole(balances);
        if (backup != null) {
            restore(bank, backup);
        }
        bank.cluster.requireViewsToEnd();
    }

    private static void restore(SimBank bank, SimArchive.Backup backup) {
        do {
            bank.send("flushall");
        } while (!settle(bank).isEmpty());
        bank.repeat(Duration.ofMillis(20), bank::touch);
        SimArchive.restore(bank, backup);
        Map<String, Long> found = settle(bank);
        if (!found.equals(BankArchive.balancesOf(backup))) {
            throw bank.cluster.unsafe(
                    "a restore gives " + found + " instead of " + BankArchive.balancesOf(backup));
        }
        bank.count("restores");
    }

    private static void recover(SimBank bank) {
        bank.cluster.storm(0.2);
        Disaster disaster = new Disaster(bank);
        if (bank.random.nextBoolean()) {
            disaster.fallBehind();
        } else {
            bank.cluster.simulation().heal();
        }
        bank.cluster.simulation().run(Duration.ofMillis(bank.random.nextInt(800)));
        RecoveredBank judge = new RecoveredBank(bank);
        if (disaster.strike(judge)) {
            if (judge.isWhole) {
                bank.requireTotal("a recovery of whole groups", judge.balances);
                bank.count("whole recoveries");
            }
            bank.repeat(Duration.ofMillis(20), bank::transfer);
            bank.cluster.simulation().run(Duration.ofMillis(200));
            Map<String, Long> changes = settle(bank);
            judge.balances.forEach((account, before) -> changes.merge(account, -before, Long::sum));
            bank.requireTotal("the difference since the recovery", changes);
        }
    }

    private static final class RecoveredBank implements Disaster.Judge {
        private final SimBank bank;
        private final Map<String, Long> balances = new TreeMap<>();
        private boolean isWhole;

        RecoveredBank(SimBank bank) {
            this.bank = bank;
        }

        @Override
        public RecoveryDecision decide(Survivors survivors) {
            RecoveryDecision decision = Disaster.decide(survivors);
            isWhole = !decision.mayHavePartialTransactions();
            decision.locks().forEach(lock -> bank.count(lock.ending().name()));
            return decision;
        }

        @Override
        public void verify(VShardId vshard, long certainMicros, StateMachine replica) {
            balances.putAll(SimBank.balances(replica, vshard));
        }
    }

    /// Ends faults and load, waits until no lock or open commit remains, and returns the balances.
    private static Map<String, Long> settle(SimBank bank) {
        ClusterRest rest = new ClusterRest(bank);
        bank.stop();
        bank.cluster.simulation().heal();
        bank.cluster.await(
                "the end of all transactions",
                ClusterRest.LIMIT,
                () -> rest.unfinished().isEmpty() ? rest.locks() : rest.unfinished());
        Map<String, Long> balances = new TreeMap<>();
        StoreDraws.VSHARDS.forEach(vshard ->
                balances.putAll(SimBank.balances(rest.owners(vshard).getFirst(), vshard)));
        return balances;
    }
}
