package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.client.ClientWatch;
import dev.quorate.client.QuorateClient;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a client follows, and what a handler shares, outlast routine events on a node.
@Tag("full")
class RestartedNodeTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    record Add(long amount) implements Write<Long> {}

    private static final Entity<Long> COUNT =
            Entity.of("count", 0L)
                    .onWrite(Add.class, (count, add) -> count.set(count.get() + add.amount()));

    @TempDir private Path directory;

    @Test
    void aWatchContinuesFromItsPositionAfterAnOrderlyRestart() throws IOException {
        String position;
        try (Quorate node = Quorate.startSingle(directory, Entities.of(COUNT));
                KvServer listener =
                        KvServer.start(node.internal(), ListenerOptions.at("127.0.0.1", 0));
                QuorateClient client = connect(listener)) {
            try (ClientWatch watch = client.entity("count", "k").watch(_ -> {})) {
                position = watch.position();
            }
            client.entity("count", "k").ask(new Add(1));
            client.entity("count", "other").ask(new Add(1));
        }

        try (Quorate node = Quorate.startSingle(directory, Entities.of(COUNT));
                KvServer listener =
                        KvServer.start(node.internal(), ListenerOptions.at("127.0.0.1", 0));
                QuorateClient client = connect(listener)) {
            AtomicInteger events = new AtomicInteger();
            ClientWatch watch =
                    client.entity("count", "k").watch(position, _ -> events.incrementAndGet());
            client.entity("count", "k").ask(new Add(1));

            await().atMost(LIMIT).until(() -> events.get() == 2 || watch.ended().isDone());
            assertThat(watch.ended()).isNotDone();
        }
    }

    @Test
    void aHandlerThatExceedsItsDeadlineDuringIoLeavesASharedChannelOpen() throws IOException {
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        try (FileChannel rates =
                FileChannel.open(Files.writeString(directory.resolve("rates"), "rates"))) {
            CompletableFuture<Boolean> isOpen = new CompletableFuture<>();
            Entity<Long> price =
                    Entity.of("price", 0L)
                            .onWrite(
                                    Add.class,
                                    (_, _) -> {
                                        isOpen.complete(readsUntil(mayEnd, rates));
                                        return 0L;
                                    });
            try (Quorate node =
                    Quorate.startSingle(directory.resolve("node"), Entities.of(price))) {
                assertThatThrownBy(() ->
                                node.entity(price, "a")
                                        .withDeadline(Duration.ofSeconds(3))
                                        .ask(new Add(1)))
                        .isInstanceOf(RuntimeException.class);
                await().atMost(LIMIT)
                        .until(() ->
                                isOpen.isDone()
                                        || node
                                                .internal()
                                                .health()
                                                .problems(Duration.ZERO)
                                                .problems()
                                                .stream()
                                                .anyMatch(one ->
                                                        one.kind() == Problem.Kind.HANDLER_HUNG));
                mayEnd.complete(null);

                assertThat(isOpen).succeedsWithin(LIMIT).isEqualTo(true);
            }
        }
    }

    private static boolean readsUntil(CompletableFuture<Void> end, FileChannel channel) {
        try {
            while (!end.isDone()) {
                channel.read(ByteBuffer.allocate(1), 0);
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static QuorateClient connect(KvServer listener) {
        return QuorateClient.builder("127.0.0.1:" + listener.address().getPort())
                .deadline(LIMIT)
                .connect();
    }
}
