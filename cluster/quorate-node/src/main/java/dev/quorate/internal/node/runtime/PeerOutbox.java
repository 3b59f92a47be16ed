package dev.quorate.internal.node.runtime;

import dev.quorate.internal.core.NodeEffect.Send;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.core.NodeInput.NotSent;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.wire.FrameType;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.internal.wire.PeerMessage.Answer;
import dev.quorate.internal.wire.PeerMessage.Forward;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects one turn's messages and sends them as one buffer per peer and lane, so that the
/// messages of many groups share a packet.
public final class PeerOutbox {
    private static final int BUFFER_BYTES_MAX = 1 << 20;
    private static final int PREFIX_BYTES = 4;
    private static final Logger LOG = LoggerFactory.getLogger(PeerOutbox.class);

    /// Larger replies are paced by the backlog.
    private static final int ANSWER_BYTES_MAX = 64 << 10;

    private final Links links;
    private final AnswerBacklog backlog;
    private final Set<FrameType> oversized = EnumSet.noneOf(FrameType.class);
    private final Map<NodeId, List<Slot>> peers = new TreeMap<>();
    private long sent;
    private long dropped;
    private List<NodeInput> notSent = new ArrayList<>();

    /// One turn's messages for one lane of one peer.
    private static final class Slot {
        private final List<PeerMessage> messages = new ArrayList<>();
        private int bytes;
    }

    public PeerOutbox(Links links) {
        this.links = links;
        backlog = new AnswerBacklog(links, Runtime.getRuntime().maxMemory() / 4);
    }

    /// Adds a message to this turn's buffers.
    void add(Send send) {
        PeerMessage message = send.message();
        FrameType type = FrameType.of(message);
        int bytes = PeerCodec.encodedBytes(message);
        if (bytes > ANSWER_BYTES_MAX && message instanceof Answer answer) {
            backlog.add(send.to(), answer);
            return;
        }
        if (bytes - PREFIX_BYTES > type.bytesMax()) {
            // a bug of the sender, which must not stop the other groups of this node
            if (oversized.add(type)) {
                LOG.error("Dropped {} for {}: {} bytes exceed its frame", type, send.to(), bytes);
            }
            dropped++;
            return;
        }
        int lane = FrameType.lane(message, Links.LANES);
        List<Slot> slots = peers.computeIfAbsent(send.to(), _ -> newSlots());
        Slot slot = slots.get(lane);
        if (slot.bytes > 0 && slot.bytes + bytes > BUFFER_BYTES_MAX) {
            send(send.to(), lane, slot);
        }
        slot.messages.add(message);
        slot.bytes += bytes;
    }

    /// Hands the turn's buffers to the links.
    void flush() {
        peers.forEach((peer, slots) -> {
            for (int lane = 0; lane < slots.size(); lane++) {
                if (slots.get(lane).bytes > 0) {
                    send(peer, lane, slots.get(lane));
                }
            }
        });
        backlog.flush();
    }

    /// Whether replies wait for room on a link: [#flush] must be called again soon.
    boolean hasBacklog() {
        return !backlog.isEmpty();
    }

    /// Refuses a forwarded request while too many replies to its node wait.
    ///
    /// @return whether the input was such a request
    boolean refuses(NodeInput input) {
        if (input instanceof NodeInput.Received(NodeId from, Forward forward)
                && !forward.group().equals(GroupId.METADATA)
                && backlog.isCongested(from)) {
            add(new Send(from, forward.overloaded()));
            return true;
        }
        return false;
    }

    /// Number of messages handed to the links.
    long sent() {
        return sent + backlog.sent();
    }

    /// Number of messages that the links did not accept: no link, a full queue, or a peer that does
    /// not support the type.
    long dropped() {
        return dropped + backlog.dropped();
    }

    private void send(NodeId peer, int lane, Slot slot) {
        ByteBuffer frames = ByteBuffer.allocate(slot.bytes);
        for (PeerMessage message : slot.messages) {
            PeerCodec.encode(message, frames);
        }
        if (links.send(peer, lane, frames.flip())) {
            sent += slot.messages.size();
        } else {

            boolean isLinked = links.isLinked(peer);
            for (PeerMessage message : slot.messages) {
                if (message instanceof Answer answer) {
                    backlog.add(peer, answer);
                    continue;
                }
                dropped++;
                if (message instanceof Forward forward) {
                    notSent.add(new NotSent(peer, forward.requestId(), isLinked));
                }
            }
        }
        slot.messages.clear();
        slot.bytes = 0;
    }

    /// Takes the requests that were not sent since the last call. The core gets them before any
    /// other input: they certainly did not arrive, so it may retry them safely.
    List<NodeInput> takeNotSent() {
        if (notSent.isEmpty()) {
            return List.of();
        }
        List<NodeInput> taken = notSent;
        notSent = new ArrayList<>();
        return taken;
    }

    boolean hasNotSent() {
        return !notSent.isEmpty();
    }

    private static List<Slot> newSlots() {
        List<Slot> slots = new ArrayList<>();
        for (int lane = 0; lane < Links.LANES; lane++) {
            slots.add(new Slot());
        }
        return slots;
    }
}
