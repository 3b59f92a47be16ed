package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RedisBenchmarkTest {
    private static final String PROGRESS =
            "WARNING: Could not fetch node CONFIG 127.0.0.1:7001\n"
                    + " \rSET: rps=0.0 (overall: -nan) avg_msec=-nan (overall: -nan)\r"
                    + " \rSET: rps=39000.0 (overall: 38500.0) avg_msec=6.1 (overall: 6.1)\r"
                    + " \rSET: rps=41000.0 (overall: 40000.5) avg_msec=5.9 (overall: 6.0)\r";
    private static final String SUMMARY =
            """
            Latency by percentile distribution:
            50.000% <= 5.503 milliseconds (cumulative count 15000)
            99.805% <= 21.007 milliseconds (cumulative count 29942)
            99.902% <= 24.500 milliseconds (cumulative count 29971)
            100.000% <= 30.015 milliseconds (cumulative count 30000)

            Summary:
              throughput summary: 30000.00 requests per second
              latency summary (msec):
                      avg       min       p50       p95       p99       max
                    6.012     0.504     5.500    11.007    16.250    30.015
            """;

    @Test
    void theThroughputIsThatOfTheLastProgressReport() {
        assertThat(RedisBenchmark.parse(PROGRESS + SUMMARY, 30_000))
                .isEqualTo(new Sample(40_000.5, 5_500, 16_250, 24_500, 30_000, 0, ""));
    }

    @Test
    void aRunWithoutProgressReportsHasTheThroughputOfItsSummary() {
        assertThat(RedisBenchmark.parse(SUMMARY, 30_000).opsPerS()).isEqualTo(30_000);
    }

    @Test
    void errorsAfterWhichTheProgramContinuesAreCounted() {
        String errors = "Error from server 127.0.0.1:7001: CLUSTERDOWN no leader\n".repeat(2);

        assertThat(RedisBenchmark.parse(PROGRESS + errors + SUMMARY, 30_000).errors()).isEqualTo(2);
    }

    @Test
    void aRunThatEndsEarlyHasItsErrorAndNoThroughput() {
        Sample sample =
                RedisBenchmark.parse(PROGRESS + "Error from server: TRYAGAIN busy\n", 30_000);

        assertThat(sample.opsPerS()).isZero();
        assertThat(sample.lastError()).endsWith("TRYAGAIN busy");
        assertThat(RedisBenchmark.parse("", 30_000).errors()).isOne();
    }

    @Test
    void severalAddressesAreACluster() {
        RedisBenchmark program =
                new RedisBenchmark(
                        List.of("127.0.0.1:1", "127.0.0.1:2"), new DataSet(100_000, 128));

        assertThat(
                        String.join(
                                " ",
                                program.command(new Load(Load.REDIS_BENCHMARK, "set", 800, 50), 9)))
                .isEqualTo(
                        "redis-benchmark --cluster -h 127.0.0.1 -p 1 -r 100000 -d 128 -c 50 -P 16"
                                + " -t set -n 9");
    }

    @Test
    void redisHasWaitaofFromVersion72() {
        assertThat(RedisProcesses.hasWaitAof("Redis server v=7.0.15 sha=0")).isFalse();
        assertThat(RedisProcesses.hasWaitAof("Redis server v=7.2.0 sha=0")).isTrue();
        assertThat(RedisProcesses.hasWaitAof("Redis server v=8.0.2 sha=0")).isTrue();
    }
}
