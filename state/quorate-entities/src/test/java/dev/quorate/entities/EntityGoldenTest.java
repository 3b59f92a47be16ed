package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The formats of entities must not change: logs, rows and backups outlive a version. A golden file
/// has one line for each sample.
class EntityGoldenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/entity");

    @ParameterizedTest
    @EnumSource
    void encodingIsStable(EntityFormat format) throws IOException {
        Path file = GOLDEN.resolve(format.name().toLowerCase(Locale.ROOT) + ".hex");
        List<String> lines = format.seeds().stream().map(HexFormat.of()::formatHex).toList();
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.createDirectories(GOLDEN);
            Files.write(file, lines);
        }
        assertThat(lines).isEqualTo(Files.readAllLines(file));
        for (Bytes sample : format.samples()) {
            assertThat(format.recode(sample)).isEqualTo(sample);
        }
    }
}
