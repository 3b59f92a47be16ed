package dev.quorate.internal.tables;

import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Collections;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Turns the components of entities into the values of columns.
public final class ComponentValues {
    private static final Set<Class<?>> FINE_TIMES =
            Set.of(
                    Instant.class,
                    OffsetDateTime.class,
                    ZonedDateTime.class,
                    LocalDateTime.class,
                    Duration.class);

    private ComponentValues() {}

    /// Like [Values#widen], also for the components of entities: times become milliseconds since
    /// the epoch, dates days, and constants their names. A local time counts as if it were in UTC.
    ///
    /// @throws InvalidInput if a time does not fit
    public static Object ofComponent(String subject, Object component) {
        try {
            return switch (component) {
                case Instant time -> time.toEpochMilli();
                case OffsetDateTime time -> time.toInstant().toEpochMilli();
                case ZonedDateTime time -> time.toInstant().toEpochMilli();
                case LocalDateTime time -> time.toInstant(ZoneOffset.UTC).toEpochMilli();
                case Duration span -> span.toMillis();
                case LocalDate date -> date.toEpochDay();
                case Enum<?> constant -> constant.name();
                case UUID id -> id.toString();
                default -> Values.widen(component);
            };
        } catch (ArithmeticException _) {
            throw new InvalidInput(
                    InvalidInput.Problem.OUT_OF_RANGE,
                    subject,
                    component + " does not fit 64 bits of milliseconds");
        }
    }

    /// The nanoseconds that [#ofComponent] drops from a time; empty for another value.
    public static OptionalInt droppedNanos(@Nullable Object component) {
        return switch (component) {
            case Instant _, OffsetDateTime _, ZonedDateTime _, LocalDateTime _ ->
                    OptionalInt.of(
                            ((Temporal) Objects.requireNonNull(component))
                                            .get(ChronoField.NANO_OF_SECOND)
                                    % 1_000_000);
            case Duration span -> OptionalInt.of((int) span.minusMillis(span.toMillis()).toNanos());
            case null, default -> OptionalInt.empty();
        };
    }

    /// Whether a column whose components have these classes may drop nanoseconds.
    public static boolean dropsNanos(Column column, Set<Class<?>> classes) {
        return column.type() == ValueType.LONG && !Collections.disjoint(FINE_TIMES, classes);
    }

    /// Milliseconds with the nanoseconds that were dropped from them.
    public static BigDecimal exactMillis(long millis, int nanos) {
        return BigDecimal.valueOf(millis).add(BigDecimal.valueOf(nanos, 6));
    }

    /// The nanoseconds that [#exactMillis] has added.
    public static int nanosIn(BigDecimal exact, long millis) {
        return exact.subtract(BigDecimal.valueOf(millis)).movePointRight(6).intValue();
    }
}
