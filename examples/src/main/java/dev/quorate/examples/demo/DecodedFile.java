package dev.quorate.examples.demo;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The text of a file in UTF-8, UTF-16 or Windows-1252, with `\n` between its lines.
record DecodedFile(Path path, String text) {
    private static final int MEBIBYTES_MAX = 32;

    static DecodedFile read(Path path) {
        String text =
                decode(path, bytesOf(path))
                        .replace("\r\n", "\n")
                        .replace('\r', '\n')
                        .replaceFirst("^\\uFEFF+", "");
        if (text.indexOf('\0') >= 0) {
            throw new BadDataFile(
                    path,
                    lineAt(text, text.indexOf('\0')),
                    "not text; save the file as CSV or JSON in UTF-8");
        }
        if (text.isBlank()) {
            throw new BadDataFile(path, 1, "the file is empty");
        }
        return new DecodedFile(path, text);
    }

    private static byte[] bytesOf(Path path) {
        try {
            if (Files.size(path) > (MEBIBYTES_MAX << 20)) {
                throw new BadDataFile(
                        path.toString(), "the demo reads files of up to " + MEBIBYTES_MAX + " MiB");
            }
            return Files.readAllBytes(path);
        } catch (IOException failure) {
            throw unreadable(path, failure);
        }
    }

    static BadDataFile unreadable(Path path, IOException failure) {
        return new BadDataFile(
                path.toString(),
                "cannot be read: "
                        + (failure instanceof AccessDeniedException
                                ? "permission denied"
                                : failure.getMessage()));
    }

    private static String decode(Path path, byte[] bytes) {
        Charset charset = charsetOf(bytes);
        CharBuffer text = CharBuffer.allocate(bytes.length);
        if (!charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError()) {
            return text.flip().toString();
        }
        String valid = text.flip().toString();
        // a file with valid multi-byte characters before the error is damaged UTF-8
        if (charset.equals(UTF_8) && valid.chars().allMatch(letter -> letter < 0x80)) {
            return new String(bytes, Charset.forName("windows-1252"));
        }
        throw new BadDataFile(
                path,
                lineAt(valid, valid.length()),
                "invalid " + charset + "; the file is truncated or mixes encodings");
    }

    /// UTF-16 begins with a byte-order mark, or with an ASCII character and its zero byte.
    private static Charset charsetOf(byte[] bytes) {
        if (bytes.length < 2) {
            return UTF_8;
        }
        if (bytes[0] == 0 || (bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF)) {
            return UTF_16BE;
        }
        if (bytes[1] == 0 || (bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE)) {
            return UTF_16LE;
        }
        return UTF_8;
    }

    private static int lineAt(String text, int offset) {
        return 1 + (int) text.chars().limit(offset).filter(letter -> letter == '\n').count();
    }

    /// A parser's error, without the advice for programmers that Jackson appends.
    BadDataFile malformed(String format, int line, IOException failure) {
        String cause =
                failure instanceof JsonProcessingException parsing
                        ? parsing.getOriginalMessage()
                        : failure.toString();
        return new BadDataFile(
                path,
                line,
                "invalid or truncated "
                        + format
                        + ": "
                        + cause.replaceFirst(
                                "(?s)( \\(start marker| \\(for |: enable `| \\(not recognized).*",
                                ""));
    }
}
