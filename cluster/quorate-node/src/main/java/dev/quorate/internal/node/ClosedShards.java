package dev.quorate.internal.node;

import dev.quorate.internal.backup.PieceLoads;
import dev.quorate.internal.node.ShardChangeSender.ForGroup;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;

/// The vShards while a restore, a standby or a hand-over keeps them closed under one number. Each
/// operation sends its steps to all groups at once, so that its cost follows the number of steps,
/// not their round trips.
///
/// Methods block, and throw [BackupCut.Failed] if a group does not reply. One thread owns it.
public final class ClosedShards {
    private static final Duration STEP = Duration.ofSeconds(60);
    private static final String REMEDY = ", so the restore is incomplete: repeat the command";

    /// The pieces that are in flight at a time.
    private static final int WINDOW_BYTES = 4 << 20;

    private static final int WINDOW_STEPS = 512;

    private final ShardChangeSender changes;
    private final GroupZero zero;
    private final long number;
    private final long attempt;
    private final long[] sentPieces = new long[VShardId.COUNT];
    private final List<ShardChange> waiting = new ArrayList<>();
    private long waitingBytes;

    ClosedShards(ShardChangeSender changes, GroupZero zero, long number, long attempt) {
        this.changes = changes;
        this.zero = zero;
        this.number = number;
        this.attempt = attempt;
    }

    /// Closes vShards once their transactions have ended. Their rows stay.
    ///
    /// @return false if some were opened under this number before, or have moved since
    public boolean close(List<VShardId> vshards) {
        return !send(vshards, vshard -> new ShardChange.Restore(vshard, number))
                .contains(ShardAnswer.REFUSED);
    }

    /// Begins this attempt in vShards, which removes their rows. A repetition has no effect.
    ///
    /// @return those that accept its pieces
    public List<VShardId> empty(List<VShardId> vshards) {
        List<ShardAnswer> answers =
                send(vshards, vshard -> new ShardChange.Reload(vshard, number, attempt));
        return IntStream.range(0, vshards.size())
                .filter(i -> answers.get(i) == ShardAnswer.DONE)
                .mapToObj(vshards::get)
                .toList();
    }

    /// Begins this attempt in vShards that keep their rows (rule S3).
    public void resume(List<VShardId> vshards) {
        require(vshards, vshard -> new ShardChange.Resume(vshard, number, attempt));
    }

    /// Loads a piece after the earlier ones of its vShard, at the latest in [#flush].
    public void load(VShardId vshard, Bytes piece) {
        List<ShardChange> loads =
                PieceLoads.of(
                        new ShardChange.Receive(vshard, number, attempt), pieces(vshard), piece);
        sentPieces[vshard.value()] += loads.size();
        waiting.addAll(loads);
        waitingBytes += piece.length();
        if (waitingBytes >= WINDOW_BYTES || waiting.size() >= WINDOW_STEPS) {
            flush();
        }
    }

    /// Waits until all pieces are loaded.
    public void flush() {
        List<ShardChange> loads = List.copyOf(waiting);
        waiting.clear();
        waitingBytes = 0;
        ForGroup refused = changes.inOrder(routed(loads), STEP, REMEDY);
        if (refused != null) {
            throw takenOver(refused.change().vshard());
        }
    }

    /// Opens vShards to clients.
    ///
    /// @param afterMicros their groups' log time is later afterwards
    public void open(List<VShardId> vshards, long afterMicros) {
        require(vshards, vshard -> new ShardChange.Activate(vshard, number, afterMicros));
    }

    /// Opens vShards as they are, as far as they are still closed under this number.
    public void withdraw(List<VShardId> vshards) {
        var _ = send(vshards, vshard -> new ShardChange.Activate(vshard, number, 0));
    }

    private void require(List<VShardId> vshards, Function<VShardId, ShardChange> step) {
        int refused = send(vshards, step).indexOf(ShardAnswer.REFUSED);
        if (refused >= 0) {
            throw takenOver(vshards.get(refused));
        }
    }

    /// The failure for a vShard that refuses a step of this attempt.
    public static BackupCut.Failed takenOver(VShardId vshard) {
        return new BackupCut.Failed(
                vshard
                        + " takes no more data: the restore was cancelled, or another node has"
                        + " continued it");
    }

    private List<ShardAnswer> send(List<VShardId> vshards, Function<VShardId, ShardChange> step) {
        return changes.decided(routed(vshards.stream().map(step).toList()), STEP, REMEDY);
    }

    /// After a move the owners refuse the steps, since their epoch is higher.
    private List<ForGroup> routed(List<ShardChange> steps) {
        RoutingTable routing = zero.view().routing();
        return steps.stream()
                .map(step ->
                        new ForGroup(Objects.requireNonNull(routing.groupOf(step.vshard())), step))
                .toList();
    }

    /// The number of a vShard's last piece.
    private long pieces(VShardId vshard) {
        return sentPieces[vshard.value()];
    }
}
