package dev.quorate.internal.sim.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Decides whether the history of one register is linearizable.
///
/// Searches the possible orders of the operations depth first, and skips combinations of completed
/// operations and value that it has seen before (Wing and Gong 1993; Lowe 2017). Unanswered
/// operations whose value was never observed are left out: no other operation can depend on them.
/// Those that do the same, such as deletions, are interchangeable, and are tried only in the order
/// of their calls.
///
/// @see <a href="https://doi.org/10.1002/cpe.3928">Lowe, "Testing for linearizability", 2017</a>
public final class LinearizabilityChecker {
    /// Result of a check.
    public enum Verdict {
        /// Some order explains every answer.
        LINEARIZABLE,
        /// No order explains them.
        VIOLATED,
        /// The search reached its limit.
        UNDECIDED,
    }

    private record State(BitSet done, long value) {}

    /// The call or the return of an operation, in a linked list. Operations are unlinked while the
    /// search treats them as completed.
    private static final class Node {
        private final int operation;
        private final boolean isCall;
        private Node before = this;
        private Node after = this;
        private Node counterpart = this;

        Node(int operation, boolean isCall) {
            this.operation = operation;
            this.isCall = isCall;
        }

        void unlink() {
            before.after = after;
            after.before = before;
        }

        void relink() {
            before.after = this;
            after.before = this;
        }
    }

    private final long stepsMax;

    /// @param stepsMax number of steps after which the search gives up
    public LinearizabilityChecker(long stepsMax) {
        this.stepsMax = stepsMax;
    }

    /// Checks the history of one register with the initial value 0.
    public Verdict check(List<Operation> history) {
        List<Operation> relevant = withoutUnobserved(history);
        int answered = (int) relevant.stream().filter(Operation::isAnswered).count();
        Node head = linked(relevant);
        int[] twins = earlierTwins(relevant);
        BitSet done = new BitSet(relevant.size());
        Set<State> seen = new HashSet<>();
        List<Node> taken = new ArrayList<>();
        List<Long> values = new ArrayList<>();
        long value = 0;
        int answeredDone = 0;
        Node at = head.after;
        for (long step = 0; step < stepsMax; step++) {
            if (answeredDone == answered) {
                return Verdict.LINEARIZABLE;
            }
            if (at != head && at.isCall) {
                Operation operation = relevant.get(at.operation);
                boolean isUseful =
                        operation.isAnswered()
                                || (operation.after(value) != value
                                        && (twins[at.operation] < 0
                                                || done.get(twins[at.operation])));
                if (isUseful
                        && operation.fits(value)
                        && isNew(seen, done, at, operation.after(value))) {
                    taken.add(at);
                    values.add(value);
                    value = operation.after(value);
                    done.set(at.operation);
                    answeredDone += operation.isAnswered() ? 1 : 0;
                    at.unlink();
                    at.counterpart.unlink();
                    at = head.after;
                } else {
                    at = at.after;
                }
                continue;
            }
            // the return of an operation that is not completed yet: undo the last choice
            if (taken.isEmpty()) {
                return Verdict.VIOLATED;
            }
            Node last = taken.removeLast();
            value = values.removeLast();
            done.clear(last.operation);
            answeredDone -= relevant.get(last.operation).isAnswered() ? 1 : 0;
            last.counterpart.relink();
            last.relink();
            at = last.after;
        }
        return Verdict.UNDECIDED;
    }

    /// For each unanswered operation, the last earlier one that does the same; -1 for none.
    private static int[] earlierTwins(List<Operation> byCall) {
        record Action(Operation.Kind kind, long argument, long expected) {}
        Map<Action, Integer> last = new HashMap<>();
        int[] twins = new int[byCall.size()];
        for (int i = 0; i < twins.length; i++) {
            Operation one = byCall.get(i);
            Integer twin =
                    one.isAnswered()
                            ? null
                            : last.put(new Action(one.kind(), one.argument(), one.expected()), i);
            twins[i] = twin == null ? -1 : twin;
        }
        return twins;
    }

    private static boolean isNew(Set<State> seen, BitSet done, Node call, long value) {
        BitSet with = (BitSet) done.clone();
        with.set(call.operation);
        return seen.add(new State(with, value));
    }

    private static List<Operation> withoutUnobserved(List<Operation> history) {
        Set<Long> observed = new TreeSet<>();
        for (Operation operation : history) {
            if (operation.isAnswered()) {
                observed.add(operation.observed());
            } else if (operation.kind() == Operation.Kind.COMPARE_AND_SET) {
                // if the operation took effect, the register held this value
                observed.add(operation.expected());
            }
        }
        return history.stream()
                .filter(operation ->
                        operation.isAnswered()
                                || (operation.kind() != Operation.Kind.READ
                                        && observed.contains(operation.argument())))
                .sorted(Comparator.comparingLong(Operation::callNanos))
                .toList();
    }

    private static Node linked(List<Operation> operations) {
        record Moment(long nanos, Node node) {}
        List<Moment> moments = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            Node call = new Node(i, true);
            Node end = new Node(i, false);
            call.counterpart = end;
            end.counterpart = call;
            moments.add(new Moment(operations.get(i).callNanos(), call));
            moments.add(new Moment(operations.get(i).returnNanos(), end));
        }
        // at equal times, calls come before returns: the operations overlap
        moments.sort(
                Comparator.comparingLong(Moment::nanos)
                        .thenComparing(moment -> !moment.node().isCall));
        Node head = new Node(-1, false);
        Node last = head;
        for (Moment moment : moments) {
            moment.node().before = last;
            last.after = moment.node();
            last = moment.node();
        }
        last.after = head;
        head.before = last;
        return head;
    }
}
