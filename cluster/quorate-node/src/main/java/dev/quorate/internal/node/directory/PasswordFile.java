package dev.quorate.internal.node.directory;

import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.types.SecretText;
import dev.quorate.internal.types.UserText;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file of the setting `redis.password-file`.
public final class PasswordFile {
    private static final int BYTES_MAX = 4_096;

    private PasswordFile() {}

    /// The password, in UTF-8 and without the end of its line; empty if the setting is.
    ///
    /// @throws IOException if the file has none; the message never contains its content
    public static Bytes read(QuorateConfig config) throws IOException {
        String name = config.text(SettingKey.REDIS_PASSWORD_FILE);
        return name.isEmpty() ? Bytes.EMPTY : read(config.directory().resolve(name));
    }

    /// Like [#read(QuorateConfig)], for any file.
    public static Bytes read(Path file) throws IOException {
        String where = SettingKey.REDIS_PASSWORD_FILE.key() + ": " + file;
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(where + " is no readable file");
        }
        if (Files.size(file) > BYTES_MAX) {
            throw new IOException(where + " must have one line, which is the password");
        }
        try {
            return Bytes.utf8(SecretText.password(UserText.decode(Files.readAllBytes(file))));
        } catch (IllegalArgumentException unusable) {
            throw new IOException(where + " " + unusable.getMessage(), unusable);
        }
    }
}
