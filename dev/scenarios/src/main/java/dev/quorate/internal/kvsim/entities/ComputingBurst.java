package dev.quorate.internal.kvsim.entities;

import dev.quorate.entity.Entity;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.message.Write;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A node with two CPUs begins many transactions whose bodies compute. Rule G1: they must not keep
/// their locks while they wait for a CPU, and another caller's transaction gets its turn. The same
/// holds if they use many undeclared keys.
///
/// @param increment replies with the new count
record ComputingBurst(SimEntities program, Entity<Long> type, Write<Long> increment) {
    private static final int BODIES = 200;
    private static final int WIDE_BODIES = 50;
    private static final int UNDECLARED_KEYS = 35;
    private static final long BODY_NANOS = 40_000_000;

    /// The burst takes four seconds.
    private static final long DELAY_NANOS_MAX = 1_500_000_000;

    void play() {
        program.run(_ ->
                program.call(
                        false,
                        node -> {
                            node.process().limitCpus(2);
                            List<CompletableFuture<Long>> burst = new ArrayList<>();
                            for (int i = 0; i < BODIES; i++) {
                                List<String> keys = acrossGroups(i);
                                burst.add(
                                        node.transactions()
                                                .withDeadline(Duration.ofSeconds(30))
                                                .transactAsync(
                                                        keys,
                                                        tx -> {
                                                            long count =
                                                                    tx.ask(
                                                                            type,
                                                                            keys.getFirst(),
                                                                            increment);
                                                            node.process().sleep(BODY_NANOS);
                                                            return count;
                                                        }));
                            }
                            node.process().sleep(BODY_NANOS * 2);
                            String lockedSlot = acrossGroups(BODIES - 1).getFirst() + " neighbour";
                            requireQuick(
                                    node,
                                    "a write",
                                    () -> node.entities().ref(type, lockedSlot).ask(increment));
                            requireQuick(
                                    node,
                                    "a transaction",
                                    () ->
                                            node.transactions()
                                                    .transact(acrossGroups(BODIES), _ -> true));
                            for (CompletableFuture<Long> call : burst) {
                                if (node.process().join(call) != 1) {
                                    throw program.cluster.unsafe(
                                            "a postponed transaction has counted twice");
                                }
                            }
                            node.process().limitCpus(Integer.MAX_VALUE);
                            useUndeclaredKeys(node);
                            return true;
                        }));
    }

    /// Each of these transactions ends with a lock on all slots.
    private void useUndeclaredKeys(SimEntities.Running node) {
        List<CompletableFuture<Boolean>> burst = new ArrayList<>();
        for (int i = 0; i < WIDE_BODIES; i++) {
            String prefix = "wide " + i + " ";
            burst.add(
                    node.transactions()
                            .withDeadline(Duration.ofMinutes(2))
                            .transactAsync(
                                    acrossGroups(i),
                                    tx -> {
                                        for (int key = 0; key < UNDECLARED_KEYS; key++) {
                                            var _ = tx.ask(type, prefix + key, increment);
                                        }
                                        node.process().sleep(BODY_NANOS);
                                        return true;
                                    }));
        }
        while (!burst.stream().allMatch(CompletableFuture::isDone)) {
            requireQuick(
                    node,
                    "a small transaction",
                    () -> node.transactions().transact(acrossGroups(BODIES), _ -> true));
            node.process().sleep(BODY_NANOS * 5);
        }
        burst.forEach(node.process()::join);
        if (node.entities().ref(type, "wide 0 0").ask(increment) != 2) {
            throw program.cluster.unsafe("a postponed transaction has not counted once");
        }
    }

    /// Neighbouring vShards belong to different groups.
    private static List<String> acrossGroups(int number) {
        int slot = 2 * KeySlot.PER_VSHARD * (number + 1);
        return List.of(CrossSlotMix.tag(slot), CrossSlotMix.tag(slot + KeySlot.PER_VSHARD));
    }

    private void requireQuick(SimEntities.Running node, String what, Runnable call) {
        long beganNanos = node.process().nanos();
        call.run();
        long nanos = node.process().nanos() - beganNanos;
        if (nanos > DELAY_NANOS_MAX) {
            throw program.cluster.unsafe(
                    what + " has waited " + nanos / 1_000_000 + " ms behind a burst");
        }
    }
}
