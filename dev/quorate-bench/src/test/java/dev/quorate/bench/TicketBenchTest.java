package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.bench.load.LoadedSystem;
import dev.quorate.bench.tickets.TicketData;
import dev.quorate.bench.tickets.TicketLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TicketBenchTest {
    /// A call fails unless it finds as many tickets as the data has.
    @Test
    @Tag("full")
    void bothSystemsRunEachScreen(@TempDir Path directory) throws IOException {
        TicketData data = new TicketData(5, 100);
        try (PostgresTickets postgres = PostgresTickets.start(data);
                LoadedSystem<TicketLoad> quorate =
                        TicketBench.start(data, directory, /* isSpread= */ false)) {
            for (TicketLoad load : TicketLoad.values()) {
                for (LoadedSystem<TicketLoad> system : List.of(postgres, quorate)) {
                    assertThat(system.measure(load, Duration.ofMillis(300)).callsPerSecond())
                            .isPositive();
                }
            }
        }
    }
}
