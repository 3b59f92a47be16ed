package dev.quorate.node.recovery;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.lane.StateStore;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.internal.storage.JournalReader;
import dev.quorate.internal.storage.snapshot.StateFiles;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The directory of a stopped node that survived. Reading changes no data.
final class SurvivingNode {

    private final QuorateConfig config;
    private final NodeDirectory directory;
    private final MembershipFile catalog;
    private final JournalReader journal;

    /// @throws dev.quorate.node.directory.StartRefused if its identity cannot be read
    /// @throws dev.quorate.internal.storage.Disk.StorageFailure if its journal cannot be read
    SurvivingNode(Path root) {
        config = QuorateConfig.load(root);
        directory = new NodeDirectory(root);
        if (Files.exists(directory.left())) {
            throw new RecoveryRefused(
                    "The node in "
                            + root
                            + " was removed from the cluster, and cannot start again: leave its"
                            + " directory out");
        }
        catalog = MembershipFile.load(directory.catalog());
        if (FileDisk.isInUse(directory.journal())) {
            throw new RecoveryRefused("The node in " + root + " is running: stop it first");
        }
        FileDisk disk = FileDisk.readOnly(directory.journal());
        journal = JournalReader.of(disk);
    }

    QuorateConfig config() {
        return config;
    }

    NodeDirectory directory() {
        return directory;
    }

    MembershipFile catalog() {
        return catalog;
    }

    JournalReader journal() {
        return journal;
    }

    /// The last entry in the state that the node has saved for a machine without files; 0 for none.
    long savedIndex(GroupId group) {
        if (!Files.isDirectory(directory.states())) {
            return 0;
        }
        try (FileDisk disk = FileDisk.readOnly(directory.states())) {
            StateStore.Saved saved = StateFiles.readOnly(disk).saved(group);
            return saved == null ? 0 : saved.at().index();
        }
    }

    /// Loads that state, as a start of the node does.
    ///
    /// @throws RecoveryRefused if the machine cannot load it; the machine is closed then
    StateMachine withSavedState(GroupId group, StateMachine machine) {
        long index = savedIndex(group);
        if (index == 0) {
            return machine;
        }
        try (FileDisk disk = FileDisk.readOnly(directory.states());
                SnapshotExchange.Content content = StateFiles.readOnly(disk).open(group)) {
            machine.restore(index, content);
            return machine;
        } catch (RuntimeException failure) {
            machine.close();
            RecoveryRefused refused =
                    RecoveryRefused.needsMachines(
                            "the state of %s in %s cannot be loaded (%s): if it is damaged, repeat this without that node"
                                    .formatted(group, directory.states(), failure.getMessage()));
            refused.initCause(failure);
            throw refused;
        }
    }

    /// Deletes that state durably.
    void discardSavedState(GroupId group) {
        try (FileDisk disk = FileDisk.ofReplaceable(directory.states())) {
            List<GroupId> others =
                    journal.replicas().stream()
                            .map(one -> one.replica().group())
                            .filter(one -> !one.equals(group))
                            .toList();
            StateFiles.open(disk, others, Runnable::run).stop();
        }
    }

    /// Removes the keys of other nodes from the catalog. Otherwise this node would accept their
    /// links until it has applied their removal, and its new terms and configurations would stop
    /// them.
    void distrust(List<NodeId> others) throws IOException {
        if (others.isEmpty()) {
            return;
        }
        List<KnownPeer> peers = new ArrayList<>(catalog.peers());
        peers.removeIf(peer -> others.contains(peer.id()));
        others.forEach(id -> peers.add(new KnownPeer(id, Bytes.EMPTY, "")));
        catalog.founded(peers, catalog.clusterVersion()).save(directory.catalog());
    }
}
