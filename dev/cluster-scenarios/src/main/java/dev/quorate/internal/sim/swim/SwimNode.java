package dev.quorate.internal.sim.swim;

import dev.quorate.internal.swim.Incarnation;
import dev.quorate.internal.swim.Members;
import dev.quorate.internal.swim.Swim;
import dev.quorate.internal.swim.SwimConfig;
import dev.quorate.internal.swim.SwimEffect;
import dev.quorate.internal.swim.SwimInput;
import dev.quorate.internal.swim.SwimPacket;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One process with its clock and socket buffer, and a failure detector while it is running.
final class SwimNode {
    /// What a node needs from the cluster.
    interface Environment {
        void send(SwimPacket packet);

        void changed(NodeId observer, SwimEffect.Changed change);

        void leftCompletely(NodeId node);
    }

    private static final int SOCKET_PACKETS = 4_096;

    private final NodeId id;
    private final SwimConfig config;
    private final ClusterId cluster;
    private final RandomGenerator random;
    private final SwimTimeline timeline;
    private final Environment environment;
    private final long originNanos;
    private final Deque<SwimPacket> socket = new ArrayDeque<>();
    private final Deque<SwimPacket> unsent = new ArrayDeque<>();
    private @Nullable Swim swim;
    private long boot;
    private boolean stalled;
    private boolean starved;
    private long plannedNanos = Long.MAX_VALUE;

    SwimNode(
            NodeId id,
            SwimConfig config,
            ClusterId cluster,
            RandomGenerator random,
            SwimTimeline timeline,
            Environment environment) {
        this.id = id;
        this.config = config;
        this.cluster = cluster;
        this.random = random;
        this.timeline = timeline;
        this.environment = environment;
        originNanos = random.nextLong();
    }

    void start(Members members) {
        boot++;
        forgetPackets();
        stalled = false;
        starved = false;
        swim = new Swim(config, cluster, id, new Incarnation(boot, 0), random, now());
        input(new SwimInput.MembersChanged(members));
    }

    void crash() {
        swim = null;
        forgetPackets();
    }

    private void forgetPackets() {
        socket.clear();
        unsent.clear();
    }

    boolean isUp() {
        return swim != null;
    }

    @Nullable Swim swim() {
        return swim;
    }

    /// Pauses the process; packets wait in its socket.
    void stall() {
        stalled = true;
    }

    /// Delays its packets, in and out, while its timers run, as if its network threads had no CPU
    /// time.
    void starve() {
        starved = true;
    }

    /// Continues the process. Its timers fire before it reads its socket, which is the worst order.
    void resume() {
        stalled = false;
        starved = false;
        input(new SwimInput.Wakeup());
        while (!unsent.isEmpty()) {
            environment.send(unsent.removeFirst());
        }
        while (!socket.isEmpty()) {
            input(new SwimInput.Received(socket.removeFirst()));
        }
    }

    void receive(SwimPacket packet) {
        if (!isUp()) {
            return;
        }
        if (!stalled && !starved) {
            input(new SwimInput.Received(packet));
        } else if (socket.size() < SOCKET_PACKETS) {
            socket.addLast(packet);
        }
    }

    void input(SwimInput input) {
        Swim running = swim;
        if (running == null || stalled) {
            return;
        }
        running.step(now(), input, this::execute);
        plan(running);
    }

    private void execute(SwimEffect effect) {
        switch (effect) {
            case SwimEffect.Send(SwimPacket packet) -> send(packet);
            case SwimEffect.Changed change -> environment.changed(id, change);
            case SwimEffect.RaiseIncarnation _ -> {}
            case SwimEffect.LeaveCompleted _ -> environment.leftCompletely(id);
        }
    }

    private void send(SwimPacket packet) {
        if (!starved) {
            environment.send(packet);
        } else if (unsent.size() < SOCKET_PACKETS) {
            unsent.addLast(packet);
        }
    }

    /// Plans the next wake-up, unless an earlier one is planned already.
    private void plan(Swim running) {
        long dueNanos = Math.max(running.nextDeadlineNanos() - originNanos, timeline.nowNanos());
        if (dueNanos < plannedNanos) {
            plannedNanos = dueNanos;
            timeline.at(dueNanos, () -> wakeup(dueNanos));
        }
    }

    private void wakeup(long forNanos) {
        if (forNanos != plannedNanos) {
            return;
        }
        plannedNanos = Long.MAX_VALUE;
        Swim running = swim;
        if (running == null || stalled) {
            return;
        }
        if (running.nextDeadlineNanos() - now().nanos() <= 0) {
            input(new SwimInput.Wakeup());
        } else {
            plan(running);
        }
    }

    private Moment now() {
        return new Moment(originNanos + timeline.nowNanos(), timeline.nowNanos() / 1_000);
    }

    NodeId id() {
        return id;
    }
}
