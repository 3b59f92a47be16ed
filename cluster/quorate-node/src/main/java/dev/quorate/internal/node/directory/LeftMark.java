package dev.quorate.internal.node.directory;

import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;

/// Marks a node that has left its cluster or was removed from it: it must not start again.
///
/// @param why the reason, as a sentence
public record LeftMark(ClusterId cluster, NodeId self, String why) {
    private static final String MAGIC = "QRLEFTM1";

    /// Replaces the file durably and atomically.
    public void save(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        Fields.write(cluster, out);
        out.writeLong(self.value());
        out.writeUTF(why);
        CheckedFile.write(file, MAGIC, bytes.toByteArray());
    }

    /// Reads the file.
    ///
    /// @throws StartRefused if the file is invalid; the message names it
    public static LeftMark load(Path file) {
        return CheckedFile.parse(
                file,
                CheckedFile.read(file, MAGIC),
                in ->
                        new LeftMark(
                                Fields.readCluster(in), new NodeId(in.readLong()), in.readUTF()));
    }
}
