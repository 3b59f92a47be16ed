package dev.quorate.internal.kvsim.clients;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.core.ClientCore;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.ClientPorts;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.message.Write;
import dev.quorate.node.Procedures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// One client floods a procedure whose second key is always the same, while its connections break.
/// The calls yield (rule G1), and each must still be applied once (rule C1).
public final class HotPayments {
    private static final int CALLS = 400;
    private static final long LIMIT_NANOS = 120_000_000_000L;
    private static final String HOT = "{shop}till";

    record Add() implements Write<Long> {}

    record Pay(String from, String to) implements Write<Long> {}

    private static final Entity<Long> ACCOUNT =
            Entity.of("account", 0L).onWrite(Add.class, (one, _) -> one.set(one.get() + 1));

    private static final Procedures PROCEDURES =
            Procedures.of()
                    .transaction(
                            Pay.class,
                            pay -> List.of(pay.from(), pay.to()),
                            (all, pay) -> all.ask(ACCOUNT, pay.to(), new Add()));

    private final SimEntities program;
    private final SimCluster cluster;
    private final ClientPorts ports;
    private final List<Long> totals = new ArrayList<>();

    private HotPayments(SimCluster cluster) {
        this.cluster = cluster;
        program = new SimEntities(cluster, Entities.of(ACCOUNT), Entities.of(ACCOUNT));
        ports = new ClientPorts(program, PROCEDURES);
    }

    public static Map<String, Integer> play(SimCluster cluster) {
        HotPayments run = new HotPayments(cluster);
        return run.program.play("a client", run::flood);
    }

    private void flood() {
        Prng random = program.random;
        program.use(HOT);
        SimConfig config =
                StoreScenario.STORE_CALM.config(random).withRoomForServices().withLargeSegments();
        cluster.create(program, config.resized(3, 2), Faults.NONE, 1, ClusterVersion.LATEST);
        ports.awaitNodes();
        SimClient client = new SimClient(ports, "c1", 15_000);
        client.later(0, core -> IntStream.range(0, CALLS).forEach(number -> pay(core, number)));
        program.repeat(
                Duration.ofMillis(random.pick(List.of(20, 200))),
                () -> {
                    if (!client.sockets().isEmpty() && random.chance(0.1)) {
                        random.pick(client.sockets()).breakAtClient();
                        program.count("broken connections");
                    }
                });
        cluster.await(
                "the payments",
                Duration.ofNanos(LIMIT_NANOS),
                () -> totals.size() == CALLS ? "" : totals.size() + " have ended");
        program.stop();
        client.stop();
        if (!totals.stream()
                .sorted()
                .toList()
                .equals(LongStream.rangeClosed(1, CALLS).boxed().toList())) {
            throw cluster.unsafe("the payments have given the totals " + totals);
        }
    }

    private void pay(ClientCore core, int number) {
        String json = "{\"from\":\"{shop}%d\",\"to\":\"%s\"}".formatted(number, HOT);
        var _ =
                core.call(
                        ClientCommand.of(ClientCommand.Kind.WRITE, "Q.CALL", "Pay", json),
                        LIMIT_NANOS,
                        end -> {
                            if (!(end instanceof CallEnd.Replied replied)) {
                                throw cluster.unsafe("a payment has ended with " + end);
                            }
                            totals.add(Long.parseLong(replied.value().text()));
                        });
    }
}
