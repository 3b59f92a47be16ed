package dev.quorate.internal.node.directory;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.recovery.GroupStep;
import dev.quorate.recovery.LogExtension;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The decision of a recovery that is being applied: exists in the directories of all surviving
/// nodes from before the first change until the last. The node must not start meanwhile.
///
/// @param decision the changes of all nodes; findings are not stored
/// @param decidedMillis when it was decided, in milliseconds since the epoch
public record RecoveryMark(ClusterId cluster, long decidedMillis, RecoveryDecision decision) {
    private static final String MAGIC = "QRRECOV1";

    /// Replaces the file durably and atomically.
    public void save(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        Fields.write(cluster, out);
        out.writeLong(decidedMillis);
        List<GroupStep> steps = decision.plan().steps();
        out.writeInt(steps.size());
        for (GroupStep step : steps) {
            out.writeLong(step.group().value());
            out.writeLong(step.leader().node().value());
            out.writeLong(step.leader().replica().value());
            out.writeBoolean(step.isNew());
            out.writeLong(step.configured().term());
            out.writeLong(step.configured().index());
            Fields.write(step.next().encode(), out);
            Fields.write(step.command(), out);
        }
        out.writeInt(decision.extensions().size());
        for (LogExtension extension : decision.extensions()) {
            write(extension, out);
        }
        out.writeInt(decision.dropped().size());
        for (RecoveryDecision.Dropped replica : decision.dropped()) {
            out.writeLong(replica.group().value());
            out.writeLong(replica.member().node().value());
            out.writeLong(replica.member().replica().value());
        }
        CheckedFile.write(file, MAGIC, bytes.toByteArray());
    }

    private static void write(LogExtension extension, DataOutputStream out) throws IOException {
        out.writeLong(extension.group().value());
        out.writeLong(extension.node().value());
        out.writeInt(extension.followers().size());
        for (Map.Entry<NodeId, Long> follower : extension.followers().entrySet()) {
            out.writeLong(follower.getKey().value());
            out.writeLong(follower.getValue());
        }
        out.writeInt(extension.entries().size());
        for (Entry entry : extension.entries()) {
            out.writeLong(entry.term());
            out.writeLong(entry.index());
            out.writeLong(entry.stampMicros());
            out.writeUTF(entry.kind().name());
            Fields.write(entry.payload(), out);
        }
    }

    private static LogExtension readExtension(DataInputStream in) throws IOException {
        GroupId group = new GroupId(in.readLong());
        NodeId node = new NodeId(in.readLong());
        SortedMap<NodeId, Long> followers = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            followers.put(new NodeId(in.readLong()), in.readLong());
        }
        List<Entry> entries = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            entries.add(
                    new Entry(
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            Entry.Kind.valueOf(in.readUTF()),
                            Fields.read(in)));
        }
        return new LogExtension(group, node, followers, entries);
    }

    /// Reads the file.
    ///
    /// @throws StartRefused if the file is invalid; the message names it
    public static RecoveryMark load(Path file) {
        return CheckedFile.parse(
                file,
                CheckedFile.read(file, MAGIC, Integer.MAX_VALUE),
                in -> {
                    ClusterId cluster = Fields.readCluster(in);
                    long decidedMillis = in.readLong();
                    int count = in.readInt();
                    List<GroupStep> steps = new ArrayList<>();
                    for (int i = 0; i < count; i++) {
                        steps.add(
                                new GroupStep(
                                        new GroupId(in.readLong()),
                                        new Member(
                                                new NodeId(in.readLong()),
                                                new ReplicaId(in.readLong())),
                                        in.readBoolean(),
                                        new LogPosition(in.readLong(), in.readLong()),
                                        Configuration.decode(Fields.read(in)),
                                        Fields.read(in)));
                    }
                    List<LogExtension> extensions = new ArrayList<>();
                    List<RecoveryDecision.Dropped> dropped = new ArrayList<>();
                    // the files of earlier versions end here
                    if (in.available() > 0) {
                        for (int left = in.readInt(); left > 0; left--) {
                            extensions.add(readExtension(in));
                        }
                        for (int left = in.readInt(); left > 0; left--) {
                            dropped.add(
                                    new RecoveryDecision.Dropped(
                                            new GroupId(in.readLong()),
                                            new Member(
                                                    new NodeId(in.readLong()),
                                                    new ReplicaId(in.readLong()))));
                        }
                    }
                    RecoveryPlan plan = new RecoveryPlan(List.of(), List.of(), steps);
                    return new RecoveryMark(
                            cluster,
                            decidedMillis,
                            new RecoveryDecision(plan, List.of(), extensions, dropped));
                });
    }

    /// Removes the file durably.
    public static void delete(Path file) throws IOException {
        DurableFiles.delete(file);
    }
}
