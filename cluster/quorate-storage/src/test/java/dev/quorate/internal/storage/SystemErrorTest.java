package dev.quorate.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Temporary errors are recognised in every language, and an exceeded quota counts as a full disk.
class SystemErrorTest {
    @TempDir private Path directory;

    @Test
    void textOfAnErrorIsRecognisedInEnglishAndInTheLanguageOfTheProcess() {
        String german = "Auf dem Gerät ist kein Speicherplatz mehr verfügbar";
        assertThat(SystemError.NO_SPACE.isIn("write: " + german, german)).isTrue();
        assertThat(SystemError.NO_SPACE.isIn("write: No space left on device", german)).isTrue();
        assertThat(SystemError.NO_SPACE.isIn("write: Input/output error", german)).isFalse();
    }

    @Test
    void quotaCountsAsAFullDiskAndLackOfDescriptorsDoesNot() {
        assertThat(SystemError.isDiskFull("Disk quota exceeded")).isTrue();
        assertThat(SystemError.isDiskFull("Too many open files")).isFalse();
        assertThat(SystemError.isOutOfDescriptors("a: Too many open files in system")).isTrue();
        assertThat(SystemError.isDiskFull(null)).isFalse();
    }

    /// Linux has a device that is always full; its error text is in the language of the process.
    @Test
    @EnabledOnOs(OS.LINUX)
    void fullDeviceIsBackPressureAndNoFailure() throws IOException {
        Files.createSymbolicLink(directory.resolve("a"), Path.of("/dev/full"));
        try (FileDisk disk = FileDisk.open(directory)) {
            assertThatThrownBy(() -> disk.extend("a", 0, ByteBuffer.allocate(1)))
                    .isInstanceOf(Disk.DiskFull.class);
            disk.extend("b", 0, ByteBuffer.allocate(1));
        }
    }
}
