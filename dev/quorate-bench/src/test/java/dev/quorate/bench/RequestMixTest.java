package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestMixTest {
    private static final int DRAWS = 200_000;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void zipfianRanksFollowTheExactDistribution() {
        for (int count : List.of(1, 2, 3, 10, 100_000)) {
            Zipfian ranks = new Zipfian(count);
            int[] drawn = new int[count];
            for (int i = 0; i < DRAWS; i++) {
                drawn[ranks.next(random)]++;
            }
            double total =
                    IntStream.rangeClosed(1, count).mapToDouble(r -> Math.pow(r, -0.99)).sum();
            double difference = 0;
            double largest = 0;
            for (int rank = 0; rank < count; rank++) {
                difference += (double) drawn[rank] / DRAWS - Math.pow(rank + 1.0, -0.99) / total;
                largest = Math.max(largest, Math.abs(difference));
            }
            assertThat(largest)
                    .as("distance of the distributions of %d ranks", count)
                    .isLessThan(0.005);
        }
    }

    @Test
    void theMixesHaveTheSharesOfYcsb() {
        assertThat(share(RequestMix.YCSB_A, RequestMix.Access.WRITE)).isCloseTo(0.5, within(0.01));
        assertThat(share(RequestMix.YCSB_B, RequestMix.Access.WRITE)).isCloseTo(0.05, within(0.01));
        assertThat(share(RequestMix.YCSB_F, RequestMix.Access.READ_THEN_WRITE))
                .isCloseTo(0.5, within(0.01));
        assertThat(share(RequestMix.GET, RequestMix.Access.READ)).isOne();
        assertThat(share(RequestMix.SET, RequestMix.Access.WRITE)).isOne();
    }

    @Test
    void aLoadHasItsOwnClientsOrThoseOfTheOptions() {
        assertThat(Load.parse(Load.LOOP, "set:50x16", List.of(1), 0))
                .containsExactly(new Load(Load.LOOP, "set", 800, 50));
        assertThat(Load.parse(Load.LOOP, "ycsb-f", List.of(1, 64), 3))
                .containsExactly(
                        new Load(Load.LOOP, "ycsb-f", 1, 3), new Load(Load.LOOP, "ycsb-f", 64, 3));
    }

    @Test
    void impossibleLoadsAndSizesAreRefused() {
        assertThatThrownBy(() -> Load.parse(Load.LOOP, "set:0", List.of(1), 0))
                .hasMessageContaining("set:50x16");
        assertThatThrownBy(() -> Load.parse(Load.LOOP, "del", List.of(1), 0))
                .hasMessageContaining("ycsb-a");
        assertThatThrownBy(() -> Load.parse(Load.REDIS_BENCHMARK, "ycsb-a", List.of(1), 0))
                .hasMessageContaining("--operations");
        assertThatThrownBy(() -> DataSet.ofSize("5", 128)).hasMessageContaining("5GiB");
        assertThatThrownBy(() -> DataSet.ofSize("1k", 2048)).hasMessageContaining("0 keys");
    }

    @Test
    void theSizeOfTheDataGivesTheNumberOfKeys() {
        assertThat(DataSet.ofSize("5GiB", 8192).keys()).isEqualTo(655_360);
    }

    private double share(RequestMix mix, RequestMix.Access access) {
        return Stream.generate(() -> mix.nextAccess(random))
                        .limit(DRAWS)
                        .filter(access::equals)
                        .count()
                / (double) DRAWS;
    }
}
