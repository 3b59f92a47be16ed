package dev.quorate.internal.kvsim.queries;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.transactions.SlotListMachine;
import dev.quorate.internal.node.PlanOptions;
import dev.quorate.internal.sim.Prng;
import dev.quorate.metadata.VShardMove;
import dev.quorate.node.Exchange;
import dev.quorate.node.Job;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.Gathered;
import dev.quorate.query.Receipt;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes unique items, reads them with every kind of query, and checks each result: every item at
/// most once, and every acknowledged one unless its vShard is reported as missing.
public final class QueryClients {
    /// Two keys in each vShard that moves.
    private static final List<String> KEYS =
            StoreDraws.VSHARDS.stream()
                    .flatMap(vshard ->
                            IntStream.iterate(0, i -> i + 1)
                                    .mapToObj(i -> "k" + i)
                                    .filter(key -> KeySlot.vshardOf(utf8(key)).equals(vshard))
                                    .limit(2))
                    .toList();

    /// The process of each call in progress.
    final List<StoreProcess> waiting = new ArrayList<>();

    private final SimQueries program;
    private final Prng random;
    private final boolean mustSucceed;
    private final Set<Long> written = new HashSet<>();
    private final List<Long> acknowledged = new ArrayList<>();

    /// The other item of each transaction.
    private final Map<Long, Long> partners = new HashMap<>();

    /// For each item, how many were acknowledged when its write began.
    private final Map<Long, Integer> acknowledgedBefore = new HashMap<>();

    private Seen last = new Seen(List.of(), Receipt.NONE);
    private long lastNumber;
    private @Nullable StoreProcess racing;

    private record Seen(List<Long> items, Receipt receipt) {}

    /// One query, and what it must see.
    private final class Reading {
        final Queries all;
        final VShardSet vshards;
        List<Long> expected = List.copyOf(acknowledged);
        Receipt receipt = Receipt.NONE;

        Reading(StoreProcess process) {
            this(process, anyVShards());
        }

        Reading(StoreProcess process, VShardSet vshards) {
            this.vshards = vshards;
            Duration deadline =
                    Duration.ofMillis(mustSucceed ? 30_000 : random.pick(List.of(50, 400, 1_700)));
            all =
                    Objects.requireNonNull(process.node.queries())
                            .over(vshards)
                            .within(deadline)
                            .onReceipt(got -> receipt = got);
        }

        void check(List<Long> items, VShardSet missing) {
            VShardSet served = receipt.vshards();
            require(
                    served.union(missing).equals(vshards)
                            && receipt.parts().stream()
                                                    .mapToInt(part -> part.vshards().size())
                                                    .sum()
                                            + missing.size()
                                    == vshards.size(),
                    "of "
                            + vshards
                            + ", the receipt has "
                            + receipt.parts()
                            + ", and missing are "
                            + missing);
            Set<Long> found = new HashSet<>(items);
            require(found.size() == items.size(), "an item counts twice");
            require(
                    written.containsAll(found)
                            && ViewedListMachine.within(items, served).size() == items.size(),
                    "an item is from no served vShard");
            require(
                    found.containsAll(ViewedListMachine.within(expected, served)),
                    "an item is missing: " + receipt.parts());
            last = new Seen(items, receipt);
        }

        /// The items of the tables must be a prefix of a serial order that respects real time.
        void checkOneMoment(List<Long> found, List<String> tables) {
            check(found, VShardSet.NONE);
            List<Long> items = inTables(found, tables);
            List<Long> others = items.stream().map(partners::get).filter(Objects::nonNull).toList();
            require(
                    items.containsAll(ViewedListMachine.within(others, vshards)),
                    "a transaction is seen in part");
            int earlier =
                    items.stream()
                            .mapToInt(item -> acknowledgedBefore.getOrDefault(item, 0))
                            .max()
                            .orElse(0);
            require(
                    items.containsAll(
                            ViewedListMachine.within(
                                    inTables(acknowledged.subList(0, earlier), tables), vshards)),
                    "a write is seen without one that was acknowledged before it began");
        }
    }

    private static List<Long> inTables(List<Long> items, List<String> tables) {
        return items.stream()
                .filter(item -> tables.contains(TrackedListMachine.tableOf(item / KeySlot.COUNT)))
                .toList();
    }

    private VShardSet anyVShards() {
        return random.chance(0.03)
                ? VShardSet.ALL
                : VShardSet.of(
                        VShardId.all()
                                .subList(
                                        random.chance(0.8) ? 0 : random.nextInt(4),
                                        4 + random.nextInt(5)));
    }

    QueryClients(SimQueries program, boolean mustSucceed) {
        this.program = program;
        this.mustSucceed = mustSucceed;
        random = program.random;
    }

    private static byte[] utf8(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw program.cluster.unsafe(otherwise);
        }
    }

    /// Starts a call on any process.
    private void start(String kind, Consumer<StoreProcess> call) {
        StoreProcess process = program.anyProcess();
        if (process == null || program.isOld(process.id)) {
            return;
        }
        waiting.add(process);
        process.spawn(() -> {
            try {
                process.interruptibly(() -> {
                    call.accept(process);
                    return kind;
                });
                program.count(kind);
            } catch (RejectedException | UnknownException failure) {
                boolean isBug =
                        failure instanceof RejectedException rejected
                                && (rejected.outcome().code() == Outcome.Code.QUERY_FAILED
                                        || rejected.outcome().code() == Outcome.Code.INVALID);
                require(!isBug && !mustSucceed, kind + " has failed: " + failure.getMessage());
                program.count("failure");
            } finally {
                waiting.remove(process);
            }
        });
    }

    public void write() {
        if (random.chance(0.6)) {
            start("write", this::append);
        } else {
            start("transaction", this::transact);
        }
    }

    /// Runs a chain of writes while one node gets no request for views, and starts cuts before and
    /// within it. Each write begins when the previous one is acknowledged. One chain runs at a
    /// time.
    public void raceWithCuts() {
        if (racing != null && racing.isUp()) {
            return;
        }
        start(
                "chain",
                process -> {
                    racing = process;
                    NodeId late = random.pick(program.nodes());
                    Runnable release = program.holdFramesFor(late);
                    try {
                        if (random.chance(0.25)) {
                            raceInOneGroup(process);
                        } else {
                            race(process);
                        }
                        if (program.cluster.isHarsh() && random.chance(0.4)) {
                            leadAfterRestart(process, late);
                        }
                    } finally {
                        release.run();
                        racing = null;
                    }
                });
    }

    /// Lets machines that have not applied the chain themselves answer the second round of its
    /// cuts.
    private void leadAfterRestart(StoreProcess process, NodeId node) {
        for (GroupId group : List.copyOf(program.cluster.machines(node).keySet())) {
            program.cluster.simulation().transfer(group, node);
        }
        process.sleep(15_000_000);
        program.cluster.reopenMachines(node);
        process.sleep(5_000_000);
        program.count("restart within a cut");
    }

    private void race(StoreProcess process) {
        readCut();
        readCut();
        process.sleep(random.nextLong(10_000_000));
        if (random.chance(0.25)) {
            int position = random.nextInt(KEYS.size());
            move(process, KeySlot.vshardOf(utf8(KEYS.get(position))));
            append(process, KEYS.get(position));
        }
        double transactionChance = random.pick(List.of(0.0, 0.7, 0.7));
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            if (random.chance(transactionChance)) {
                transact(process);
                readCut();
            } else {
                append(process);
            }
        }
    }

    /// The view of one group waits for a transaction, while a second one commits elsewhere and a
    /// write follows that.
    private void raceInOneGroup(StoreProcess process) {
        VShardSet vshards = vshardsOfAnyGroup(process);
        List<String> here = KEYS.stream().filter(key -> vshards.containsKey(utf8(key))).toList();
        List<String> homes = KEYS.stream().filter(key -> !here.contains(key)).toList();
        if (here.size() >= 3 && !homes.isEmpty()) {
            transact(process, List.of(homes.getFirst(), here.get(0)));
            readCut(_ -> vshards);
            transact(process, List.of(homes.getLast(), here.get(1)));
            append(process, here.get(2));
        }
    }

    /// The written vShards that one group owns.
    private VShardSet vshardsOfAnyGroup(StoreProcess process) {
        List<GroupId> owners = process.node.view().groupOfVShard();
        GroupId group = owners.get(random.pick(StoreDraws.VSHARDS).value());
        return VShardSet.of(
                StoreDraws.VSHARDS.stream()
                        .filter(one -> owners.get(one.value()).equals(group))
                        .toList());
    }

    /// Moves a vShard, and waits a while for that.
    private void move(StoreProcess process, VShardId vshard) {
        Supplier<GroupId> owner = () -> process.node.view().groupOfVShard().get(vshard.value());
        GroupId source = owner.get();
        GroupId target = new GroupId(1 + source.value() % program.cluster.config().groups());
        program.cluster.propose(
                process.id,
                new VShardMove.Prepare(vshard, source, target, VShardMove.PAUSE_MICROS));
        for (int polls = 0; polls < 60 && owner.get().equals(source); polls++) {
            process.sleep(10_000_000);
        }
        if (!owner.get().equals(source)) {
            program.count("move within a cut");
        }
    }

    /// Reads one table or both at one moment: in all written vShards, or in those of one group.
    private void readCut() {
        readCut(process ->
                random.chance(0.2) ? vshardsOfAnyGroup(process) : VShardSet.of(StoreDraws.VSHARDS));
    }

    private void readCut(Function<StoreProcess, VShardSet> vshards) {
        start(
                "cut",
                process -> {
                    List<String> tables =
                            random.chance(0.6)
                                    ? TrackedListMachine.TABLES
                                    : List.of(random.pick(TrackedListMachine.TABLES));
                    Reading reading = new Reading(process, vshards.apply(process));
                    reading.checkOneMoment(
                            reading.all
                                    .within(Duration.ofSeconds(2))
                                    .with(PlanOptions.readingOnly(tables))
                                    .atOneMoment()
                                    .gather(ItemQueries.GATHER, Bytes.EMPTY),
                            tables);
                });
    }

    private Bytes appending(String key, long number, List<Long> items) {
        items.add(ViewedListMachine.item(KeySlot.of(utf8(key)), number));
        written.addAll(items);
        acknowledgedBefore.put(items.getLast(), acknowledged.size());
        return SlotListMachine.Op.APPEND.command(SlotSet.ofKey(utf8(key)), number, 0);
    }

    private void append(StoreProcess process) {
        append(process, random.pick(KEYS));
    }

    private void append(StoreProcess process, String key) {
        List<Long> items = new ArrayList<>();
        Outcome outcome =
                process.join(
                        process.node
                                .shards()
                                .submit(
                                        KeySlot.vshardOf(utf8(key)),
                                        appending(key, ++lastNumber, items),
                                        Duration.ofSeconds(2),
                                        Reach.FORWARD));
        if (outcome instanceof Outcome.Applied) {
            acknowledged.addAll(items);
        }
    }

    private void transact(StoreProcess process) {
        transact(
                process, List.of(random.pick(KEYS.subList(0, 4)), random.pick(KEYS.subList(4, 8))));
    }

    private void transact(StoreProcess process, List<String> keys) {
        List<Long> items = new ArrayList<>();
        long number = ++lastNumber;
        List<Bytes> commands = keys.stream().map(key -> appending(key, number, items)).toList();
        partners.put(items.getFirst(), items.getLast());
        partners.put(items.getLast(), items.getFirst());
        program.transactionsOf(process)
                .transact(
                        keys,
                        transaction -> {
                            transaction.write(keys.getFirst(), commands.getFirst().toByteArray());
                            transaction.write(keys.getLast(), commands.getLast().toByteArray());
                            return number;
                        });
        acknowledged.addAll(items);
    }

    public void read() {
        switch (random.nextInt(16)) {
            case 0, 1 -> start("stream", process -> stream(new Reading(process)));
            case 2, 3 -> start("job", process -> shuffle(new Reading(process)));
            case 4 -> start("one moment", this::atOneMoment);
            case 5 -> start("snapshot", this::atSnapshot);
            case 6 -> start("call", this::echo);
            case 7, 8, 9 -> start("at least", this::atLeast);
            default ->
                    start(
                            "gather",
                            process -> {
                                Reading reading = new Reading(process);
                                gather(reading, reading.all);
                            });
        }
    }

    private Bytes padding() {
        byte[] bytes = new byte[random.pick(List.of(0, 0, 0, 40, 2_000))];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private void gather(Reading reading, Queries queries) {
        GatherOperation<?, Bytes, List<Long>> operation =
                random.chance(0.15) ? ItemQueries.ON_LANE : ItemQueries.GATHER;
        switch (queries.gatherPartial(operation, padding())) {
            case Gathered.Complete<List<Long>> complete ->
                    reading.check(complete.value(), VShardSet.NONE);
            case Gathered.Partial<List<Long>> partial -> {
                require(!mustSucceed, "vShards are missing: " + partial.missing());
                reading.check(
                        partial.soFar().orElse(List.of()),
                        partial.missing().values().stream()
                                .reduce(VShardSet.NONE, VShardSet::union));
                program.count("partial");
            }
        }
        if (reading.receipt.hedges() > 0) {
            program.count("hedge");
        }
        if (reading.receipt.retries() > 0) {
            program.count("retry");
        }
    }

    /// Any replica may answer, but must have what an earlier query has seen.
    private void atLeast(StoreProcess process) {
        Reading reading = new Reading(process);
        reading.expected = last.items();
        gather(
                reading,
                reading.all
                        .level(ReadLevel.LOCAL)
                        .atLeast(Receipt.decode(last.receipt().encode())));
    }

    private void stream(Reading reading) {
        try (Stream<Long> rows = reading.all.stream(ItemQueries.SCAN, 0L)) {
            if (random.chance(0.2)) {
                var _ = rows.findFirst();
                return;
            }
            List<Long> items = rows.toList();
            require(items.equals(items.stream().sorted().toList()), "a stream is out of order");
            reading.check(items, VShardSet.NONE);
        }
    }

    private void shuffle(Reading reading) {
        Queries queries =
                random.nextBoolean()
                        ? reading.all.with(PlanOptions.prefetching(ItemQueries.GATHER, Bytes.EMPTY))
                        : reading.all;
        reading.check(queries.job(this::shuffled), VShardSet.NONE);
    }

    private List<Long> shuffled(Job job) {
        Exchange<Long> rows = job.run(ItemQueries.SHUFFLE, 0L);
        for (long round = 1, rounds = random.nextInt(3); round <= rounds; round++) {
            Exchange<Long> next = job.run(ItemQueries.PASS_ON, 0L, rows);
            require(next.result() == round, "a round has run twice");
            rows.close();
            rows = next;
        }
        List<Long> items = job.read(rows, Formats.LONG, null).sorted().toList();
        require(
                items.equals(
                        job.gather(ItemQueries.GATHER, Bytes.EMPTY).stream().sorted().toList()),
                "two rounds have read different views");
        return items;
    }

    private void atOneMoment(StoreProcess process) {
        Reading reading = new Reading(process);
        reading.checkOneMoment(
                reading.all.atOneMoment().job(this::shuffled), TrackedListMachine.TABLES);
    }

    private void atSnapshot(StoreProcess process) {
        Reading reading = new Reading(process);
        Seen seen =
                program.transactionsOf(process)
                        .snapshot(snapshot -> {
                            Gathered<List<Long>> got =
                                    reading.all
                                            .at(snapshot)
                                            .gatherPartial(ItemQueries.GATHER, Bytes.EMPTY);
                            return got instanceof Gathered.Complete<List<Long>> complete
                                    ? new Seen(complete.value(), got.receipt())
                                    : new Seen(List.of(), Receipt.NONE);
                        });
        if (!seen.receipt().parts().isEmpty()) {
            reading.receipt = seen.receipt();
            reading.checkOneMoment(seen.items(), TrackedListMachine.TABLES);
            program.count("complete snapshot");
        }
    }

    private void echo(StoreProcess process) {
        NodeId node = random.pick(program.nodes());
        Bytes request = padding();
        if (!program.isOld(node)) {
            require(
                    new Reading(process).all.call(node, ItemQueries.ECHO, request).equals(request),
                    "a call has returned other bytes");
        }
    }
}
