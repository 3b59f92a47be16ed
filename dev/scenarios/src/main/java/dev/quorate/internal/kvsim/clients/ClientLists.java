package dev.quorate.internal.kvsim.clients;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.ChangeStream;
import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.core.OnceOption;
import dev.quorate.internal.client.core.RetriedCall;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.internal.kvsim.cluster.ClientPorts;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.services.NumberLists;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.Procedures;
import dev.quorate.node.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Clients append unique numbers to lists, alone and in transactions, and read and watch them. The
/// final lists then say where each operation must lie in a linearizable history.
public final class ClientLists {
    static final String TYPE = "list";

    private static final List<String> KEYS = NumberLists.KEYS.subList(0, 3);

    /// Appends a number, and replies with the new size. A negative one is refused.
    public record Append(long number) implements Write<Integer> {}

    public record Content() implements Read<List<Long>> {}

    /// The procedure that appends to two lists.
    record AppendBoth(String first, String second, long number) implements Write<List<Long>> {}

    public record Numbers(List<Long> all) {}

    public static final Entity<Numbers> LIST =
            Entity.of(TYPE, new Numbers(List.of()))
                    .onWrite(Append.class, ClientLists::append)
                    .onRead(Content.class, (list, _) -> list.get().all());

    public static final Procedures PROCEDURES =
            procedures((tx, key, number) -> tx.ask(LIST, key, new Append(number)));

    private final SimProgram program;
    private final SimCluster cluster;
    private final List<Seen> seen = new ArrayList<>();
    private final Map<Long, Written> writes = new LinkedHashMap<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private final Map<String, List<Long>> last = new TreeMap<>();
    private final Map<SimClient, Integer> open = new LinkedHashMap<>();
    private long clock;
    private boolean isChecking;

    /// Whether every call must get its result.
    public boolean isCalm;

    /// A list as a completed operation has left or found it.
    ///
    /// @param tail its last numbers
    private record Seen(
            String key, long began, long ended, int size, List<Long> tail, boolean isWrite) {}

    /// @param isRejected whether the client has reported it as not applied
    private record Written(List<String> keys, boolean isRejected) {}

    public ClientLists(SimProgram program) {
        this.program = program;
        cluster = program.cluster;
    }

    /// Appends a number in a transaction, and returns the new size.
    interface Appender {
        long append(Transaction tx, String key, long number);
    }

    static Procedures procedures(Appender appender) {
        return Procedures.of()
                .transaction(
                        AppendBoth.class,
                        both -> List.of(both.first()),
                        (tx, both) ->
                                List.of(
                                        appender.append(tx, both.first(), Math.abs(both.number())),
                                        appender.append(tx, both.second(), both.number())));
    }

    private static Integer append(EntityHandle<Numbers> list, Append append) {
        List<Long> all = new ArrayList<>(list.get().all());
        all.add(append.number());
        list.set(new Numbers(all));
        if (append.number() < 0) {
            throw new Refusal("negative");
        }
        return all.size();
    }

    /// Starts a random operation.
    public void next(SimClient client) {
        next(client, /* repeaters= */ null);
    }

    /// Makes a random call.
    ///
    /// @param repeaters gives clients that repeat a write with its idempotency key; null for no
    ///   such key
    public void next(SimClient client, @Nullable Supplier<SimClient> repeaters) {
        Prng random = program.random;
        List<String> keys = new ArrayList<>(KEYS);
        Collections.shuffle(keys, random);
        long number = writes.size() + 1L;
        long last = random.chance(0.1) ? -number : number;
        String first = keys.get(0);
        String second = keys.get(1);
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> read(client, first, _ -> {});
            case 3 ->
                    write(
                            client,
                            repeaters,
                            last,
                            keys.subList(0, 2),
                            "Q.BATCH",
                            "2",
                            "WRITE",
                            TYPE,
                            first,
                            "Append",
                            json(number),
                            "WRITE",
                            TYPE,
                            second,
                            "Append",
                            json(last));
            case 4 ->
                    write(
                            client,
                            repeaters,
                            last,
                            keys.subList(0, 2),
                            "Q.CALL",
                            "AppendBoth",
                            "{\"first\":\"%s\",\"second\":\"%s\",\"number\":%d}"
                                    .formatted(first, second, last));
            default ->
                    write(
                            client,
                            repeaters,
                            last,
                            List.of(first),
                            "Q.WRITE",
                            TYPE,
                            first,
                            "Append",
                            json(last));
        }
    }

    private static String json(long number) {
        return "{\"number\":" + number + "}";
    }

    private static List<Long> numbersIn(RespValue reply) {
        String text =
                reply instanceof RespValue.Items(List<RespValue> all)
                        ? all.stream().map(RespValue::text).collect(Collectors.joining(","))
                        : reply.text();
        return Pattern.compile("-?[0-9]+")
                .matcher(text)
                .results()
                .map(one -> Long.valueOf(one.group()))
                .toList();
    }

    private void call(SimClient client, ClientCommand command, Consumer<CallEnd> listener) {
        long limitNanos =
                1_000_000 * (isCalm ? 10_000 : program.random.pick(List.of(300L, 3_000L, 10_000L)));
        open.merge(client, 1, Integer::sum);
        boolean[] hasEnded = {false};
        Consumer<CallEnd> ended =
                end -> {
                    hasEnded[0] = true;
                    open.merge(client, -1, Integer::sum);
                    cluster.event(client.name + " " + command.words() + ": " + end);
                    program.count(end.getClass().getSimpleName());
                    boolean isMalformed =
                            end instanceof CallEnd.NotApplied(String code, String sentence, _)
                                    && !code.equals("TRYAGAIN")
                                    && !sentence.startsWith("EXPIRED");
                    if (isMalformed || (isCalm && !(end instanceof CallEnd.Replied))) {
                        throw cluster.unsafe(command.words() + " has ended with " + end);
                    }
                    listener.accept(end);
                };
        client.step(core -> {
            RetriedCall call = core.call(command, limitNanos, ended);
            if (command.kind() == ClientCommand.Kind.WRITE) {
                cluster.mayAbandon(() ->
                        client.step(_ -> {
                            if (!hasEnded[0]) {
                                call.cancel();
                                open.merge(client, -1, Integer::sum);
                            }
                        }));
            }
        });
    }

    private void write(
            SimClient client,
            @Nullable Supplier<SimClient> repeaters,
            long signed,
            List<String> keys,
            String... words) {
        long number = Math.abs(signed);
        writes.put(number, new Written(keys, signed < 0));
        // a client must learn the key of a procedure
        String route = words[0].equals("Q.CALL") ? null : keys.getFirst();
        ClientCommand command = new ClientCommand(ClientCommand.Kind.WRITE, route, List.of(words));
        if (repeaters == null) {
            send(client, command, signed, keys, ++clock);
            return;
        }
        long began = ++clock;
        send(client, command.once(OnceOption.of("key" + number)), signed, keys, began);
        for (int left = program.random.nextInt(1, 3); left > 0; left--) {
            cluster.after(
                    program.random.nextLong(
                            program.random.pick(List.of(1_000_000L, 2_000_000_000L))),
                    () -> {
                        if (!isChecking) {
                            program.count("repeated keys");
                            send(
                                    repeaters.get(),
                                    command.once(OnceOption.of("key" + number)),
                                    signed,
                                    keys,
                                    began);
                        }
                    });
        }
    }

    private void send(
            SimClient client, ClientCommand command, long signed, List<String> keys, long began) {
        long number = Math.abs(signed);
        call(
                client,
                command,
                end -> {
                    if (end instanceof CallEnd.NotApplied
                            && command.kind() == ClientCommand.Kind.WRITE) {
                        writes.put(number, new Written(keys, /* isRejected= */ true));
                    } else if (end instanceof CallEnd.Replied reply) {
                        if (!reply.code().equals(signed < 0 ? "REFUSED" : "")) {
                            throw cluster.unsafe(command.words() + " got " + reply.value());
                        }
                        for (int i = 0; signed > 0 && i < keys.size(); i++) {
                            int size = numbersIn(reply.value()).get(i).intValue();
                            seen.add(
                                    new Seen(
                                            keys.get(i),
                                            began,
                                            ++clock,
                                            size,
                                            List.of(number),
                                            true));
                        }
                    }
                });
    }

    /// @param then gets the reply; null for none
    private void read(SimClient client, String key, Consumer<@Nullable RespValue> then) {
        long began = ++clock;
        call(
                client,
                ClientCommand.onKey(
                        ClientCommand.Kind.READ,
                        "Q.READ",
                        TYPE,
                        key,
                        "Content",
                        "{}",
                        "WITHPOSITION"),
                end -> {
                    RespValue value = end instanceof CallEnd.Replied reply ? reply.value() : null;
                    if (value != null) {
                        List<Long> all = numbersIn(value.at(0));
                        seen.add(
                                new Seen(
                                        key,
                                        began,
                                        ++clock,
                                        all.size(),
                                        all,
                                        /* isWrite= */ false));
                    }
                    then.accept(value);
                });
    }

    /// Lets a client watch a list for as long as it runs.
    public void watch(SimClient client) {
        Watcher watcher = new Watcher(client, program.random.pick(KEYS));
        watchers.add(watcher);
        watcher.begin();
    }

    private final class Watcher implements ChangeStream.Listener {
        private final SimClient client;
        private final String key;
        private @Nullable ChangeStream stream;
        private int size = -1;

        Watcher(SimClient client, String key) {
            this.client = client;
            this.key = key;
        }

        void begin() {
            read(
                    client,
                    key,
                    reply -> {
                        if (reply == null) {
                            cluster.after(100_000_000, this::begin);
                        } else {
                            size = numbersIn(reply.at(0)).size();
                            client.later(
                                    0,
                                    core ->
                                            stream =
                                                    core.watch(
                                                            TYPE, key, reply.at(1).text(), this));
                        }
                    });
        }

        @Override
        public void changed(List<RespValue> events, String position) {
            for (RespValue event : events) {
                if (numbersIn(event.at(4)).getFirst() != ++size) {
                    throw cluster.unsafe(
                            "the watch of %s on %s expected element %d: %s"
                                    .formatted(client.name, key, size, event));
                }
                seen.add(
                        new Seen(
                                key,
                                0,
                                ++clock,
                                size,
                                numbersIn(event.at(3)),
                                /* isWrite= */ false));
                program.count("events");
            }
            client.later(0, _ -> Objects.requireNonNull(stream).poll());
        }

        @Override
        public void ended(CallEnd.NotApplied cause) {
            if (cause.code().equals("COMPACTED")) {
                program.count("compacted watches");
                cluster.after(0, this::begin);
            } else if (!last.keySet().containsAll(KEYS)) {
                throw cluster.unsafe("a watch has ended with " + cause);
            }
        }
    }

    /// Waits for all calls, reads the final lists, and checks the history against them.
    public void check(SimClient reader, ClientPorts ports) {
        isChecking = true;
        cluster.await(
                "the calls of clients",
                ClusterRest.LIMIT,
                () ->
                        open.entrySet().stream()
                                        .anyMatch(
                                                one -> !one.getKey().isDead() && one.getValue() > 0)
                                ? "some are open"
                                : "");
        // a write in doubt may still be applied, by a node that retries it
        cluster.await(
                "late commands", ClusterRest.LIMIT, () -> ports.hasLateCommands() ? "some" : "");
        cluster.simulation().run(Duration.ofSeconds(isCalm ? 0 : 3));
        KEYS.forEach(key -> readLast(reader, key));
        cluster.await(
                "the final lists",
                ClusterRest.LIMIT,
                () -> last.size() == KEYS.size() ? "" : "only " + last.keySet());
        cluster.await(
                "the watches",
                ClusterRest.LIMIT,
                () ->
                        watchers.stream()
                                .filter(one ->
                                        !one.client.isDead() && one.size < lastOf(one.key).size())
                                .map(one -> one.client.name + " has " + one.size + " of " + one.key)
                                .findFirst()
                                .orElse(""));
        checkWrites();
        checkOrder();
    }

    private void readLast(SimClient reader, String key) {
        read(
                reader,
                key,
                reply -> {
                    if (reply == null) {
                        cluster.after(100_000_000, () -> readLast(reader, key));
                    } else {
                        last.put(key, numbersIn(reply.at(0)));
                    }
                });
    }

    private List<Long> lastOf(String key) {
        return Objects.requireNonNull(last.get(key));
    }

    private void checkWrites() {
        writes.forEach((number, write) -> {
            List<Integer> counts =
                    write.keys().stream()
                            .map(key -> Collections.frequency(lastOf(key), number))
                            .distinct()
                            .toList();
            if (counts.size() > 1 || counts.getFirst() > (write.isRejected() ? 0 : 1)) {
                throw cluster.unsafe(
                        "%d, %s, is in its lists %s times".formatted(number, write, counts));
            }
        });
    }

    private void checkOrder() {
        for (Seen one : seen) {
            List<Long> all = lastOf(one.key());
            if (one.size() > all.size()
                    || !all.subList(one.size() - one.tail().size(), one.size())
                            .equals(one.tail())) {
                throw cluster.unsafe(one + " does not fit the final list " + all);
            }
            for (Seen before : seen) {
                if (before.key().equals(one.key())
                        && before.ended() < one.began()
                        && before.size() > one.size() - (one.isWrite() ? 1 : 0)) {
                    throw cluster.unsafe(one + " began after the end of " + before);
                }
            }
        }
    }
}
