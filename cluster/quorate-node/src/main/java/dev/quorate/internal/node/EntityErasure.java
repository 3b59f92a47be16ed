package dev.quorate.internal.node;

import dev.quorate.api.Outcome;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.Erased;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.node.call.BodyScope;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.node.RejectedException;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Erases entities, with all that would bring their data back (rule V11). Thread-safe.
public final class EntityErasure {
    /// Takes turns with the application's callers on each lane (rule G1).
    private static final EntityRequest.Caller CALLER = new EntityRequest.Caller(-5);

    private static final Duration SEARCH_LIMIT = Duration.ofMinutes(1);
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int STEP_VSHARDS = 64;
    private static final int IN_FLIGHT_MAX = 250;
    private static final int PASSES_MAX = 6;

    private final EntityClient client;
    private final ErasedKeys keys;

    /// What a step has done.
    ///
    /// @param next the vShard at which the pass continues; [VShardId#COUNT] at its end
    public record Step(Erased erased, int next) {}

    /// Checks the selection.
    ///
    /// @throws EntityException if the node does not host one of its types
    /// @throws RejectedException if the cluster version is too low
    public EntityErasure(EntityClient client, ErasedKeys keys) {
        this.client = client;
        this.keys = keys;
        var _ = client.host();
        keys.types().forEach(type -> EntityCall.hosted(client.node.machines(), type));
        requireVersion(client);
    }

    static void requireVersion(EntityClient client) {
        if (!ClusterFeature.ERASURE.isIn(client.node.clusterVersion().getAsInt())) {
            throw BodyScope.rejection(
                    Outcome.Code.UNSUPPORTED,
                    "this needs cluster version %d: upgrade all nodes, and finalize the upgrade"
                            .formatted(ClusterFeature.ERASURE.since()));
        }
    }

    /// Erases all of the selection.
    public Erased run() {
        return repeat(from -> step(from, /* onlyCounts= */ false));
    }

    /// Makes passes until nothing is left. A message may be delivered behind one pass, so the last
    /// one follows a pass that has found no message.
    ///
    /// @throws RejectedException if each pass finds something new
    public static Erased repeat(IntFunction<Step> step) {
        Erased total = Erased.NONE;
        boolean hadItems = true;
        for (int passes = 0; passes < PASSES_MAX; passes++) {
            Erased found = pass(step);
            total = total.plus(found);
            if (!hadItems && found.equals(Erased.NONE)) {
                return total;
            }
            hadItems = found.items() > 0;
        }
        throw new RejectedException(
                new Outcome.Rejected(
                        Outcome.Code.CHANGE_UNDER_WAY,
                        Outcome.Retry.LATER,
                        /* leader= */ null,
                        "the erased keys get new writes or messages: stop their senders, and erase"
                                + " them again"));
    }

    /// Makes steps over all vShards.
    public static Erased pass(IntFunction<Step> step) {
        Step sum = new Step(Erased.NONE, 0);
        while (sum.next() < VShardId.COUNT) {
            Step done = step.apply(sum.next());
            sum = new Step(sum.erased().plus(done.erased()), done.next());
        }
        return sum.erased();
    }

    /// Erases or counts a part of the selection, from a vShard on.
    public Step step(int from, boolean onlyCounts) {
        int end = Math.min(VShardId.COUNT, new VShardId(from).value() + STEP_VSHARDS);
        ErasedKeys.Found found =
                Objects.requireNonNull(client.cluster.queries())
                        .within(SEARCH_LIMIT)
                        .over(
                                VShardSet.of(
                                        IntStream.range(from, end)
                                                .mapToObj(VShardId::new)
                                                .toList()))
                        .gather(client.host().erasable(), new ErasedKeys.Search(keys, onlyCounts));
        found.requests().stream()
                .gather(Gatherers.windowFixed(IN_FLIGHT_MAX))
                .forEach(this::submit);
        return new Step(found.counts(), Math.min(end, found.unfinished()));
    }

    private void submit(List<EntityRequest> requests) {
        List<CompletableFuture<Outcome>> sent =
                requests.stream()
                        .map(one ->
                                client.session.submit(
                                        KeySlot.vshardOfSlot(one.slot()),
                                        one.encode(CALLER),
                                        LIMIT))
                        .toList();
        for (CompletableFuture<Outcome> outcome : sent) {
            if (EntityResult.decode(Outcomes.applied(client.await(outcome, LIMIT)).result())
                    instanceof EntityResult.Failed(EntityException cause)) {
                throw cause;
            }
        }
    }
}
