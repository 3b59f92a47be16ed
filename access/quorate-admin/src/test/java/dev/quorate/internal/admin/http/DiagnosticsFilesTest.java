package dev.quorate.internal.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.admin.http.DiagnosticsDocument.StoredFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The list of a node's files in [Diagnostics].
class DiagnosticsFilesTest {
    @TempDir private Path directory;

    @Test
    void filesBehindLinksAreListedOnce(@TempDir Path otherDisk) throws Exception {
        Files.writeString(otherDisk.resolve("segment"), "abc");
        Files.createSymbolicLink(directory.resolve("journal"), otherDisk);
        Files.createSymbolicLink(directory.resolve("loop"), directory);

        assertThat(Diagnostics.stopped(directory).files())
                .extracting(StoredFile::path)
                .containsExactly("journal/segment");
    }

    @Test
    void filesThatDisappearDoNotHideTheOthers() throws Exception {
        // given a node that keeps replacing its files
        Files.writeString(directory.resolve("kept"), "x");
        Path data = Files.createDirectory(directory.resolve("data"));
        FutureTask<Void> compactions =
                new FutureTask<>(() -> {
                    for (int file = 0; file < 5_000; file++) {
                        Files.createFile(data.resolve(file + ".sst"));
                        Files.deleteIfExists(data.resolve((file - 50) + ".sst"));
                    }
                    return null;
                });
        Thread node = Thread.ofPlatform().start(compactions);

        try {
            do {
                assertThat(Diagnostics.stopped(directory).files())
                        .extracting(StoredFile::path)
                        .contains("kept");
            } while (node.isAlive());
        } finally {
            compactions.get();
        }
    }
}
