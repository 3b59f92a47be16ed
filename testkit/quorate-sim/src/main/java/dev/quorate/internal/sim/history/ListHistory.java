package dev.quorate.internal.sim.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The history of one list to which clients append unique numbers, and a check whether it is
/// linearizable.
///
/// Every read returns a prefix of the longest one. So the order of all appends is known, and no
/// search is needed: operations that do not overlap must follow that order.
public final class ListHistory {
    private final List<ListOperation> operations = new ArrayList<>();
    private final Set<Long> proposed = new HashSet<>();
    private long[] longest = {};

    /// Creates an empty history.
    public ListHistory() {
        // nothing to initialize
    }

    /// Records a number before its append is sent. A read must not return unknown numbers.
    public void propose(long value) {
        proposed.add(value);
    }

    /// Records a completed or abandoned operation.
    public void add(ListOperation operation) {
        operations.add(operation);
    }

    /// Records a list that some replica returned, in its current or an earlier state.
    ///
    /// @return the error in the list; null if there is none
    public @Nullable String recordRead(long[] values) {
        int common = Math.min(values.length, longest.length);
        if (!Arrays.equals(values, 0, common, longest, 0, common)) {
            return "returned %s and %s, and neither is a prefix of the other"
                    .formatted(Arrays.toString(longest), Arrays.toString(values));
        }
        if (values.length > longest.length) {
            for (int i = longest.length; i < values.length; i++) {
                if (!proposed.contains(values[i])) {
                    return "returned " + values[i] + ", which no client appended";
                }
            }
            longest = values;
        }
        return null;
    }

    /// Checks the history.
    ///
    /// @param open appends without an answer so far
    /// @return the error in the history; null if there is none
    public @Nullable String findError(List<ListOperation> open) {
        Map<Long, Integer> positions = new HashMap<>();
        for (int i = 0; i < longest.length; i++) {
            if (positions.put(longest[i], i) != null) {
                return longest[i] + " was appended twice: " + Arrays.toString(longest);
            }
        }
        Map<Integer, Long> claimed = new HashMap<>();
        List<Placed> placed = new ArrayList<>();
        for (ListOperation operation : operations) {
            if (!operation.isRead() && operation.isAnswered()) {
                Integer position = positions.get(operation.value());
                boolean isThere =
                        operation.length() < longest.length
                                ? position != null && position == operation.length()
                                : position == null;
                Long other = claimed.put(operation.length(), operation.value());
                if (!isThere || other != null) {
                    return "%s was acknowledged at position %d (also %s), but the list is %s"
                            .formatted(
                                    operation.value(),
                                    operation.length(),
                                    other,
                                    Arrays.toString(longest));
                }
            }
            place(operation, positions, placed);
        }
        open.forEach(operation -> place(operation, positions, placed));
        return disorder(placed);
    }

    /// An operation and its position in the order of effects: a read of n numbers stands between
    /// the append of the n-th number and the next one.
    private record Placed(ListOperation operation, long place) {}

    private static void place(
            ListOperation operation, Map<Long, Integer> positions, List<Placed> placed) {
        if (operation.isRead()) {
            placed.add(new Placed(operation, 2L * operation.length()));
            return;
        }
        Integer position = positions.get(operation.value());
        if (position != null) {
            placed.add(new Placed(operation, 2L * position + 1));
        } else if (operation.isAnswered()) {
            placed.add(new Placed(operation, 2L * operation.length() + 1));
        }
        // otherwise the append may take effect at any later time, or never
    }

    /// Finds an operation that was called after the return of another one but stands before it in
    /// the order of effects.
    private static @Nullable String disorder(List<Placed> placed) {
        List<Placed> byCall = new ArrayList<>(placed);
        byCall.sort(Comparator.comparingLong(one -> one.operation().callNanos()));
        List<Placed> byReturn = new ArrayList<>(placed);
        byReturn.sort(Comparator.comparingLong(one -> one.operation().returnNanos()));
        Placed furthest = null;
        int returned = 0;
        for (Placed next : byCall) {
            while (returned < byReturn.size()
                    && byReturn.get(returned).operation().returnNanos()
                            < next.operation().callNanos()) {
                Placed before = byReturn.get(returned++);
                if (furthest == null || before.place() > furthest.place()) {
                    furthest = before;
                }
            }
            if (furthest != null && furthest.place() > next.place()) {
                return "%s was called after %s had returned, but took effect before it"
                        .formatted(next.operation(), furthest.operation());
            }
        }
        return null;
    }

    @Override
    public String toString() {
        return operations.toString();
    }
}
