package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.entities.Entities;
import dev.quorate.message.Refusal;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The ledger with concurrent clients, on the four groups of one node.
class TransactionExamplesTest {
    private static final int CLIENTS = 6;

    @TempDir Path directory;

    private static String run(ExampleNode.Commands commands, String line) {
        try {
            return commands.execute(List.of(line.split(" ", -1)));
        } catch (RejectedException refused) {
            assertThat(refused.outcome().code())
                    .as(refused.getMessage())
                    .isEqualTo(Outcome.Code.REFUSED);
            return refused.getMessage();
        } catch (Refusal refusal) {
            return refusal.getMessage();
        } catch (Exception failure) {
            throw new AssertionError(line, failure);
        }
    }

    /// Repeats the steps of all clients while an invariant is checked a few times.
    private static void concurrently(Consumer<Random> step, Runnable invariant) {
        AtomicBoolean isRunning = new AtomicBoolean(true);
        List<CompletableFuture<Void>> clients =
                IntStream.range(0, CLIENTS)
                        .mapToObj(Random::new)
                        .map(random ->
                                CompletableFuture.runAsync(
                                        () -> {
                                            do {
                                                step.accept(random);
                                            } while (isRunning.get());
                                        },
                                        Thread::startVirtualThread))
                        .toList();
        try {
            for (int i = 0; i < 3; i++) {
                invariant.run();
            }
        } finally {
            isRunning.set(false);
        }
        clients.forEach(CompletableFuture::join);
    }

    @Test
    @Tag("full")
    void transfersBetweenBooksKeepTheTotal() {
        try (Quorate node = Quorate.startSingle(directory, Entities.of(Ledger.BOOK))) {
            ExampleNode.Commands ledger = Ledger.commands(node);
            IntStream.range(0, 8).forEach(book -> run(ledger, "open b" + book + " cash 100"));
            assertThat(run(ledger, "transfer b0 cash b1 unknown 5"))
                    .isEqualTo("there is no account unknown");
            assertThat(run(ledger, "transfer b0 cash b1 cash 5")).isEqualTo("{cash=95}");

            concurrently(
                    random ->
                            run(
                                    ledger,
                                    "transfer b%d cash b%d cash 30"
                                            .formatted(random.nextInt(8), random.nextInt(8))),
                    () -> assertThat(run(ledger, "total")).isEqualTo("800"));
        }
    }
}
