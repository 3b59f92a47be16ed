package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.bench.desk.DeskData;
import dev.quorate.bench.desk.DeskLoad;
import dev.quorate.bench.load.LoadedSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeskTest {
    /// A call fails unless it finds as many tickets as the data has.
    @Test
    @Tag("full")
    void bothSystemsRunEachScreen(@TempDir Path directory) throws IOException {
        DeskData data = new DeskData(5, 100);
        try (PostgresDesk postgres = PostgresDesk.start(data);
                LoadedSystem<DeskLoad> quorate =
                        DeskBench.start(data, directory, /* isSpread= */ false)) {
            for (DeskLoad load : DeskLoad.values()) {
                for (LoadedSystem<DeskLoad> system : List.of(postgres, quorate)) {
                    assertThat(system.measure(load, Duration.ofMillis(300)).callsPerSecond())
                            .isPositive();
                }
            }
        }
    }
}
