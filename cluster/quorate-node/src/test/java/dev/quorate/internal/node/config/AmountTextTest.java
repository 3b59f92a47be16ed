package dev.quorate.internal.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Durations, sizes and ids as people type them; -1 for what is refused.
class AmountTextTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "2d|172800000",
                "1h30m|5400000",
                "5m0s|300000",
                "1.5h|5400000",
                "10 minutes|600000",
                "10M|600000",
                "1 h 5 min|3900000",
                "PT3S|3000",
                "1,500 ms|1500",
                "300|-1",
                "1h30|-1",
                "30m1h|-1",
                "1,5h|-1",
                "-1s|-1",
                "999999999999999w|-1"
            })
    void durations(String text, long millis) {
        assertThat(AmountText.millis(text)).isEqualTo(millis);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "512|512",
                "2GB|2000000000",
                "2gb|2000000000",
                "2G|2000000000",
                "2Gi|2147483648",
                "1.5GiB|1610612736",
                "1,024 MiB|1073741824",
                "1GB 5MB|-1",
                "2GBi|-1",
                "GB|-1"
            })
    void sizes(String text, long bytes) {
        assertThat(AmountText.bytes(text)).isEqualTo(bytes);
    }

    @Test
    void anIdMayHaveThePrefixOfItsKindOnly() {
        assertThat(IdText.NODE.parse(" N3"))
                .isEqualTo(IdText.GROUP.parse("g3"))
                .isEqualTo(IdText.VSHARD.parse("3"));
        assertThatThrownBy(() -> IdText.NODE.parse("g3"))
                .hasMessage("'g3' is not a node id such as 3 or n3");
    }
}
