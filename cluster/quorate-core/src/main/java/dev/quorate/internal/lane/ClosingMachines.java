package dev.quorate.internal.lane;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Machines that wait for queries to leave their views before they close (rule Q4). The lane works
/// for its other groups meanwhile, and keeps the effects of these.
final class ClosingMachines {
    /// Interval of [#advance] while a machine waits.
    static final long POLL_NANOS = 1_000_000;

    private record Closing(
            MachineViews views, Runnable close, Queue<NodeEffect.ForStateMachine> deferred) {}

    private final Map<GroupId, Closing> waiting = new TreeMap<>();

    /// Cancels the readers of a machine's views, and runs `close` when they have left.
    void close(GroupId group, MachineViews views, Runnable close) {
        if (views.revoke()) {
            close.run();
        } else {
            waiting.put(group, new Closing(views, close, new ArrayDeque<>()));
        }
    }

    /// Keeps an effect if the previous machine of its group is still open. Queries are refused
    /// instead.
    boolean defers(NodeEffect.ForStateMachine effect) {
        Closing closing = waiting.isEmpty() ? null : waiting.get(effect.group());
        return closing != null
                && !(effect instanceof NodeEffect.Query)
                && closing.deferred().add(effect);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Closes the machines whose readers have left, and passes on their effects in order.
    void advance(
            BiConsumer<NodeEffect.ForStateMachine, Queue<NodeEffect.ForStateMachine>> execute) {
        for (GroupId group : List.copyOf(waiting.keySet())) {
            Closing closing = Objects.requireNonNull(waiting.get(group));
            if (closing.views().revoke()) {
                waiting.remove(group);
                closing.close().run();
                while (!closing.deferred().isEmpty()) {
                    execute.accept(closing.deferred().remove(), closing.deferred());
                }
            }
        }
    }
}
