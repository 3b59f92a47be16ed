package dev.quorate.recovery;

import dev.quorate.internal.recovery.RecoveryPlanner;
import dev.quorate.internal.recovery.Survivors;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import java.util.List;

/// Everything that a recovery does: the [RecoveryPlan] gives each group a leader, and further
/// entries give each vShard one owner, end moves and restores, and skip numbers that may have been
/// issued.
///
/// @param vshards what each vShard holds afterwards, ascending
/// @param extensions none if there is nothing to recover
/// @param dropped replicas of groups whose creation group 0 has lost; their data is copied to other
///   groups
/// @param locks the grants and open commits, which the extensions end
public record RecoveryDecision(
        RecoveryPlan plan,
        List<VShardFinding> vshards,
        List<LogExtension> extensions,
        List<Dropped> dropped,
        List<LockFinding> locks) {
    /// A replica that ends.
    public record Dropped(GroupId group, Member member) {}

    public RecoveryDecision {
        vshards = List.copyOf(vshards);
        extensions = List.copyOf(extensions);
        dropped = List.copyOf(dropped);
        locks = List.copyOf(locks);
    }

    /// A decision without findings about locks.
    public RecoveryDecision(
            RecoveryPlan plan,
            List<VShardFinding> vshards,
            List<LogExtension> extensions,
            List<Dropped> dropped) {
        this(plan, vshards, extensions, dropped, List.of());
    }

    /// Whether a transaction may have its writes in only some of its groups afterwards. Also one
    /// that is not among the [#locks]: a group may have lost all its entries.
    public boolean mayHavePartialTransactions() {
        return vshards.stream().anyMatch(found -> found.certainMicros() != VShardFinding.COMPLETE);
    }

    /// Whether anything is to be changed.
    public boolean isNeeded() {
        return !plan.steps().isEmpty() || !extensions.isEmpty();
    }

    /// Examines the survivors.
    ///
    /// @param indexGap see [RecoveryPlan#INDEX_GAP]
    /// @param copyBytesMax memory for the data that is copied between groups
    /// @throws RecoveryRefused if the cluster cannot be recovered from them
    public static RecoveryDecision of(Survivors survivors, long indexGap, long copyBytesMax) {
        return new RecoveryPlanner(survivors).decide(indexGap, copyBytesMax);
    }

    /// A decision that loses nothing, and to which entries of group 0 can be added.
    ///
    /// @throws RecoveryRefused unless all nodes have survived
    public static RecoveryDecision ofMetadata(Survivors survivors) {
        return new RecoveryPlanner(survivors).decideForMetadata();
    }

    /// The records of the lost and the surviving nodes.
    public List<NodeInfo> allNodes(Survivors survivors) {
        return RecoveryPlanner.metadataOf(survivors).view().topology().nodes();
    }
}
