package dev.quorate.internal.kvsim.redis;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Searches for one order of all calls, on all keys, in which a [RedisModel] gives their replies.
/// The order must respect real time and pipelines. It knows nothing of logs, so a torn transaction,
/// a stale read or a key that returns after its expiry all leave it without one.
public final class SerialHistory {
    private static final int STATES_MAX = 300_000;

    /// The result of the search.
    public enum Verdict {
        SERIAL,
        IMPOSSIBLE,
        UNDECIDED
    }

    /// A call that was sent.
    public static final class Operation {
        public final RedisCall call;

        /// The keys that it names.
        public final Set<String> keys;

        /// Earlier calls of its pipeline that must take effect first.
        public final List<Operation> after = new ArrayList<>();

        /// The `WATCH` of an `EXEC`.
        public @Nullable Operation watch;

        private final int number;
        private final long begun;
        private long ended = Long.MAX_VALUE;
        private @Nullable String reply;

        private Operation(RedisCall call, Set<String> keys, int number, long begun) {
            this.call = call;
            this.keys = keys;
            this.number = number;
            this.begun = begun;
        }

        public boolean isWatch() {
            return call.commands().getFirst().getFirst().equals("watch");
        }

        public boolean isRead() {
            return call.kind() == RedisCall.Kind.READ;
        }

        @Override
        public String toString() {
            return call.commands() + " replies " + reply;
        }
    }

    /// @param intact watches whose keys have not changed
    private record State(BitSet done, Map<String, RedisModel.Value> keys, Set<Operation> intact) {}

    private final List<Operation> all = new ArrayList<>();
    private final BitSet ignored = new BitSet();
    private final BitSet unanswered = new BitSet();

    /// For each state without its unanswered calls, the sets of those with which it was searched.
    private final Map<State, List<BitSet>> visited = new HashMap<>();

    private int states;
    private long clock;
    private long furthest;
    private String obstacle = "";

    /// Records a call. Without a reply it may take effect at any later time, or never.
    public Operation begin(RedisCall call, Set<String> keys) {
        all.add(new Operation(call, keys, all.size(), ++clock));
        return all.getLast();
    }

    public void replied(Operation operation, String reply) {
        operation.reply = reply;
        operation.ended = ++clock;
    }

    /// The call must have no effect.
    public void refused(Operation operation) {
        ignored.set(operation.number);
    }

    /// Where the search has got stuck.
    public String obstacle() {
        return obstacle;
    }

    public Verdict check() {
        Set<Operation> guards = new HashSet<>();
        all.stream().filter(one -> one.reply != null).forEach(one -> guards.add(one.watch));
        for (Operation one : all) {
            if ((one.isRead() && one.reply == null) || (one.isWatch() && !guards.contains(one))) {
                refused(one);
            }
            unanswered.set(one.number, one.reply == null);
        }
        if (search(new State(ignored, Map.of(), Set.of()))) {
            return Verdict.SERIAL;
        }
        return states < STATES_MAX ? Verdict.IMPOSSIBLE : Verdict.UNDECIDED;
    }

    private boolean search(State state) {
        if (states >= STATES_MAX || !isNew(state)) {
            return false;
        }
        List<Operation> next = candidates(state.done());
        if (next.isEmpty() || next.getFirst().reply == null) {
            return true;
        }
        if (next.getFirst().ended > furthest) {
            furthest = next.getFirst().ended;
            obstacle = next + " on " + new TreeMap<>(state.keys());
        }
        for (Operation one : next) {
            // a read that fits cannot spoil anything
            State after = one.isRead() && !one.isWatch() ? execute(state, one) : null;
            if (after != null) {
                return search(after);
            }
        }
        for (Operation one : next) {
            State after = execute(state, one);
            if (after != null && search(after)) {
                return true;
            }
        }
        // time stands still in the model: a short time to live may end between any two calls
        for (var key : state.keys().entrySet()) {
            if (key.getValue().expiryMicros() <= CommandMix.TTL_MILLIS_MAX * 1_000L) {
                Map<String, RedisModel.Value> keys = new HashMap<>(state.keys());
                keys.remove(key.getKey());
                if (search(changed(state, keys))) {
                    return true;
                }
            }
        }
        return false;
    }

    /// An unanswered call need never take effect. So a state has no new continuation if an equal
    /// one was reached with only some of its unanswered calls.
    private boolean isNew(State state) {
        BitSet answered = (BitSet) state.done().clone();
        answered.andNot(unanswered);
        BitSet unused = (BitSet) unanswered.clone();
        unused.andNot(state.done());
        List<BitSet> earlier =
                visited.computeIfAbsent(
                        new State(answered, state.keys(), state.intact()), _ -> new ArrayList<>(1));
        if (earlier.stream().anyMatch(used -> !used.intersects(unused))) {
            return false;
        }
        BitSet used = (BitSet) state.done().clone();
        used.and(unanswered);
        earlier.add(used);
        states++;
        return true;
    }

    /// The calls that may be next, by the time of their replies.
    private List<Operation> candidates(BitSet done) {
        List<Operation> next = new ArrayList<>();
        long firstEnd = Long.MAX_VALUE;
        for (int i = done.nextClearBit(0);
                i < all.size() && all.get(i).begun < firstEnd;
                i = done.nextClearBit(i + 1)) {
            Operation one = all.get(i);
            firstEnd = Math.min(firstEnd, one.ended);
            if (one.after.stream()
                    .allMatch(earlier -> earlier.reply == null || done.get(earlier.number))) {
                next.add(one);
            }
        }
        next.sort(Comparator.comparingLong(one -> one.ended));
        return next;
    }

    /// Null if the call cannot have been executed in this state.
    private @Nullable State execute(State state, Operation one) {
        Map<String, RedisModel.Value> keys = new HashMap<>(state.keys());
        String reply =
                one.isWatch()
                        ? RedisModel.OK
                        : new RedisModel(keys, 0).execute(one.call.commands());
        boolean isAborted =
                one.watch != null
                        && (one.reply != null || !ignored.get(one.watch.number))
                        && !state.intact().contains(one.watch);
        if (isAborted
                || (one.reply == null ? keys.equals(state.keys()) : !one.reply.equals(reply))) {
            return null;
        }
        State after = changed(state, keys);
        after.done().set(one.number);
        after.intact().remove(one.watch);
        if (one.isWatch()) {
            after.intact().add(one);
        }
        return after;
    }

    private static State changed(State before, Map<String, RedisModel.Value> keys) {
        Set<Operation> intact = new HashSet<>(before.intact());
        intact.removeIf(watch ->
                watch.keys.stream()
                        .anyMatch(key -> !Objects.equals(before.keys().get(key), keys.get(key))));
        return new State((BitSet) before.done().clone(), keys, intact);
    }
}
