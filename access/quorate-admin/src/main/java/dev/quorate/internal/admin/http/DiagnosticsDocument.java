package dev.quorate.internal.admin.http;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a maintainer needs from a node besides its status: the document at `/v1/diagnostics`.
///
/// It has neither keys, tokens and passwords nor users' data.
///
/// @param node id of the node; 0 if it does not run
/// @param process null if the node does not run
/// @param threads stack of each thread
/// @param settings all settings that its configuration file, environment or defaults define
/// @param files the files in its directory, as far as there are not too many
/// @param freeBytes usable space of the fullest file system
/// @param log the latest lines of its log
public record DiagnosticsDocument(
        long node,
        @Nullable RunningProcess process,
        String threads,
        List<Setting> settings,
        List<StoredFile> files,
        long freeBytes,
        String log) {
    /// The process of a node.
    ///
    /// @param build version of this program
    /// @param started in ISO 8601
    public record RunningProcess(
            String build,
            String java,
            String system,
            int processors,
            long heapMaxBytes,
            String started) {}

    /// A setting.
    ///
    /// @param origin where it is set
    public record Setting(String key, String value, String origin) {}

    /// A file.
    ///
    /// @param path relative to the node's directory
    /// @param modified in ISO 8601
    public record StoredFile(String path, long bytes, String modified) {}

    public DiagnosticsDocument {
        settings = List.copyOf(settings);
        files = List.copyOf(files);
    }
}
