package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.entity.Entity;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The layouts of a real node (rules G8 and G9).
class CompactLayoutTest {
    private static final int KEYS = 50;

    record Add() implements Write<Long> {}

    private static final Entity<Long> COUNTER =
            Entity.of("counter", 0L).onWrite(Add.class, (one, _) -> one.set(one.get() + 1));

    @TempDir private Path directory;

    private static void addToAll(Quorate node, long expected) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(node.entity(COUNTER, "k" + i).ask(new Add())).isEqualTo(expected);
        }
    }

    private static long groupsInUse(Quorate node) {
        return node.view().groupOfVShard().stream().distinct().count();
    }

    @Test
    void entitiesBeginCompactUnlessTheGroupsAreSet() {
        try (Quorate node = Quorate.startSingle(directory.resolve("a"), Entities.of(COUNTER))) {
            assertThat(node.vshards().isCompact()).isTrue();
            assertThat(groupsInUse(node)).isOne();
        }
        try (Quorate node =
                Quorate.builder(directory.resolve("b"))
                        .setting("cluster.groups", "4")
                        .machines(Entities.of(COUNTER))
                        .start()) {
            assertThat(node.vshards().isCompact()).isFalse();
            assertThat(groupsInUse(node)).isEqualTo(4);
        }
    }

    @Test
    @Tag("full")
    void aSplitFindsTheSpreadLayoutAndTheClusterCanReturn() {
        try (Quorate node = Quorate.startSingle(directory, Entities.of(COUNTER))) {
            addToAll(node, 1);
            GroupId created = node.vshards().split(new GroupId(3));
            await().atMost(Duration.ofMinutes(2)).until(() -> node.vshards().moves().isEmpty());
            assertThat(node.metadata().view().routing().sizeOf(created)).isEqualTo(128);
            addToAll(node, 2);

            node.vshards().constrain(created, "node!=9");
            assertThatThrownBy(() -> node.vshards().compact(node.internal().load()))
                    .hasMessageContaining("different constraints");
            node.vshards().constrain(created, "");
            node.vshards().compact(node.internal().load());
            addToAll(node, 3);
            await().atMost(Duration.ofMinutes(2)).until(() -> groupsInUse(node) == 1);
        }
        try (Quorate node = Quorate.startSingle(directory, Entities.of(COUNTER))) {
            assertThat(node.vshards().isCompact()).isTrue();
            addToAll(node, 4);
        }
    }
}
