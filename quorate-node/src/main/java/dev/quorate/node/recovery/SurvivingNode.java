package dev.quorate.node.recovery;

import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.ClusterCatalog;
import dev.quorate.node.directory.NodeDirectory;
import dev.quorate.storage.FileDisk;
import dev.quorate.storage.JournalReader;
import java.nio.file.Path;

/// The directory of a stopped node that survived. Reading changes no data.
final class SurvivingNode {

    private final QuorateConfig config;
    private final NodeDirectory directory;
    private final ClusterCatalog catalog;
    private final JournalReader journal;

    /// @throws dev.quorate.node.directory.StartRefused if its identity cannot be read
    /// @throws dev.quorate.storage.Disk.StorageFailure if its journal cannot be read
    SurvivingNode(Path root) {
        config = QuorateConfig.load(root);
        directory = new NodeDirectory(root);
        catalog = ClusterCatalog.load(directory.catalog());
        FileDisk disk = FileDisk.readOnly(directory.journal());
        journal = JournalReader.of(disk);
    }

    QuorateConfig config() {
        return config;
    }

    NodeDirectory directory() {
        return directory;
    }

    ClusterCatalog catalog() {
        return catalog;
    }

    JournalReader journal() {
        return journal;
    }
}
