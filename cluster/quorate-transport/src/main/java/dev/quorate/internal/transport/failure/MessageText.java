package dev.quorate.internal.transport.failure;

import java.nio.charset.StandardCharsets;

/// Sanitises texts for logs, and shortens them for packets.
public final class MessageText {
    /// Longest text in a connection close, which must fit one packet together with other data.
    public static final int BYTES_MAX = 400;

    private MessageText() {}

    /// Replaces control characters and cuts the text to [#BYTES_MAX] characters.
    public static String printable(String text) {
        StringBuilder clean = new StringBuilder(Math.min(text.length(), BYTES_MAX));
        for (int i = 0; i < text.length() && i < BYTES_MAX; i++) {
            char c = text.charAt(i);
            clean.append(Character.isISOControl(c) ? '?' : c);
        }
        return clean.toString();
    }

    /// Encodes a text in UTF-8, cut to [#BYTES_MAX].
    public static byte[] utf8(String sentence) {
        String cut = printable(sentence);
        byte[] bytes = cut.getBytes(StandardCharsets.UTF_8);
        while (bytes.length > BYTES_MAX) {
            cut = cut.substring(0, cut.length() - Math.max(1, (bytes.length - BYTES_MAX) / 4));
            bytes = cut.getBytes(StandardCharsets.UTF_8);
        }
        return bytes;
    }
}
