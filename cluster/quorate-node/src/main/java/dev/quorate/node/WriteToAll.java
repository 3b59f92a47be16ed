package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.types.Backoff;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// The rounds of [Session#writeToAll]. A write is divided only after a rejection, which is certain,
/// so no vShard gets two.
final class WriteToAll {
    private static final long PAUSE_NANOS_MIN = 5_000_000;
    private static final long PAUSE_NANOS_MAX = 200_000_000;

    /// A write with less time would probably end unknown, instead of rejected.
    private static final long ROUND_NANOS_MIN = 500_000_000;

    private final Shards shards;
    private final Scheduler scheduler;
    private final long endNanos;

    WriteToAll(Shards shards, Scheduler scheduler, Duration limit) {
        this.shards = shards;
        this.scheduler = scheduler;
        endNanos = scheduler.nanos() + limit.toNanos();
    }

    /// Whether a group has refused a write because it lacks some of its vShards at present.
    static boolean isMoved(Outcome outcome) {
        return outcome instanceof Outcome.Rejected refusal
                && refusal.code() == Outcome.Code.CHANGE_UNDER_WAY;
    }

    /// Blocks until all vShards have an outcome.
    ///
    /// @param write sends the command for some vShards, with a time limit
    Map<VShardSet, Outcome> run(BiFunction<VShardSet, Duration, CompletableFuture<Outcome>> write) {
        Map<VShardSet, Outcome> outcomes = new LinkedHashMap<>();
        Backoff backoff = new Backoff(PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        for (List<VShardSet> left = List.of(VShardSet.ALL); ; ) {
            Duration limit = Duration.ofNanos(Math.max(0, endNanos - scheduler.nanos()));
            Map<VShardSet, CompletableFuture<Outcome>> sent = new LinkedHashMap<>();
            byGroup(left).forEach(some -> sent.put(some, write.apply(some, limit)));
            List<VShardSet> again = new ArrayList<>();
            sent.forEach((some, reply) -> {
                Outcome outcome = scheduler.join(reply);
                if (isMoved(outcome) && endNanos - scheduler.nanos() >= ROUND_NANOS_MIN) {
                    again.addAll(halves(some));
                } else {
                    outcomes.put(some, outcome);
                }
            });
            if (again.isEmpty()) {
                return outcomes;
            }
            left = again;
            scheduler.sleep(backoff.nextNanos(scheduler.jitter()));
        }
    }

    private List<VShardSet> byGroup(List<VShardSet> sets) {
        List<VShardSet> groups = shards.byGroup();
        return sets.stream()
                .flatMap(set -> groups.stream().map(set::intersection))
                .filter(some -> !some.isEmpty())
                .toList();
    }

    /// While a group is split, one of its vShards is always moving, and must not stop the others.
    private static List<VShardSet> halves(VShardSet set) {
        List<VShardId> all = set.toList();
        VShardSet first = VShardSet.of(all.subList(0, all.size() / 2));
        return List.of(first, set.minus(first));
    }
}
