package dev.quorate.internal.node;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.node.RejectedException;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Read locks on all slots, held while the caller's own thread reads the groups. The runner may
/// repeat a body; here a second run is a failure, so nothing that is read mixes two runs.
final class HeldSnapshot {
    private final Scheduler scheduler;
    private final Duration limit;
    private final CompletableFuture<List<GroupId>> owners = new CompletableFuture<>();

    /// True from the caller, false from the time limit.
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    private final CompletableFuture<Boolean> ended;

    private record NoWrites(SlotAccess slots) implements Workspace {
        @Override
        public void savepoint() {}

        @Override
        public void rollBack() {}

        @Override
        public List<SlotBytes> writes() {
            return List.of();
        }
    }

    /// Requests the locks.
    ///
    /// @param limit how long they are held at most
    /// @param waiting further time to get and return them
    HeldSnapshot(TransactionRunner runner, Scheduler scheduler, Duration limit, Duration waiting) {
        this.scheduler = scheduler;
        this.limit = limit;
        ended =
                runner.run(
                        new TransactionJob<>(
                                TransactionJob.Mode.LONG_SNAPSHOT,
                                0,
                                SlotSet.ALL,
                                List.of(),
                                NoWrites::new,
                                this::hold,
                                limit.plus(waiting)));
        var _ = ended.exceptionally(owners::completeExceptionally);
    }

    private boolean hold(NoWrites run) {
        List<GroupId> groups =
                VShardId.all().stream()
                        .map(vshard -> run.slots().groupOf(vshard.value() * KeySlot.PER_VSHARD))
                        .toList();
        boolean isFirstRun = owners.complete(groups);
        scheduler.after(limit.toNanos(), () -> released.complete(false));
        return isFirstRun && scheduler.join(released);
    }

    /// Waits for the locks.
    ///
    /// @return the group of each vShard; null if the cluster or its machines have no transactions
    /// @throws BackupCut.Failed if they were not granted in time
    @Nullable List<GroupId> await() {
        try {
            return scheduler.join(owners);
        } catch (CompletionException failed) {
            Throwable cause = Objects.requireNonNull(failed.getCause());
            if (cause instanceof RejectedException refused
                    && refused.outcome().code() == Outcome.Code.UNSUPPORTED) {
                return null;
            }
            throw new BackupCut.Failed(
                    "the groups could not all be stopped: "
                            + cause.getMessage()
                            + "; see `quorate transactions`, and try again");
        }
    }

    /// Returns the locks.
    ///
    /// @return whether all were held since [#await] (rule R31)
    boolean release() {
        released.complete(true);
        return scheduler.join(ended.exceptionally(_ -> false));
    }
}
