package dev.quorate.app.cluster;

import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The file that `quorate dev` writes for scripts when the cluster is ready, with its addresses.
///
/// @param console `http://host:port` of a node's admin interface
public record ReadyFile(String clusterId, String console, List<Node> nodes) {
    /// One node.
    ///
    /// @param redis `host:port` for cluster clients
    /// @param plain `host:port` for other Redis clients; empty for none
    /// @param admin `http://host:port`
    /// @param dir absolute path of its directory
    public record Node(long id, long pid, String redis, String plain, String admin, String dir) {}

    public ReadyFile {
        nodes = List.copyOf(nodes);
    }

    /// Writes the file atomically.
    public void write(Path file) throws IOException {
        DurableFiles.replace(file, Bytes.utf8(ReportJson.write(this)), Readers.ALL);
    }

    /// Reads the file.
    public static ReadyFile read(Path file) throws IOException {
        return ReportJson.read(Files.readString(file), ReadyFile.class);
    }
}
