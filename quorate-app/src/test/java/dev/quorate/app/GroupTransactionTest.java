package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.node.TransactionClient;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transactions within one group on a real node, where bodies can block.
class GroupTransactionTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Entity<Long> PURSE =
            Entity.of("purse", 0L)
                    .onWrite(Fill.class, (purse, fill) -> purse.set(purse.get() + fill.coins()));

    @TempDir static Path directory;
    private static Quorate node;
    private static TransactionClient transactions;

    record Fill(long coins) implements Write<Long> {}

    @BeforeAll
    static void start() throws IOException {
        node =
                Quorate.builder(directory)
                        .setting("cluster.groups", "4")
                        .machines(Entities.of(PURSE))
                        .start();
        transactions = node.transactionClient().withDeadline(LIMIT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static long balance(String key) {
        return node.entity(PURSE, key).withDeadline(LIMIT).ask(new Fill(0));
    }

    /// Only an effect's body runs on a lane. `CostBudgetTest` counts its entry.
    @Test
    void itRunsOnceOnTheLaneAndCountsAsATransaction() {
        assertThat(balance("{one}a")).isZero();
        List<String> threads = new CopyOnWriteArrayList<>();

        long sum =
                transactions.transact(
                        List.of("{one}a", "{one}b"),
                        tx -> {
                            threads.add(Thread.currentThread().getName());
                            return tx.ask(PURSE, "{one}a", new Fill(-1))
                                    + tx.ask(PURSE, "{one}b", new Fill(1));
                        });

        assertThat(sum).isZero();
        assertThat(threads).singleElement().asString().contains("apply");
        assertThat(balance("{one}b")).isOne();
        assertThat(node.internal().transactionStatus().counts())
                .containsKey(TransactionStatus.Event.COMMITTED);
    }

    @Test
    void aBodyThatBlocksHoldsUpNoOtherSlotOfItsGroup() {
        CompletableFuture<Boolean> began = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        int slot = KeySlot.of("slow".getBytes(UTF_8));
        String neighbour = keyIn(slot ^ 1);
        CompletableFuture<Long> slow =
                transactions.transactAsync(
                        List.of("slow"),
                        tx -> {
                            began.complete(true);
                            released.join();
                            return tx.ask(PURSE, "slow", new Fill(1));
                        });
        began.join();
        assertThat(balance(neighbour)).isZero();
        released.complete(true);
        assertThat(slow.join()).isEqualTo(1);
        assertThat(balance("slow")).isEqualTo(1);
    }

    @Test
    void aBodyMayCallTheClusterAndUseUndeclaredKeys() {
        long sum =
                transactions.transact(
                        List.of("caller"),
                        tx ->
                                tx.ask(PURSE, "caller", new Fill(1 + balance("unlocked")))
                                        + tx.ask(PURSE, "undeclared", new Fill(1)));
        assertThat(sum).isEqualTo(2);
        assertThat(balance("undeclared")).isEqualTo(1);
    }

    @Test
    void theCallerGetsTheExceptionOfItsBodyAndNothingIsWritten() {
        for (RuntimeException own : List.of(new Refusal("no"), new ArithmeticException())) {
            assertThatThrownBy(() ->
                            transactions.transact(
                                    List.of("thrower"),
                                    tx -> {
                                        tx.ask(PURSE, "thrower", new Fill(1));
                                        throw own;
                                    }))
                    .isSameAs(own);
        }
        assertThat(balance("thrower")).isZero();
    }

    /// A second run would leave it only half of its deadline.
    @Test
    void aSlowBodyRunsOnceIfItHasDeclaredItsKeys() {
        int slot = KeySlot.of("late".getBytes(UTF_8));
        String second = keyIn(slot ^ 1);
        assertThat(balance(second)).isZero();
        CompletableFuture<Boolean> began = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Long> slow =
                transactions.transactAsync(
                        List.of("late", second),
                        tx -> {
                            runs.incrementAndGet();
                            began.complete(true);
                            released.join();
                            return tx.ask(PURSE, "late", new Fill(1))
                                    + tx.ask(PURSE, second, new Fill(1));
                        });
        began.join();
        // the lane replies only after the body has left it
        assertThat(balance(keyIn(slot ^ 2))).isZero();
        released.complete(true);

        assertThat(slow.join()).isEqualTo(2);
        assertThat(runs).hasValue(1);
    }

    /// If it took locks, it would send further transactions to the locks (rule G6).
    @Test
    void aTransactionThatMeetsALockWaitsAndThenRunsOnTheLane() {
        int slot = KeySlot.of("held".getBytes(UTF_8));
        String ofOtherGroup = keyIn(slot ^ KeySlot.PER_VSHARD);
        CompletableFuture<Boolean> began = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        CompletableFuture<Boolean> holder =
                transactions.transactAsync(
                        List.of("held", ofOtherGroup),
                        _ -> {
                            began.complete(true);
                            return released.join();
                        });
        began.join();

        CompletableFuture<String> waiter =
                transactions.transactAsync(
                        List.of(keyIn(slot ^ 1), "held"), _ -> Thread.currentThread().getName());
        // it follows the transaction on the lane
        assertThat(balance(keyIn(slot ^ 2))).isZero();
        released.complete(true);

        assertThat(holder.join()).isTrue();
        assertThat(waiter.join()).contains("apply");
    }

    private static String keyIn(int slot) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "k" + i)
                .filter(key -> KeySlot.of(key.getBytes(UTF_8)) == slot)
                .findFirst()
                .orElseThrow();
    }
}
