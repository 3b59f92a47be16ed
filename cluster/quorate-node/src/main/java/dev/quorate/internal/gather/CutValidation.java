package dev.quorate.internal.gather;

import dev.quorate.types.GroupId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Decides whether views that were opened without locks form a consistent cut (rules Q12, Q14; ADR
/// 87). This is optimistic concurrency control: each attempt opens all views, and then asks their
/// groups for the last change. One thread owns it.
///
/// If nothing has changed, the views are the state at the time between the two rounds. One view may
/// also be outdated, if all other groups were unchanged from before it was opened: the views are
/// then the state at its opening.
public final class CutValidation {
    private static final int ATTEMPTS_MAX = 4;

    /// With more outdated views, the next attempt would hardly succeed.
    private static final int OUTDATED_MAX = 3;

    /// One view of an attempt.
    ///
    /// @param index of the last entry in it
    /// @param isSettled whether its vShards had no write grant when it was opened
    public record OpenedView(GroupId group, long index, boolean isSettled) {}

    /// What the query does next.
    public enum NextStep {
        /// Reads the views.
        READ,
        /// Asks the group of each view for its last change.
        CONFIRM,
        /// Closes the views, and opens new ones.
        REOPEN,
        /// Closes the views, and opens new ones under locks.
        LOCK
    }

    /// For each group, an entry that was applied before the present attempt began.
    private final Map<GroupId, Long> earlier = new HashMap<>();

    private List<OpenedView> views = List.of();
    private int attempts;

    /// Takes the views of an attempt, once all of them are open.
    public NextStep opened(List<OpenedView> next) {
        views.forEach(view -> earlier.merge(view.group(), view.index(), Math::max));
        views = List.copyOf(next);
        attempts++;
        return views.size() == 1 && views.getFirst().isSettled() ? NextStep.READ : NextStep.CONFIRM;
    }

    /// Takes the replies of the second round.
    ///
    /// @param lastChanges for each view, an index after which its data has not changed
    public NextStep confirmed(List<Long> lastChanges) {
        int[] outdated =
                IntStream.range(0, views.size())
                        .filter(i -> lastChanges.get(i) > views.get(i).index())
                        .toArray();
        if (outdated.length == 0 || (outdated.length == 1 && isMoment(outdated[0], lastChanges))) {
            return NextStep.READ;
        }
        return attempts < ATTEMPTS_MAX && outdated.length <= OUTDATED_MAX
                ? NextStep.REOPEN
                : NextStep.LOCK;
    }

    /// Whether all views show the state of the time at which this one was opened.
    private boolean isMoment(int position, List<Long> lastChanges) {
        for (int i = 0; i < views.size(); i++) {
            long before = earlier.getOrDefault(views.get(i).group(), -1L);
            if (i != position && lastChanges.get(i) > before) {
                return false;
            }
        }
        return views.get(position).isSettled();
    }
}
