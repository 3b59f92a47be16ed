package dev.quorate.internal.observation;

import java.util.Map;
import java.util.regex.Pattern;

/// A W3C trace context as one text: its `traceparent`, and after a space its `tracestate`. The
/// empty text stands for none.
public final class TraceText {
    private static final String PARENT = "traceparent";
    private static final String STATE = "tracestate";
    private static final int PARENT_LENGTH = 55;

    /// The standard lets a longer `tracestate` be dropped.
    private static final int STATE_LENGTH_MAX = 512;

    private static final Pattern VALID =
            Pattern.compile(
                    "\\p{XDigit}{2}-\\p{XDigit}{32}-\\p{XDigit}{16}-\\p{XDigit}{2}( \\p{Print}+)?");

    private TraceText() {}

    /// What is kept of a caller's text. As the standard demands, an invalid one is ignored.
    public static String checked(String text) {
        String kept =
                text.length() > PARENT_LENGTH + 1 + STATE_LENGTH_MAX
                        ? text.substring(0, PARENT_LENGTH)
                        : text;
        return VALID.matcher(kept).matches() ? kept : "";
    }

    /// The id of the trace; empty for none.
    public static String idOf(String text) {
        return text.isEmpty() ? "" : text.split("-", 3)[1];
    }

    static String of(Map<String, String> headers) {
        return checked(
                (headers.getOrDefault(PARENT, "") + " " + headers.getOrDefault(STATE, "")).strip());
    }

    static Map<String, String> headersOf(String text) {
        String[] parts = text.split(" ", 2);
        return parts.length == 1 ? Map.of(PARENT, text) : Map.of(PARENT, parts[0], STATE, parts[1]);
    }
}
