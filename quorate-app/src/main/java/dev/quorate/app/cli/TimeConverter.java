package dev.quorate.app.cli;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads a time as people type it, or copy it from a log. Without a zone it is in that of this
/// machine, as in the log of a node; without a date it is the latest such time.
final class TimeConverter implements ITypeConverter<Instant> {
    private static final DateTimeFormatter FORMAT =
            new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .optionalStart()
                    .append(DateTimeFormatter.ISO_LOCAL_DATE)
                    .appendLiteral('T')
                    .optionalEnd()
                    .append(DateTimeFormatter.ISO_LOCAL_TIME)
                    .optionalStart()
                    .appendOffset("+HH:MM", "Z")
                    .optionalEnd()
                    .optionalStart()
                    .appendOffset("+HHmm", "Z")
                    .toFormatter(Locale.ROOT)
                    .withResolverStyle(ResolverStyle.STRICT);

    private final Clock clock;

    TimeConverter() {
        this(Clock.system(ZoneId.systemDefault()));
    }

    TimeConverter(Clock clock) {
        this.clock = clock;
    }

    @Override
    public Instant convert(String text) {
        // "2026-01-05 14:02:59,123 +01:00" is "2026-01-05T14:02:59.123+01:00"
        String plain =
                text.strip()
                        .replace(',', '.')
                        .replaceFirst("^(\\S+-\\d\\d) +", "$1T")
                        .replaceFirst(" +(?=[-+Zz])", "");
        try {
            TemporalAccessor parsed = FORMAT.parse(plain);
            ZoneId offset = parsed.query(TemporalQueries.offset());
            ZoneId zone = offset == null ? clock.getZone() : offset;
            LocalDate date = parsed.query(TemporalQueries.localDate());
            LocalTime time = LocalTime.from(parsed);
            if (date != null) {
                return ZonedDateTime.of(date, time, zone).toInstant();
            }
            LocalDate today = LocalDate.ofInstant(clock.instant(), zone);
            Instant latest = ZonedDateTime.of(today, time, zone).toInstant();
            return latest.isAfter(clock.instant())
                    ? ZonedDateTime.of(today.minusDays(1), time, zone).toInstant()
                    : latest;
        } catch (DateTimeException invalid) {
            throw new TypeConversionException(
                    ("\"%s\" is no time. Examples: 2026-01-05T14:02:59Z, \"2026-01-05 14:02:59.5"
                                    + " +01:00\", \"2026-01-05 14:02\" and 14:02:59 (%s)")
                            .formatted(text, clock.getZone()));
        }
    }
}
