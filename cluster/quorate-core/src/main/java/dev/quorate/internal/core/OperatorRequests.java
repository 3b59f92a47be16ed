package dev.quorate.internal.core;

import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.Request.Content;
import dev.quorate.internal.core.Request.Kind;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import org.jspecify.annotations.Nullable;

/// Requests of operators to change the members or the leader of a group.
final class OperatorRequests {
    private final NodeConfig config;
    private final Turn turn;
    private final Requests requests;
    private final ReplicaRegistry registry;

    OperatorRequests(NodeConfig config, Turn turn, Requests requests, ReplicaRegistry registry) {
        this.config = config;
        this.turn = turn;
        this.requests = requests;
        this.registry = registry;
    }

    void changeMembers(NodeInput.ChangeMembers change) {
        Request request =
                admit(change.requestId(), Kind.CHANGE, change.group(), change.deadlineNanos());
        if (request == null) {
            return;
        }
        GroupReplica group = leading(change.group());
        if (group == null) {
            requests.redirect(request);
        } else {
            group.change(request, change.voters(), change.learners());
            registry.touched(group);
        }
    }

    void transfer(NodeInput.Transfer transfer) {
        Request request =
                admit(
                        transfer.requestId(),
                        Kind.TRANSFER,
                        transfer.group(),
                        transfer.deadlineNanos());
        if (request == null) {
            return;
        }
        GroupReplica group = leading(transfer.group());
        if (group == null) {
            requests.redirect(request);
            return;
        }
        Successor successor = Successor.find(group, transfer.target(), config, turn);
        if (successor.refusal() != null) {
            requests.answer(request, successor.refusal());
        } else {
            group.transfer(request, successor.replica());
            registry.touched(group);
        }
    }

    private @Nullable Request admit(long id, Kind kind, GroupId group, long deadlineNanos) {
        return requests.admit(
                null,
                id,
                new Content(
                        group,
                        kind,
                        ReadLevel.LINEARIZABLE,
                        Bytes.EMPTY,
                        Reach.REDIRECT,
                        deadlineNanos));
    }

    private @Nullable GroupReplica leading(GroupId id) {
        GroupReplica group = registry.find(id);
        return group != null && group.raft().isLeader() ? group : null;
    }
}
