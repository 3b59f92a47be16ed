package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.session.StateOwner;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// State of another cluster, or beside an empty directory, is neither used nor destroyed (rule H2).
class ForeignStateTest {
    private static final List<String> KEYS = IntStream.range(0, 24).mapToObj(i -> "k" + i).toList();

    @TempDir Path directory;

    private static byte[] utf8(String text) {
        return Bytes.utf8(text).toByteArray();
    }

    private Quorate start(String node, String data) throws IOException {
        Path files = Files.createDirectories(directory.resolve(data));
        return Quorate.startSingle(directory.resolve(node), new SlotRegisters.Factory(files));
    }

    private void fill(String node, String data) throws IOException {
        try (Quorate started = start(node, data)) {
            for (String key : KEYS) {
                assertThat(started.shards().session().write(utf8(key), utf8(key + "=v")))
                        .isInstanceOf(Outcome.Applied.class);
            }
        }
    }

    private void requireWhole(String node, String data) throws IOException {
        try (Quorate started = start(node, data)) {
            for (String key : KEYS) {
                assertThat(
                                started.shards()
                                        .read(utf8(key), utf8(key), ReadLevel.LINEARIZABLE)
                                        .join())
                        .isEqualTo(utf8(key + "=v"));
            }
        }
    }

    private Map<Path, Bytes> filesOf(String data) throws IOException {
        Map<Path, Bytes> all = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory.resolve(data))) {
            for (Path file : files.toList()) {
                all.put(file, Bytes.wrap(Files.readAllBytes(file)));
            }
        }
        return all;
    }

    private void requireRefused(String node, String data, String cause) throws IOException {
        Map<Path, Bytes> before = filesOf(data);
        assertThatThrownBy(() -> start(node, data).close())
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll(cause, "mounted", "delete them");
        assertThat(filesOf(data)).isEqualTo(before);
    }

    @Test
    void aStateFitsOnlyItsOwnClusterAndGroup() throws IOException {
        fill("node", "data");
        fill("other", "other-data");

        requireRefused("empty", "data", "this node's directory is new");
        assertThat(new NodeDirectory(directory.resolve("empty")).isBlank()).isTrue();
        requireRefused("other", "data", "belongs to cluster");
        requireWhole("node", "data");

        Files.copy(
                directory.resolve("data/g1"),
                directory.resolve("data/g2"),
                StandardCopyOption.REPLACE_EXISTING);
        requireRefused("node", "data", "of g1, which is not this one");
    }

    @Test
    void aStateWithoutAnIdentityOpensOnlyBesideADirectoryThatHasItsGroup() throws IOException {
        fill("node", "data");
        filesOf("data").keySet().forEach(file -> new SlotRegisters(file).dropOwner());

        requireRefused("empty", "data", "has never had that group");
        fill("node", "data");

        assertThat(filesOf("data").keySet())
                .allMatch(file ->
                        StateOwner.marksIn(new SlotRegisters(file).remembered()).size() == 1);
    }

    @Test
    void aStateThatTheStartDoesNotFindIsNotDeleted() throws IOException {
        fill("other", "other-data");
        Path far = Files.createDirectory(directory.resolve("data")).resolve("g99");
        Files.copy(directory.resolve("other-data/g1"), far);

        fill("node", "data");
        requireWhole("node", "data");

        assertThat(far).hasSameBinaryContentAs(directory.resolve("other-data/g1"));
    }
}
