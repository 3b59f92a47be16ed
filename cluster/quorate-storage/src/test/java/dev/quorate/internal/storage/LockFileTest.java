package dev.quorate.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The lock excludes other processes, even after further attempts to lock the file in this process.
class LockFileTest {
    /// Tries to lock a file: exit code 0 if that succeeds, 3 if another process holds the lock.
    private static final String TRIAL =
            """
            import java.nio.channels.FileChannel;
            import java.nio.file.Path;
            import java.nio.file.StandardOpenOption;

            void main(String[] arguments) throws Exception {
                Path path = Path.of(arguments[0]);
                FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE);
                System.exit(file.tryLock() == null ? 3 : 0);
            }
            """;

    @TempDir private Path directory;

    @Test
    void aRejectedSecondOpeningKeepsTheLock() throws Exception {
        Path journal = directory.resolve("journal");
        try (FileDisk _ = FileDisk.open(journal)) {
            assertThatThrownBy(() -> FileDisk.open(journal))
                    .isInstanceOf(Disk.StorageFailure.class);
            assertThat(tryFromAnotherProcess(journal.resolve("lock"))).isEqualTo(3);
        }
        assertThat(tryFromAnotherProcess(journal.resolve("lock"))).isZero();
    }

    @Test
    void aDirectoryHasOneLockForAllPathsToIt() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), directory);
        try (LockFile held = LockFile.tryLock(directory, "lock")) {
            assertThat(held).isNotNull();
            assertThat(LockFile.tryLock(link, "lock")).isNull();
        }
        try (LockFile again = LockFile.tryLock(link, "lock")) {
            assertThat(again).isNotNull();
        }
    }

    private int tryFromAnotherProcess(Path file) throws IOException, InterruptedException {
        Path program = directory.resolve("Trial.java");
        Files.writeString(program, TRIAL);
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return new ProcessBuilder(java.toString(), "-Xmx128m", program.toString(), file.toString())
                .inheritIO()
                .start()
                .waitFor();
    }
}
