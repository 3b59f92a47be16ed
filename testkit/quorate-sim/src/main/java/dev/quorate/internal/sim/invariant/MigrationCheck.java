package dev.quorate.internal.sim.invariant;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationPhase;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Checks that checkpoints govern the moves of replicas: no target votes before a checkpoint allows
/// it, and an abort with compensations restores the placement.
public final class MigrationCheck {
    /// The reason of the aborts that the simulated operator proposes.
    public static final String CANCELLED = "cancelled by the operator";

    private final World world;

    /// New replicas that no checkpoint has allowed to vote.
    private final Set<ReplicaId> unapproved = new TreeSet<>();

    private long index;

    public MigrationCheck(World world) {
        this.world = world;
    }

    public void changed(MetadataView before, MetadataView after) {
        if (after.index() <= index || after.index() != before.index() + 1) {
            return;
        }
        index = after.index();
        for (MigrationStateTable.Row row : after.migrations().rows()) {
            GroupInfo group = after.routing().group(row.origin().group());
            Member target = group == null ? null : group.memberOn(row.origin().target());
            if (target == null) {
                throw world.unsafe("a move outlives its placement: " + row);
            }
            if (row.phase().compareTo(MigrationPhase.PROMOTE_LEARNER) >= 0) {
                unapproved.remove(target.replica());
            } else if (target.replica().value() >= before.nextReplicaId()) {
                unapproved.add(target.replica());
            }
        }
        for (MigrationStateTable.Row row : before.migrations().rows()) {
            MigrationStateTable.Ended end = after.migrations().endOf(row.id());
            if (end != null) {
                ended(row, end, before, after);
            }
        }
    }

    private void ended(
            MigrationStateTable.Row row,
            MigrationStateTable.Ended end,
            MetadataView before,
            MetadataView after) {
        GroupId id = row.origin().group();
        Member target =
                Objects.requireNonNull(
                        Objects.requireNonNull(before.routing().group(id))
                                .memberOn(row.origin().target()));
        unapproved.remove(target.replica());
        GroupInfo group = after.routing().group(id);
        if (group == null) {
            return;
        }
        if (end.completed() && !group.voters().contains(target)) {
            throw world.unsafe("a move is complete before its target votes: " + row);
        }
        if (end.reason().equals(CANCELLED)
                && !group.members().equals(row.origin().priorMembers())) {
            throw world.unsafe("a cancelled move leaves " + group + ": " + row);
        }
    }

    public void configured(NodeEffect.ConfigurationChanged changed) {
        for (Member voter : changed.configuration().voters()) {
            if (unapproved.contains(voter.replica())) {
                throw world.unsafe(
                        voter + " votes in " + changed.group() + " before its checkpoint");
            }
        }
    }
}
