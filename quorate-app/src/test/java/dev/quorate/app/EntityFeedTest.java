package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedFilter;
import dev.quorate.changes.FeedPage;
import dev.quorate.changes.FeedTransaction;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests.BackupTarget;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An application follows its entities on its own node.
@Tag("full")
class EntityFeedTest {
    private static final Sorted<Item, Long> ITEMS = Sorted.of("items", Item.class, Long.class);
    private static final Entity<Long> CART =
            Entity.of("cart", 0L)
                    .with(ITEMS)
                    .onWrite(
                            Put.class,
                            (cart, put) -> {
                                cart.put(
                                        ITEMS,
                                        new Item(put.item(), LocalDate.EPOCH, 7),
                                        put.count());
                                return cart.set(7L);
                            })
                    .onWrite(
                            Drop.class,
                            (cart, _) -> {
                                cart.delete();
                                return 0L;
                            });
    private static final Entity<Long> OTHER =
            Entity.of("other", 0L).onWrite(Drop.class, (other, _) -> other.set(1L));

    record Item(String name, LocalDate day, int size) {}

    record Put(String item, long count) implements Write<Long> {}

    record Drop() implements Write<Long> {}

    private static String text(FeedTransaction transaction, FeedChange change) {
        List<String> values =
                change.parts().stream()
                        .flatMap(part -> part.elements().stream())
                        .map(element -> element.key() + "=" + element.values())
                        .toList();
        return "%s %s %s %s %s"
                .formatted(
                        transaction.isSnapshot(),
                        change.key(),
                        change.type(),
                        change.value(),
                        values);
    }

    @Test
    void aReaderGetsThePresentEntitiesOfItsTypeAndThenTheirChanges(@TempDir Path directory)
            throws IOException {
        Path home = directory.resolve("node");
        try (Quorate node =
                        Quorate.builder(home)
                                .setting("cluster.groups", "4")
                                .machines(Entities.of(CART, OTHER))
                                .start();
                NodeAdmin admin =
                        NodeAdmin.start(
                                node,
                                home,
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                AdminClient client = new AdminClient()) {
            ChangeFeed feed = admin.changes(FeedFilter.entities("cart"));
            assertThatThrownBy(() -> feed.read(ChangeFeed.NOW, Duration.ZERO))
                    .hasMessageContaining("--continuous");
            node.entity(CART, "ada").ask(new Put("tea", 1));
            await().atMost(Clusters.READY)
                    .until(() -> ProgramSchemas.isStored(node.metadata().view(), "cart"));
            client.call(
                    new AdminEndpoint(admin.url(), AdminToken.read(home)),
                    AdminApi.ARCHIVE_START,
                    new BackupTarget(directory.resolve("backups").toString()));
            await("the first backup")
                    .atMost(Clusters.READY)
                    .ignoreException(UncheckedIOException.class)
                    .until(() -> !feed.read(ChangeFeed.ALL, Duration.ZERO).position().isEmpty());

            // the same size and value: only the element changes
            node.entity(CART, "ada").ask(new Put("tea", 2));
            node.entity(OTHER, "ada").ask(new Drop());
            node.entity(CART, "ada").ask(new Drop());

            List<String> found = new ArrayList<>();
            AtomicReference<String> position = new AtomicReference<>(ChangeFeed.ALL);
            await("the deletion")
                    .atMost(Clusters.READY)
                    .pollInSameThread()
                    .until(() -> {
                        FeedPage page = feed.read(position.get(), Duration.ofSeconds(1));
                        page.transactions()
                                .forEach(one ->
                                        one.changes()
                                                .forEach(change -> found.add(text(one, change))));
                        position.set(page.position());
                        return found.toString().contains("none");
                    });
            String key = "{\"name\":\"tea\",\"day\":\"1970-01-01\",\"size\":7}";
            assertThat(found)
                    .containsExactly(
                            "true ada entity 7 [" + key + "=[1]]",
                            "false ada entity 7 [" + key + "=[2]]",
                            "false ada none null []");
            String foreign = position.get().replaceFirst("\\..*", ".0123456789abcdef");
            assertThatThrownBy(() -> feed.read(foreign, Duration.ZERO))
                    .isInstanceOf(ChangesGoneException.class)
                    .hasMessageContaining("another cluster");
            assertThat(
                            feed.read(position.get().replaceFirst("\\..*", ""), Duration.ZERO)
                                    .position())
                    .as("a position of 0.2.0")
                    .contains(".");
        }
    }
}
