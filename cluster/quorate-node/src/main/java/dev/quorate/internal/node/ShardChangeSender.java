package dev.quorate.internal.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Applied;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Sends changes, which may be applied more than once, to groups until these answer. Blocks.
final class ShardChangeSender {
    private static final Duration REQUEST = Duration.ofSeconds(2);
    private static final long PAUSE_NANOS = 10_000_000;

    /// The changes of a round wait for each other, so each adds this to their deadline.
    private static final Duration PER_CHANGE = Duration.ofMillis(10);

    private final RequestGateway gateway;

    ShardChangeSender(RequestGateway gateway) {
        this.gateway = gateway;
    }

    /// A change of one group.
    record ForGroup(GroupId group, ShardChange change) {}

    /// Sends all changes at once, and repeats those without an answer together, in their order.
    ///
    /// @param endNanos when to give up
    /// @return the reply to each; [ShardAnswer#LATER] if its group has not decided in time
    /// @throws BackupCut.Failed if a group will never take a change
    List<ShardAnswer> all(List<ForGroup> changes, long endNanos) {
        List<ShardAnswer> answers =
                new ArrayList<>(Collections.nCopies(changes.size(), ShardAnswer.LATER));
        for (long pauseNanos = 0; ; pauseNanos = PAUSE_NANOS) {
            sendOpen(changes, answers);
            if (!answers.contains(ShardAnswer.LATER)
                    || gateway.scheduler().nanos() - endNanos >= 0
                    || !gateway.isOpen()
                    || Thread.currentThread().isInterrupted()) {
                return answers;
            }
            gateway.scheduler().sleep(pauseNanos);
        }
    }

    /// Sends changes of which each needs the earlier ones of its vShard. One that has overtaken
    /// another is refused, so the refused ones are repeated together, for as long as that helps.
    ///
    /// @return the first one that stays refused; null if all are done
    @Nullable ForGroup inOrder(List<ForGroup> changes, Duration limit, String remedy) {
        List<ForGroup> open = changes;
        while (!open.isEmpty()) {
            List<ForGroup> sent = open;
            List<ShardAnswer> answers = decided(sent, limit, remedy);
            open =
                    IntStream.range(0, sent.size())
                            .filter(i -> answers.get(i) != ShardAnswer.DONE)
                            .mapToObj(sent::get)
                            .toList();
            // the first of a vShard has no predecessor to wait for
            if (open.size() == sent.size()) {
                return open.getFirst();
            }
        }
        return null;
    }

    /// Like [#all], and fails unless every group decides.
    ///
    /// @param remedy ends the message of the failure
    List<ShardAnswer> decided(List<ForGroup> changes, Duration limit, String remedy) {
        List<ShardAnswer> answers = all(changes, gateway.scheduler().nanos() + limit.toNanos());
        int open = answers.indexOf(ShardAnswer.LATER);
        if (open >= 0) {
            throw new BackupCut.Failed(changes.get(open).group() + " does not answer" + remedy);
        }
        return answers;
    }

    /// One round trip for the changes that have no answer yet.
    private void sendOpen(List<ForGroup> changes, List<ShardAnswer> answers) {
        int count = Collections.frequency(answers, ShardAnswer.LATER);
        Duration deadline = REQUEST.plus(PER_CHANGE.multipliedBy(count - 1L));
        Map<Integer, CompletableFuture<Outcome>> sent = new LinkedHashMap<>();
        for (int i = 0; i < changes.size(); i++) {
            ForGroup one = changes.get(i);
            if (answers.get(i) == ShardAnswer.LATER) {
                sent.put(
                        i,
                        gateway.submitOnce(
                                one.group(), one.change().encode(), deadline, Reach.FORWARD));
            }
        }
        sent.forEach((i, reply) ->
                answers.set(i, answerOf(changes.get(i), gateway.scheduler().join(reply))));
    }

    private static ShardAnswer answerOf(ForGroup one, Outcome outcome) {
        if (outcome instanceof Rejected refused && refused.retry() == Retry.NEVER) {
            throw new BackupCut.Failed(one.group() + " refuses: " + refused.sentence());
        }
        return outcome instanceof Applied done
                ? ShardAnswer.decode(done.result())
                : ShardAnswer.LATER;
    }
}
