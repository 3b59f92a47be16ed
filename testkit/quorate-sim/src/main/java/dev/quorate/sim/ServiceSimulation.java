package dev.quorate.sim;

import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.sim.SeedDraw;
import dev.quorate.internal.sim.ServiceRun;
import dev.quorate.internal.sim.Violation;
import dev.quorate.internal.sim.world.Rollout;
import dev.quorate.internal.sim.world.ServiceAudit;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.Transaction;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs an application's services on simulated clusters: with crashes, partitions, slow and full
/// disks, snapshots, and moves of vShards if all states are [dev.quorate.service.MovableState]s, in
/// one thread and in simulated time. For unit tests.
///
/// ```java
/// @Test
/// void noMoneyIsLost() {
///     ServiceSimulation.of(Services.of(LEDGER), LedgerModel::new).seeds(1, 50).run();
/// }
/// ```
///
/// The seed decides everything, so a failure can be repeated exactly: the message names the seed,
/// and the system property `quorate.seed` runs it alone. All replicas must save equal bytes for
/// equal states, which finds services that use a clock, random numbers or the order of a hash map.
public final class ServiceSimulation {
    /// Name of the system property that runs a single seed.

    private final @Nullable Services before;

    private final Services services;
    private final Supplier<? extends Model> model;
    private final long firstSeed;
    private final int seeds;

    private ServiceSimulation(
            @Nullable Services before,
            Services services,
            Supplier<? extends Model> model,
            long firstSeed,
            int seeds) {
        this.before = before;
        this.services = services;
        this.model = model;
        this.firstSeed = firstSeed;
        this.seeds = seeds;
    }

    /// What the clients do, and what must hold. Each run has its own.
    public interface Model {
        /// Chooses the next operation of a client: calls one of its operations once.
        void next(Client client);

        /// Checks the result of the run: every operation was answered, and every replica is up to
        /// date. Throws an [AssertionError] if something is wrong.
        void check(State end);
    }

    /// One of several clients that work at the same time.
    public interface Client {
        /// The client's number, from 0 on.
        int number();

        /// Whether the client's node runs the new program of a [#rollout]; the operation must use
        /// that program's services. Always true without a rollout.
        boolean isUpgraded();

        /// Random numbers that follow from the seed.
        RandomGenerator random();

        /// Sends a command. It is applied exactly once, whatever fails meanwhile.
        ///
        /// @param then receives the answer
        <C, Q extends @Nullable Object, A extends @Nullable Object> void write(
                Service<C, Q, A> service, String key, C command, Consumer<Reply<A>> then);

        /// Sends a query; its answer includes everything that was answered before.
        <C, Q extends @Nullable Object, A extends @Nullable Object> void read(
                Service<C, Q, A> service, String key, Q query, Consumer<Reply<A>> then);

        /// Runs a transaction on any node, with the production code. It commits or is refused
        /// exactly once, whatever fails meanwhile. Any other exception of a valid run fails the
        /// test.
        ///
        /// @param body may run several times, so it must not change the model
        <R extends @Nullable Object> void transact(
                List<String> keys, Function<Transaction, R> body, Consumer<Reply<R>> then);

        /// Reads a snapshot of all groups; it includes everything that was answered before.
        ///
        /// @param body may run several times, so it must not change the model
        <R extends @Nullable Object> void snapshot(
                Function<ClusterSnapshot, R> body, Consumer<R> then);
    }

    /// The answer of a service.
    public sealed interface Reply<A extends @Nullable Object> {
        /// The operation was executed.
        record Value<A extends @Nullable Object>(A answer) implements Reply<A> {}

        /// The service has refused it.
        record Refusal<A extends @Nullable Object>(String sentence) implements Reply<A> {}
    }

    /// The state at the end of a run.
    public interface State {
        /// Queries a service.
        ///
        /// @throws IllegalStateException if the service refuses the query
        <C, Q extends @Nullable Object, A extends @Nullable Object> A read(
                Service<C, Q, A> service, String key, Q query);
    }

    /// Simulates these services with the clients of a model.
    public static ServiceSimulation of(Services services, Supplier<? extends Model> model) {
        return new ServiceSimulation(null, services, model, 1, 20);
    }

    /// Rehearses a rolling upgrade between two versions of a program, under faults: some nodes are
    /// upgraded and rolled back, and then all are upgraded. A failure names the message or field
    /// that one program cannot read, or the command that they apply differently.
    ///
    /// Requests that use an addition wait as on real nodes, and get a [Reply.Refusal] while an old
    /// node remains. [Model#check] runs with the new program.
    public static ServiceSimulation rollout(
            Services before, Services after, Supplier<? extends Model> model) {
        return new ServiceSimulation(before, after, model, 1, 20);
    }

    /// Chooses the seeds; 1 to 20 unless this is called.
    public ServiceSimulation seeds(long first, int count) {
        return new ServiceSimulation(before, services, model, first, count);
    }

    /// Runs all seeds.
    ///
    /// @throws AssertionError at the first failure; the message names the seed
    public void run() {
        String only = System.getProperty(ServiceRun.SEED);
        if (only != null) {
            run(Long.decode(only));
            return;
        }
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            run(seed);
        }
    }

    private void run(long seed) {
        ServiceAudit audit = audit(/* comparesEveryEntry= */ false);
        try {
            simulate(seed, audit);
        } catch (Violation
                | AssertionError
                | UnloadableState
                | UnknownCommand
                | IllegalArgumentException failure) {
            String finding = audit.finding().isEmpty() ? diagnose(seed) : audit.finding();
            throw new AssertionError(
                    "seed 0x%x (-D%s=0x%x runs it alone): %s"
                            .formatted(
                                    seed,
                                    ServiceRun.SEED,
                                    seed,
                                    finding.isEmpty() ? failure.getMessage() : finding),
                    failure);
        }
    }

    /// Runs a failed seed again, to find the first key in which replicas differ; empty for none.
    private String diagnose(long seed) {
        ServiceAudit audit = audit(/* comparesEveryEntry= */ true);
        try {
            simulate(seed, audit);
        } catch (RuntimeException | AssertionError _) {
            // the failure of the first run is reported
        }
        return audit.finding();
    }

    private ServiceAudit audit(boolean comparesEveryEntry) {
        return new ServiceAudit(
                services,
                comparesEveryEntry,
                before == null ? null : new Rollout(before, services));
    }

    private void simulate(long seed, ServiceAudit audit) {
        new ServiceRun(
                        ServiceRun.OF_USERS,
                        new SeedDraw(seed, Variant.AS_DRAWN, new SimTrace()),
                        services,
                        audit)
                .play(model.get());
    }
}
