package dev.quorate.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

/// The ways in which people type a time. It is 15:00 in Berlin.
class TimeConverterTest {
    private final TimeConverter converter =
            new TimeConverter(
                    Clock.fixed(Instant.parse("2026-01-05T14:00:00Z"), ZoneId.of("Europe/Berlin")));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "2026-01-05T14:02:59Z           | 2026-01-05T14:02:59Z",
                "2026-01-05t14:02:59.123456z    | 2026-01-05T14:02:59.123456Z",
                "2026-01-05 14:02:59 Z          | 2026-01-05T14:02:59Z",
                "2026-01-05T14:02:59+02:00      | 2026-01-05T12:02:59Z",
                "2026-01-05 14:02:59 -0330      | 2026-01-05T17:32:59Z",
                "2026-01-05 14:02:59+02         | 2026-01-05T12:02:59Z",
                "2026-01-05T14:02:59            | 2026-01-05T13:02:59Z",
                "2026-01-05 14:02:59,532        | 2026-01-05T13:02:59.532Z",
                "2026-07-05 14:02               | 2026-07-05T12:02:00Z",
                "14:02:59                       | 2026-01-05T13:02:59Z",
                "15:00:01                       | 2026-01-04T14:00:01Z",
                "13:59Z                         | 2026-01-05T13:59:00Z",
            })
    void aTimeIsReadAsItIsMeant(String typed, Instant expected) {
        assertThat(converter.convert(typed)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "now", "5 minutes ago", "2026-01-05", "2026-02-30T10:00Z", "25:00"})
    void anythingElseIsRefusedWithExamples(String typed) {
        assertThatThrownBy(() -> converter.convert(typed))
                .isInstanceOf(TypeConversionException.class)
                .hasMessageStartingWith("\"" + typed + "\" is no time. Examples: 2026-01-05T");
    }

    @Test
    void theExamplesInTheMessageAreValid() {
        assertThat(converter.convert("2026-01-05 14:02:59.5 +01:00"))
                .isEqualTo(Instant.parse("2026-01-05T13:02:59.5Z"));
        assertThat(converter.convert("2026-01-05 14:02"))
                .isEqualTo(Instant.parse("2026-01-05T13:02:00Z"));
    }
}
