package dev.quorate.app.cluster;

import dev.quorate.internal.types.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads the text files that the arguments of commands name.
public final class TextInput {
    private TextInput() {}

    /// The text of a file.
    ///
    /// @throws CommandFailure if it is a directory, or not UTF-8
    public static String read(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new CommandFailure(file + " is a directory: give a file.");
        }
        return decode(file.toString(), Files.readAllBytes(file));
    }

    /// The text of bytes from a source that is no file.
    ///
    /// @throws CommandFailure if they are not UTF-8
    public static String decode(String source, byte[] content) {
        try {
            return UserText.decode(content);
        } catch (IllegalArgumentException notText) {
            throw new CommandFailure(source + " " + notText.getMessage() + ".", notText);
        }
    }
}
