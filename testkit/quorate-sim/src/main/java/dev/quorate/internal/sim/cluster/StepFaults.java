package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Aims faults between the steps of protocols, without knowing the protocols: a step is any effect
/// of a core, and its kind is the type of the message, entry or query in it. Faults at random times
/// mostly hit heartbeats and plain writes; here the chance falls with each repetition of a kind.
final class StepFaults {
    private static final long MILLISECOND = 1_000_000;

    private record Route(NodeId from, NodeId to, Class<?> kind) {}

    private record Step(FaultKind fault, Class<?> effect, Class<?> content) {}

    private final World world;
    private final List<SimNode> nodes = new ArrayList<>();
    private final Prng random;
    private final Map<Step, Integer> repetitions = new HashMap<>();

    /// The deliveries that wait for a later message on their route.
    private final Map<Route, Runnable> overdue = new HashMap<>();

    private final List<Runnable> held = new ArrayList<>();

    StepFaults(World world) {
        this.world = world;
        random = new Prng(world.seed ^ 0x57E95L).fork();
    }

    void add(SimNode node) {
        nodes.add(node);
    }

    /// A node has executed an effect.
    void after(SimNode node, NodeEffect effect) {
        if (world.faults.of(FaultKind.CRASH_AT_STEP) + world.faults.of(FaultKind.REOPEN_AT_STEP)
                == 0) {
            return;
        }
        Class<?> content = contentOf(effect).getClass();
        if (strikes(FaultKind.CRASH_AT_STEP, effect.getClass(), content)) {
            List<SimNode> victims =
                    random.chance(0.15)
                            ? List.copyOf(nodes)
                            : List.of(random.chance(0.7) ? node : random.pick(nodes));
            // before or after the lanes and the peers have done their part
            node.plan(random.nextLong(3 * MILLISECOND), () -> restart(victims, content));
        } else if (effect instanceof NodeEffect.ForStateMachine work
                && strikes(FaultKind.REOPEN_AT_STEP, effect.getClass(), content)) {
            node.lanes().reopen(work.group());
        }
    }

    private void restart(List<SimNode> victims, Class<?> step) {
        // the faults may have ended meanwhile
        if (world.faults.of(FaultKind.CRASH_AT_STEP) > 0) {
            for (SimNode victim : victims) {
                if (victim.isUp()) {
                    victim.crash("after " + step.getSimpleName());
                    victim.start();
                }
            }
        }
    }

    /// Whether a message is held back. It then arrives just before a later one of its kind, as the
    /// reply to an earlier round does, or when the faults end.
    boolean holds(NodeId from, NodeId to, PeerMessage message, Runnable delivery) {
        if (world.faults.of(FaultKind.HELD_MESSAGE) == 0) {
            return false;
        }
        Route route = new Route(from, to, contentOf(message).getClass());
        Runnable earlier = overdue.remove(route);
        if (earlier != null && held.remove(earlier)) {
            world.events.after(0, earlier);
        }
        if (!strikes(FaultKind.HELD_MESSAGE, message.getClass(), route.kind())) {
            return false;
        }
        world.event(from.value(), route.kind().getSimpleName() + " to " + to + " is held back");
        held.add(delivery);
        world.events.after(
                random.nextLong(MILLISECOND << random.nextInt(3, 15)),
                () -> overdue.put(route, delivery));
        return true;
    }

    /// Delivers all messages that are held back.
    void release() {
        held.forEach(delivery -> world.events.after(0, delivery));
        held.clear();
    }

    private boolean strikes(FaultKind fault, Class<?> effect, Class<?> content) {
        return world.strikes(
                fault,
                4.0 / (3 + repetitions.merge(new Step(fault, effect, content), 1, Integer::sum)));
    }

    /// The innermost part of an effect or message that names a step.
    private static Object contentOf(Object step) {
        return switch (step) {
            case NodeEffect.Send send -> contentOf(send.message());
            case NodeEffect.Apply apply ->
                    contentOf(
                            Objects.requireNonNullElse(
                                    GroupEntry.in(apply.entries().getLast()), apply.group()));
            case NodeEffect.Query query -> query.query();
            case NodeEffect.WriteLog write -> write.change();
            case NodeEffect.Transact transact -> transact.effect();
            case NodeEffect.Traced traced -> traced.trace();
            case NodeEffect.MetadataApplied(var entries, var _)
                    when !entries.isEmpty() && !entries.getLast().data().isEmpty() ->
                    MetadataCodec.decode(entries.getLast().data());
            case PeerMessage.Raft raft -> raft.message();
            case PeerMessage.Check check -> check.message();
            case PeerMessage.Support support -> support.message();
            case PeerMessage.Answer answer -> answer.outcome();
            case PeerMessage.Forward forward
                    when forward.kind() == PeerMessage.RequestKind.SESSION_WRITE ->
                    contentOf(GroupEntry.decode(forward.payload()));
            case GroupEntry.Move move -> move.change().step();
            case GroupEntry.Transaction transaction -> transaction.step();
            default -> step;
        };
    }
}
