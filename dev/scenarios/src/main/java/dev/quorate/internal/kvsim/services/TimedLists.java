package dev.quorate.internal.kvsim.services;

import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.TransactionalState;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/// Lists in which each number sets a timer. A timer is a negative element: even while it is
/// pending. When it fires, it moves to the end of its list and becomes odd.
public final class TimedLists extends NumberLists.Movable
        implements TransactionalState<Long, Long, List<Long>, SortedMap<String, List<Long>>> {
    public static final Service<Long, Long, List<Long>> SERVICE = service(TimedLists::new);

    /// Some timers fire before a backup, some are overdue at its restore, and some follow that.
    private static final long DELAY_MILLIS_MAX = 4_000;

    public static boolean isPending(long element) {
        return element < 0 && element % 2 == 0;
    }

    /// The element that replaces a pending timer.
    public static long fired(long pending) {
        return pending - 1;
    }

    private static long dueMicros(long pending) {
        return -pending / 2;
    }

    @Override
    public List<Long> apply(ServiceCommand<Long> command) {
        List<Long> answer = super.apply(command);
        long number = command.command();
        long dueMillis = command.stampMicros() / 1_000 + 1 + number * 617 % DELAY_MILLIS_MAX;
        // the microseconds tell the timers of a list apart
        Objects.requireNonNull(lists.get(command.key()))
                .add(-2 * (dueMillis * 1_000 + number % 1_000));
        return answer;
    }

    @Override
    public long wakeAtMicros() {
        return lists.values().stream()
                .flatMap(List::stream)
                .filter(TimedLists::isPending)
                .mapToLong(TimedLists::dueMicros)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public void wake(long stampMicros) {
        for (List<Long> list : lists.values()) {
            List<Long> due =
                    list.stream()
                            .filter(one -> isPending(one) && dueMicros(one) <= stampMicros)
                            .toList();
            list.removeAll(due);
            due.forEach(one -> list.add(fired(one)));
        }
    }
}
