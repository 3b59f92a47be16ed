package dev.quorate.internal.node.directory;

import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The file `staged-keys`: the second keys of nodes that rotate theirs. A node must accept them
/// after a restart, before it can read group 0. The file exists only during rotations.
public final class StagedKeys {
    private static final String MAGIC = "QRSTAGD1";

    private StagedKeys() {}

    /// The hashes of the keys, by node.
    ///
    /// @throws StartRefused if the file is damaged
    public static Map<NodeId, Bytes> load(NodeDirectory directory) {
        Path file = fileIn(directory);
        if (!Files.exists(file)) {
            return Map.of();
        }
        try {
            return KnownPeer.read(CheckedFile.read(file, MAGIC)).stream()
                    .collect(Collectors.toMap(KnownPeer::id, KnownPeer::spkiPin));
        } catch (IOException damaged) {
            throw new StartRefused(file + " is damaged: " + damaged.getMessage(), damaged);
        }
    }

    /// Replaces the file durably.
    public static void save(NodeDirectory directory, Map<NodeId, Bytes> keys) throws IOException {
        if (keys.isEmpty()) {
            DurableFiles.delete(fileIn(directory));
            return;
        }
        List<KnownPeer> peers = new ArrayList<>();
        keys.forEach((node, key) -> peers.add(new KnownPeer(node, key, "")));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        KnownPeer.write(peers, new DataOutputStream(bytes));
        CheckedFile.write(fileIn(directory), MAGIC, bytes.toByteArray());
    }

    private static Path fileIn(NodeDirectory directory) {
        return directory.catalog().resolveSibling("staged-keys");
    }
}
