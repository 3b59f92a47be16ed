package dev.quorate.internal.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The ways in which people type a time. It is 15:00 in Berlin.
class TimeTextTest {
    private final TimeText times =
            new TimeText(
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
                "2026-01-05 14:02:59 UTC         | 2026-01-05T14:02:59Z",
                "2026-01-05 14:02:59 CET         | 2026-01-05T13:02:59Z",
                "Mon Jan  5 14:02:59 UTC 2026    | 2026-01-05T14:02:59Z",
                "Mon Jan  5 02:02:59 PM CET 2026 | 2026-01-05T13:02:59Z",
                "Mon 05 Jan 2026 02:02:59 PM UTC | 2026-01-05T14:02:59Z",
                "Mon, 05 Jan 2026 14:02:59 +0100 | 2026-01-05T13:02:59Z",
                "1767621779                      | 2026-01-05T14:02:59Z",
                "@1767621779.5                   | 2026-01-05T14:02:59.5Z",
                "1767621779500                   | 2026-01-05T14:02:59.5Z",
                "-10m                            | 2026-01-05T13:50:00Z",
                "1h30m ago                       | 2026-01-05T12:30:00Z",
                "1:26:02                         | 2026-01-05T00:26:02Z",
                "2026-01-05 UTC                  | 2026-01-05T00:00:00Z",
                "20260105-030000                 | 2026-01-05T03:00:00Z",
                "2026-01-05                     | 2026-01-04T23:00:00Z",
                "14:02:59                       | 2026-01-05T13:02:59Z",
                "15:00:01                       | 2026-01-04T14:00:01Z",
                "13:59Z                         | 2026-01-05T13:59:00Z",
            })
    void aTimeIsReadAsItIsMeant(String typed, Instant expected) {
        assertThat(times.parse(typed)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "now",
                "-10",
                "12345",
                "2026-01-05 14:02 PST",
                "20260230-030000",
                "2026-02-30T10:00Z",
                "25:00"
            })
    void anythingElseIsRefusedWithExamples(String typed) {
        assertThatThrownBy(() -> times.parse(typed))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("\"" + typed + "\" is no time. Examples: 2026-01-05T");
    }

    @Test
    void theExamplesInTheMessageAreValid() {
        assertThat(times.parse("2026-01-05 14:02:59.5 +01:00"))
                .isEqualTo(Instant.parse("2026-01-05T13:02:59.5Z"));
        assertThat(times.parse("2026-01-05 14:02"))
                .isEqualTo(Instant.parse("2026-01-05T13:02:00Z"));
    }
}
