package dev.quorate.kvsim;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.RetryLater;
import dev.quorate.entity.RetryPolicy;
import dev.quorate.entity.Task;
import dev.quorate.entity.TaskHandler;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.TaskDefinition;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.UserSeeds;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.call.ProgramRecord;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.message.Message;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.Transaction;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs an application's entities on simulated clusters: with crashes, partitions, full disks,
/// snapshots and moves of vShards, in simulated time. For unit tests.
///
/// ```java
/// EntitySimulation.of(Entities.of(BOOK), LedgerModel::new).seeds(1, 50).run();
/// ```
///
/// The seed decides everything: a failure names it, and the system property `quorate.seed` runs it
/// alone. Handlers run several times, as on real nodes, so this finds those that act on anything
/// but their entity. All replicas must get equal rows.
public final class EntitySimulation {

    private static final long TASK_NANOS_MAX = 50_000_000;
    private static final int FAILURES_MAX = 3;
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);
    private static final Duration BACKFILLS_LIMIT = Duration.ofMinutes(3);

    private final Entities before;
    private final Entities after;
    private final Supplier<? extends Model> model;
    private final UserSeeds seeds;

    private EntitySimulation(
            Entities before, Entities after, Supplier<? extends Model> model, UserSeeds seeds) {
        this.before = before;
        this.after = after;
        this.model = model;

        this.seeds = seeds;
    }

    /// What the clients do, and what must hold. Each run has its own. Any exception that leaves a
    /// method fails the test.
    public interface Model {
        /// Runs one operation. Several are in progress at a time, but another one runs only while
        /// this one waits in a method of its client, so the model needs no locks.
        void next(Client client);

        /// Checks the end of the run, when all operations have returned, all messages are
        /// delivered, and all tasks and backfills have ended. Delayed ones have had ten seconds to
        /// become due.
        void check(Client client);

        /// The handlers of the tasks, which may use the model in the place of other systems. The
        /// simulation lets some attempts fail before they run, and repeats others after they have.
        /// It shortens backoffs to a second.
        default Tasks tasks() {
            return Tasks.of();
        }
    }

    /// Access to the cluster. Each call takes effect exactly once, whatever fails meanwhile, and
    /// throws only what handlers and bodies cause.
    public interface Client {
        /// Random numbers that follow from the seed.
        RandomGenerator random();

        /// Whether the operation must use the types of the new program of a [#rollout]. Always true
        /// without one.
        boolean isUpgraded();

        /// Sends a message. In a rollout, a message that old nodes hold back ends its operation
        /// instead.
        <R extends @Nullable Object> R ask(Entity<?> type, String key, Message<R> message);

        /// Runs a transaction, whose body may run several times and must not change the model.
        <R extends @Nullable Object> R transact(List<String> keys, Function<Transaction, R> body);

        /// Reads a snapshot, with such a body.
        <R extends @Nullable Object> R snapshot(Function<ClusterSnapshot, R> body);

        /// Reads all entities of a type at one moment.
        <R> SortedMap<String, R> askEach(Entity<?> type, Read<R> message);
    }

    /// Simulates these entities with the operations of a model.
    public static EntitySimulation of(Entities entities, Supplier<? extends Model> model) {
        return rollout(entities, entities, model);
    }

    /// Rehearses a rolling upgrade between two versions of a program, under faults: some nodes are
    /// upgraded and rolled back, and then all are upgraded. [Model#check] runs with the new
    /// program.
    public static EntitySimulation rollout(
            Entities before, Entities after, Supplier<? extends Model> model) {
        return new EntitySimulation(before, after, model, UserSeeds.DEFAULT);
    }

    /// Chooses the seeds; 1 to 20 unless this is called.
    public EntitySimulation seeds(long first, int count) {
        return new EntitySimulation(before, after, model, new UserSeeds(first, count));
    }

    /// Runs all seeds.
    ///
    /// @throws AssertionError at the first failure; the message names the seed
    public void run() {
        seeds.run(this::play);
    }

    private static Tasks unreliable(Tasks own, SimEntities program, Scheduler scheduler) {
        Tasks all = Tasks.of();
        for (TaskDefinition one : own.byName().values()) {
            all =
                    all.on(
                                    one.type(),
                                    one.concurrency(),
                                    one.timeout(),
                                    (task, input) -> {
                                        scheduler.sleep(program.random.nextLong(TASK_NANOS_MAX));
                                        boolean mayFail = task.attempt() <= FAILURES_MAX;
                                        if (mayFail && program.random.chance(0.15)) {
                                            throw new IOException(
                                                    "a simulated failure before the task");
                                        }
                                        Write<?> result = runSoon(one.handler(), task, input);
                                        if (mayFail && program.random.chance(0.15)) {
                                            throw new IOException(
                                                    "a simulated failure after the task");
                                        }
                                        return result;
                                    })
                            .withRetry(one.type(), shortened(one.handler().retryPolicy()))
                            .withFairness(one.type(), one.handler()::fairnessKey)
                            .alias(one.type(), one.name());
        }
        return all;
    }

    /// A run cannot last for the hours that real backoffs take.
    private static RetryPolicy shortened(RetryPolicy policy) {
        Duration first = Collections.min(List.of(policy.delayAfter(1), BACKOFF_MAX));
        return RetryPolicy.backoff(first, BACKOFF_MAX).withAttempts(policy.attempts());
    }

    private static @Nullable Write<?> runSoon(TaskHandler<Object> handler, Task task, Object input)
            throws Exception {
        try {
            return handler.run(task, input);
        } catch (RetryLater later) {
            throw new RetryLater(String.valueOf(later.getMessage()), BACKOFF_MAX);
        }
    }

    private static void awaitBackfills(SimCluster cluster, Entities running) {
        Collection<EntityType> types = running.inMemory().types().values();
        cluster.await(
                "the backfills",
                BACKFILLS_LIMIT,
                () -> {
                    MetadataView view = Objects.requireNonNull(cluster.view());
                    ProgramRecord record = ProgramRecord.in(view);
                    return types.stream()
                            .map(type -> record.due(type, ProgramRecord.membersIn(view)))
                            .filter(Objects::nonNull)
                            .map(step -> step + " is at " + record.backfills().get(step))
                            .findFirst()
                            .orElse("");
                });
    }

    private void play(SimCluster cluster) {
        SimEntities program = new SimEntities(cluster, before, after);
        try {
            Model own = model.get();
            program.compareAfterEachBatch();
            program.isRehearsal = true;
            program.keepSamples();
            program.tasks = scheduler -> unreliable(own.tasks(), program, scheduler);
            program.start(
                    StoreDraws.calmConfig(program.random).withRoomForServices().withLargeSegments(),
                    3);
            program.load(own::next);
            if (program.hasOldNodes()) {
                awaitBackfills(cluster, before); // the new program may require them
                program.rollOut();
            } else {
                cluster.storm(1);
            }
            program.settle();
            awaitBackfills(cluster, after);
            program.awaitOutboxes();
            program.run(own::check);
        } finally {
            program.close();
        }
    }
}
