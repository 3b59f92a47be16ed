package dev.quorate.internal.recovery;

import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the writes that may have survived the entries of group 0 which they require (rule H3).
public final class LostCatalog {
    private LostCatalog() {}

    /// How many of them the log of each group has; without groups that have none.
    public static SortedMap<GroupId, Long> writes(Survivors survivors, RecoveryPlan plan) {
        SortedMap<GroupId, Long> counts = new TreeMap<>();
        if (plan.findings().isEmpty() || plan.finding(GroupId.METADATA).isComplete()) {
            return counts;
        }
        // later entries of the surviving log may be those of a deposed leader
        long certainIndex = plan.finding(GroupId.METADATA).certainIndex();
        for (NodeId node : survivors.nodes()) {
            for (StoredReplica stored : survivors.stored(node)) {
                SurvivingReplica replica = new SurvivingReplica(node, stored, 0);
                long count =
                        replica.entries(survivors)
                                .filter(entry -> GroupEntry.catalogIndexIn(entry) > certainIndex)
                                .count();
                if (count > 0) {
                    counts.merge(replica.group(), count, Math::max);
                }
            }
        }
        return counts;
    }
}
