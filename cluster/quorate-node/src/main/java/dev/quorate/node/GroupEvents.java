package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.AssembledNode;
import dev.quorate.internal.node.boundary.NodeBoundary;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.service.ChangesQuery;
import dev.quorate.internal.service.WatchQuery;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.concurrent.CompletableFuture;

/// The events of a service in one group.
record GroupEvents(AssembledNode node, GroupId group, String service)
        implements Watch.Source, NodeBoundary.Owner {
    @Override
    public CompletableFuture<Outcome> after(long index, Watch.Replica replica) {
        return ask(new ChangesQuery(service, null, index).encode(), replica);
    }

    @Override
    public boolean canFollow() {
        return true;
    }

    @Override
    public CompletableFuture<Outcome> follow(WatchRequest request, Watch.Replica replica) {
        return ask(
                new WatchQuery(service, null, request, /* wantsEveryWake= */ true).encode(),
                replica);
    }

    private CompletableFuture<Outcome> ask(Bytes query, Watch.Replica replica) {
        return node.groupZero().view().routing().isRemoved(group)
                ? RequestGateway.refuse(
                        Outcome.Code.NO_SUCH_GROUP,
                        Outcome.Retry.NEVER,
                        group + " was merged into another group: watch that one")
                : node.rolloutGate()
                        .whenActive(
                                new RolloutGate.Need(service, 1, /* isWrite= */ false),
                                Watch.WAIT,
                                left ->
                                        node.group(group)
                                                .ask(query, replica.level(), left, replica.reach()),
                                refusal -> refusal);
    }

    @Override
    public boolean isOpen() {
        return node.shards().isOpen();
    }

    @Override
    public NodeBoundary boundary() {
        return NodeBoundary.of(node.shards());
    }
}
