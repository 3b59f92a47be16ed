package dev.quorate.internal.types;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Redaction markers, `‹like this›`, around users' keys and error texts in reports for operators.
/// They travel with a text through other nodes and the file of events. The admin interface then
/// hides or shows the marked parts, by the role of the reader.
public final class RedactableText {
    /// Replaces each marked part.
    public static final String HIDDEN = "‹hidden›";

    /// A part whose end was cut off ends with its JSON string.
    private static final Pattern IN_JSON = Pattern.compile("‹((?:[^›\"\\\\]|\\\\.|››)*+)›?");

    private RedactableText() {}

    /// Marks all of a text, unless it is empty. A closing marker within it is doubled.
    public static String mark(String text) {
        return text.isEmpty() ? "" : "‹" + text.replace("›", "››") + "›";
    }

    /// Marks what follows the first separator; all of the text if it has none.
    public static String markAfter(String separator, String text) {
        int at = text.indexOf(separator);
        int start = at < 0 ? 0 : at + separator.length();
        return text.substring(0, start) + mark(text.substring(start));
    }

    /// Whether a text has a marked part.
    public static boolean isMarked(String text) {
        return text.contains("‹");
    }

    /// A JSON document without its marked parts.
    public static String hideIn(String json) {
        return IN_JSON.matcher(json).replaceAll(HIDDEN);
    }

    /// A JSON document with its marked parts as they were before [#mark].
    public static String showIn(String json) {
        return IN_JSON.matcher(json)
                .replaceAll(part -> Matcher.quoteReplacement(part.group(1).replace("››", "›")));
    }
}
