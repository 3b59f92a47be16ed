package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.bench.bank.BankLoad;
import dev.quorate.bench.bank.BankSystem;
import dev.quorate.bench.bank.CallTally;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BankTest {
    private static final Duration TURN = Duration.ofMillis(300);

    @Test
    void aLostOrRepeatedTransferIsNoticed() {
        CallTally tally = new CallTally();
        AtomicLong moved = new AtomicLong();
        while (moved.get() == 0) {
            var _ =
                    tally.measure(
                            BankLoad.TRANSFER_ALONE,
                            Duration.ofMillis(1),
                            (_, _) -> moved.incrementAndGet());
        }

        assertThat(tally.differenceFrom(afterTransfers(moved.get()))).isEmpty();
        assertThat(tally.differenceFrom(afterTransfers(moved.get() - 1))).contains("expected");
        assertThat(tally.differenceFrom(afterTransfers(moved.get() + 1))).contains("expected");
    }

    private static CallTally.Sums afterTransfers(long count) {
        return new CallTally.Sums(-count, count, 0, 0, 0, 0, 0, 0);
    }

    @Test
    void aFailedCallEndsTheLoad() {
        assertThatThrownBy(() ->
                        new CallTally()
                                .measure(
                                        BankLoad.UPDATE,
                                        Duration.ofHours(1),
                                        (_, thread) -> {
                                            if (thread == 0) {
                                                throw new IOException("no reply");
                                            }
                                        }))
                .hasRootCauseMessage("no reply");
    }

    @Test
    @Tag("full")
    void bothSystemsRunTheirLoadsAndKeepTheBalances(@TempDir Path directory) throws IOException {
        try (BankSystem postgres = PostgresBank.start();
                BankSystem quorate =
                        QuorateBank.start(QuorateBuild.CURRENT, directory, /* isSpread= */ false)) {
            for (BankLoad load : BankLoad.values()) {
                var _ = quorate.measure(load, TURN);
                if (load.isSql()) {
                    var _ = postgres.measure(load, TURN);
                }
            }

            assertThat(quorate.check()).isEmpty();
            assertThat(postgres.check()).isEmpty();
        }
    }
}
