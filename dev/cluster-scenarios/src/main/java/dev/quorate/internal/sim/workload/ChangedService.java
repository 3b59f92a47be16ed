package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.StateMachine;
import dev.quorate.check.CheckRecord;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.node.SteppedNode;
import dev.quorate.internal.service.DataVersion;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.sim.world.ServiceAudit;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Json;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// An operator deploys programs that charge different fees for a deposit. Replies do not show the
/// fee, so only a comparison of the states finds it.
public final class ChangedService {
    private static final String NAME = "accounts";
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /// Far less than the interval of the regular comparisons.
    private static final Duration REPORT_LIMIT = Duration.ofMinutes(1);

    private final SimCluster cluster;
    private final ServiceNodes nodes;
    private final ServiceAudit audit;
    private final Simulation simulation;
    private final Prng random;
    private final List<NodeId> all;
    private final Map<String, Long> expected = new TreeMap<>();
    private long fee;

    private static final class Accounts
            implements ServiceState<Long, Boolean, Long, Map<String, Long>> {
        private final long fee;
        private final Map<String, Long> balances = new TreeMap<>();

        Accounts(long fee) {
            this.fee = fee;
        }

        @Override
        public Long apply(ServiceCommand<Long> deposit) {
            balances.merge(deposit.key(), deposit.command() - fee, Long::sum);
            return deposit.command();
        }

        @Override
        public Long query(String key, Boolean unused) {
            return balances.getOrDefault(key, 0L);
        }

        @Override
        public Map<String, Long> save() {
            return balances;
        }

        @Override
        public void load(Map<String, Long> saved) {
            balances.putAll(saved);
        }
    }

    public ChangedService(SimCluster cluster, ServiceNodes nodes, ServiceAudit audit) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.audit = audit;
        simulation = cluster.simulation();
        random = cluster.random();
        all = LongStream.rangeClosed(1, cluster.config().nodes()).mapToObj(NodeId::new).toList();
    }

    /// The services of one program, with the bank, which every scripted run audits.
    public static Services withFee(long fee) {
        return Services.of(service(fee), BankModel.BANKS.get(0), BankModel.BANKS.get(1));
    }

    private static Service<Long, Boolean, Long> service(long fee) {
        return Json.service(NAME, () -> new Accounts(fee));
    }

    /// Deploys to a stopped cluster several times, and then to a single node.
    public void play() {
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
            deposit();
            deployToAll();
        }
        deployToOne();
    }

    private void deployToAll() {
        simulation.run(Duration.ofSeconds(1));
        all.forEach(simulation::stop);
        Services program = withFee(++fee);
        for (NodeId node : all) {
            audit.install(node, program);
            simulation.restart(node);
        }
        simulation.run(Duration.ofSeconds(20));
        for (NodeId node : all) {
            expected.forEach((key, balance) -> requireBalance(node, key, balance));
        }
        if (verdicts().contains(CheckRecord.Verdict.DIFFERENT)) {
            throw cluster.unsafe("replicas differ after a clean stop of all nodes");
        }
    }

    private void requireBalance(NodeId node, String key, long balance) {
        Service<Long, Boolean, Long> service = service(fee);
        Bytes query = new ServiceRequest(NAME, key, service.queries().encode(false)).encode();
        GroupId group = Objects.requireNonNull(view().routing().groupOf(vshardOf(key)));
        StoredMachine replica = Objects.requireNonNull(cluster.machines(node).get(group));
        Bytes answer = replica.query(query, new StateMachine.QueryContext(0, 0, 0, Long.MAX_VALUE));
        long found =
                service.answers()
                        .decode(((ServiceAnswer.Value) ServiceAnswer.decode(answer)).encoded());
        if (found != balance) {
            throw cluster.unsafe(
                    "after a clean stop, %s has %d instead of %d in %s"
                            .formatted(node, found, balance, key));
        }
    }

    /// The node may be cut off when it requests the comparison.
    private void deployToOne() {
        nodes.letProgramsDiffer();
        NodeId node = random.pick(all);
        boolean crashes = random.nextBoolean();
        if (crashes) {
            deposit();
            simulation.crash(node);
        } else {
            simulation.stop(node);
        }
        audit.install(node, withFee(fee + 1));
        simulation.restart(node).run(Duration.ofSeconds(3));
        if (!crashes) {
            deposit();
        }
        if (random.nextBoolean()) {
            simulation.partition(node).run(Duration.ofSeconds(20)).heal();
        }
        simulation.runUntil(
                "the report of different replicas",
                () -> verdicts().contains(CheckRecord.Verdict.DIFFERENT),
                REPORT_LIMIT);
    }

    private MetadataView view() {
        return Objects.requireNonNull(cluster.view());
    }

    private List<CheckRecord.Verdict> verdicts() {
        CheckTable table = new CheckTable(view());
        return table.view().routing().groups().stream()
                .map(group -> table.record(group.id()).verdict())
                .toList();
    }

    private void deposit() {
        boolean[] hasEnded = {false};
        nodes.spawn(
                random.pick(all),
                (node, _) -> {
                    for (int left = 1 + random.nextInt(10); left > 0; left--) {
                        deposit(node, "account" + random.nextInt(5), 10L + random.nextInt(90));
                    }
                    hasEnded[0] = true;
                });
        cluster.await("deposits", Duration.ofMinutes(1), () -> hasEnded[0] ? "" : "they wait");
    }

    private void deposit(SteppedNode node, String key, long amount) {
        Bytes entry =
                new ServiceRequest(NAME, key, service(fee).commands().strict().encode(amount))
                        .encode(DataVersion.of(1));
        Outcome outcome =
                node.scheduler()
                        .join(node.shards().submit(vshardOf(key), entry, DEADLINE, Reach.FORWARD));
        if (!(outcome instanceof Outcome.Applied)) {
            throw cluster.unsafe("a deposit has ended with " + outcome);
        }
        expected.merge(key, amount - fee, Long::sum);
    }

    private static VShardId vshardOf(String key) {
        return KeySlot.vshardOf(Bytes.utf8(key).toByteArray());
    }
}
