package dev.quorate.internal.kvsim.cost;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.core.ClientCore;
import dev.quorate.internal.client.core.OnceOption;
import dev.quorate.internal.client.core.SessionClaim;
import dev.quorate.internal.kvsim.clients.SimClient;
import dev.quorate.internal.kvsim.cluster.ClientPorts;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Procedures;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// The calls of a client to entities and locks. A message or task includes the write that creates
/// it, and ends when its handler has run.
final class EntityCalls {
    private static final String TYPE = "account";

    /// So long that no result expires during a later measurement.
    private static final long LIMIT_NANOS = ClientCore.DEADLINE_MAX.toNanos();

    record Add(long cents) implements Write<Long> {}

    record Balance() implements Read<Long> {}

    record Transfer(String from, String to) implements Write<Long> {}

    record Send(int number, String to) implements Write<Long> {}

    record Start(int number) implements Write<Long> {}

    record Arrive(int number) implements Write<Long> {}

    record Job(int number) {}

    private final Entity<Long> type =
            Entity.of(TYPE, 0L)
                    .onRead(Balance.class, (one, _) -> one.get())
                    .onWrite(Add.class, (one, add) -> one.set(one.get() + add.cents()))
                    .onWrite(
                            Send.class,
                            (one, send) -> {
                                one.send(TYPE, send.to(), new Arrive(send.number()));
                                return one.set(one.get() - 1);
                            })
                    .onWrite(
                            Start.class,
                            (one, start) -> {
                                one.start(new Job(start.number()));
                                return one.set(one.get() - 1);
                            })
                    .onWrite(
                            Arrive.class,
                            (one, arrive) -> {
                                arrived(arrive.number());
                                return one.set(one.get() + 1);
                            });

    private final SimCluster cluster;
    private final SimEntities program;
    private final ClientPorts ports;
    private final Map<Integer, Runnable> arrivals = new HashMap<>();
    private SimClient client;
    private int idempotencyKeys;

    EntityCalls(SimCluster cluster) {
        this.cluster = cluster;
        Entities entities = Entities.of(type);
        program = new SimEntities(cluster, entities, entities);
        program.sizes = CountedCalls.SIZES;
        program.partBytes = RowEffect.PART_BYTES;
        program.handlerTime.stepNanos = 20_000;
        program.tasks = _ -> Tasks.of().on(Job.class, (_, job) -> new Arrive(job.number()));
        ports =
                new ClientPorts(
                        program,
                        Procedures.of()
                                .transaction(
                                        Transfer.class,
                                        transfer -> List.of(transfer.from(), transfer.to()),
                                        (tx, transfer) ->
                                                tx.ask(type, transfer.from(), new Add(-1))
                                                        + tx.ask(type, transfer.to(), new Add(1))));
        ports.role = ListenerRole.CLUSTER;
    }

    Map<String, Costs> measure() {
        try {
            CountedCalls calls = new CountedCalls(program, CountedCalls.GROUPS);
            ports.awaitNodes();
            IntFunction<String> near = partners(/* isInSameGroup= */ true)::get;
            IntFunction<String> far = partners(/* isInSameGroup= */ false)::get;
            measure(
                    calls,
                    "update",
                    (number, done) -> call(write(number, "Add", "{\"cents\":1}"), done));
            measure(
                    calls,
                    "read",
                    (number, done) ->
                            call(
                                    ClientCommand.onKey(
                                            ClientCommand.Kind.READ,
                                            "Q.READ",
                                            TYPE,
                                            key(number),
                                            "Balance",
                                            "{}"),
                                    done));
            measure(
                    calls,
                    "transaction-in-slot",
                    (number, done) -> call(transfer(number, "{" + key(number) + "}b"), done));
            measure(
                    calls,
                    "transaction-in-group",
                    (number, done) -> call(transfer(number, near.apply(number)), done));
            measure(
                    calls,
                    "transaction-once",
                    (number, done) -> once(number, near.apply(number), done));
            measure(
                    calls,
                    "transaction-across-groups",
                    (number, done) -> call(transfer(number, far.apply(number)), done));
            measure(
                    calls,
                    "message-in-group",
                    (number, done) -> send(number, near.apply(number), done));
            measure(
                    calls,
                    "message-across-groups",
                    (number, done) -> send(number, far.apply(number), done));
            measure(
                    calls,
                    "task",
                    (number, done) ->
                            callAndAwait(
                                    number,
                                    write(number, "Start", "{\"number\":" + number + "}"),
                                    done));
            measure(calls, "lock", this::lock);
            return calls.results;
        } finally {
            program.close();
        }
    }

    /// Only with one group is the result of an idempotency key always in that of its transaction.
    Map<String, Costs> measureWithOneGroup() {
        try {
            CountedCalls calls = new CountedCalls(program, 1);
            ports.awaitNodes();
            measure(
                    calls,
                    "transaction-once-one-group",
                    (number, done) -> once(number, "partner" + number, done));
            return calls.results;
        } finally {
            program.close();
        }
    }

    private void once(int number, String to, Runnable done) {
        call(transfer(number, to).once(OnceOption.of("once" + ++idempotencyKeys)), done);
    }

    private void measure(CountedCalls calls, String name, CountedCalls.Call call) {
        // its lock session stays with this node
        String seed = "node:" + cluster.simulation().leader(GroupId.METADATA).orElseThrow().value();
        // periodic work of the nodes may fall into one of the runs, and does not belong to the call
        for (int run = 0; run < 2; run++) {
            client = new SimClient(ports, name + run, 15_000, () -> List.of(seed));
            calls.measure(name, call, client::stop);
        }
    }

    private static String key(int number) {
        return "key" + number;
    }

    /// For each number, another key than its own.
    private List<String> partners(boolean isInSameGroup) {
        return IntStream.range(0, CountedCalls.CALLS_UNDER_LOAD)
                .mapToObj(number ->
                        IntStream.iterate(0, i -> i + 1)
                                .mapToObj(i -> "partner" + number + "-" + i)
                                .filter(key ->
                                        groupOf(key).equals(groupOf(key(number))) == isInSameGroup)
                                .findFirst()
                                .orElseThrow())
                .toList();
    }

    private GroupId groupOf(String key) {
        return program.process(program.nodes().getFirst())
                .node
                .view()
                .groupOf(KeySlot.vshardOf(key.getBytes(UTF_8)))
                .id();
    }

    private static ClientCommand write(int number, String message, String json) {
        return ClientCommand.onKey(
                ClientCommand.Kind.WRITE, "Q.WRITE", TYPE, key(number), message, json);
    }

    private static ClientCommand transfer(int number, String to) {
        return ClientCommand.of(
                ClientCommand.Kind.WRITE,
                "Q.CALL",
                "Transfer",
                "{\"from\":\"" + key(number) + "\",\"to\":\"" + to + "\"}");
    }

    private void send(int number, String to, Runnable done) {
        callAndAwait(
                number,
                write(number, "Send", "{\"number\":" + number + ",\"to\":\"" + to + "\"}"),
                done);
    }

    private void callAndAwait(int number, ClientCommand command, Runnable done) {
        arrivals.put(number, done);
        call(command, () -> {});
    }

    /// A handler may run more than once.
    private void arrived(int number) {
        Runnable done = arrivals.remove(number);
        if (done != null) {
            done.run();
        }
    }

    private void call(ClientCommand command, Runnable done) {
        client.step(core ->
                core.call(
                        command,
                        LIMIT_NANOS,
                        end -> {
                            if (!(end instanceof CallEnd.Replied reply && reply.code().isEmpty())) {
                                throw cluster.unsafe(command.words() + " has ended with " + end);
                            }
                            done.run();
                        }));
    }

    private void lock(int number, Runnable done) {
        SessionClaim.Spec spec =
                new SessionClaim.Spec(
                        SessionClaim.Kind.LOCK, key(number), "", LIMIT_NANOS, LIMIT_NANOS);
        Holder holder = new Holder(done);
        client.step(core -> holder.claim = core.claim(spec, holder));
    }

    /// Releases its lock as soon as it has it.
    private final class Holder implements SessionClaim.Listener {
        private final Runnable done;
        private SessionClaim claim;

        Holder(Runnable done) {
            this.done = done;
        }

        @Override
        public void given(long fencingToken) {}

        @Override
        public void first() {
            client.later(0, _ -> claim.release(done));
        }

        @Override
        public void lost() {
            throw cluster.unsafe("a lock was lost");
        }

        @Override
        public void missed() {
            throw cluster.unsafe("a free lock was missed");
        }

        @Override
        public void failed(CallEnd.NotApplied cause) {
            throw cluster.unsafe("a lock has failed: " + cause);
        }
    }
}
