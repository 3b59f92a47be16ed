package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.StateMachine;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.Viewable;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Snapshots of machines with views, on five nodes: the caller lacks a replica of some group.
@Tag("full")
class SnapshotViewsTest {
    @TempDir Path directory;

    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger open = new AtomicInteger();

    /// A view that is a copy of a machine of services.
    private final class CopiedView implements MaskedReader, AutoCloseable {
        private final StateMachine copy = Services.of(Stock.SERVICE).open(new GroupId(1));

        CopiedView(StateMachine machine) {
            ByteArrayOutputStream saved = new ByteArrayOutputStream();
            machine.checkpoint().writeTo(saved::write);
            copy.restore(0, new ByteArrayInputStream(saved.toByteArray())::read);
            opened.incrementAndGet();
            open.incrementAndGet();
        }

        @Override
        public Bytes read(Bytes query, SlotSet mask) {
            return ((MaskedReader) copy).read(query, mask);
        }

        @Override
        public void close() {
            open.decrementAndGet();
        }
    }

    private StateMachine withViews(GroupId group) {
        StateMachine machine = Services.of(Stock.SERVICE).open(group);
        return (StateMachine)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {TransactionalStateMachine.class, Viewable.class},
                        (_, method, arguments) ->
                                method.getName().equals("view")
                                        ? new CopiedView(machine)
                                        : method.invoke(machine, arguments));
    }

    @Test
    void viewsLetWritersAndMovesContinueAndAreSharedAndClosed() throws Exception {
        try (Trio cluster = Trio.ofSize(5, directory, Map.of()).hosting(this::withViews)) {
            cluster.startAll();
            Quorate node = cluster.node(5);
            TransactionClient client = node.transactionClient().withDeadline(Duration.ofMinutes(2));
            ServiceClient<Stock.Change, Integer, Integer> stock =
                    node.service(Stock.SERVICE).withDeadline(Duration.ofMinutes(1));
            VShardId pens = KeySlot.vshardOf("pen".getBytes(StandardCharsets.UTF_8));
            stock.write("pen", new Stock.Change.Delivered(1));

            client.snapshot(all -> {
                int now = stock.write("pen", new Stock.Change.Delivered(1));
                node.vshards()
                        .move(
                                pens,
                                new GroupId(
                                        1 + node.vshards().groupOf(pens).value() % Trio.GROUPS));
                Trio.patiently().until(() -> node.vshards().await(pens, Duration.ofMinutes(1)));
                return assertThat(all.readEachKey(Stock.SERVICE, 0))
                        .isEqualTo(Map.of("pen", now - 1));
            });

            int callers = 50;
            List<CompletableFuture<Integer>> calls =
                    IntStream.range(0, callers)
                            .mapToObj(_ ->
                                    CompletableFuture.supplyAsync(
                                            () ->
                                                    client.<Integer>snapshot(all ->
                                                            all.read(Stock.SERVICE, "pen", 0)),
                                            Thread::startVirtualThread))
                            .toList();
            assertThat(calls).map(CompletableFuture::join).containsOnly(stock.read("pen", 0));
            assertThat(opened).hasValueLessThan(callers);
            Trio.patiently().until(() -> open.get() == 0);
        }
    }
}
