package dev.quorate.internal.kvsim.entities;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Task;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.entity.wire.OutboxFilter;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One task ends the process that runs it, and a supervisor restarts each node after a while. There
/// are no other faults. Some runs stop nodes in order, pause the class, close the cluster, or delay
/// a task instead.
public final class PoisonedTasks {
    private static final String TYPE = "photo";
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration DELAY = Duration.ofMinutes(2);
    private static final long SECOND = 1_000_000_000;

    private static final int CONCURRENCY = 12;

    /// One that cannot be foreseen, one among other tasks, and one in isolation.
    private static final int CRASHES = 3;

    enum Content {
        SOUND,
        /// It takes a little less than the time for which an isolated task holds up the others.
        SLOW,
        BROKEN,
        /// It takes longer than the run.
        ENDLESS,
        /// It runs until it is interrupted; its next attempt ends at once.
        INTERRUPTIBLE
    }

    record Upload(Content content) implements Write<String> {}

    record Plan() implements Write<String> {}

    record Resize(Content content) {}

    record Resized() implements Write<Long> {}

    record Count() implements Read<Long> {}

    private final Entity<Long> photo =
            Entity.of(TYPE, 0L)
                    .onWrite(Upload.class, (own, upload) -> own.start(new Resize(upload.content())))
                    .onWrite(Plan.class, (own, _) -> own.start(new Resize(Content.SOUND), DELAY))
                    .onWrite(Resized.class, (own, _) -> own.set(own.get() + 1))
                    .onRead(Count.class, (own, _) -> own.get());

    public final SimEntities program;
    private final SimCluster cluster;
    private final Set<NodeId> down = new TreeSet<>();

    /// The numbers that the attempts of the broken or endless task have seen.
    private final List<Integer> attempts = new ArrayList<>();

    private @Nullable StoreProcess lastProcess;
    private int begun;
    private boolean isInterrupted;

    /// Whether the broken task ends its process after its timeout.
    private boolean isLate;

    public PoisonedTasks(SimCluster cluster) {
        this.cluster = cluster;
        Entities entities = Entities.of(photo);
        program = new SimEntities(cluster, entities, entities);
        program.tasks =
                scheduler ->
                        Tasks.of()
                                .on(
                                        Resize.class,
                                        CONCURRENCY,
                                        isLate ? TIMEOUT : Duration.ofHours(1),
                                        (task, resize) ->
                                                run((StoreProcess) scheduler, task, resize));
    }

    private Resized run(StoreProcess process, Task task, Resize resize) {
        begun++;
        if (resize.content() == Content.SOUND || resize.content() == Content.SLOW) {
            process.sleep(
                    resize.content() == Content.SLOW
                            ? 4 * SECOND
                            : program.random.nextLong(SECOND));
            return new Resized();
        }
        attempts.add(task.attempt());
        lastProcess = process;
        if (resize.content() == Content.INTERRUPTIBLE) {
            while (attempts.size() == 1 && !isInterrupted) {
                process.sleep(SECOND / 20);
                isInterrupted = Thread.interrupted();
            }
            return new Resized();
        }
        if (resize.content() == Content.BROKEN) {
            process.sleep(
                    isLate ? TIMEOUT.toNanos() + SECOND / 2 : program.random.nextLong(SECOND / 10));
            cluster.after(0, () -> end(process.id));
        }
        process.sleep(LIMIT.multipliedBy(10).toNanos());
        return new Resized();
    }

    private void end(NodeId node) {
        if (!down.isEmpty()) {
            throw cluster.unsafe("a task ends " + node + " while " + down + " is down");
        }
        down.add(node);
        cluster.simulation().crash(node);
        cluster.after(
                SECOND + program.random.nextLong(5 * SECOND),
                () -> {
                    down.remove(node);
                    cluster.simulation().restart(node);
                });
    }

    public void play(SimConfig config) {
        int kind = program.random.nextInt(7);
        isLate = kind == 3;
        program.startWithoutFaults(config);
        if (cluster.hasEdition(4) && !isLate && cluster.isOneIn(5)) {
            close();
            return;
        }
        switch (kind) {
            case 0 -> restartInOrder();
            case 1 -> pause();
            case 2 -> sleep();
            case 4 -> manySuspects();
            default -> poison();
        }
    }

    private void upload(String key, Content content) {
        program.run(client -> client.ask(photo, key, new Upload(content)));
    }

    private <R> R operate(Function<OutboxHost, R> command) {
        List<R> result = new ArrayList<>();
        program.run(_ ->
                result.add(
                        program.call(
                                false,
                                node -> command.apply(node.entities().outbox().orElseThrow()))));
        return result.getFirst();
    }

    private List<OutboxItem> items() {
        return operate(outbox -> outbox.items(null, null, /* onlyFailing= */ false, 100));
    }

    private void awaitItems(String what, Predicate<List<OutboxItem>> isReached) {
        for (long left = LIMIT.toSeconds(); !isReached.test(items()); left--) {
            if (left == 0 || attempts.size() > 2 * CRASHES) {
                throw cluster.unsafe(
                        "%s is not reached: the items are %s, and the attempts %s"
                                .formatted(what, items(), attempts));
            }
            cluster.simulation().run(Duration.ofSeconds(1));
        }
    }

    private void require(boolean holds, String fault) {
        if (!holds) {
            throw cluster.unsafe(fault + ": the attempts are " + attempts);
        }
    }

    private void poison() {
        int sound = 2 + program.random.nextInt(2 * CONCURRENCY);
        int position = program.random.nextInt(sound);
        for (int i = 0; i < sound; i++) {
            if (i == position) {
                upload("{a}broken", Content.BROKEN);
            }
            upload("{a}sound", Content.SOUND);
        }
        Predicate<List<OutboxItem>> isParked =
                all ->
                        all.size() == 1
                                && all.getFirst().isParkedTask()
                                && all.getFirst().key().equals("{a}broken");
        awaitItems("the parking of only the broken task", isParked);
        require(attempts.size() <= CRASHES, "the task has ended too many processes");
        requireCounted();
        program.run(client ->
                require(
                        client.ask(photo, "{a}sound", new Count()) == sound,
                        "a result is missing or repeated"));

        OutboxFilter all =
                new OutboxFilter(
                        null, null, null, null, /* onlyFailing= */ true, /* onlyAside= */ false);
        require(
                operate(outbox -> outbox.retryAll(all, 0)).skipped() == 1,
                "a retry of many includes the parked task");
        cluster.await(
                "all nodes",
                LIMIT,
                () -> down.isEmpty() && program.isReady() ? "" : down + " are down");
        int before = attempts.size();
        OutboxItem parked = items().getFirst();
        var _ = operate(outbox -> outbox.retry(parked.type(), parked.key(), parked.id()));
        awaitItems("the second parking", isParked.and(_ -> attempts.size() > before));
        require(attempts.size() == before + 1, "a retried task is not isolated at once");
        requireCounted();
        program.count("parked tasks");
    }

    private void requireCounted() {
        require(
                IntStream.range(1, attempts.size())
                        .allMatch(at -> attempts.get(at) > attempts.get(at - 1)),
                "an attempt that never ended does not count");
    }

    /// A long task outlives many orderly stops of its node.
    private void restartInOrder() {
        upload("long", Content.ENDLESS);
        for (int stops = 0; stops <= CRASHES; stops++) {
            int known = stops;
            awaitItems(
                    "the next attempt",
                    all -> attempts.size() > known || all.getFirst().isParkedTask());
            require(!items().getFirst().isParkedTask(), "orderly stops have parked a task");
            NodeId node = Objects.requireNonNull(lastProcess).id;
            program.run(_ ->
                    program.callAny(
                            one -> one.process().id.equals(node),
                            one -> {
                                one.entities().outbox().orElseThrow().drain();
                                return true;
                            }));
            cluster.simulation().crash(node).restart(node);
        }
        program.count("orderly stops");
    }

    /// Rule S11: the closing of the cluster ends an attempt, which counts neither as a result nor
    /// as a failure.
    private void close() {
        upload("a", Content.INTERRUPTIBLE);
        cluster.await("the attempt", LIMIT, () -> attempts.isEmpty() ? "none has begun" : "");
        NodeId node = program.nodes().getFirst();
        cluster.propose(
                node,
                new RegistryChange.Put(
                        ClosedState.KEY,
                        HandOverState.fencing("standby").encode(),
                        /* owner= */ null,
                        RegistryChange.ABSENT));
        cluster.simulation().run(Duration.ofSeconds(1));
        require(isInterrupted, "a task goes on in a closed cluster");
        cluster.propose(node, new RegistryChange.Remove(ClosedState.KEY, RegistryChange.ANY));
        cluster.simulation().run(Duration.ofSeconds(1));
        awaitItems("the end of the task", List::isEmpty);
        require(attempts.size() == 2, "the interrupted task has not run once more");
        program.count("tasks that a closing has interrupted");
    }

    private void pause() {
        var _ =
                operate(outbox -> {
                    outbox.pauseClass("Resize");
                    return true;
                });
        cluster.simulation().run(Duration.ofMillis(200));
        upload("a", Content.SOUND);
        program.nodes()
                .forEach(node -> {
                    cluster.simulation().crash(node).restart(node);
                    cluster.simulation().run(Duration.ofSeconds(1));
                });
        require(begun == 0, "a task of a paused class has run");
        var _ =
                operate(outbox -> {
                    outbox.resumeClass("Resize");
                    return true;
                });
        awaitItems("the end of the task", List::isEmpty);
        program.count("pauses");
    }

    private void sleep() {
        program.run(client -> client.ask(photo, "a", new Plan()));
        long plannedMicros = cluster.simulation().trueTimeMicros();
        GroupId group = program.leadersOf("a").values().iterator().next();
        cluster.await(
                "the sleep of " + group,
                DELAY.minusSeconds(10),
                () ->
                        program.nodes().stream()
                                        .flatMap(node -> cluster.status(node, group).stream())
                                        .anyMatch(GroupStatus::asleep)
                                ? ""
                                : "it is awake");
        cluster.simulation()
                .run(
                        DELAY.minusSeconds(2)
                                .minusNanos(
                                        1_000
                                                * (cluster.simulation().trueTimeMicros()
                                                        - plannedMicros)));
        require(begun == 0, "a delayed task has run early");
        cluster.simulation().run(Duration.ofSeconds(3));
        require(begun == 1, "a delayed task has not run once at its time");
        program.count("sleeping groups");
    }

    /// New tasks do not wait until all suspects have run.
    private void manySuspects() {
        // entities take turns, so the broken task is the last suspect only if each has its own
        IntStream.range(1, CONCURRENCY).forEach(i -> upload("{a}slow" + i, Content.SLOW));
        upload("{a}very broken", Content.BROKEN);
        cluster.await(
                "the second crash",
                LIMIT,
                () ->
                        attempts.size() >= 2 && !down.isEmpty()
                                ? ""
                                : "the attempts are " + attempts);
        int before = begun;
        cluster.await(
                "the first isolated attempt", LIMIT, () -> begun > before ? "" : "none has begun");
        upload("{a}new", Content.SOUND);
        cluster.simulation().run(Duration.ofSeconds(11));
        int crashes = attempts.size();
        require(
                crashes > 2 || items().stream().noneMatch(item -> item.key().equals("{a}new")),
                "a new task waits for all suspects");
        program.count("isolations");
    }
}
