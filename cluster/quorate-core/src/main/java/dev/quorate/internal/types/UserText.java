package dev.quorate.internal.types;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.stream.IntStream;

/// Decodes the text files of users, which are UTF-8.
public final class UserText {
    private UserText() {}

    /// The text of a file, without a byte-order mark. Line ends stay as they are.
    ///
    /// @throws IllegalArgumentException if the bytes are not UTF-8 text; the message continues the
    ///   file's name, and shows none of its content
    public static String decode(byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        String text;
        try {
            text = UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException _) {
            throw notText(IntStream.range(0, bytes.position()).map(at -> file[at]));
        }
        // UTF-16 without a byte-order mark can be valid UTF-8, but has zero bytes
        if (text.indexOf('\0') >= 0) {
            throw notText(text.chars().takeWhile(one -> one != 0));
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private static IllegalArgumentException notText(IntStream before) {
        return new IllegalArgumentException(
                "line %d is not UTF-8 text: save the file as UTF-8"
                        .formatted(before.filter(one -> one == '\n').count() + 1));
    }
}
