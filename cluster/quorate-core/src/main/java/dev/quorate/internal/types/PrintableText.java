package dev.quorate.internal.types;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Escapes the characters with which a text could control a terminal or forge a line of a log:
/// control characters, line separators, and overrides of the writing direction. The escapes are
/// those of JSON, so a JSON document keeps its meaning.
public final class PrintableText {
    private static final String CONTROL =
            "[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}]";
    private static final Pattern IN_LINE = Pattern.compile("(?!\t)" + CONTROL);
    private static final Pattern IN_LINES = Pattern.compile("(?!\t|\r?\n)" + CONTROL);

    private PrintableText() {}

    /// The text as one line; tabs stay.
    public static String line(String text) {
        return escape(IN_LINE, text);
    }

    /// The text with its tabs and line breaks.
    public static String lines(String text) {
        return escape(IN_LINES, text);
    }

    /// The text as one argument of a POSIX shell, for a command that a user may paste.
    public static String shellWord(String text) {
        if (IN_LINE.matcher(text).find()) {
            // the shell turns the escapes back into the characters
            return "$'" + line(text.replace("\\", "\\\\").replace("'", "\\'")) + "'";
        }
        return text.matches("[\\w./:@%+=,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /// A command of `quorate` that a user may paste.
    ///
    /// @param options as they are typed; may be empty
    /// @param operands users' text. One that looks like an option follows `--`
    public static String command(String name, String options, String... operands) {
        String words =
                Stream.of(operands).map(PrintableText::shellWord).collect(Collectors.joining(" "));
        return (Stream.of(operands).anyMatch(one -> one.startsWith("-"))
                        ? Stream.of("quorate", name, options, "--", words)
                        : Stream.of("quorate", name, words, options))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }

    private static String escape(Pattern unwanted, String text) {
        return unwanted.matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                "\\u%04x".formatted((int) found.group().charAt(0))));
    }
}
