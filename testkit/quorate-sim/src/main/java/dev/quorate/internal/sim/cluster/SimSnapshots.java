package dev.quorate.internal.sim.cluster;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.ByteArrayOutputStream;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A node's snapshots: those it offers to others, which a crash deletes, and fetched ones, which
/// are durable.
public final class SimSnapshots {
    /// The bytes of a snapshot.
    record Content(Bytes bytes, Bytes sha256) {
        long sizeBytes() {
            return bytes.length();
        }

        SnapshotReader reader() {
            return new SnapshotReader() {
                private int at;

                @Override
                public int read(byte[] target, int offset, int length) {
                    int count = Math.min(length, bytes.length() - at);
                    bytes.asBuffer().get(at, target, offset, count);
                    at += count;
                    return count == 0 ? -1 : count;
                }
            };
        }
    }

    private record Staged(SnapshotMeta meta, Content content) {}

    private final TreeMap<GroupId, TreeMap<String, Content>> served = new TreeMap<>();
    private final TreeMap<GroupId, Staged> staged = new TreeMap<>();
    private final TreeMap<GroupId, Long> fetches = new TreeMap<>();
    // groups whose fetched snapshot is damaged, until another one is fetched
    private final TreeSet<GroupId> damaged = new TreeSet<>();
    // groups whose last installation failed because of damage: the snapshot named in the journal
    // may be deleted
    private final TreeSet<GroupId> failed = new TreeSet<>();
    private long lastFetch;
    private long taken;

    /// Writes a checkpoint to a snapshot and offers it to others.
    Content freeze(GroupId group, Checkpoint checkpoint) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (checkpoint) {
            checkpoint.writeTo(all::write);
        }
        byte[] bytes = all.toByteArray();
        Content content = new Content(Bytes.copyOf(bytes), Checksums.sha256(Bytes.wrap(bytes)));
        taken++;
        served.computeIfAbsent(group, _ -> new TreeMap<>()).put(name(content.sha256()), content);
        return content;
    }

    /// Number of snapshots taken on this node.
    public long taken() {
        return taken;
    }

    /// The snapshot that a peer requests; null if it is no longer offered.
    @Nullable Content serve(GroupId group, Bytes sha256) {
        return served.getOrDefault(group, new TreeMap<>()).get(name(sha256));
    }

    void release(GroupId group) {
        served.remove(group);
    }

    /// Starts a fetch; it replaces an earlier one of the group.
    long begin(GroupId group) {
        fetches.put(group, ++lastFetch);
        return lastFetch;
    }

    boolean isCurrent(GroupId group, long fetch) {
        return fetches.getOrDefault(group, 0L) == fetch;
    }

    void stage(GroupId group, SnapshotMeta meta, Content content) {
        fetches.remove(group);
        damaged.remove(group);
        staged.put(group, new Staged(meta, content));
    }

    /// The snapshot to install; null if it is damaged. Damage occurs at random and lasts until the
    /// snapshot is fetched again.
    @Nullable Content toInstall(SimNode node, GroupId group, SnapshotMeta meta) {
        double damage = node.world().faults.of(FaultKind.DAMAGED_SNAPSHOT);
        if (damage > 0 && node.random().chance(damage)) {
            damaged.add(group);
        }
        if (damaged.contains(group)) {
            failed.add(group);
            return null;
        }
        Staged there = staged.get(group);
        if (there == null || !there.meta().equals(meta)) {
            if (failed.contains(group)) {
                return null; // deleted, and the journal does not name the next one yet
            }
            throw node.world()
                    .unsafe(
                            "%s installs %s of %s, which is not staged (rule R4)"
                                    .formatted(node.id(), meta, group));
        }
        failed.remove(group);
        return there.content();
    }

    /// Groups with a fetched snapshot that is about to be installed.
    List<GroupId> installing() {
        return List.copyOf(staged.keySet());
    }

    /// Deletes the fetched snapshot of a group and cancels its fetch.
    void dropFetched(GroupId group) {
        fetches.remove(group);
        staged.remove(group);
    }

    /// Whether there is data of groups other than these.
    boolean hasOthersThan(Collection<GroupId> hosted) {
        return !hosted.containsAll(served.keySet())
                || !hosted.containsAll(staged.keySet())
                || !hosted.containsAll(fetches.keySet());
    }

    /// Deletes what a crash of the process deletes.
    void crashed() {
        served.clear();
        fetches.clear();
    }

    /// Copies the fetched snapshots. The returned action restores exactly these.
    Runnable copy() {
        TreeMap<GroupId, Staged> then = new TreeMap<>(staged);
        TreeSet<GroupId> failedThen = new TreeSet<>(failed);
        return () -> {
            wipe();
            staged.putAll(then);
            failed.addAll(failedThen);
        };
    }

    void wipe() {
        crashed();
        damaged.clear();
        failed.clear();
        staged.clear();
    }

    private static String name(Bytes sha256) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < sha256.length(); i++) {
            text.append((char) (sha256.at(i) & 0xff));
        }
        return text.toString();
    }
}
