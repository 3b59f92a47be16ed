package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.history.ListHistory;
import dev.quorate.internal.sim.history.ListOperation;
import dev.quorate.internal.sim.workload.Workload.Next;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Operations on lists: clients append unique numbers and read whole lists. Unlike a register,
/// where the next write hides an error, a list shows every lost, repeated or reordered write.
final class ListWorkload {
    /// One operation: an append, or a read if `value` is 0.
    private final class ListRequest implements RequestClient.Request {
        private final long list;
        private final long value;
        private final @Nullable ReadLevel level;
        private final @Nullable SessionKey session;
        private final Next then;
        private final long calledNanos = world.nowNanos();

        ListRequest(
                long list,
                long value,
                @Nullable ReadLevel level,
                @Nullable SessionKey session,
                Next then) {
            this.list = list;
            this.value = value;
            this.level = level;
            this.session = session;
            this.then = then;
        }

        @Override
        public GroupId group() {
            return ListWorkload.this.group(list);
        }

        @Override
        public Bytes body() {
            return level == null
                    ? RegisterState.append(list, value)
                    : RegisterState.wholeList(list);
        }

        @Override
        public @Nullable ReadLevel level() {
            return level;
        }

        @Override
        public @Nullable SessionKey session() {
            return session;
        }

        @Override
        public void answered(NodeId by, Outcome.Applied how) {
            if (level == null) {
                int length = (int) RegisterState.number(how.result());
                history(list).add(new ListOperation(value, length, calledNanos, world.nowNanos()));
            } else {
                long[] values = RegisterState.numbers(how.result());
                require(list, by, history(list).recordRead(values));
                if (requests.isExact(level)) {
                    history(list)
                            .add(ListOperation.read(values.length, calledNanos, world.nowNanos()));
                }
            }
            then.done();
        }

        @Override
        public void refused() {
            then.givenUp();
        }

        @Override
        public void inDoubt() {
            if (level == null) {
                history(list).add(unanswered());
            }
            then.givenUp();
        }

        ListOperation unanswered() {
            return ListOperation.unanswered(value, calledNanos);
        }

        @Override
        public String toString() {
            return (level == null ? "append of " + value + " to" : level + " read of")
                    + " list "
                    + list
                    + " at "
                    + calledNanos;
        }
    }

    private final World world;
    private final RequestClient requests;
    private final TreeMap<Long, ListHistory> histories = new TreeMap<>();
    private long lastValue;

    ListWorkload(World world, RequestClient requests) {
        this.world = world;
        this.requests = requests;
    }

    void append(long list, @Nullable SessionKey session, Next then) {
        long value = ++lastValue;
        history(list).propose(value);
        requests.send(new ListRequest(list, value, null, session, then));
    }

    void read(long list, ReadLevel level, Next then) {
        requests.send(new ListRequest(list, 0, level, null, then));
    }

    /// Reads a list, with retries until there is an answer.
    void readUntilAnswered(long list, Next then) {
        requests.sendUntilAnswered(new ListRequest(list, 0, ReadLevel.LINEARIZABLE, null, then));
    }

    /// The lists that have been used.
    List<Long> used() {
        return List.copyOf(new TreeSet<>(histories.keySet()));
    }

    /// Checks all histories.
    void check() {
        TreeMap<Long, List<ListOperation>> open = new TreeMap<>();
        requests.forEachOpen(request -> {
            if (request instanceof ListRequest mine && mine.level == null) {
                open.computeIfAbsent(mine.list, _ -> new ArrayList<>()).add(mine.unanswered());
            }
        });
        histories.forEach((list, history) -> {
            String error = history.findError(open.getOrDefault(list, List.of()));
            if (error != null) {
                throw world.unsafe(
                        "list %d is not linearizable: %s; its history: %s"
                                .formatted(list, error, history));
            }
        });
    }

    private void require(long list, NodeId by, @Nullable String error) {
        if (error != null) {
            throw world.unsafe("list " + list + ", read at " + by + ", " + error);
        }
    }

    private ListHistory history(long list) {
        return histories.computeIfAbsent(list, _ -> new ListHistory());
    }

    GroupId group(long list) {
        return requests.groupOf(list);
    }
}
