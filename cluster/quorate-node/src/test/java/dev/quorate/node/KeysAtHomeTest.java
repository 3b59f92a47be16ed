package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.node.Founders.Founder;
import dev.quorate.node.Founders.Plan;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Founders that make their keys themselves: what is prepared for them holds no secret.
class KeysAtHomeTest {
    @TempDir Path directory;
    private final List<Quorate> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(Quorate::close);
    }

    @Test
    void nothingSecretIsCopiedToTheOtherFounders() throws Exception {
        // given three machines, each with its key, and a cluster prepared on the first
        List<Founder> founders = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            founders.add(
                    new Founder(
                            directory.resolve("prepared/n" + i),
                            Trio.freeAddress(),
                            "",
                            "",
                            Map.of("journal.segment", "8MiB"),
                            NodeIdentity.requestOf(machine(i))));
        }
        Founders.prepare(new Plan(founders, 1, 3, directory.resolve("ca")));
        assertThat(secrets(directory.resolve("prepared/n2"))).isEmpty();
        assertThat(secrets(directory.resolve("prepared/n3"))).isEmpty();

        // when the directories are copied over what is there
        for (int i = 1; i <= 3; i++) {
            copy(directory.resolve("prepared/n" + i), machine(i));
            nodes.add(
                    Quorate.start(
                            QuorateConfig.load(machine(i), Map.of(), Map.of()),
                            group -> new Registers()));
        }

        // then they are a cluster, and all of them issue certificates soon
        for (Quorate node : nodes) {
            assertThat(node.awaitReady(Duration.ofMinutes(2))).isTrue();
            Trio.patiently()
                    .until(() ->
                            Objects.requireNonNull(node.internal().security())
                                            .report()
                                            .trust()
                                            .keysHere()
                                            .size()
                                    == 1);
        }
    }

    private Path machine(int i) {
        return directory.resolve("machine" + i);
    }

    private static List<Path> secrets(Path prepared) throws IOException {
        try (Stream<Path> files = Files.walk(prepared)) {
            return files.filter(file -> file.toString().endsWith(".key")).toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                Files.createDirectories(Objects.requireNonNull(target.getParent()));
                Files.copy(file, target);
            }
        }
    }
}
