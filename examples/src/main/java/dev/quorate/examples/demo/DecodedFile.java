package dev.quorate.examples.demo;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.core.JacksonException;

/// The text of a file in UTF-8, with `\n` between its lines.
record DecodedFile(Path path, String text) {
    private static final int MEBIBYTES_MAX = 32;
    private static final String NOT_TEXT = "not UTF-8 text; save the file as CSV or JSON in UTF-8";

    static DecodedFile read(Path path) {
        String text = textOf(path).replaceAll("\r\n?", "\n").replaceFirst("^\\uFEFF+", "");
        if (text.indexOf('\0') >= 0) {
            throw new BadDataFile(path.toString(), NOT_TEXT);
        }
        if (text.isBlank()) {
            throw new BadDataFile(path, 1, "the file is empty");
        }
        return new DecodedFile(path, text);
    }

    private static String textOf(Path path) {
        try {
            if (Files.size(path) > (MEBIBYTES_MAX << 20)) {
                throw new BadDataFile(
                        path.toString(), "the demo reads files of up to " + MEBIBYTES_MAX + " MiB");
            }
            return Files.readString(path);
        } catch (CharacterCodingException _) {
            throw new BadDataFile(path.toString(), NOT_TEXT);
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

    /// A parser's error, without the advice for programmers that Jackson appends.
    BadDataFile malformed(String format, int line, JacksonException failure) {
        String cause = failure.getOriginalMessage();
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
