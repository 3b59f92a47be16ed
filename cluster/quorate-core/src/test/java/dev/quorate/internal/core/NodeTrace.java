package dev.quorate.internal.core;

import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRequest;
import dev.quorate.internal.raft.RaftMessage.Heartbeat;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.wire.PeerMessage;
import java.util.Optional;

/// Short text for inputs and effects, without details that change from run to run, and without
/// heartbeats that confirm no read.
final class NodeTrace {
    Optional<String> of(NodeInput input) {
        return switch (input) {
            case NodeInput.Received(var from, var message) ->
                    of(message).map(text -> text + " from " + from);
            case NodeInput.Wakeup _, NodeInput.LinkChanged _ -> Optional.empty();
            default -> Optional.of(input.getClass().getSimpleName());
        };
    }

    Optional<String> of(NodeEffect effect) {
        return switch (effect) {
            case NodeEffect.Send(var to, var message) ->
                    of(message).map(text -> text + " to " + to);
            case NodeEffect.WriteLog(_, var group, RaftEffect.Persist persist) ->
                    Optional.of("Persist " + group + " " + persist.entries().size());
            case NodeEffect.Apply apply ->
                    Optional.of("Apply " + apply.group() + " " + apply.entries().size());
            case NodeEffect.Reply(_, var outcome) ->
                    Optional.of("Reply " + outcome.getClass().getSimpleName());
            default -> Optional.of(effect.getClass().getSimpleName());
        };
    }

    private static Optional<String> of(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Raft raft ->
                    switch (raft.message()) {
                        case AppendRequest append ->
                                Optional.of("AppendRequest " + append.entries().size());
                        case AppendAccepted _ -> Optional.of("AppendAccepted");
                        case Heartbeat beat when beat.round() > 0 -> Optional.of("Heartbeat");
                        case HeartbeatReply reply when reply.round() > 0 ->
                                Optional.of("HeartbeatReply");
                        default -> Optional.empty();
                    };
            case PeerMessage.Leads _,
                    PeerMessage.Refusal _,
                    PeerMessage.Gossip _,
                    PeerMessage.QueryFrame _,
                    PeerMessage.OwnAddress _,
                    PeerMessage.PeerAddress _,
                    PeerMessage.ClockRequest _,
                    PeerMessage.ClockReply _,
                    PeerMessage.LoadReport _,
                    PeerMessage.SizeReport _,
                    PeerMessage.AnswerPart _,
                    PeerMessage.Check _,
                    PeerMessage.AboutGrant _,
                    PeerMessage.Support _,
                    PeerMessage.Invitation _ ->
                    Optional.empty();
            case PeerMessage.Cancel _ -> Optional.of("Cancel");
            case PeerMessage.Pending _ -> Optional.of("Pending");
            case PeerMessage.Forward forward -> Optional.of("Forward " + forward.kind());
            case PeerMessage.Answer answer ->
                    Optional.of("Answer " + answer.outcome().getClass().getSimpleName());
        };
    }
}
