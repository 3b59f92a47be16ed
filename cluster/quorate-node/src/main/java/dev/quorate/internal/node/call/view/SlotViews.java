package dev.quorate.internal.node.call.view;

import dev.quorate.api.Reach;
import dev.quorate.internal.node.PlanOptions;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.body.KeyWorkspace;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.node.transaction.TransactionJob.Mode;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.node.Queries;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/// Views of the rows of some slots at one moment, for one reader (ADR 46). The slots are locked
/// only while the views open. Unlike a [SharedSnapshot], it has the log times of its locks, by
/// which keys expire. Thread-safe.
public final class SlotViews implements AutoCloseable {
    /// How the slots are locked.
    public enum Locks {
        /// Each group keeps its own log time.
        READ,
        /// A commit without writes advances all groups to one log time (rule R33). This takes one
        /// more log pass, for which readers wait, too.
        WRITE
    }

    private final ServedCluster cluster;
    private final long id;
    private final SortedMap<GroupId, SlotSet> masks;
    private final long earliestMicros;
    private final long latestMicros;
    private final boolean isComplete;
    private volatile boolean isClosed;

    private SlotViews(ServedCluster cluster, SlotSet slots, Locks locks, SlotAccess locked) {
        this.cluster = cluster;
        id = cluster.scheduler().randomId();
        masks = slots.byGroup(vshard -> locked.groupOf(firstSlot(slots, vshard)));
        long firstMicros = Long.MAX_VALUE;
        for (SlotSet rest = slots;
                !rest.isEmpty();
                rest = rest.minus(locked.lockedWith(rest.first()))) {
            firstMicros = Math.min(firstMicros, locked.stampOf(rest.first()));
        }
        Bytes open = new ViewRequest.OpenRows(id).encode();
        List<SlotBytes> opening = new ArrayList<>();
        masks.values()
                .forEach(mask ->
                        opening.add(new SlotBytes(SharedSnapshot.lockedLast(mask, locked), open)));
        isComplete = locked.read(opening).stream().allMatch(reply -> reply.at(0) == 1);
        latestMicros = locked.nextMicros();
        earliestMicros = locks == Locks.WRITE ? latestMicros : firstMicros;
    }

    private static int firstSlot(SlotSet slots, VShardId vshard) {
        int slot = vshard.value() * KeySlot.PER_VSHARD;
        while (!slots.contains(slot)) {
            slot++;
        }
        return slot;
    }

    /// Locks the slots, opens the views and ends the locks. Views that no caller gets expire.
    ///
    /// @param cluster a node with queries
    /// @return as [TransactionRunner#run]
    public static CompletableFuture<SlotViews> open(
            ServedCluster cluster,
            TransactionRunner runner,
            SlotSet slots,
            Locks locks,
            Duration deadline) {
        return runner.run(
                new TransactionJob<KeyWorkspace, SlotViews>(
                        locks == Locks.WRITE ? Mode.ALONE : Mode.SNAPSHOT,
                        slots.first(),
                        slots,
                        List.of(),
                        KeyWorkspace::new,
                        run -> new SlotViews(cluster, slots, locks, run.access()),
                        deadline));
    }

    /// Renews the views from now on, until they are closed.
    public void keepOpen() {
        cluster.scheduler()
                .after(
                        SharedSnapshot.RENEWAL.toNanos(),
                        () -> {
                            if (!isClosed) {
                                send(new ViewRequest.Renew(id));
                                keepOpen();
                            }
                        });
    }

    /// Whether the machines of all groups have views of their rows.
    public boolean isComplete() {
        return isComplete;
    }

    /// A log time that every group has passed, as far as any later request can see.
    public long earliestMicros() {
        return earliestMicros;
    }

    /// A log time that no group had passed when its slots were locked.
    public long latestMicros() {
        return latestMicros;
    }

    /// The groups that had the slots.
    public List<GroupId> groups() {
        return List.copyOf(masks.keySet());
    }

    /// The vShards of the slots in one of the [#groups].
    public VShardSet vshardsOf(GroupId group) {
        return VShardSet.of(Objects.requireNonNull(masks.get(group)).vshards());
    }

    /// Queries that read the view of one of the [#groups].
    public Queries queriesOf(GroupId group) {
        return Objects.requireNonNull(cluster.queries())
                .over(vshardsOf(group))
                .with(PlanOptions.atView(id, group));
    }

    private void send(ViewRequest request) {
        for (GroupId group : masks.keySet()) {
            ReplicatedGroup replicas = Objects.requireNonNull(cluster.group(group));
            SharedSnapshot.REPLICAS.forEach(replica -> {
                var _ =
                        replicas.askInternal(
                                request, replica, SharedSnapshot.RENEWAL, Reach.FORWARD);
            });
        }
    }

    @Override
    public void close() {
        isClosed = true;
        send(new ViewRequest.Close(id));
    }
}
