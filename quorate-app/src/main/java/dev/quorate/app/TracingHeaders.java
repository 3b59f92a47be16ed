package dev.quorate.app;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.types.UserText;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The file of the setting `tracing.headers-file`: lines of `Name: value`, and comments after `#`.
final class TracingHeaders {
    private static final int BYTES_MAX = 64 << 10;
    private static final Pattern HEADER =
            Pattern.compile("([\\w!$%&'*+.^`|~-]+)[ \\t]*:[ \\t]*([!-~][ -~]*)");

    /// Headers that the HTTP client sets.
    private static final Pattern RESERVED =
            Pattern.compile("(?i)connection|content-(encoding|length|type)|expect|host|upgrade");

    private TracingHeaders() {}

    /// The headers by name; none if the setting is empty.
    ///
    /// @throws CommandFailure if the file cannot be used; the message never contains its content
    static Map<String, String> read(QuorateConfig config) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        String name = config.text(SettingKey.TRACING_HEADERS_FILE);
        if (name.isEmpty()) {
            return headers;
        }
        Path file = config.directory().resolve(name);
        List<String> lines = lines(file);
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            Matcher header = HEADER.matcher(line);
            if (!header.matches()) {
                throw refused(file, "line " + (i + 1) + " must be `Name: value`, in ASCII");
            }
            if (RESERVED.matcher(header.group(1)).matches()
                    || headers.put(header.group(1), header.group(2)) != null) {
                throw refused(
                        file, "line " + (i + 1) + " has a header that is set already: remove it");
            }
        }
        return headers;
    }

    private static List<String> lines(Path file) {
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > BYTES_MAX) {
                throw refused(file, "must be a file of at most 64 KiB");
            }
            return UserText.decode(Files.readAllBytes(file)).lines().toList();
        } catch (IOException unreadable) {
            throw refused(file, "cannot be read by this user");
        } catch (IllegalArgumentException notText) {
            throw refused(file, String.valueOf(notText.getMessage()));
        }
    }

    private static CommandFailure refused(Path file, String problem) {
        return new CommandFailure(
                SettingKey.TRACING_HEADERS_FILE.key() + ": " + file + " " + problem + ".");
    }
}
