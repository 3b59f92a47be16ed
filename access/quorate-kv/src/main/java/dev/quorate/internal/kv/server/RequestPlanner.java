package dev.quorate.internal.kv.server;

import dev.quorate.internal.kv.route.OrderedRequest;
import dev.quorate.internal.kv.route.RequestForm;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.transaction.SlotRequest;
import dev.quorate.internal.listener.resp.ReplyLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Chooses a connection's next request: how many of the waiting commands it takes, and its
/// [RequestForm].
final class RequestPlanner {
    /// Slots after which no further command joins a transaction.
    private static final int MERGED_SLOTS = 128;

    /// A script counts as so many slots, because it may lock further ones.
    private static final int SCRIPT_SLOTS = 8;

    /// Commands that are sent together.
    ///
    /// @param isMerged whether the form was chosen for a run of commands, however short, and is not
    ///   the first one's own
    record Planned(List<QueuedCommand> commands, RequestForm form, boolean isMerged) {
        static Planned alone(QueuedCommand command) {
            return new Planned(List.of(command), command.ownForm(), /* isMerged= */ false);
        }
    }

    private final ShardRoute route;

    RequestPlanner(ShardRoute route) {
        this.route = route;
    }

    /// Plans a request for the first of some small commands, at least one.
    Planned plan(List<QueuedCommand> waiting) {
        QueuedCommand first = waiting.getFirst();
        if (first.isOrdered()) {
            return inOrder(waiting);
        }
        return first.transaction() != null && first.isWrite()
                ? transaction(waiting, QueuedCommand::transaction)
                : withoutLocks(waiting);
    }

    private Planned inOrder(List<QueuedCommand> waiting) {
        QueuedCommand first = waiting.getFirst();
        OrderedRequest next =
                OrderedRequest.of(
                        waiting.stream().map(RequestPlanner::describe).toList(),
                        route.hasTransactions() && !first.wasRefused());
        List<QueuedCommand> run = waiting.subList(0, next.commands());
        run.subList(1, run.size()).forEach(command -> command.publishIn(first.plan().slot()));
        return switch (next.form()) {
            case DIRECT -> withoutLocks(run);
            case TRANSACTION ->
                    transaction(run, one -> SlotRequest.of(one.plan().slot(), one.plan().step()));
        };
    }

    private static OrderedRequest.Waiting describe(QueuedCommand command) {
        int entry = OrderedRequest.Waiting.NO_ENTRY;
        if (command.transaction() == null && command.plan() instanceof ShardPlan.Write write) {
            entry =
                    ShardRoute.isMessage(write.write())
                            ? OrderedRequest.Waiting.MESSAGE
                            : write.slot();
        }
        return new OrderedRequest.Waiting(command.isWrite(), entry);
    }

    /// A batch if at least two writes fit one entry; otherwise the first command alone.
    private Planned withoutLocks(List<QueuedCommand> waiting) {
        QueuedCommand first = waiting.getFirst();
        if (!first.isWrite() || waiting.size() == 1) {
            return Planned.alone(first);
        }
        WriteBatch batch = new WriteBatch();
        ReplyLimit limit = ReplyLimit.NONE;
        int count = 0;
        for (QueuedCommand next : waiting) {
            if (next.transaction() != null
                    || !(next.plan() instanceof ShardPlan.Write write)
                    || !batch.add(write, next.request())) {
                break;
            }
            limit = limit.min(next.request().limit());
            count++;
        }
        if (count < 2) {
            return Planned.alone(first);
        }
        List<QueuedCommand> batched = waiting.subList(0, count);
        for (QueuedCommand command : batched) {
            command.batchedWithin(limit);
        }
        return new Planned(
                batched,
                route.inSessionIfForwarded(
                        new RequestForm.Batch(first.plan().slot(), batch.entry(), limit)),
                /* isMerged= */ true);
    }

    /// @param asTransaction null for a command that ends the request
    private static Planned transaction(
            List<QueuedCommand> waiting,
            Function<QueuedCommand, @Nullable SlotRequest> asTransaction) {
        List<SlotRequest> requests = new ArrayList<>();
        int slots = 0;
        for (QueuedCommand next : waiting) {
            SlotRequest one = slots < MERGED_SLOTS ? asTransaction.apply(next) : null;
            if (one == null) {
                break;
            }
            requests.add(one.within(next.request().limit()));
            slots += one.slots().size() + (next.hasScript() ? SCRIPT_SLOTS : 0);
        }
        return new Planned(
                waiting.subList(0, requests.size()),
                new RequestForm.SharedTransaction(requests, waiting.getFirst().time()),
                /* isMerged= */ true);
    }
}
