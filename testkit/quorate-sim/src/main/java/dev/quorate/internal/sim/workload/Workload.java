package dev.quorate.internal.sim.workload;

import static java.util.stream.Collectors.joining;

import dev.quorate.api.ReadLevel;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.ClientProfile;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.ClusterInspector;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The clients of a run. Each works on registers and lists, one operation at a time. Records all
/// answers for the final check.
public final class Workload implements SimWorkload {
    private static final int SESSION_EPOCH = 7;

    /// Continuation of an operation.
    interface Next {
        /// The operation was answered.
        void done();

        /// The operation was given up without an answer.
        default void givenUp() {
            done();
        }
    }

    private final World world;
    private final List<SimNode> nodes;
    private final ClusterInspector inspector;
    private final RequestClient requests;
    private final RegisterWorkload registers;
    private final ListWorkload lists;
    private final StrayRequests strays;
    private final Prng random;
    private final TreeMap<Long, GroupId> unanswered = new TreeMap<>();
    private ClientProfile profile;
    private boolean running;
    private long lastProbe;
    private long lastSequence;

    /// @param nodes all nodes; the caller adds them later
    public Workload(
            World world, List<SimNode> nodes, ClusterInspector inspector, RequestClient requests) {
        this.world = world;
        this.nodes = nodes;
        this.inspector = inspector;
        this.requests = requests;
        random = world.random.fork();
        registers = new RegisterWorkload(world, requests);
        lists = new ListWorkload(world, requests);
        strays = new StrayRequests(world, nodes, requests);
        profile = ClientProfile.drawn(random);
    }

    @Override
    public void useProfile(ClientProfile others) {
        profile = others;
    }

    @Override
    public void start() {
        requests.stopRetries(false);
        if (!running) {
            running = true;
            for (int client = 0; client < world.config.load().clients(); client++) {
                think(client);
            }
        }
    }

    @Override
    public void stop() {
        running = false;
        requests.stopRetries(true);
    }

    private void think(int client) {
        world.events.after(
                1 + random.nextLong(world.config.load().thinkMax().toNanos()), () -> next(client));
    }

    private void next(int client) {
        if (!running) {
            return;
        }
        Next then = () -> think(client);
        long key = random.nextInt(world.config.load().keys());
        strays.send(key);
        boolean onList = random.chance(profile.lists());
        if (random.chance(profile.reads())) {
            if (onList) {
                lists.read(key, level(), then);
            } else {
                registers.read(key, level(), then);
            }
        } else if (onList) {
            lists.append(key, session(client, key), then);
        } else if (random.chance(0.66)) {
            registers.write(key, session(client, key), then);
        } else {
            registers.compareAndSet(key, session(client, key), then);
        }
    }

    private ReadLevel level() {
        double dice = random.nextDouble();
        if (dice < profile.leases()) {
            return ReadLevel.LEASE;
        }
        if (dice < profile.leases() + profile.weak()) {
            return random.chance(0.25)
                    ? ReadLevel.LOCAL
                    : new ReadLevel.Bounded(random.nextLong(3_000_000L));
        }
        return ReadLevel.LINEARIZABLE;
    }

    /// The key of a client's next session write, with a random time limit; null for a write without
    /// a session.
    private @Nullable SessionKey session(int client, long key) {
        if (!random.chance(profile.sessions())) {
            return null;
        }
        long nowMicros = random.pick(nodes).now().wallMicros();
        long timeoutMicros = random.pick(List.of(0L, 500_000L, 5_000_000L, 60_000_000L));
        return new SessionKey(
                (int) key, SESSION_EPOCH, client, ++lastSequence, nowMicros + timeoutMicros);
    }

    // ---- final checks --------------------------------------------------------------------------

    /// Writes to every data group and reads every list, with retries until each has answered.
    @Override
    public void probe() {
        unanswered.clear();
        for (int group = 1; group <= world.config.groups(); group++) {
            // register r belongs to group (r % groups) + 1
            long register = group - 1L;
            probeGroup(new GroupId(group), then -> registers.writeUntilAnswered(register, then));
        }
        for (long list : lists.used()) {
            probeGroup(lists.group(list), then -> lists.readUntilAnswered(list, then));
        }
    }

    private interface FinalOperation {
        void with(Next then);
    }

    private void probeGroup(GroupId group, FinalOperation operation) {
        long mark = ++lastProbe;
        unanswered.put(mark, group);
        operation.with(
                new Next() {
                    @Override
                    public void done() {
                        unanswered.remove(mark);
                    }

                    @Override
                    public void givenUp() {
                        world.events.after(10_000_000L, () -> operation.with(this));
                    }
                });
    }

    /// Whether all data groups that can serve have answered the operations of the last [#probe].
    @Override
    public boolean allServed() {
        Map.Entry<Long, GroupId> first = unanswered.firstEntry();
        if (first == null) {
            return true;
        }
        return !inspector.canServe(first.getValue())
                && unanswered.values().stream().noneMatch(inspector::canServe);
    }

    /// Groups that can serve but have not answered, for failure messages.
    @Override
    public String unserved() {
        TreeSet<GroupId> groups = new TreeSet<>(unanswered.values());
        return groups.stream()
                .filter(inspector::canServe)
                .map(inspector::describe)
                .collect(joining("; "));
    }

    /// Checks all histories. Operations in progress count as unanswered.
    @Override
    public void check() {
        lists.check();
        registers.check();
        strays.check();
    }
}
