package dev.quorate.typegen;

import dev.quorate.internal.mapping.KotlinType;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates values of generated types by reflection, without Jackson.
final class RandomValues {
    private static final List<String> TEXTS =
            List.of("", "A", "b c", "{\"code\":\"A\"}", "{x", "Zürich 東京", "null", "5");
    private static final List<String> ZONES = List.of("UTC", "Europe/Oslo", "+05:30");

    private final Random random;
    private final boolean mayBeNull;

    /// @param mayBeNull false for Kotlin
    RandomValues(long seed, boolean mayBeNull) {
        random = new Random(seed);
        this.mayBeNull = mayBeNull;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    Object of(Type type) throws ReflectiveOperationException {
        return of(type, 0);
    }

    private Object of(Type type, int depth) throws ReflectiveOperationException {
        if (type instanceof WildcardType wildcard) {
            return of(wildcard.getUpperBounds()[0], depth);
        }
        if (type instanceof ParameterizedType generic) {
            return container(
                    (Class<?>) generic.getRawType(), generic.getActualTypeArguments(), depth + 1);
        }
        Class<?> raw = MethodType.methodType((Class<?>) type).wrap().returnType();
        if (raw.isEnum()) {
            return pick(List.of(raw.getEnumConstants()));
        }
        if (raw.getClassLoader() == null) {
            return plain(raw.getSimpleName());
        }
        return raw.isInterface()
                ? of(pick(List.of(raw.getPermittedSubclasses())), depth)
                : object(raw, depth + 1);
    }

    private Object object(Class<?> type, int depth) throws ReflectiveOperationException {
        if (KotlinType.isValueClass(type)) {
            Field wrapped = Fields.of(type).getFirst();
            return type.getMethod("box-impl", wrapped.getType())
                    .invoke(null, of(wrapped.getGenericType(), depth));
        }
        Constructor<?> constructor =
                Stream.of(type.getDeclaredConstructors())
                        .filter(one -> !one.isSynthetic())
                        .max(Comparator.comparingInt(Constructor::getParameterCount))
                        .orElseThrow();
        constructor.setAccessible(true);
        List<Field> fields = Fields.of(type);
        List<@Nullable Object> arguments = new ArrayList<>();
        for (int i = 0; i < constructor.getParameterCount(); i++) {
            arguments.add(
                    fields.get(i).getName().equals("checked")
                            ? (Object) 5L
                            : valueOf(fields.get(i), depth));
        }
        Object value = constructor.newInstance(arguments.toArray());
        for (Field field : fields.subList(arguments.size(), fields.size())) {
            if (!Modifier.isFinal(field.getModifiers())) {
                field.set(value, valueOf(field, depth));
            }
        }
        return value;
    }

    private @Nullable Object valueOf(Field field, int depth) throws ReflectiveOperationException {
        boolean isNullable =
                field.getName().equals("nullable")
                        || (mayBeNull
                                && !field.getType().isPrimitive()
                                && !field.getName().matches("code|text"));
        return isNullable && random.nextInt(field.getName().equals("nullable") ? 2 : 8) == 0
                ? null
                : of(field.getGenericType(), depth);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the generated types fit
    private Object container(Class<?> raw, Type[] arguments, int depth)
            throws ReflectiveOperationException {
        if (raw == Optional.class) {
            return random.nextInt(4) == 0 ? Optional.empty() : Optional.of(of(arguments[0], depth));
        }
        int size = depth > 5 ? 0 : random.nextInt(4);
        if (Map.class.isAssignableFrom(raw)) {
            Map map = raw == EnumMap.class ? new EnumMap((Class) arguments[0]) : new HashMap<>();
            Set<String> keys = new HashSet<>();
            for (int i = 0; i < size; i++) {
                Object key = of(arguments[0], depth);
                if (keys.add(Fields.describe(key).toString())) {
                    map.put(key, of(arguments[1], depth));
                }
            }
            return map;
        }
        Collection all =
                switch (raw.getSimpleName()) {
                    case "Set" -> new HashSet<>();
                    case "TreeSet" -> new TreeSet<>();
                    case "EnumSet" -> EnumSet.noneOf((Class) arguments[0]);
                    case "ArrayDeque" -> new ArrayDeque<>();
                    default -> new ArrayList<>();
                };
        for (int i = 0; i < size; i++) {
            all.add(of(arguments[0], depth));
        }
        return all;
    }

    @SuppressWarnings("JavaUtilDate") // applications have it
    private Object plain(String type) {
        long number = pick(List.of(0L, 1L, 1L, -7L, 1999L, Long.MAX_VALUE, (1L << 53) + 1));
        // the repeated hour of the autumn is among them
        ZonedDateTime time =
                Instant.ofEpochSecond(
                                pick(List.of(0L, -1L, 1_792_888_200L, 1_792_891_800L)),
                                pick(List.of(0, 0, 123_456_789)))
                        .atZone(ZoneId.of(pick(ZONES)));
        return switch (type) {
            case "String" -> pick(TEXTS);
            case "Long" -> number;
            case "Byte" -> (byte) number;
            case "Integer" -> (int) number;
            case "Boolean" -> random.nextBoolean();
            case "Character" -> pick(List.of('a', '"', 'ü'));
            case "Double" -> pick(List.of(0.0, -0.0, 19.99, 1e300, Double.NaN));
            case "Float" -> pick(List.of(0f, 0.1f, -3.5e20f));
            case "BigDecimal" ->
                    new BigDecimal(
                            pick(
                                    List.of(
                                            "0",
                                            "1.50",
                                            "19.99",
                                            "1E+3",
                                            "0.1234567890123456789012")));
            case "BigInteger" -> BigInteger.valueOf(number).pow(2);
            case "UUID" -> new UUID(number, random.nextLong());
            case "byte[]" -> pick(TEXTS).getBytes(StandardCharsets.UTF_8);
            case "Instant" -> time.toInstant();
            case "LocalDate" -> time.toLocalDate();
            case "LocalDateTime" -> time.toLocalDateTime();
            case "LocalTime" -> time.toLocalTime();
            case "OffsetDateTime" -> time.toOffsetDateTime();
            case "ZonedDateTime" -> time;
            case "Duration" -> Duration.ofNanos(number);
            case "Period" -> Period.of(1, -2, random.nextInt(40));
            case "YearMonth" -> YearMonth.from(time);
            case "Year" -> Year.from(time);
            case "MonthDay" -> MonthDay.from(time);
            case "ZoneId" -> time.getZone();
            case "URI" -> URI.create("urn:item:" + number);
            case "Locale" -> pick(List.of(Locale.GERMANY, Locale.JAPANESE));
            case "Currency" -> Currency.getInstance("NOK");
            case "Date" -> Date.from(time.toInstant());
            case "Object" ->
                    pick(
                            List.<Object>of(
                                    "text",
                                    5,
                                    5L,
                                    true,
                                    List.of("a"),
                                    Set.of("a"),
                                    time.toInstant(),
                                    new BigDecimal("1.50")));
            default -> throw new IllegalArgumentException("no values of " + type);
        };
    }
}
