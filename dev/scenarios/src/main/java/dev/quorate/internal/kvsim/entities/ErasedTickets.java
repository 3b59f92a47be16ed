package dev.quorate.internal.kvsim.entities;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.Erased;
import dev.quorate.entity.Sorted;
import dev.quorate.entity.Tasks;
import dev.quorate.indexes.EntityTable;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.indexes.HostedTables;
import dev.quorate.internal.indexes.IndexEnvironment;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.indexes.SimIndexFiles;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.node.EntityErasure;
import dev.quorate.internal.node.NodePurge;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimDisk;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.tables.Column;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// An operator erases the entities with a prefix beside the writers of others, and then purges all
/// nodes, under faults and moves. Nothing may bring the text back, and no journal or replica may
/// have it (rules V11 and V12).
public final class ErasedTickets {
    private static final String SECRET = "qzxsecret";
    private static final String GONE = "gone-for-good/";
    private static final List<String> ERASED = keys(GONE);
    private static final List<String> KEPT = keys("kept/");
    private static final Duration DAY = Duration.ofDays(1);
    private static final Sorted<Long, String> NOTES = Sorted.of("notes", Long.class, String.class);

    record Ticket(String text, long edits) {}

    record Edit(String text) implements Write<Ticket> {}

    /// @param delayMillis of the message; 0 for none
    record Forward(String key, long delayMillis) implements Write<Long> {}

    record Exists() implements Read<Boolean> {}

    record Remind(String text) {}

    private static final Entity<Ticket> TICKET =
            Entity.of("ticket", new Ticket("", 0))
                    .with(NOTES)
                    .onWrite(
                            Edit.class,
                            (ticket, edit) -> {
                                long edits = ticket.get().edits() + 1;
                                ticket.put(NOTES, edits, edit.text());
                                ticket.wakeAt(ticket.time().plus(DAY));
                                ticket.start(new Remind(edit.text()), ticket.time().plus(DAY));
                                return ticket.set(new Ticket(edit.text(), edits));
                            })
                    .onWrite(
                            Forward.class,
                            (ticket, forward) -> {
                                ticket.send(
                                        "ticket",
                                        forward.key(),
                                        new Edit(SECRET),
                                        ticket.time().plusMillis(forward.delayMillis()));
                                return 0L;
                            })
                    .onRead(Exists.class, (ticket, _) -> ticket.exists())
                    .onTimer(_ -> {});

    private final SimEntities program;
    private final SimCluster cluster;
    private final SimIndexFiles indexes;
    private final Map<String, Long> edits = new TreeMap<>();

    /// Calls with idempotency keys whose replies have the text.
    private final List<Function<SimEntities.Running, Ticket>> repeatable = new ArrayList<>();

    private ErasedTickets(SimEntities program, SimIndexFiles indexes) {
        this.indexes = indexes;
        this.program = program;
        cluster = program.cluster;
    }

    private static List<String> keys(String prefix) {
        return CrossSlotMix.TAGS.stream()
                .flatMap(tag -> Stream.of(prefix + tag + "1", prefix + tag + "12"))
                .toList();
    }

    public static Map<String, Integer> play(SimCluster cluster) {
        Entities entities =
                Entities.of(TICKET)
                        .with(EntityTable.of(TICKET, Column.string("text")).indexed("text"));
        SimEntities program = new SimEntities(cluster, entities, entities);
        try {
            SimIndexFiles files = new SimIndexFiles(program, IndexEnvironment.Pace.REAL);
            program.starting =
                    (process, hosted) -> ((HostedTables) hosted.tables()).runIn(files.of(process));
            program.tasks = _ -> Tasks.of().on(Remind.class, (_, _) -> null);
            new ErasedTickets(program, files).run();
            return program.counts;
        } finally {
            program.close();
        }
    }

    private void run() {
        program.start(StoreScenario.STORE_CALM.config(program.random), 1);
        program.run(_ -> IntStream.range(0, 24).forEach(this::spreadText));
        cluster.simulation().run(Duration.ofSeconds(1));
        indexes.isStalled = program.random.chance(0.5); // so the last purges must wait for them

        program.load(_ -> edit(program.random.pick(KEPT)));
        program.spawn(_ ->
                erase(new ErasedKeys(List.of("ticket"), ERASED.getFirst(), /* isPrefix= */ false)));
        program.spawn(_ -> erase(new ErasedKeys(List.of(), GONE, /* isPrefix= */ true)));
        cluster.storm(0.5);
        program.settle();
        cluster.simulation().run(Duration.ofSeconds(3)); // a delayed message would be due
        program.run(this::checkEntities);

        // crashes interrupt these purges
        program.loadWithoutMoves(_ -> edit(program.random.pick(KEPT)));
        program.spawn(_ -> program.call(false, node -> purgeOf(node).start()));
        cluster.storm(0.5);
        program.settle();

        purgeAll();
        program.run(_ ->
                KEPT.forEach(key ->
                        require(
                                edit(key).edits() == edits.getOrDefault(key, 0L),
                                "a write to " + key + " is lost")));
    }

    private void spreadText(int number) {
        String key = program.random.pick(ERASED);
        Function<SimEntities.Running, Ticket> once =
                number % 2 == 0
                        ? node ->
                                node.entities()
                                        .ref(TICKET, key)
                                        .once("call " + number)
                                        .ask(new Edit(SECRET))
                        : node ->
                                node.transactions()
                                        .transactOnce(
                                                "call " + number,
                                                List.of(key),
                                                Ticket.class,
                                                tx -> tx.ask(TICKET, key, new Edit(SECRET)));
        if (number % 3 == 0) {
            // a purge would wait half an hour for the request ids of a client
            String sender = program.random.pick(KEPT);
            Forward forward =
                    new Forward(
                            key, program.random.pick(List.of(0L, 300L, 2_000L, DAY.toMillis())));
            var _ =
                    program.call(
                            false,
                            node ->
                                    node.entities()
                                            .ref(TICKET, sender)
                                            .once("call " + number)
                                            .ask(forward));
        } else {
            var _ = program.call(false, once);
            repeatable.add(once);
        }
    }

    private Ticket edit(String key) {
        edits.merge(key, 1L, Long::sum);
        String call = "edit " + key + edits.get(key);
        return program.call(
                false,
                node -> node.entities().ref(TICKET, key).once(call).ask(new Edit("harmless")));
    }

    private void erase(ErasedKeys keys) {
        Erased erased = program.call(false, node -> new EntityErasure(node.entities(), keys).run());
        program.count(erased.items() > 0 ? "erasures with items" : "other erasures");
    }

    private void checkEntities(EntitySimulation.Client client) {
        for (Function<SimEntities.Running, Ticket> call : repeatable) {
            try {
                throw cluster.unsafe(
                        "an idempotency key has returned " + program.call(false, call));
            } catch (EntityException refused) {
                require(refused.kind() == EntityException.Kind.KEY_REUSED, refused.toString());
            }
        }
        ERASED.forEach(key -> require(!client.ask(TICKET, key, new Exists()), key + " is back"));
    }

    private NodePurge purgeOf(SimEntities.Running node) {
        NodeId id = node.process().id;
        return node.process()
                .part(
                        NodePurge.class,
                        process ->
                                process.node.newPurge(
                                        node.entities(),
                                        new NodePurge.Parts(
                                                () -> List.copyOf(cluster.machines(id).keySet()),
                                                input -> cluster.post(id, input),
                                                () -> cluster.purgedJournal(id),
                                                () -> "")));
    }

    private void purgeAll() {
        Map<NodeId, NodePurge> purges = new TreeMap<>();
        program.run(_ -> {
            while (purges.size() < program.nodes().size()) {
                var _ =
                        program.call(
                                false,
                                node ->
                                        purges.computeIfAbsent(
                                                node.process().id, _ -> purgeOf(node)));
            }
        });
        purges.values().forEach(NodePurge::start);
        cluster.await(
                "all purges to end",
                Duration.ofMinutes(3),
                () -> {
                    if (purges.values().stream()
                            .allMatch(one -> one.status().detail().contains("index"))) {
                        indexes.isStalled = false;
                    }
                    // one fails if a replica has moved meanwhile
                    purges.values().stream()
                            .filter(one -> one.status().state() == NodePurge.State.FAILED)
                            .forEach(NodePurge::start);
                    return purges.values().stream()
                            .map(one -> one.status().detail())
                            .collect(Collectors.joining());
                });

        for (NodeId node : purges.keySet()) {
            SimDisk journal = cluster.journalDisk(node);
            for (String file : journal.list()) {
                ByteBuffer content = ByteBuffer.allocate((int) journal.size(file));
                journal.read(file, 0, content);
                requireClean(Bytes.wrap(content.array()), node + "'s " + file);
            }
            cluster.machines(node)
                    .forEach((group, machine) -> {
                        if (machine instanceof StoreMachine rows) {
                            rows.engine()
                                    .scan(
                                            Bytes.EMPTY,
                                            Bytes.wrap(new byte[] {-1, -1}),
                                            (row, value) -> {
                                                requireClean(row, "a row of " + group);
                                                requireClean(
                                                        value, "the row " + row + " of " + group);
                                                return true;
                                            });
                        }
                    });
        }
    }

    private void requireClean(Bytes content, String place) {
        String text = new String(content.toByteArray(), StandardCharsets.ISO_8859_1);
        require(!text.contains(SECRET) && !text.contains(GONE), place + " has erased data");
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw cluster.unsafe(otherwise);
        }
    }
}
