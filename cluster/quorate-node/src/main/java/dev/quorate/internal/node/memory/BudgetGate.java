package dev.quorate.internal.node.memory;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.metadata.ServiceAlerts;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.service.GrowthQuery;
import dev.quorate.node.ServiceFullException;
import dev.quorate.node.Shards;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Holds back the writes that would enlarge a service over its budget (ADR 41). Thread-safe.
public record BudgetGate(ServiceBudget budget, Shards shards, Scheduler scheduler) {
    /// Sends a command. While its service is over the budget, first asks a replica whether the
    /// command would enlarge it.
    ///
    /// @param entry the encoded request
    /// @param send gets the time that is left
    /// @param unsent the outcome of a command that is not sent
    /// @return fails with a [ServiceFullException] if that outcome is a rejection for the budget
    public CompletableFuture<Outcome> submit(
            String service,
            VShardId vshard,
            Bytes entry,
            Duration time,
            Function<Duration, CompletableFuture<Outcome>> send,
            Function<Outcome.Rejected, Outcome> unsent) {
        ServiceBudget.Excess excess = budget.excess(service);
        if (excess == null) {
            return send.apply(time);
        }
        long untilNanos = scheduler.nanos() + time.toNanos();
        Bytes query =
                new GrowthQuery(excess.level() == ServiceAlerts.Level.OVERFULL, entry).encode();
        CompletableFuture<Outcome> asked =
                shards.ask(vshard, query, ReadLevel.LINEARIZABLE, time, Reach.FORWARD);
        return GivingUp.on(
                asked,
                asked.thenCompose(trial -> {
                    if (!(trial instanceof Outcome.Applied reply)) {
                        return CompletableFuture.completedFuture(
                                trial instanceof Outcome.Rejected refusal
                                        ? unsent.apply(refusal)
                                        : trial);
                    }
                    if (!reply.result().equals(GrowthQuery.GROWS)) {
                        return send.apply(
                                Duration.ofNanos(Math.max(1, untilNanos - scheduler.nanos())));
                    }
                    ServiceFullException full = new ServiceFullException(service, excess.node());
                    Outcome outcome = unsent.apply(full.outcome());
                    return outcome instanceof Outcome.Rejected
                            ? CompletableFuture.failedFuture(full)
                            : CompletableFuture.completedFuture(outcome);
                }));
    }
}
