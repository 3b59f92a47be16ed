package dev.quorate.internal.listener.request;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Rules of users as strings, without loss: passwords and patterns are bytes, which need not be
/// UTF-8.
///
/// In memory, a byte that is not part of a valid UTF-8 sequence is an unpaired low surrogate, which
/// no valid sequence decodes to. In group 0 and in log entries, a word with such bytes is `=` and
/// all its bytes in hexadecimal digits.
public final class RuleText {
    private static final int RAW_BYTE = Character.MIN_LOW_SURROGATE;
    private static final String ESCAPED = "=";

    private RuleText() {}

    /// The string for some bytes.
    public static String of(Bytes bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = bytes.asBuffer();
        CharBuffer out = CharBuffer.allocate(bytes.length());
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (RAW_BYTE + (in.get() & 0xff)));
        }
        return out.flip().toString();
    }

    /// The inverse of [#of].
    public static Bytes bytes(String text) {
        if (isUtf8(text)) {
            return Bytes.utf8(text);
        }
        BytesWriter out = new BytesWriter();
        for (int point : text.codePoints().toArray()) {
            if (isRaw(point)) {
                out.u8(point - RAW_BYTE);
            } else {
                byte[] encoded = Character.toString(point).getBytes(StandardCharsets.UTF_8);
                out.raw(encoded, encoded.length);
            }
        }
        return out.finish();
    }

    /// Whether a string stands for valid UTF-8.
    public static boolean isUtf8(String text) {
        return text.codePoints().noneMatch(RuleText::isRaw);
    }

    private static boolean isRaw(int codePoint) {
        return codePoint >= RAW_BYTE && codePoint <= RAW_BYTE + 0xff;
    }

    /// Words, separated by spaces, as they are stored.
    static String escape(String words) {
        return Stream.of(words.split(" ", -1))
                .map(word ->
                        isUtf8(word)
                                ? word
                                : ESCAPED + HexFormat.of().formatHex(bytes(word).toByteArray()))
                .collect(Collectors.joining(" "));
    }

    /// The inverse of [#escape] for one word.
    static String unescape(String word) throws RefusedException {
        if (!word.startsWith(ESCAPED)) {
            return word;
        }
        try {
            return of(Bytes.wrap(HexFormat.of().parseHex(word.substring(1))));
        } catch (IllegalArgumentException _) {
            throw AccessRules.syntax(word);
        }
    }
}
