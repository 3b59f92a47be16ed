package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.WriteAttempts;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Session writes whose attempts [WriteAttempts] decides, as on a real node. After an unknown
/// outcome another node may repeat the write, like a program that has stored a request id.
final class SessionWrites {
    private final World world;
    private final List<SimNode> nodes;
    private final LongSupplier requestIds;
    private final Prng random;
    private final TreeMap<Long, Call> attempts = new TreeMap<>();
    private final Set<Call> open = new LinkedHashSet<>();

    SessionWrites(World world, List<SimNode> nodes, LongSupplier requestIds) {
        this.world = world;
        this.nodes = nodes;
        this.requestIds = requestIds;
        random = new Prng(~world.seed);
    }

    void send(RequestClient.Request request) {
        begin(request, /* isRepeated= */ false);
    }

    private void begin(RequestClient.Request request, boolean isRepeated) {
        Call call = new Call(request, isRepeated);
        open.add(call);
        world.events.after(1_000_000, call::advance);
    }

    void forEachOpen(Consumer<RequestClient.Request> action) {
        open.forEach(call -> action.accept(call.request));
    }

    /// Takes a reply, and returns whether it is to one of these writes
    boolean reply(long requestId, Outcome outcome) {
        Call call = attempts.remove(requestId);
        if (call != null) {
            call.decisions.answered(world.nowNanos(), outcome, random);
            call.advance();
        }
        return call != null;
    }

    void crashed(NodeId node) {
        attempts.values().removeIf(call -> call.node.id().equals(node));
        open.stream().filter(call -> call.node.id().equals(node)).toList().forEach(Call::advance);
    }

    private final class Call {
        private final RequestClient.Request request;
        private final boolean isRepeated;
        private final SimNode node = random.pick(nodes);
        private final WriteAttempts decisions;
        private long timers;

        Call(RequestClient.Request request, boolean isRepeated) {
            this.request = request;
            this.isRepeated = isRepeated;
            decisions =
                    new WriteAttempts(
                            world.nowNanos(),
                            random.nextLong(100_000_000L, 4_000_000_000L),
                            isRepeated);
        }

        void advance() {
            if (!open.contains(this)) {
                return;
            }
            if (!node.isUp()) {
                finish(new Outcome.Unknown("the process has crashed"));
                return;
            }
            long timer = ++timers;
            switch (decisions.next(world.nowNanos())) {
                case WriteAttempts.Send(long limitNanos) -> {
                    long id = requestIds.getAsLong();
                    attempts.put(id, this);
                    Bytes payload =
                            new SessionCommand(
                                            Objects.requireNonNull(request.session()),
                                            request.body())
                                    .encode();
                    node.post(
                            new NodeInput.SessionWrite(
                                    id,
                                    request.group(),
                                    payload,
                                    node.now().nanos() + limitNanos,
                                    Reach.FORWARD));
                    advance();
                }
                case WriteAttempts.Pause(long nanos) ->
                        world.events.after(
                                nanos,
                                () -> {
                                    if (timer == timers) {
                                        advance();
                                    }
                                });
                case WriteAttempts.Finish(Outcome outcome) -> finish(outcome);
            }
        }

        private void finish(Outcome outcome) {
            open.remove(this);
            switch (outcome) {
                case Outcome.Applied applied -> request.answered(node.id(), applied);
                case Outcome.Rejected _ -> request.refused();
                case Outcome.Unknown _ when isRepeated -> request.inDoubt();
                case Outcome.Unknown _ -> begin(request, /* isRepeated= */ true);
            }
        }
    }
}
