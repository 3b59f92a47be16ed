package dev.quorate.tables.relation;

import dev.quorate.tables.InvalidInput;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjuster;
import java.time.temporal.TemporalAdjusters;
import java.util.Map;

/// The hours, days, weeks, months or years of a time zone. Weeks begin on Monday, as in ISO 8601.
record CalendarPeriods(ChronoUnit unit, ZoneId zone) {
    private static final Map<ChronoUnit, TemporalAdjuster> FIRST_DAYS =
            Map.of(
                    ChronoUnit.DAYS,
                    day -> day,
                    ChronoUnit.WEEKS,
                    DayOfWeek.MONDAY,
                    ChronoUnit.MONTHS,
                    TemporalAdjusters.firstDayOfMonth(),
                    ChronoUnit.YEARS,
                    TemporalAdjusters.firstDayOfYear());

    CalendarPeriods {
        if (unit != ChronoUnit.HOURS && !FIRST_DAYS.containsKey(unit)) {
            throw new InvalidInput(
                    InvalidInput.Problem.OUT_OF_RANGE,
                    "unit",
                    "use HOURS, DAYS, WEEKS, MONTHS or YEARS, or a fixed width");
        }
    }

    long startOf(long millis) {
        ZonedDateTime time = Instant.ofEpochMilli(millis).atZone(zone);
        TemporalAdjuster firstDay = FIRST_DAYS.get(unit);
        ZonedDateTime start =
                firstDay == null
                        ? time.truncatedTo(unit)
                        : time.toLocalDate().with(firstDay).atStartOfDay(zone);
        return start.toInstant().toEpochMilli();
    }
}
