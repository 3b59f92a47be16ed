package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.history.LinearizabilityChecker;
import dev.quorate.internal.sim.history.Operation;
import dev.quorate.internal.sim.history.Operation.Kind;
import dev.quorate.internal.sim.workload.Workload.Next;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Operations on registers, with the history of each register.
final class RegisterWorkload {
    private static final long STEPS_MAX = 400_000;

    /// One operation.
    private final class RegisterRequest implements RequestClient.Request {
        private final long register;
        private final Kind kind;
        private final @Nullable ReadLevel level;
        private final long argument;
        private final long expected;
        private final @Nullable SessionKey session;
        private final Next then;
        private final long calledNanos = world.nowNanos();

        RegisterRequest(
                long register,
                Kind kind,
                @Nullable ReadLevel level,
                long argument,
                long expected,
                @Nullable SessionKey session,
                Next then) {
            this.register = register;
            this.kind = kind;
            this.level = level;
            this.argument = argument;
            this.expected = expected;
            this.session = session;
            this.then = then;
        }

        @Override
        public GroupId group() {
            return RegisterWorkload.this.group(register);
        }

        @Override
        public Bytes body() {
            return switch (kind) {
                case READ -> RegisterState.number(register);
                case WRITE -> RegisterState.write(register, argument);
                case COMPARE_AND_SET -> RegisterState.compareAndSet(register, expected, argument);
            };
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
            Bytes result = how.result();
            if (result.length() != Long.BYTES) {
                throw world.unsafe(by + " answered " + result + " to " + this);
            }
            long observed = RegisterState.number(result);
            if (observed != 0 && !proposed(register).contains(observed)) {
                throw world.unsafe(
                        by + " returned " + observed + ", which was never written, for " + this);
            }
            if (level == null || requests.isExact(level)) {
                lastSeen.put(register, observed);
                history(register).add(operation(observed, world.nowNanos()));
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
                history(register).add(unanswered());
            }
            then.givenUp();
        }

        Operation unanswered() {
            return operation(0, Long.MAX_VALUE);
        }

        private Operation operation(long observed, long returnNanos) {
            return new Operation(kind, argument, expected, observed, calledNanos, returnNanos);
        }

        @Override
        public String toString() {
            return "%s %d (%d, %d) of register %d in session %s"
                    .formatted(kind, argument, expected, calledNanos, register, session);
        }
    }

    private final World world;
    private final RequestClient requests;
    private final TreeMap<Long, List<Operation>> histories = new TreeMap<>();
    private final TreeMap<Long, TreeSet<Long>> proposed = new TreeMap<>();
    private final Map<Long, Long> lastSeen = new TreeMap<>();
    private long lastValue;

    RegisterWorkload(World world, RequestClient requests) {
        this.world = world;
        this.requests = requests;
    }

    void read(long register, ReadLevel level, Next then) {
        requests.send(new RegisterRequest(register, Kind.READ, level, 0, 0, null, then));
    }

    void write(long register, @Nullable SessionKey session, Next then) {
        requests.send(writing(register, session, then));
    }

    void compareAndSet(long register, @Nullable SessionKey session, Next then) {
        long expected = lastSeen.getOrDefault(register, 0L);
        requests.send(
                new RegisterRequest(
                        register,
                        Kind.COMPARE_AND_SET,
                        null,
                        fresh(register),
                        expected,
                        session,
                        then));
    }

    /// Writes to a register, with retries until there is an answer.
    void writeUntilAnswered(long register, Next then) {
        requests.sendUntilAnswered(writing(register, null, then));
    }

    /// Checks all histories. Operations in progress count as unanswered.
    void check() {
        TreeMap<Long, List<Operation>> open = new TreeMap<>();
        requests.forEachOpen(request -> {
            if (request instanceof RegisterRequest mine && mine.level == null) {
                open.computeIfAbsent(mine.register, _ -> new ArrayList<>()).add(mine.unanswered());
            }
        });
        LinearizabilityChecker checker = new LinearizabilityChecker(STEPS_MAX);
        for (Map.Entry<Long, List<Operation>> answered : histories.entrySet()) {
            List<Operation> history = new ArrayList<>(answered.getValue());
            history.addAll(open.getOrDefault(answered.getKey(), List.of()));
            switch (checker.check(history)) {
                case LINEARIZABLE -> {}
                case UNDECIDED ->
                        throw world.unsafe(
                                "the history of register %d is too complex to check"
                                        .formatted(answered.getKey()));
                case VIOLATED ->
                        throw world.unsafe(
                                "register %d is not linearizable; its history: %s"
                                        .formatted(answered.getKey(), history));
            }
        }
    }

    private RegisterRequest writing(long register, @Nullable SessionKey session, Next then) {
        return new RegisterRequest(register, Kind.WRITE, null, fresh(register), 0, session, then);
    }

    private long fresh(long register) {
        long value = ++lastValue;
        proposed(register).add(value);
        return value;
    }

    private Set<Long> proposed(long register) {
        return proposed.computeIfAbsent(register, _ -> new TreeSet<>());
    }

    private List<Operation> history(long register) {
        return histories.computeIfAbsent(register, _ -> new ArrayList<>());
    }

    private GroupId group(long register) {
        return requests.groupOf(register);
    }
}
