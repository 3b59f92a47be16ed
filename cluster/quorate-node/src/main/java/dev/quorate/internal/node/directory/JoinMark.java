package dev.quorate.internal.node.directory;

import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;

/// Marks an unfinished join: exists from before the first request to the cluster until the node has
/// its first data. Without a catalog, the node has no identity yet and must not start. With a
/// catalog, it has no data to lose yet and may start without a journal.
///
/// @param tokenHash hash of the join token; a new token requires a new key
public record JoinMark(ClusterId cluster, Bytes tokenHash) {
    private static final String MAGIC = "QRJOING1";

    /// Replaces the file durably and atomically.
    public void save(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        Fields.write(cluster, out);
        Fields.write(tokenHash, out);
        CheckedFile.write(file, MAGIC, bytes.toByteArray());
    }

    /// Reads the file.
    ///
    /// @throws StartRefused if the file is invalid; the message names it
    public static JoinMark load(Path file) {
        return CheckedFile.parse(
                file,
                CheckedFile.read(file, MAGIC),
                in -> new JoinMark(Fields.readCluster(in), Fields.read(in)));
    }
}
