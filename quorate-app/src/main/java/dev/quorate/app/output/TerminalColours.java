package dev.quorate.app.output;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.Ansi.Style;

/// Colours of tables on a terminal: a bold head, and states that need attention in red or yellow.
/// Files and pipes get plain text, and so do terminals with `NO_COLOR`.
public final class TerminalColours {
    private static final Pattern MARKED =
            Pattern.compile(
                    "(?m)(?<head>^[A-Z][A-Z0-9 /]*  [A-Za-z0-9 /]+$)"
                            + "|(?<bad>\\b(?:dead|down|unreachable)\\b|^(?:problem|not ready):)"
                            + "|(?<warn>\\b(?:suspect|draining|joining|probing)\\b"
                            + "|^(?:degraded|note):)");

    private TerminalColours() {}

    /// The text with colours, if the standard output is a terminal.
    public static String paint(String text) {
        return Ansi.AUTO.enabled() ? painted(text) : text;
    }

    static String painted(String text) {
        return MARKED.matcher(text)
                .replaceAll(found ->
                        styleOf(found).on()
                                + Matcher.quoteReplacement(found.group())
                                + Style.reset.on());
    }

    private static Style styleOf(MatchResult found) {
        if (found.group("head") != null) {
            return Style.bold;
        }
        return found.group("bad") != null ? Style.fg_red : Style.fg_yellow;
    }
}
