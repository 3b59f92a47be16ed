package dev.quorate.internal.kvsim.transactions;

import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The calls of clients that read lists and append their own number. The final lists show the order
/// of all writes, so no search is needed: the history is strictly serializable if its write, read
/// and real-time dependencies have no cycle.
public final class AppendHistory {
    /// A call, or the moment of a reply.
    public static final class Call {
        public final int number;
        final String kind;
        private final SlotSet writes;
        private final List<Call> before = new ArrayList<>();
        private @Nullable Map<Integer, ListPrefix> reads;
        private boolean hasNoEffect;

        private Call(int number, String kind, SlotSet writes) {
            this.number = number;
            this.kind = kind;
            this.writes = writes;
        }

        /// It has written nothing, and never will.
        public void withoutEffect() {
            hasNoEffect = true;
        }

        @Override
        public String toString() {
            return "%s %d (writes %s, read %s)".formatted(kind, number, writes, reads);
        }
    }

    private static final String REPLY = "reply";

    private final List<Call> calls = new ArrayList<>();
    private @Nullable Call lastReply;

    /// Records a call before it is sent.
    public Call begin(String kind, SlotSet writes) {
        Call call = new Call(calls.size(), kind, writes);
        if (lastReply != null) {
            call.before.add(lastReply);
        }
        calls.add(call);
        return call;
    }

    /// Records what a call has read before its writes.
    ///
    /// @return false if an earlier reply to it was different
    public boolean replied(Call call, Map<Integer, ListPrefix> reads) {
        if (call.reads != null) {
            return call.reads.equals(reads);
        }
        call.reads = reads;
        lastReply = begin(REPLY, SlotSet.NONE);
        lastReply.before.add(call);
        return true;
    }

    /// What is wrong with the history; null for nothing. Called once.
    public @Nullable String findError(Map<Integer, SlotList> lists) {
        Map<Call, SlotSet> written = new HashMap<>();
        Map<Call, Long> times = new HashMap<>();
        for (Map.Entry<Integer, SlotList> list : lists.entrySet()) {
            Call previous = null;
            long micros = 0;
            for (SlotList.Item item : list.getValue().items) {
                Call call = calls.get((int) item.number());
                if (written.getOrDefault(call, SlotSet.NONE).contains(list.getKey())) {
                    return "applied twice: " + call;
                }
                if (times.computeIfAbsent(call, _ -> item.micros()) != item.micros()
                        || (item.micros() > 0 && item.micros() < micros)) {
                    return "a restore to some moment would tear or reorder " + call;
                }
                micros = Math.max(micros, item.micros());
                written.merge(call, SlotSet.of(list.getKey()), SlotSet::union);
                if (previous != null) {
                    call.before.add(previous);
                }
                previous = call;
            }
        }
        for (Call call : calls) {
            SlotSet found = written.getOrDefault(call, SlotSet.NONE);
            if ((call.reads != null || !found.isEmpty())
                    && !found.equals(call.hasNoEffect ? SlotSet.NONE : call.writes)) {
                return (call.hasNoEffect ? "refused but applied: " : "lost or partial: ")
                        + call
                        + " is in "
                        + found;
            }
            if (!addReads(call, lists)) {
                return "read a value that did not last: " + call;
            }
        }
        return findCycle();
    }

    private boolean addReads(Call call, Map<Integer, SlotList> lists) {
        for (Map.Entry<Integer, ListPrefix> read :
                Objects.requireNonNullElse(call.reads, Map.<Integer, ListPrefix>of()).entrySet()) {
            SlotList list = lists.getOrDefault(read.getKey(), new SlotList());
            int length = read.getValue().length();
            if (!list.prefix(length).equals(read.getValue())) {
                return false;
            }
            if (length > 0) {
                call.before.add(calls.get((int) list.items.get(length - 1).number()));
            }
            if (length < list.items.size() && list.items.get(length).number() != call.number) {
                calls.get((int) list.items.get(length).number()).before.add(call);
            }
        }
        return true;
    }

    private @Nullable String findCycle() {
        Set<Call> ordered = new HashSet<>();
        for (Call call : calls) {
            List<Call> path = new ArrayList<>(List.of(call));
            while (!path.isEmpty()) {
                Call next =
                        path.getLast().before.stream()
                                .filter(earlier -> !ordered.contains(earlier))
                                .findFirst()
                                .orElse(null);
                if (next == null) {
                    ordered.add(path.removeLast());
                } else if (path.contains(next)) {
                    return "not strictly serializable; each of these follows the next: "
                            + path.stream()
                                    .skip(path.indexOf(next))
                                    .filter(one -> !one.kind.equals(REPLY))
                                    .toList();
                } else {
                    path.add(next);
                }
            }
        }
        return null;
    }
}
