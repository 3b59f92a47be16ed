package dev.quorate.sim;

import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.gather.QueryResources;
import dev.quorate.internal.gather.WorkBudget;
import dev.quorate.internal.sim.Prng;
import dev.quorate.query.GatherOperation;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Checks that an [GatherOperation] gives one result however the vShards are spread over groups.
/// For unit tests.
///
/// ```java
/// OperationContract.check(COUNT, machine.view(), filter);
/// ```
///
/// Checks rule Q1.
public final class OperationContract {
    private static final int ROUNDS = 20;
    private static final int PARTS_MAX = 12;

    private OperationContract() {}

    /// Compares the result for all vShards with those for random masks, which are encoded, decoded
    /// and combined in random orders.
    ///
    /// @param view should have rows in many vShards
    /// @throws AssertionError with the masks that give another result
    public static <V, Q, P> void check(GatherOperation<V, Q, P> operation, V view, Q request) {
        check(operation, view, request, Objects::deepEquals);
    }

    /// Checks the operation with a comparison for results that may differ, such as sums of
    /// floating-point numbers or lists without an order.
    public static <V, Q, P> void check(
            GatherOperation<V, Q, P> operation, V view, Q request, BiPredicate<P, P> isEqual) {
        Q decoded = operation.requests().decode(operation.requests().encode(request));
        P whole = run(operation, view, VShardSet.ALL, request);
        Prng random = new Prng(1);
        for (int round = 0; round < ROUNDS; round++) {
            List<VShardSet> masks = randomMasks(random);
            List<P> results =
                    new ArrayList<>(
                            masks.stream()
                                    .map(mask -> run(operation, view, mask, decoded))
                                    .toList());
            while (results.size() > 1) {
                P left = results.remove(random.nextInt(results.size()));
                P combined =
                        operation.combine(
                                decoded, left, results.remove(random.nextInt(results.size())));
                results.add(
                        random.nextBoolean()
                                ? combined
                                : operation.results().decode(operation.results().encode(combined)));
            }
            StateMachineContract.require(
                    isEqual.test(whole, results.getFirst()),
                    "%s gives %s for all vShards, but %s for %d masks: it must ignore rows outside its mask, and combine must be associative and commutative"
                            .formatted(operation.name(), whole, results.getFirst(), masks.size()));
        }
    }

    private static List<VShardSet> randomMasks(Prng random) {
        List<BitSet> masks =
                Stream.generate(BitSet::new).limit(2L + random.nextInt(PARTS_MAX)).toList();
        IntStream.range(0, VShardId.COUNT).forEach(vshard -> random.pick(masks).set(vshard));
        return masks.stream().map(VShardSet::of).toList();
    }

    private static <V, Q, P> P run(
            GatherOperation<V, Q, P> operation, V view, VShardSet mask, Q request) {
        QueryResources memory =
                new QueryResources(
                        QueryLimits.of(1, Long.MAX_VALUE, 0),
                        () -> {
                            throw new IllegalStateException("nothing spills without a limit");
                        });
        try (WorkBudget budget =
                new WorkBudget(
                        memory,
                        () -> 0,
                        new QueryRequest(
                                0, 1, Long.MAX_VALUE, 0, "", new QueryRequest.Fetch(0, 0, 0)),
                        0)) {
            return operation.run(view, mask, request, budget);
        }
    }
}
