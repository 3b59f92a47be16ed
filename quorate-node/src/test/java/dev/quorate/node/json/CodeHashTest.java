package dev.quorate.node.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("changes the default time zone")
class CodeHashTest {
    record Visit(Instant at) {
        LocalDate day() {
            return LocalDate.ofInstant(at, ZoneId.systemDefault());
        }
    }

    @Test
    void codeThatUsesTheZoneOfTheSystemDiffersInAnotherZone() {
        TimeZone before = TimeZone.getDefault();
        try {
            assertThat(
                            Stream.of("UTC", "Etc/UTC", "Europe/Berlin")
                                    .map(zone -> {
                                        TimeZone.setDefault(TimeZone.getTimeZone(zone));
                                        return CodeHash.of(Visit.class, "day"::equals).toString();
                                    })
                                    .distinct())
                    .hasSize(2);
        } finally {
            TimeZone.setDefault(before);
        }
    }
}
