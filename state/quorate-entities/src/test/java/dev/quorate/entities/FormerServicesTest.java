package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.entity.Entity;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.node.Founders;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Entities on the directory of a node that has hosted services.
@Tag("full")
class FormerServicesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Service<String, Void, Long> LINES = Json.service("lines", Lines::new);

    private static final class Lines implements ServiceState<String, Void, Long, Long> {
        private long count;

        @Override
        public Long apply(ServiceCommand<String> line) {
            return ++count;
        }

        @Override
        public Long query(String key, Void unused) {
            return count;
        }

        @Override
        public Long save() {
            return count;
        }

        @Override
        public void load(Long saved) {
            count = saved;
        }
    }

    @Test
    void savedStatesRefuseTheStartAndRemainUsable(@TempDir Path directory) throws IOException {
        Map<String, String> settings =
                Map.of("journal.segment", "16MiB", "apply.flush-every", "200ms");
        Founders.prepare(
                new Founders.Plan(
                        List.of(new Founders.Founder(directory, "", "", "", settings)),
                        1,
                        1,
                        directory));
        try (Quorate node = Quorate.startSingle(directory, Services.of(LINES))) {
            // a state is saved after a MiB of entries
            for (int i = 0; i < 4; i++) {
                node.service(LINES).withDeadline(LIMIT).write("k", "x".repeat(400_000));
            }
            await().atMost(LIMIT).until(() -> isSaved(new NodeDirectory(directory).states()));
        }

        assertThatThrownBy(() ->
                        Quorate.startSingle(directory, Entities.of(Entity.of("lines", 0L))).close())
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("has the states of services", "ServiceAdapter");

        try (Quorate node = Quorate.startSingle(directory, Services.of(LINES))) {
            assertThat(node.service(LINES).withDeadline(LIMIT).read("k")).isEqualTo(4);
        }
    }

    private static boolean isSaved(Path states) throws IOException {
        try (Stream<Path> files = Files.list(states)) {
            return files.anyMatch(file -> file.toString().endsWith(".state"));
        }
    }
}
