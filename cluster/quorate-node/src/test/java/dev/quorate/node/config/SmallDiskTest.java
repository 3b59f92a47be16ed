package dev.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.config.Settings;
import dev.quorate.internal.placement.DiskSpace;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SmallDiskTest {
    @Test
    void aSmallDiskHasAReserveUnlessItsSegmentsAreSet(@TempDir Path directory) {
        Path file = directory.resolve(QuorateConfig.FILE);
        Settings defaults = Settings.load(file, Map.of(), Map.of());
        Settings own = Settings.load(file, Map.of(), Map.of("journal.segment", "64MiB"));
        long totalBytes = 200 << 20;

        long segmentBytes = defaults.onDiskOf(totalBytes).bytes(SettingKey.JOURNAL_SEGMENT);

        assertThat(DiskSpace.automaticReserve(totalBytes, segmentBytes)).isEqualTo(80 << 20);
        assertThat(
                        List.of(
                                defaults.onDiskOf(512 << 20),
                                defaults.onDiskOf(0),
                                own.onDiskOf(totalBytes)))
                .allMatch(one -> one.bytes(SettingKey.JOURNAL_SEGMENT) == 64 << 20);
    }
}
