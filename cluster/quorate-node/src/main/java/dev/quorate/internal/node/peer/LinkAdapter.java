package dev.quorate.internal.node.peer;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.node.formation.CopyGuard;
import dev.quorate.internal.node.formation.IdentityWatch;
import dev.quorate.internal.node.liveness.LivenessLane;
import dev.quorate.internal.node.runtime.Mailbox;
import dev.quorate.internal.node.runtime.TraceLog;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.wire.AnswerParts;
import dev.quorate.internal.wire.FrameType;
import dev.quorate.internal.wire.MalformedFrame;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.Identities;
import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Passes link events to the reactor's mailbox. Decodes frames on the transport's thread, so that
/// the reactor handles only valid messages.
public final class LinkAdapter implements Links.Listener {
    private final Mailbox mailbox;
    private final TraceLog log;
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong malformed = new AtomicLong();
    // at most 256 per peer
    private final Set<RefusedType> refused = ConcurrentHashMap.newKeySet();
    private final Set<NodeId> linked = ConcurrentHashMap.newKeySet();
    private final Map<PeerLane, AnswerParts> parts = new ConcurrentHashMap<>();
    private volatile @Nullable Links links;
    private volatile @Nullable LivenessLane liveness;
    private volatile @Nullable PeerBook peers;
    private volatile @Nullable CopyGuard guard;
    private volatile @Nullable IdentityWatch watch;
    private volatile BiConsumer<NodeId, PeerMessage.QueryFrame> queries = (_, _) -> {};
    private volatile PeerMessage.@Nullable OwnAddress here;

    private record PeerLane(NodeId peer, int lane) {}

    private record RefusedType(NodeId peer, int type) {}

    public LinkAdapter(Mailbox mailbox, TraceLog log) {
        this.mailbox = mailbox;
        this.log = log;
    }

    /// Sets the links for refusals of frames; before this call, none is sent.
    public void sendRefusalsOn(Links opened) {
        links = opened;
    }

    /// Sets the receiver of gossip datagrams and link changes; before this call, they are ignored.
    public void deliverGossipTo(LivenessLane lane) {
        liveness = lane;
    }

    /// Sets the receiver of the frames of queries; before this call, they are ignored.
    public void deliverQueriesTo(BiConsumer<NodeId, PeerMessage.QueryFrame> receiver) {
        queries = receiver;
    }

    /// Sets what holds back a node in a copied directory, and what reports such nodes.
    public void guardIdentity(CopyGuard copyGuard, IdentityWatch identityWatch) {
        guard = copyGuard;
        watch = identityWatch;
    }

    /// Sets the address book, and this node's address for each new link.
    public void exchangeAddresses(PeerBook book, PeerMessage.OwnAddress own) {
        peers = book;
        here = own;
    }

    @Override
    public void linkUp(NodeId peer) {
        if (guard != null) {
            guard.acceptedBy(peer);
        }
        if (watch != null) {
            watch.linked(peer);
        }
        refused.removeIf(known -> known.peer().equals(peer));
        mailbox.post(new NodeInput.LinkChanged(peer, true));
        LivenessLane lane = liveness;
        if (lane != null) {
            lane.linkUp(peer);
        }
        linked.add(peer);
        PeerMessage.OwnAddress own = here;
        if (own != null) {
            send(peer, own);
        }
        PeerBook book = peers;
        if (book != null) {
            book.unregistered().forEach(place -> sendAddress(place, peer));
        }
    }

    /// Sends a peer the address of another node.
    private void sendAddress(PeerMessage.PeerAddress place, NodeId to) {
        if (!place.node().equals(to)) {
            send(to, place);
        }
    }

    /// Handles an address: the sender's own, or one that it passes on, because nodes that meet at a
    /// seed node know only the seed's address.
    private void addressReceived(NodeId from, PeerMessage.PeerAddress place) {
        PeerBook book = peers;
        boolean isNew =
                book != null
                        && (from.equals(place.node())
                                ? book.hint(
                                        from,
                                        new PeerMessage.OwnAddress(
                                                place.bootEpoch(), place.linksAddress()))
                                : book.hintFromOther(place));
        if (isNew) {
            linked.stream()
                    .filter(peer -> !peer.equals(from))
                    .forEach(peer -> sendAddress(place, peer));
        }
    }

    @Override
    public void linkDown(NodeId peer, String cause) {
        linked.remove(peer);
        parts.keySet().removeIf(lane -> lane.peer().equals(peer));
        log.linkDown(peer, cause);
        mailbox.post(new NodeInput.LinkChanged(peer, false));
        LivenessLane lane = liveness;
        if (lane != null) {
            lane.linkDown(peer);
        }
    }

    @Override
    public void received(NodeId from, ByteBuffer frame) {
        int bytes = frame.remaining();
        try {
            received.getAndIncrement();
            PeerMessage message = PeerCodec.decode(frame);
            if (message instanceof PeerMessage.Refusal(int type, Outcome.Rejected why)) {
                log.refused("our frames of type " + type + " by " + from + ": " + why.sentence());
            } else if (message instanceof PeerMessage.Gossip(Bytes datagram)) {
                gossipReceived(from, datagram);
            } else if (message instanceof PeerMessage.QueryFrame query) {
                queries.accept(from, query);
            } else if (message instanceof PeerMessage.OwnAddress(long bootEpoch, String address)) {
                addressReceived(from, new PeerMessage.PeerAddress(from, bootEpoch, address));
            } else if (message instanceof PeerMessage.PeerAddress place) {
                addressReceived(from, place);
            } else if (guard != null && guard.isWaiting()) {
                dropped.getAndIncrement();
            } else if (message instanceof PeerMessage.AnswerPart part) {
                partReceived(from, part);
            } else if (!mailbox.offer(new NodeInput.Received(from, message), bytes)) {
                dropped.getAndIncrement();
                overflowed(from, message);
            }
        } catch (MalformedFrame bad) {
            malformed.getAndIncrement();
            log.refused("a frame of " + bytes + " bytes from " + from + ": " + bad.getMessage());
            refuse(from, frame, bad);
        } catch (MalformedBytes bad) {
            malformed.getAndIncrement();
            log.refused("a frame of a query from " + from + ": " + bad.getMessage());
        }
    }

    /// Handles a message that the full mailbox did not accept. Replicas repeat their messages, but
    /// clients wait for forwarded requests and their answers.
    private void overflowed(NodeId from, PeerMessage message) {
        if (message instanceof PeerMessage.Forward forward) {
            send(from, forward.overloaded());
        } else if (message instanceof PeerMessage.Answer) {
            // at most one for each of our requests, so the unbounded box for completions takes it
            mailbox.post(new NodeInput.Received(from, message));
        }
    }

    private void partReceived(NodeId from, PeerMessage.AnswerPart part) {
        PeerLane lane = new PeerLane(from, FrameType.lane(part, Links.LANES));
        PeerMessage.Answer whole = parts.computeIfAbsent(lane, _ -> new AnswerParts()).add(part);
        if (whole != null) {
            mailbox.post(new NodeInput.Received(from, whole));
        }
    }

    private void gossipReceived(NodeId from, Bytes datagram) {
        LivenessLane lane = liveness;
        if (lane != null) {
            lane.received(from, datagram.asBuffer());
        }
    }

    /// Sends a refusal for an undecodable frame. Each request is answered; for other frames, each
    /// type is refused once per link, so that a faulty peer does not cause a refusal per frame.
    private void refuse(NodeId to, ByteBuffer frame, MalformedFrame why) {
        PeerMessage refusal = PeerCodec.refusal(frame, why);
        Links open = links;
        if (refusal == null || open == null || !open.isLinked(to)) {
            return;
        }
        boolean sentBefore =
                refusal instanceof PeerMessage.Refusal(int type, _)
                        && !refused.add(new RefusedType(to, type));
        if (!sentBefore) {
            send(to, refusal);
        }
    }

    private void send(NodeId to, PeerMessage message) {
        Links open = links;
        if (open != null && open.isLinked(to)) {
            ByteBuffer frame = ByteBuffer.allocate(PeerCodec.encodedBytes(message));
            PeerCodec.encode(message, frame);
            var _ = open.send(to, FrameType.lane(message, Links.LANES), frame.flip());
        }
    }

    @Override
    public void turnedAway(NodeId by, String why) {
        if (watch != null && Identities.isOfRecovery(why) && watch.recoveredApart(by)) {
            return;
        }
        mailbox.post(new NodeInput.TurnedAway(by, why));
    }

    @Override
    public void copyRefused(NodeId copy, String why) {
        if (watch != null) {
            watch.refused(copy, why);
        }
    }

    @Override
    public void refused(String who, String cause) {
        log.refused(who + ": " + cause);
    }

    /// Number of received frames.
    public long received() {
        return received.get();
    }

    /// Number of frames dropped because the mailbox was full.
    public long dropped() {
        return dropped.get();
    }

    /// Number of undecodable frames.
    public long malformed() {
        return malformed.get();
    }
}
