package dev.quorate.internal.node.config;

import java.math.BigDecimal;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a time as people type it, or copy it from a log. Without a zone it is in that of this
/// machine, as in the log of a node; without a date it is the latest such time, and a date alone is
/// its midnight.
public final class TimeText {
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

    private static final DateTimeFormatter BACKUP_NAME =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT)
                    .withResolverStyle(ResolverStyle.STRICT)
                    .withZone(ZoneOffset.UTC);
    private static final Pattern AGO = Pattern.compile("(?i)- ?(.+)|(.+) ago");
    private static final Pattern UNIX =
            Pattern.compile("@?(\\d{10}(?:(\\d{3}|\\d{6})|\\.\\d{1,9})?)");
    private static final Pattern NAMED_ZONE = Pattern.compile("(.+\\d) ?([A-Za-z]{3,5})");
    private static final String CLOCK =
            "(?<time>\\d\\d?:\\d\\d:\\d\\d)(?<half> [AP]M)? (?<zone>\\S+)";

    /// In the C locale, and in English ones.
    private static final List<Pattern> DATE_OUTPUTS =
            List.of(
                    Pattern.compile(
                            "\\w{3} (?<month>[A-Za-z]{3}) (?<day>\\d\\d?) "
                                    + CLOCK
                                    + " (?<year>\\d{4})"),
                    Pattern.compile(
                            "\\w{3},? (?<day>\\d\\d?) (?<month>[A-Za-z]{3}) (?<year>\\d{4}) "
                                    + CLOCK),
                    Pattern.compile(
                            "\\w{3} (?<day>\\d\\d?) (?<month>[A-Za-z]{3}) "
                                    + CLOCK
                                    + " (?<year>\\d{4})"));

    private final Clock clock;

    /// Creates a reader with this machine's clock and zone.
    public TimeText() {
        this(Clock.system(ZoneId.systemDefault()));
    }

    TimeText(Clock clock) {
        this.clock = clock;
    }

    /// Reads a time.
    ///
    /// @throws IllegalArgumentException if the text is none; the message has examples
    public Instant parse(String text) {
        String plain = text.strip().replaceAll("\\s+", " ");
        try {
            Instant other = relative(plain);
            other = other == null ? numeric(plain) : other;
            return other == null ? calendar(withOffset(isoFromDate(plain))) : other;
        } catch (DateTimeException | ArithmeticException invalid) {
            throw new IllegalArgumentException(
                    "\"%s\" is no time. Examples: 2026-01-05T14:02:59Z, \"2026-01-05 14:02:59.5 +01:00\", \"2026-01-05 14:02 UTC\", -10m and 14:02:59 (%s)"
                            .formatted(text, clock.getZone()),
                    invalid);
        }
    }

    /// `-10m`, `10 minutes ago`.
    private @Nullable Instant relative(String text) {
        Matcher ago = AGO.matcher(text);
        long millis =
                ago.matches()
                        ? AmountText.millis(Objects.toString(ago.group(1), ago.group(2)))
                        : -1;
        return millis < 0 ? null : clock.instant().minusMillis(millis);
    }

    /// Unix time in seconds, milliseconds or microseconds, and the name of a backup.
    private static @Nullable Instant numeric(String text) {
        if (text.matches("\\d{8}-\\d{6}")) {
            return Instant.from(BACKUP_NAME.parse(text));
        }
        Matcher unix = UNIX.matcher(text);
        if (!unix.matches()) {
            return null;
        }
        int digitsBeyondSeconds = unix.group(2) == null ? 0 : unix.group(2).length();
        long nanos =
                new BigDecimal(unix.group(1))
                        .movePointRight(9 - digitsBeyondSeconds)
                        .longValueExact();
        return Instant.EPOCH.plusNanos(nanos);
    }

    /// Puts the output of `date` into the order of ISO 8601; returns other text as it is.
    private static String isoFromDate(String text) {
        for (Pattern form : DATE_OUTPUTS) {
            Matcher parts = form.matcher(text);
            if (parts.matches()) {
                String half = Objects.toString(parts.group("half"), "");
                TemporalAccessor local =
                        new DateTimeFormatterBuilder()
                                .parseCaseInsensitive()
                                .appendPattern(
                                        half.isEmpty()
                                                ? "uuuu MMM d H:mm:ss"
                                                : "uuuu MMM d h:mm:ss a")
                                .toFormatter(Locale.ENGLISH)
                                .withResolverStyle(ResolverStyle.STRICT)
                                .parse(
                                        String.join(
                                                " ",
                                                parts.group("year"),
                                                parts.group("month"),
                                                parts.group("day"),
                                                parts.group("time") + half));
                return LocalDateTime.from(local) + " " + parts.group("zone");
            }
        }
        return text;
    }

    /// Replaces the name of a zone. Abbreviations are ambiguous, so only those of this machine's
    /// zone count.
    private String withOffset(String text) {
        Matcher named = NAMED_ZONE.matcher(text);
        if (!named.matches()) {
            return text;
        }
        String name = named.group(2);
        if (name.equalsIgnoreCase("UTC") || name.equalsIgnoreCase("GMT")) {
            return named.group(1) + "Z";
        }
        Instant local = calendar(named.group(1));
        // in the hour that occurs twice, the abbreviation tells which one is meant
        for (ZonedDateTime one :
                List.of(
                        local.atZone(clock.getZone()),
                        local.atZone(clock.getZone()).withLaterOffsetAtOverlap())) {
            if (DateTimeFormatter.ofPattern("zzz", Locale.ENGLISH)
                    .format(one)
                    .equalsIgnoreCase(name)) {
                return one.toInstant().toString();
            }
        }
        throw new DateTimeException("unknown zone " + name);
    }

    private Instant calendar(String text) {
        // "2026-01-05 4:02:59,123 +01:00" is "2026-01-05T04:02:59.123+01:00"
        String plain =
                text.replace(',', '.')
                        .replaceFirst("^(\\d{4}-\\d\\d-\\d\\d)(?=[Zz]?$)", "$1T00:00")
                        .replaceFirst("^(\\S+-\\d\\d) ", "$1T")
                        .replaceFirst("(^|[Tt])(\\d:)", "$10$2")
                        .replaceFirst(" (?=[-+Zz])", "");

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
    }
}
