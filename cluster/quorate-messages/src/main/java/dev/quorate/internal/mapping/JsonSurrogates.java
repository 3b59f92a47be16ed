package dev.quorate.internal.mapping;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Carries halves of surrogate pairs through JSON. UTF-8 keeps them only as escapes, but in the key
/// of a map Jackson accepts them only as characters.
public final class JsonSurrogates {

    /// Also matches an escaped backslash, which begins no further escape.
    private static final Pattern ESCAPE =
            Pattern.compile("\\\\(?:\\\\|u([dD][89a-fA-F]\\p{XDigit}{2}))");

    private JsonSurrogates() {}

    /// The same JSON, ready for UTF-8.
    public static String escape(String json) {
        StringBuilder escaped = new StringBuilder(json.length());
        json.codePoints()
                .forEach(point -> {
                    if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                        escaped.append("\\u").append(Integer.toHexString(point));
                    } else {
                        escaped.appendCodePoint(point);
                    }
                });
        return escaped.toString();
    }

    /// The same JSON, ready for a parser of characters.
    public static String unescape(String json) {
        return json.indexOf('\\') < 0
                ? json
                : ESCAPE.matcher(json)
                        .replaceAll(escape ->
                                escape.group(1) == null
                                        ? Matcher.quoteReplacement(escape.group())
                                        : Character.toString(
                                                Integer.parseInt(escape.group(1), 16)));
    }
}
