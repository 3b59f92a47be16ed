package dev.quorate.app.output;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Help;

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
        return Help.Ansi.AUTO.enabled() ? painted(text) : text;
    }

    static String painted(String text) {
        return MARKED.matcher(text)
                .replaceAll(found ->
                        "\u001b["
                                + code((Matcher) found)
                                + "m"
                                + Matcher.quoteReplacement(found.group())
                                + "\u001b[0m");
    }

    private static String code(Matcher found) {
        return found.group("head") != null ? "1" : found.group("bad") != null ? "31" : "33";
    }
}
