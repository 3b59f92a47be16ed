package dev.quorate.internal.node.liveness;

import dev.quorate.internal.node.supervision.SupervisedThread;
import dev.quorate.internal.node.supervision.SupervisedThread.RestartPolicy;
import dev.quorate.internal.swim.Incarnation;
import dev.quorate.internal.swim.Liveness;
import dev.quorate.internal.swim.MemberStatus;
import dev.quorate.internal.swim.Members;
import dev.quorate.internal.swim.MembershipSubscriber;
import dev.quorate.internal.swim.Swim;
import dev.quorate.internal.swim.SwimConfig;
import dev.quorate.internal.swim.SwimEffect;
import dev.quorate.internal.swim.SwimInput;
import dev.quorate.internal.swim.SwimPacket;
import dev.quorate.internal.swim.SwimView;
import dev.quorate.internal.swim.Transition;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.MalformedFrame;
import dev.quorate.internal.wire.SwimCodec;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that runs the failure detector [Swim]. It is separate from the reactor, whose long
/// turns would delay answers to probes and make other nodes look dead.
///
/// After a failure the detector restarts with empty state, which it learns again from other nodes.
///
/// Inputs wait in a bounded queue; excess inputs are dropped, like datagrams on a network. All
/// public methods may be called from any thread.
public final class LivenessLane implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LivenessLane.class);
    private static final int INPUTS_MAX = 4_096;
    private static final long PUBLISH_NANOS = Duration.ofSeconds(1).toNanos();

    private final Identity identity;
    private final Parts parts;
    private final SwimConfig config;
    private final SupervisedThread thread;
    private final BlockingQueue<SwimInput> inputs = new ArrayBlockingQueue<>(INPUTS_MAX);
    private final AtomicReference<@Nullable Members> members = new AtomicReference<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private volatile @Nullable Datagrams datagrams;
    private volatile SwimView view;
    private volatile boolean leaving;
    private volatile boolean stopping;
    private Swim swim;
    private long membersVersion;
    private long publishedNanos;

    /// This node's identity.
    ///
    /// @param incarnation boot epoch of this start, raised durably, with count 0
    public record Identity(ClusterId cluster, NodeId self, Incarnation incarnation) {}

    /// Receivers of the detector's results.
    ///
    /// @param subscribers receive every change, on the lane's thread; must not block
    /// @param remember receives a raised incarnation; must not block
    public record Parts(List<MembershipSubscriber> subscribers, Consumer<Incarnation> remember) {
        public Parts {
            subscribers = List.copyOf(subscribers);
        }
    }

    private LivenessLane(SwimConfig config, Identity identity, Parts parts) {
        this.identity = identity;
        this.parts = parts;
        this.config = config;
        swim = newSwim();
        view = swim.view();
        thread = new SupervisedThread("quorate-liveness", RestartPolicy.DEFAULT, this::detect);
    }

    /// Creates a lane that is not running; [#start] gives it a way to send datagrams.
    public static LivenessLane create(SwimConfig config, Identity identity, Parts parts) {
        return new LivenessLane(config, identity, parts);
    }

    /// Starts the lane.
    public void start(Datagrams carrier) {
        datagrams = carrier;
        thread.start();
    }

    private static Moment now() {
        Instant wall = Instant.now();
        return new Moment(
                System.nanoTime(), wall.getEpochSecond() * 1_000_000 + wall.getNano() / 1_000);
    }

    /// Sets the cluster's members as listed by group 0. Never dropped: the newest list is kept.
    public void members(Members newest) {
        members.accumulateAndGet(newest, (held, given) -> isNewer(held, newest) ? newest : held);
        inputs.offer(new SwimInput.Wakeup());
    }

    private static boolean isNewer(@Nullable Members held, Members given) {
        return held == null || given.version() > held.version();
    }

    /// A link was opened.
    public void linkUp(NodeId peer) {
        inputs.offer(new SwimInput.LinkUp(peer));
    }

    /// A link was lost.
    public void linkDown(NodeId peer) {
        inputs.offer(new SwimInput.LinkDown(peer));
    }

    /// A request on a link was answered.
    public void answered(NodeId peer, long rttNanos) {
        inputs.offer(new SwimInput.RttSample(peer, rttNanos));
    }

    /// A datagram was received.
    ///
    /// @param from the sender, authenticated by the link
    public void received(NodeId from, ByteBuffer datagram) {
        try {
            SwimPacket packet = SwimCodec.decode(datagram);
            if (packet.from().equals(from)) {
                inputs.offer(new SwimInput.Received(packet));
            }
        } catch (MalformedFrame malformed) {
            LOG.debug("Malformed datagram from {}: {}", from, malformed.getMessage());
        }
    }

    /// The state of all members; at most a second old.
    public SwimView view() {
        return view;
    }

    /// The state of a member; null for this node and for unknown ones. At most a second old.
    public @Nullable Liveness livenessOf(NodeId member) {
        for (MemberStatus status : view.members()) {
            if (status.id().equals(member)) {
                return status.state();
            }
        }
        return null;
    }

    /// Why the detector is not running; empty while it runs.
    public String trouble() {
        return thread.trouble();
    }

    /// Starts to announce that this node leaves; does not block.
    public void beginLeave() {
        leaving = true;
        inputs.offer(new SwimInput.Wakeup());
    }

    /// Waits until the announcement started by [#beginLeave] was sent, but not longer than
    /// `timeout`. Returns at once if there is none.
    public void awaitLeft(Duration timeout) {
        if (!leaving) {
            return;
        }
        try {
            left.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException slow) {
            LOG.info("Leave announcement did not reach all members within {}", timeout);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs the detector until it stops or fails. A restart keeps only the list of members.
    private void detect() throws InterruptedException {
        Swim former = swim;
        Swim fresh = newSwim();
        swim = fresh;
        resetStates(former.view());
        membersVersion = -1;
        boolean announced = false;
        while (!stopping) {
            long waitNanos = fresh.nextDeadlineNanos() - System.nanoTime();
            SwimInput input = inputs.poll(Math.max(0, waitNanos), TimeUnit.NANOSECONDS);
            Members newest = members.get();
            if (newest != null && newest.version() > membersVersion) {
                membersVersion = newest.version();
                step(new SwimInput.MembersChanged(newest));
            }
            if (leaving && !announced) {
                announced = true;
                step(new SwimInput.Leave());
            }
            step(input == null ? new SwimInput.Wakeup() : input);
            if (fresh.nextDeadlineNanos() - System.nanoTime() <= 0) {
                step(new SwimInput.Wakeup());
            }
            publish();
        }
        left.complete(null);
    }

    /// Resets members to alive after a restart of the detector, until it has new observations.
    private void resetStates(SwimView former) {
        for (MemberStatus status : former.members()) {
            if (status.state() != Liveness.ALIVE) {
                notifySubscribers(
                        new Transition(
                                status.id(), status.state(), Liveness.ALIVE, status.incarnation()));
            }
        }
    }

    private void notifySubscribers(Transition transition) {
        for (MembershipSubscriber subscriber : parts.subscribers()) {
            subscriber.changed(transition);
        }
    }

    private Swim newSwim() {
        return new Swim(
                config,
                identity.cluster(),
                identity.self(),
                identity.incarnation(),
                new SecureRandom(),
                now());
    }

    private void step(SwimInput input) {
        swim.step(now(), input, this::execute);
    }

    private void execute(SwimEffect effect) {
        switch (effect) {
            case SwimEffect.Send(SwimPacket packet) -> send(packet);
            case SwimEffect.Changed change -> {
                LOG.info(
                        "{} is {} (was {}, incarnation {})",
                        change.transition().member(),
                        change.transition().after(),
                        change.transition().before(),
                        change.transition().incarnation());
                publishedNanos = System.nanoTime() - PUBLISH_NANOS;
                notifySubscribers(change.transition());
            }
            case SwimEffect.RaiseIncarnation(Incarnation incarnation) ->
                    parts.remember().accept(incarnation);
            case SwimEffect.LeaveCompleted _ -> left.complete(null);
        }
    }

    private void send(SwimPacket packet) {
        Datagrams carrier = datagrams;
        if (carrier != null) {
            ByteBuffer datagram = ByteBuffer.allocate(packet.bytes());
            SwimCodec.encode(packet, datagram);
            carrier.send(packet.to(), datagram.flip());
        }
    }

    private void publish() {
        long nowNanos = System.nanoTime();
        if (nowNanos - publishedNanos >= PUBLISH_NANOS) {
            publishedNanos = nowNanos;
            view = swim.view();
        }
    }

    /// This node's id.
    public NodeId self() {
        return identity.self();
    }

    /// Stops the lane, even if the leave announcement was not sent. The caller closes the datagram
    /// carrier, before or after.
    @Override
    public void close() {
        stopping = true;
        inputs.offer(new SwimInput.Wakeup());
        thread.join();
        left.complete(null);
    }
}
