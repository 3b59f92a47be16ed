package dev.quorate.internal.node.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.gather.SpillFiles;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpillDirectoryTest {
    @Test
    void aDamagedBlockIsNotReturned(@TempDir Path directory) throws IOException {
        SpillFiles.Opened file = new SpillDirectory(directory, 0).create();
        long first = file.append(Bytes.utf8("first"));
        long second = file.append(Bytes.utf8("second"));
        byte[] stored = Files.readAllBytes(directory.resolve("1.spill"));
        stored[2] ^= 1;
        Files.write(directory.resolve("1.spill"), stored);

        assertThat(file.read(second, 6)).isEqualTo(Bytes.utf8("second"));
        assertThatThrownBy(() -> file.read(first, 5))
                .isInstanceOf(QueryFailure.class)
                .hasMessageContaining("1.spill is damaged");
        file.delete();
    }
}
