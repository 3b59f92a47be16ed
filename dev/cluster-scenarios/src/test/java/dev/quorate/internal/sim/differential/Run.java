package dev.quorate.internal.sim.differential;

import dev.quorate.internal.sim.Prng;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// Runs one implementation with the given faults. Every client sends unique commands, one after the
/// other, and retries each until it is acknowledged.
final class Run {
    static final int CLIENTS = 3;

    /// The clients finish their commands after the faults have ended.
    private static final long END_NANOS = FaultSchedule.CALM_NANOS + 60 * FaultSchedule.SECOND;

    private static final int COMMANDS = 40;
    private static final long RETRY_NANOS = 4 * FaultSchedule.SECOND;

    private final Timeline time = new Timeline();
    private final Network network;
    private final Group group;
    private final Prng random;
    private final List<Client> clients = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();

    /// Creates the group for a run.
    interface GroupFactory {
        Group create(Timeline time, Network network, long seed);
    }

    /// Result of a run.
    ///
    /// @param committed the distinct commands, in the order of their first commit
    /// @param duplicates how many retries were committed again
    record Outcome(List<String> committed, int duplicates) {
        /// The committed commands of one client.
        List<String> of(int client) {
            String prefix = "client " + client + " ";
            return committed.stream().filter(command -> command.startsWith(prefix)).toList();
        }
    }

    private Run(FaultSchedule schedule, GroupFactory factory) {
        network = new Network(time, schedule.seed() + 1);
        group = factory.create(time, network, schedule.seed() + 2);
        random = new Prng(schedule.seed() + 3);
        for (FaultSchedule.Fault fault : schedule.faults()) {
            time.after(fault.nanos(), () -> apply(fault));
        }
        time.after(FaultSchedule.CALM_NANOS, network::calm);
        for (int node = 0; node < FaultSchedule.NODES; node++) {
            group.start(node);
        }
        for (int id = 0; id < CLIENTS; id++) {
            Client client = new Client(id);
            clients.add(client);
            client.tryLater(FaultSchedule.SECOND);
        }
    }

    /// @throws AssertionError if the implementation violates one of its guarantees
    static Outcome of(FaultSchedule schedule, GroupFactory factory) {
        return new Run(schedule, factory).play();
    }

    private Outcome play() {
        while (time.nowNanos() < END_NANOS) {
            time.runUntil(time.nowNanos() + FaultSchedule.SECOND / 2);
            requireOneHistory();
        }
        for (Client client : clients) {
            require(
                    client.done == COMMANDS,
                    "client %d has %d of %d commands acknowledged"
                            .formatted(client.id, client.done, COMMANDS));
        }
        List<String> history = group.applied(0);
        for (int node = 1; node < FaultSchedule.NODES; node++) {
            require(
                    history.equals(group.applied(node)),
                    "the nodes have applied different commands");
        }
        List<String> committed = List.copyOf(new LinkedHashSet<>(history));
        require(committed.containsAll(acknowledged), "an acknowledged command is lost");
        return new Outcome(committed, history.size() - committed.size());
    }

    private void apply(FaultSchedule.Fault fault) {
        switch (fault) {
            case FaultSchedule.Fault.Cut(_, int from, int to) -> network.cut(from, to);
            case FaultSchedule.Fault.Heal _ -> network.heal();
            case FaultSchedule.Fault.Crash(_, int node) -> group.crash(node);
            case FaultSchedule.Fault.Restart(_, int node) -> group.start(node);
        }
    }

    /// State machine safety: the applied commands of one node are a prefix of those of the other.
    private void requireOneHistory() {
        for (int node = 1; node < FaultSchedule.NODES; node++) {
            List<String> one = group.applied(node - 1);
            List<String> other = group.applied(node);
            int common = Math.min(one.size(), other.size());
            require(
                    one.subList(0, common).equals(other.subList(0, common)),
                    "two nodes applied different commands in the same place");
        }
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(
                    "%s at %.1f s with %s"
                            .formatted(
                                    otherwise,
                                    time.nowNanos() / 1e9,
                                    group.getClass().getSimpleName()));
        }
    }

    private final class Client {
        private final int id;
        private int done;
        private long plans;

        Client(int id) {
            this.id = id;
        }

        /// Tries again later. Replaces an earlier plan.
        private void tryLater(long nanos) {
            long plan = ++plans;
            time.after(
                    nanos,
                    () -> {
                        if (plan == plans) {
                            tryNow();
                        }
                    });
        }

        private void tryNow() {
            List<Integer> leaders = new ArrayList<>();
            for (int node = 0; node < FaultSchedule.NODES; node++) {
                if (group.leads(node)) {
                    leaders.add(node);
                }
            }
            tryLater(leaders.isEmpty() ? FaultSchedule.SECOND / 5 : RETRY_NANOS);
            if (!leaders.isEmpty()) {
                int number = done;
                String command = "client " + id + " command " + number;
                group.propose(random.pick(leaders), command, () -> acknowledged(number, command));
            }
        }

        /// The answer to any attempt counts.
        private void acknowledged(int number, String command) {
            if (number == done) {
                acknowledged.add(command);
                done++;
                plans++;
                if (done < COMMANDS) {
                    tryLater(random.nextLong(FaultSchedule.SECOND / 10, 3 * FaultSchedule.SECOND));
                }
            }
        }
    }
}
