package dev.quorate.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryCopyTest {
    @TempDir private Path directory;

    /// Also if its name is that of a file that is left out.
    @Test
    void linkedDirectoriesAreCopiedWithTheirContent() throws IOException {
        Path root = node(directory.resolve("recovery"));
        Path data = Files.createDirectory(directory.resolve("other-disk"));
        Files.writeString(data.resolve("1.sst"), "rows");
        Files.createSymbolicLink(root.resolve("data"), data);
        Path link = Files.createSymbolicLink(directory.resolve("link"), root);

        Path copy = DirectoryCopy.make(link, 0);

        assertThat(copy).hasParent(root.toRealPath());
        assertThat(copy.resolve("journal/segment")).hasContent("entries");
        assertThat(copy.resolve("data/1.sst")).hasContent("rows");
        assertThat(copy.resolve("snapshots")).doesNotExist();
        assertThat(DirectoryCopy.make(link, 0)).isEqualTo(copy);
    }

    private static Path node(Path root) throws IOException {
        Files.createDirectories(root.resolve("snapshots"));
        Files.createDirectories(root.resolve("journal"));
        Files.writeString(root.resolve("journal/segment"), "entries");
        return root;
    }
}
