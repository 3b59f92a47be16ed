package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.check.Repair;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Changes of a group's members during a repair.
class ReconcilerTest {
    private static final GroupId G1 = new GroupId(1);

    /// It accepts the records of a repair, but has no checker that would end it.
    private final ClusterHarness cluster =
            ClusterHarness.ofVersion(
                    ClusterVersion.V3,
                    new CheckedWrites(ClusterVersion.OLDEST_SERVED, /* hasOwnRouting= */ true));

    @Test
    void theSourceOfARepairIsRemovedOnlyAfterTheRepair() {
        cluster.runUntilLed();
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);

        Member source =
                voters(leader).stream()
                        .filter(one -> !one.node().equals(leader))
                        .findFirst()
                        .orElseThrow();
        store(leader, new Repair(1, source, Repair.Phase.VERIFYING, ""));

        cluster.propose(
                leader,
                new MetadataEntry.SetPlacement(
                        G1, voters(leader).stream().filter(one -> !one.equals(source)).toList()));
        cluster.runMillis(3_000);
        assertThat(voters(leader)).contains(source);

        store(leader, new Repair(1, source, Repair.Phase.DONE, ""));
        cluster.runUntil("the removal", () -> !voters(leader).contains(source));
    }

    private void store(NodeId at, Repair repair) {
        assertThat(cluster.propose(at, new CheckTable(cluster.core(at).view()).storing(G1, repair)))
                .isInstanceOf(Outcome.Applied.class);
    }

    private List<Member> voters(NodeId at) {
        return Objects.requireNonNull(cluster.core(at).view().routing().group(G1)).voters();
    }
}
