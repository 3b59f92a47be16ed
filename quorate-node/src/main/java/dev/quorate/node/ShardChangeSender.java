package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Applied;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.node.runtime.RequestGateway;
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
    /// @return the reply to each; [ShardAnswer#LATER] if its group has not decided in time
    /// @throws WholeState.Failed if a group will never take a change
    List<ShardAnswer> all(List<ForGroup> changes, long endNanos) {
        List<CompletableFuture<Outcome>> sent = changes.stream().map(this::submit).toList();
        List<ShardAnswer> answers = new ArrayList<>();
        for (int i = 0; i < changes.size(); i++) {
            answers.add(answer(changes.get(i), sent.get(i), endNanos));
        }
        return answers;
    }

    /// Like [#all], and fails unless every group decides.
    ///
    /// @param remedy ends the message of the failure
    List<ShardAnswer> decided(List<ForGroup> changes, Duration limit, String remedy) {
        List<ShardAnswer> answers = all(changes, gateway.scheduler().nanos() + limit.toNanos());
        int open = answers.indexOf(ShardAnswer.LATER);
        if (open >= 0) {
            throw new WholeState.Failed(changes.get(open).group() + " does not answer" + remedy);
        }
        return answers;
    }

    private CompletableFuture<Outcome> submit(ForGroup one) {
        return gateway.submitOnce(one.group(), one.change().encode(), REQUEST, Reach.FORWARD);
    }

    private ShardAnswer answer(ForGroup one, CompletableFuture<Outcome> first, long endNanos) {
        Outcome outcome = gateway.scheduler().join(first);
        for (long pauseNanos = 0; ; pauseNanos = PAUSE_NANOS) {
            if (outcome instanceof Applied done) {
                ShardAnswer answer = ShardAnswer.decode(done.result());
                if (answer != ShardAnswer.LATER) {
                    return answer;
                }
            } else if (outcome instanceof Rejected refused && refused.retry() == Retry.NEVER) {
                throw new WholeState.Failed(one.group() + " refuses: " + refused.sentence());
            }
            if (gateway.scheduler().nanos() - endNanos >= 0
                    || !gateway.isOpen()
                    || Thread.currentThread().isInterrupted()) {
                return ShardAnswer.LATER;
            }
            gateway.scheduler().sleep(pauseNanos);
            outcome = gateway.scheduler().join(submit(one));
        }
    }
}
