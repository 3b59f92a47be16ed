package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Applied;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.shard.ShardAnswer;
import dev.quorate.shard.ShardChange;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Sends changes, which may be applied more than once, to groups until these answer. Blocks.
final class ShardChangeSender {
    private static final Duration REQUEST = Duration.ofSeconds(2);
    private static final long PAUSE_NANOS = 10_000_000;

    private final RequestGateway gateway;

    ShardChangeSender(RequestGateway gateway) {
        this.gateway = gateway;
    }

    /// A change of one group.
    record ForGroup(GroupId group, ShardChange change) {}

    /// Sends all changes at once.
    ///
    /// @param endNanos when to give up
    /// @return whether all groups have done theirs
    /// @throws WholeState.Failed if a group will never take a change
    boolean all(List<ForGroup> changes, long endNanos) {
        List<CompletableFuture<Outcome>> sent = new ArrayList<>();
        for (ForGroup one : changes) {
            sent.add(submit(one));
        }
        boolean areDone = true;
        for (int i = 0; i < changes.size(); i++) {
            areDone &= isDone(changes.get(i), gateway.scheduler().join(sent.get(i)), endNanos);
        }
        return areDone;
    }

    /// Sends one change; otherwise like [#all].
    boolean one(GroupId group, ShardChange change, long endNanos) {
        return all(List.of(new ForGroup(group, change)), endNanos);
    }

    private CompletableFuture<Outcome> submit(ForGroup one) {
        return gateway.submitOnce(one.group(), one.change().encode(), REQUEST, Reach.FORWARD);
    }

    private boolean isDone(ForGroup one, Outcome first, long endNanos) {
        Outcome outcome = first;
        while (true) {
            if (outcome instanceof Applied done) {
                ShardAnswer answer = ShardAnswer.decode(done.result());
                if (answer != ShardAnswer.LATER) {
                    return answer == ShardAnswer.DONE;
                }
            } else if (outcome instanceof Rejected refused && refused.retry() == Retry.NEVER) {
                throw new WholeState.Failed(one.group() + " refuses: " + refused.sentence());
            }
            if (gateway.scheduler().nanos() - endNanos >= 0) {
                return false;
            }
            gateway.scheduler().sleep(PAUSE_NANOS);
            outcome = gateway.scheduler().join(submit(one));
        }
    }
}
