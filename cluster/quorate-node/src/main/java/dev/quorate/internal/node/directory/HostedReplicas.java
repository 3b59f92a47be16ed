package dev.quorate.internal.node.directory;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.lane.ReplicaList;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The newest replica of each group that was ever on the node, in a file separate from the journal.
/// It shows whether the journal has lost a replica or never had it (rule R7).
///
/// A replica is listed after its creation is durable and before it sends its first message. It
/// stays listed until the group gets a newer one, even after its removal. A replica that is listed
/// but missing in the journal was lost, possibly with the record of its removal. Not thread-safe:
/// the journal's lane owns it.
public final class HostedReplicas implements ReplicaList {
    private static final String MAGIC = "QRHOSTD1";
    private static final int REPLICA_BYTES = 16;

    private final Path file;
    private final ClusterId cluster;
    private final NodeId self;
    private final TreeMap<GroupId, ReplicaId> replicas = new TreeMap<>();
    private boolean changed;

    private HostedReplicas(Path file, ClusterId cluster, NodeId self) {
        this.file = file;
        this.cluster = cluster;
        this.self = self;
    }

    /// Reads the list, or creates an empty one.
    ///
    /// @throws StartRefused if the file is damaged or belongs to another node
    public static HostedReplicas open(Path file, ClusterId cluster, NodeId self) {
        HostedReplicas hosted = new HostedReplicas(file, cluster, self);
        if (Files.exists(file)) {
            hosted.load();
        } else {
            hosted.changed = true;
        }
        return hosted;
    }

    private void load() {
        DataInputStream in = CheckedFile.read(file, MAGIC);
        try {
            ClusterId itsCluster = Fields.readCluster(in);
            NodeId itsNode = new NodeId(in.readLong());
            if (!itsCluster.equals(cluster) || !itsNode.equals(self)) {
                throw new StartRefused(
                        "%s belongs to %s of cluster %s, not to %s of cluster %s"
                                .formatted(file, itsNode, itsCluster, self, cluster));
            }
            int count = in.readInt();
            if (count < 0 || count > in.available() / REPLICA_BYTES) {
                throw new IOException(count + " replicas exceed the rest of the file");
            }
            for (int i = 0; i < count; i++) {
                replicas.put(new GroupId(in.readLong()), new ReplicaId(in.readLong()));
            }
            Fields.end(in);
        } catch (IOException | IllegalArgumentException bad) {
            throw new StartRefused(file + " is damaged: " + bad.getMessage(), bad);
        }
    }

    /// The newest replica of each group.
    public SortedMap<GroupId, ReplicaId> known() {
        return Collections.unmodifiableSortedMap(replicas);
    }

    /// Adds a new replica, whose creation must be durable in the journal before [#save].
    @Override
    public void created(ReplicaRecord replica) {
        changed |= !replica.self().equals(replicas.put(replica.group(), replica.self()));
    }

    /// Adds all replicas that were found in the journal.
    void settle(List<StoredReplica> found) {
        found.forEach(stored -> created(stored.replica()));
    }

    /// Saves the list if it has changed.
    ///
    /// @throws DiskFull if the disk is full; retry later
    /// @throws StorageFailure if the file cannot be written
    @Override
    public void save() {
        if (!changed) {
            return;
        }
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            Fields.write(cluster, out);
            out.writeLong(self.value());
            out.writeInt(replicas.size());
            for (var replica : replicas.entrySet()) {
                out.writeLong(replica.getKey().value());
                out.writeLong(replica.getValue().value());
            }
            CheckedFile.write(file, MAGIC, bytes.toByteArray());
            changed = false;
        } catch (IOException failure) {
            throw CheckedFile.writeFailed(file, failure);
        }
    }
}
