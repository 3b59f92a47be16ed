package dev.quorate.internal.types;

/// Finds halves of surrogate pairs. UTF-8 turns each into `?`, so different texts would become
/// equal.
public final class Unicode {
    private Unicode() {}

    /// Whether UTF-8 keeps a text as it is.
    public static boolean isValid(String text) {
        for (int at = 0; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
            if (Character.isSurrogate(text.charAt(at))
                    && Character.isBmpCodePoint(text.codePointAt(at))) {
                return false;
            }
        }
        return true;
    }

    /// Returns a valid text.
    ///
    /// @param what names it in the message
    /// @throws IllegalArgumentException for another one
    public static String require(String text, String what) {
        if (!isValid(text)) {
            throw new IllegalArgumentException(
                    what
                            + " has an unpaired surrogate: use valid Unicode, and cut texts only"
                            + " between code points");
        }
        return text;
    }
}
