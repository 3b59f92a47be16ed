package dev.quorate.node;

import dev.quorate.internal.node.config.Settings;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Writes the `quorate.toml` of a new node.
final class SettingsFile {
    private static final String ORIGINAL = QuorateConfig.FILE + ".orig";

    private SettingsFile() {}

    /// Checks settings before anything is written.
    ///
    /// @throws dev.quorate.node.config.ConfigRefused if a setting is invalid
    static QuorateConfig check(Path directory, SortedMap<String, String> settings) {
        return QuorateConfig.load(directory, Map.of(), settings);
    }

    /// Copies a file that the operator has written, since [#write] drops its comments.
    static void keepOriginal(Path directory) throws IOException {
        Path file = directory.resolve(QuorateConfig.FILE);
        if (Files.exists(file)) {
            DurableFiles.replace(
                    directory.resolve(ORIGINAL), Bytes.wrap(Files.readAllBytes(file)), Readers.ALL);
        }
    }

    /// Undoes [#write]; may be repeated.
    static void restoreOriginal(Path directory) throws IOException {
        Path file = directory.resolve(QuorateConfig.FILE);
        Path original = directory.resolve(ORIGINAL);
        if (Files.exists(original)) {
            DurableFiles.replace(file, Bytes.wrap(Files.readAllBytes(original)), Readers.ALL);
        } else {
            Files.deleteIfExists(file);
        }
    }

    /// Writes the settings by section, atomically. Other settings of an existing file stay.
    ///
    /// @throws dev.quorate.node.config.ConfigRefused if a setting is invalid, so that it is found
    ///   now and not at the first start
    static void write(Path directory, SortedMap<String, String> changed) throws IOException {
        check(directory, changed);
        Path file = directory.resolve(QuorateConfig.FILE);
        SortedMap<String, String> settings = new TreeMap<>(changed);
        Settings.load(file, Map.of(), changed).explain().stream()
                .filter(one -> one.origin().equals(file.toString()))
                .forEach(one -> settings.put(one.setting().key(), one.value()));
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
                    .append(
                            setting.getValue()
                                    .replace("\\", "\\\\")
                                    .replace("\"", "\\\"")
                                    .transform(PrintableText::line))
                    .append("\"\n");
        }
        DurableFiles.replace(file, Bytes.utf8(text.toString()), Readers.ALL);
    }

    static void putUnlessEmpty(SortedMap<String, String> settings, String key, String value) {
        if (!value.isEmpty()) {
            settings.put(key, value);
        }
    }
}
