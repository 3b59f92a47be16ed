package dev.quorate.node.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Serializable;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.TimeZone;
import java.util.function.Function;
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

    static final class Tax {
        static int setAtStart = 19;
        static int calls;

        static int byProperty(int net) {
            return net * Integer.getInteger("quorate.test.vat", 19);
        }

        static int byField(int net) {
            return net * setAtStart;
        }

        static int counted(int net) {
            calls++;
            return net;
        }
    }

    private static String hashOf(String method) {
        return CodeHash.of(Tax.class, method::equals).toString();
    }

    @Test
    void codeThatReadsConfigurationDiffersWithIt() {
        List<String> before =
                Stream.of("byProperty", "byField", "counted").map(CodeHashTest::hashOf).toList();
        try {
            System.setProperty("quorate.test.vat", "21");
            Tax.setAtStart = 21;
            Tax.counted(0);
            assertThat(hashOf("byProperty")).isNotEqualTo(before.get(0));
            assertThat(hashOf("byField")).isNotEqualTo(before.get(1));
            assertThat(hashOf("counted")).isEqualTo(before.get(2));
        } finally {
            System.clearProperty("quorate.test.vat");
            Tax.setAtStart = 19;
        }
        assertThat(hashOf("byProperty")).isEqualTo(before.get(0));
    }

    interface Limit extends Function<Integer, Boolean>, Serializable {}

    private static String configurationOfLimit(int seats) {
        return PureFunctions.configurationOf((Limit) used -> used >= seats);
    }

    @Test
    void aCapturedNumberIsConfiguration() {
        assertThat(configurationOfLimit(80))
                .isEqualTo(configurationOfLimit(80))
                .isNotEqualTo(configurationOfLimit(40));
    }
}
