package dev.quorate.internal.kv.server;

import dev.quorate.internal.kv.handler.CommandDispatcher;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.types.Backoff;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides when a connection retries refused commands, with exponential backoff, and when it gives
/// them up. Only commands that certainly had no effect are retried. Owned by the connection's event
/// loop.
final class CommandRetries {
    private static final long RETRY_NANOS_MIN = 5_000_000;
    private static final long RETRY_NANOS_MAX = 400_000_000;

    /// A vShard that is paused for a move may accept writes for short times only, so its retries
    /// wait at most this long. Other retries begin with it.
    private static final long PAUSED_NANOS_MAX = 25_000_000;

    private final CommandDispatcher dispatcher;
    private final Scheduler scheduler;
    private final Executor loop;
    private final Backoff backoff = new Backoff(RETRY_NANOS_MIN, RETRY_NANOS_MAX);

    // the vShards of the last command that was given up, and when
    private List<Integer> unserved = List.of();
    private long unservedNanos;

    CommandRetries(CommandDispatcher dispatcher, Executor loop) {
        this.dispatcher = dispatcher;
        this.loop = loop;
        scheduler = dispatcher.route().scheduler();
    }

    /// The reply if it is a temporary refusal, otherwise null. Adjusts the backoff.
    Reply.@Nullable Unserved refusalIn(Reply reply) {
        if (!(reply instanceof Reply.Unserved refusal && refusal.isTemporary())) {
            backoff.reset();
            return null;
        }
        if (Reply.Unserved.Cause.PAUSED.explains(refusal)) {
            backoff.clamp(RETRY_NANOS_MIN, PAUSED_NANOS_MAX);
        } else {
            backoff.clamp(PAUSED_NANOS_MAX, RETRY_NANOS_MAX);
        }
        return refusal;
    }

    /// Runs a retry on the event loop after the backoff.
    void later(Runnable retry) {
        scheduler.after(backoff.nextNanos(scheduler.nanos()), () -> loop.execute(retry));
    }

    /// Whether a command has waited long enough for a busy cluster.
    boolean isOverdue(Reply.Unserved refusal, long waitedNanos, QueuedCommand.Room room) {
        // a large transaction has had a minute, and must not hold its locks for another one
        return waitedNanos
                >= dispatcher.retryNanos(refusal) / (room == QueuedCommand.Room.LARGE ? 2 : 1);
    }

    /// Whether a command has waited long enough for a group that does not serve it.
    boolean givesUp(QueuedCommand command, Reply.Unserved refusal, long refusedNanos) {
        long limitNanos = dispatcher.retryNanos(refusal);
        // ordered commands share one queue, so each would otherwise wait again for the same group
        boolean isKnown =
                command.isOrdered()
                        && scheduler.nanos() - unservedNanos < limitNanos
                        && sharesGroup(command.usedVShards(), unserved);
        boolean isLate =
                command.request().ageNanos() >= limitNanos
                        && (refusedNanos >= limitNanos || isKnown);
        if (isLate) {
            unserved = command.usedVShards();
            unservedNanos = scheduler.nanos();
        }
        return isLate;
    }

    private boolean sharesGroup(List<Integer> some, List<Integer> others) {
        List<GroupId> owners = dispatcher.view().groupOfVShard();
        Set<GroupId> groups =
                others.stream()
                        .filter(vshard -> vshard >= 0)
                        .map(owners::get)
                        .collect(Collectors.toSet());
        return some.stream().anyMatch(vshard -> vshard >= 0 && groups.contains(owners.get(vshard)));
    }
}
