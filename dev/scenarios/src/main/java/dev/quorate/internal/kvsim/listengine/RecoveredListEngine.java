package dev.quorate.internal.kvsim.listengine;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.kvsim.cluster.Disaster;
import dev.quorate.internal.node.coordination.CatalogFeed;
import dev.quorate.internal.recovery.LostCatalog;
import dev.quorate.internal.recovery.RecoveryPlanner;
import dev.quorate.internal.recovery.SurvivingReplica;
import dev.quorate.internal.recovery.Survivors;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Checks the recovery of a [ListEngine], and that it reports the writes whose catalog is lost.
public record RecoveredListEngine(ListEngineClients clients) implements Disaster.Judge {
    /// After such a report, the replicas may rightly differ.
    private static final class Reported extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /// Loses a majority, and recovers the cluster unless it reports such writes.
    public void strike(Disaster disaster) {
        try {
            var _ = disaster.strike(this);
        } catch (Reported _) {
            clients.run.count("reports of lost catalogs");
        }
    }

    @Override
    public RecoveryDecision decide(Survivors survivors) {
        CatalogFeed.replay(
                RecoveryPlanner.metadataOf(survivors).view(), clients.run.stopped.listener());
        List<Long> without = new ArrayList<>();
        clients.replayedWithoutCatalog = without;
        RecoveryDecision decision = Disaster.decide(survivors);
        clients.replayedWithoutCatalog = null;
        if (without.isEmpty() && !requireLostVersions(survivors)) {
            return decision;
        }
        if (LostCatalog.writes(survivors, decision.plan()).isEmpty()) {
            throw clients.run.cluster.unsafe(
                    "the recovery does not report that the catalog of some writes is lost");
        }
        throw new Reported();
    }

    private boolean requireLostVersions(Survivors survivors) {
        Set<Long> lost = clients.indexesMissingIn((Versions) clients.run.stopped.listener());
        return survivors.nodes().stream()
                .flatMap(node ->
                        survivors.stored(node).stream()
                                .map(one -> new SurvivingReplica(node, one, 0)))
                .flatMap(replica -> replica.entries(survivors))
                .anyMatch(entry -> lost.contains(GroupEntry.catalogIndexIn(entry)));
    }

    @Override
    public void verify(VShardId vshard, long certainMicros, StateMachine replica) {
        clients.require(
                "a recovered replica",
                vshard,
                ListEngineClients.read(replica, vshard),
                certainMicros);
    }
}
