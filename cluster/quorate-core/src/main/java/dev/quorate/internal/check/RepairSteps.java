package dev.quorate.internal.check;

import dev.quorate.check.Repair;
import dev.quorate.internal.check.CheckMessage.AskCopy;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Response;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A leader's steps of a [Repair] until [CheckEntry.Replace] is applied. Each may be repeated, so a
/// new leader begins with the first.
final class RepairSteps {
    /// A leader takes no writes during a hand-over, so one that fails is not retried at once.
    private static final long TRANSFER_PAUSE_NANOS = 3_000_000_000L;

    private static final int TRANSFERS_MAX = 4;

    private final LedGroup group;
    private final CheckProposals proposals;
    private final Repair repair;
    private final List<NodeId> nodes;
    private final ReplicaPoll copies;
    private int transfers;
    private long transferAtNanos;
    private boolean isConfirmed;
    private boolean isReplaced;

    RepairSteps(LedGroup group, CheckProposals proposals, Repair repair) {
        this.group = group;
        this.proposals = proposals;
        this.repair = repair;
        nodes = group.nodes();
        List<NodeId> others =
                nodes.stream().filter(node -> !node.equals(repair.source().node())).toList();
        copies =
                new ReplicaPoll(
                        group, new AskCopy(repair.id()), others, /* awaitsRebuilds= */ true);
        transferAtNanos = group.now().nanos();
    }

    /// Whether these steps still serve a repair: a new member has no copy of its state yet.
    boolean areFor(Repair current) {
        return current.id() == repair.id() && nodes.equals(group.nodes());
    }

    void received(NodeId from, Response response) {
        copies.received(from, response);
    }

    /// Does what is due.
    void advance() {
        if (!copies.advance()) {
            return;
        }
        String obstacle = obstacle();
        if (isReplaced) {
            store(repair.in(Repair.Phase.VERIFYING), () -> {});
        } else if (obstacle != null) {
            store(repair.failed(obstacle), () -> {});
        } else if (!group.self().equals(repair.source())) {
            transfer();
        } else if (!isConfirmed) {
            // proves that the request is current, and not one in a view that is being replayed
            store(repair.in(Repair.Phase.REPLACING), () -> isConfirmed = true);
        } else if (!group.configuration().isJoint()) {
            proposals.append(
                    new CheckEntry.Replace(repair.id(), repair.source()), _ -> isReplaced = true);
        }
    }

    private @Nullable String obstacle() {
        for (Map.Entry<NodeId, Finding> copy : copies.findings().entrySet()) {
            if (copy.getValue() != Stage.COPIED) {
                return "%s has not saved a copy of its state: %s"
                        .formatted(copy.getKey(), ReplicaPoll.reason(copy.getValue()));
            }
        }
        return group.configuration().voters().contains(repair.source())
                ? null
                : repair.source().node() + " no longer has a voting replica";
    }

    private void transfer() {
        if (group.now().nanos() - transferAtNanos < 0) {
            return;
        }
        if (transfers == TRANSFERS_MAX) {
            store(
                    repair.failed(
                            repair.source().node()
                                    + " did not become the leader; it may be down or behind"),
                    () -> {});
        } else {
            transfers++;
            transferAtNanos = group.now().nanos() + TRANSFER_PAUSE_NANOS;
            group.transferTo(repair.source());
        }
    }

    private void store(Repair next, Runnable then) {
        proposals.commit(group.table().storing(group.id(), next), then);
    }
}
