package dev.quorate.examples.demo;

import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// A row of a CSV file or an object of a JSON file. Methods throw a [BadDataFile] if a field is
/// missing or invalid.
///
/// @param fields by their names in lower case
record FileRecord(Path file, int line, Map<String, String> fields) {
    private static final int LENGTH_MAX = 1_000;
    private static final int SHOWN_LENGTH_MAX = 40;
    private static final double NUMBER_MAX = 1e15;
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?");
    private static final Pattern SPACES = Pattern.compile("[\\h\\v\\p{Cntrl}\\uFEFF\\u200B]+");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-M-d H:mm[:ss[.SSS]]['Z']", Locale.ROOT)
                    .withResolverStyle(ResolverStyle.STRICT);

    /// The text on one line, with single spaces and none around it.
    static String clean(String text) {
        return SPACES.matcher(text).replaceAll(" ").strip();
    }

    /// The form in which the names of fields are compared.
    static String nameOf(String text) {
        return clean(text).toLowerCase(Locale.ROOT);
    }

    /// A field that may be empty.
    String optional(String name) {
        String value = clean(fields.getOrDefault(name, ""));
        if (value.length() > LENGTH_MAX) {
            throw error(name + " has more than " + LENGTH_MAX + " characters");
        }
        return value;
    }

    String text(String name) {
        String value = optional(name);
        if (value.isEmpty()) {
            throw error(name + " is missing or empty");
        }
        return value;
    }

    String code(String name) {
        return text(name).toUpperCase(Locale.ROOT);
    }

    double number(String name) {
        return parse(name, text(name), NUMBER_MAX, "a number such as -12.5");
    }

    /// A number that may be missing or null; NaN if so.
    double measurement(String name) {
        return optional(name).isEmpty() ? Double.NaN : number(name);
    }

    /// NaN if the field is empty. Degrees have no thousands, so a comma can only be a decimal
    /// separator.
    double degrees(String name, int limit) {
        if (optional(name).isEmpty()) {
            return Double.NaN;
        }
        return parse(
                name,
                text(name).replace(',', '.'),
                limit,
                "a number from -" + limit + " to " + limit);
    }

    private double parse(String name, String text, double limit, String expected) {
        String plain = text.replace('−', '-');
        if (!NUMBER.matcher(plain).matches() || Math.abs(Double.parseDouble(plain)) > limit) {
            throw invalid(name, expected);
        }
        return Double.parseDouble(plain);
    }

    /// The year must come first, because the order of day and month is ambiguous otherwise.
    LocalDateTime time(String name) {
        try {
            return LocalDateTime.parse(text(name).replace('/', '-').replace('T', ' '), TIME);
        } catch (DateTimeParseException _) {
            throw invalid(name, "a date and time such as 2001-01-31 18:05");
        }
    }

    BadDataFile invalid(String name, String expected) {
        String value = text(name);
        String shown =
                value.length() > SHOWN_LENGTH_MAX
                        ? value.substring(0, SHOWN_LENGTH_MAX) + "..."
                        : value;
        return error(name + " is \"" + shown + "\", expected " + expected);
    }

    BadDataFile error(String cause) {
        return new BadDataFile(file, line, cause);
    }
}
