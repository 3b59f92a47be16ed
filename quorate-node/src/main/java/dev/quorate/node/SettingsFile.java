package dev.quorate.node;

import dev.quorate.node.config.QuorateConfig;
import dev.quorate.storage.files.DurableFiles;
import dev.quorate.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Writes the `quorate.toml` of a new node.
final class SettingsFile {
    private SettingsFile() {}

    /// Checks settings before anything is written.
    ///
    /// @throws dev.quorate.node.config.ConfigRefused if a setting is invalid
    static QuorateConfig check(Path directory, SortedMap<String, String> settings) {
        return QuorateConfig.load(directory, Map.of(), settings);
    }

    /// Writes the settings by section, atomically.
    ///
    /// @throws dev.quorate.node.config.ConfigRefused if a setting is invalid, so that it is found
    ///   now and not at the first start
    static void write(Path directory, SortedMap<String, String> settings) throws IOException {
        check(directory, settings);
        StringBuilder text = new StringBuilder();
        String section = "";
        // a key without a section must precede all sections
        List<Map.Entry<String, String>> ordered = new ArrayList<>(settings.entrySet());
        ordered.sort(Comparator.comparing(setting -> setting.getKey().contains(".")));
        for (Map.Entry<String, String> setting : ordered) {
            int dot = setting.getKey().indexOf('.');
            String itsSection = setting.getKey().substring(0, Math.max(dot, 0));
            if (!itsSection.equals(section)) {
                section = itsSection;
                text.append(text.isEmpty() ? "" : "\n").append('[').append(section).append("]\n");
            }
            text.append(setting.getKey().substring(dot + 1))
                    .append(" = \"")
                    .append(setting.getValue().replace("\\", "\\\\").replace("\"", "\\\""))
                    .append("\"\n");
        }
        DurableFiles.replace(
                directory.resolve(QuorateConfig.FILE), Bytes.utf8(text.toString()), Readers.ALL);
    }

    static void putUnlessEmpty(SortedMap<String, String> settings, String key, String value) {
        if (!value.isEmpty()) {
            settings.put(key, value);
        }
    }
}
