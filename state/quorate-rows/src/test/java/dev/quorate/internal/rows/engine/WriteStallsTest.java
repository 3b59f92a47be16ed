package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stalls are counted, and lose no write.
class WriteStallsTest {
    private static final long SECOND = 1_000_000_000;

    private long now;
    private final WriteStalls stalls = new WriteStalls(() -> now);

    @Test
    void writesThatOutrunTheFlushesStall(@TempDir Path directory) {
        byte[] value = new byte[128 << 10];
        new Random(1).nextBytes(value);
        try (RocksEngine engine = RocksEngine.open(directory, new RocksMemory(1 << 20, 64 << 10))) {
            assertThat(engine.property(WriteStalls.COUNT)).hasValue(0);
            int rows = 0;
            while (engine.property(WriteStalls.SERIES_MILLIS).orElseThrow() == 0) {
                assertThat(rows).as("writes without a stall").isLessThan(5_000);
                WriteSet set = new WriteSet();
                set.put(Bytes.utf8("row" + rows++), Bytes.wrap(value));
                engine.write(set);
            }

            assertThat(engine.property(WriteStalls.COUNT).orElseThrow()).isPositive();
            assertThat(engine.property(WriteStalls.MILLIS).orElseThrow()).isPositive();
            for (int i = 0; i < rows; i++) {
                assertThat(engine.get(Bytes.utf8("row" + i))).isEqualTo(Bytes.wrap(value));
            }
        }
    }

    @Test
    void writesThatWaitTogetherAreOneStallWhichCountsBeforeItEnds() {
        stalls.begin();
        now += SECOND;
        stalls.begin();
        now += SECOND;
        stalls.end();
        now += 20 * SECOND;

        assertThat(stalls.property(WriteStalls.COUNT)).hasValue(1);
        assertThat(stalls.property(WriteStalls.MILLIS)).hasValue(22_000);
        assertThat(stalls.property(WriteStalls.SERIES_MILLIS)).hasValue(22_000);
    }

    @Test
    void aPauseEndsASeriesAndTheLogGetsOneLineAMinute() {
        assertThat(stallAndPause(2, 4)).isTrue();
        assertThat(stallAndPause(3, 4)).isFalse();
        assertThat(stalls.property(WriteStalls.SERIES_MILLIS)).hasValue(5_000);
        now += 50 * SECOND;

        assertThat(stallAndPause(1, 0)).isTrue();
        assertThat(stalls.property(WriteStalls.SERIES_MILLIS)).hasValue(1_000);
        now += 5 * SECOND;
        assertThat(stalls.property(WriteStalls.SERIES_MILLIS)).hasValue(0);
        assertThat(stalls.property(WriteStalls.MILLIS)).hasValue(6_000);
    }

    private boolean stallAndPause(long stallSeconds, long pauseSeconds) {
        boolean isLogged = stalls.begin();
        now += stallSeconds * SECOND;
        stalls.end();
        now += pauseSeconds * SECOND;
        return isLogged;
    }
}
