package dev.quorate.internal.node.runtime;

import dev.quorate.api.Outcome;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.wire.AnswerParts;
import dev.quorate.internal.wire.FrameType;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.internal.wire.PeerMessage.Answer;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Replies to forwarded requests that wait for room in a link's send queue. Raft retries its
/// messages, but a dropped reply loses the result of a write. Owned by the reactor.
final class AnswerBacklog {
    /// Replies wait while a link has queued more, so that appends still find room.
    private static final long QUEUED_BYTES_MAX = 8 << 20;

    /// Memory of a waiting reply beside its frame.
    private static final int OVERHEAD_BYTES = 256;

    private final Links links;
    private final long bytesMax;
    private final Map<NodeId, ArrayDeque<Waiting>> peers = new TreeMap<>();
    private long bytes;
    private long sent;
    private long dropped;

    /// The unsent frames of one reply.
    private static final class Waiting {
        private final Iterator<? extends PeerMessage> rest;
        private final long bytes;
        private PeerMessage next;

        Waiting(Iterator<? extends PeerMessage> frames, long bytes) {
            this.bytes = bytes;
            next = frames.next();
            rest = frames;
        }
    }

    /// @param bytesMax memory for all peers; exceeded by at most one result
    AnswerBacklog(Links links, long bytesMax) {
        this.links = links;
        this.bytesMax = bytesMax;
    }

    /// Queues a reply, or an error if its result cannot be delivered.
    void add(NodeId peer, Answer answer) {
        if (!links.isLinked(peer)) {
            dropped++;
            return;
        }
        Answer reply = deliverable(answer);
        Iterator<? extends PeerMessage> frames =
                !PeerCodec.fits(reply) && reply.outcome() instanceof Outcome.Applied whole
                        ? AnswerParts.split(reply.requestId(), whole)
                        : List.of(reply).iterator();
        Waiting waiting =
                new Waiting(frames, (long) OVERHEAD_BYTES + PeerCodec.encodedBytes(reply));
        peers.computeIfAbsent(peer, _ -> new ArrayDeque<>()).add(waiting);
        bytes += waiting.bytes;
    }

    private Answer deliverable(Answer answer) {
        if (answer.outcome() instanceof Outcome.Applied applied
                && bytes >= bytesMax
                && applied.result().length() > OVERHEAD_BYTES) {
            return new Answer(
                    answer.requestId(),
                    new Outcome.Unknown(
                            "the result of %d bytes was dropped, because the leader has no memory for more unsent results: request fewer at a time, or send the request to the group's leader directly"
                                    .formatted(applied.result().length())));
        }
        return answer;
    }

    /// Whether new requests of a peer must be refused. The rest of the memory is for the results of
    /// requests that are in progress.
    boolean isCongested(NodeId peer) {
        return bytes > bytesMax / 4 && peers.containsKey(peer);
    }

    boolean isEmpty() {
        return peers.isEmpty();
    }

    /// Number of replies handed to the links.
    long sent() {
        return sent;
    }

    /// Number of replies whose link was down.
    long dropped() {
        return dropped;
    }

    /// Sends as much as the links have room for.
    void flush() {
        if (peers.isEmpty()) {
            return;
        }
        Map<NodeId, Long> queued = new TreeMap<>();
        links.stats().forEach(link -> queued.put(link.peer(), link.queuedBytes()));
        peers.forEach((peer, replies) -> {
            if (!links.isLinked(peer)) {
                dropped += replies.size();
                replies.forEach(reply -> bytes -= reply.bytes);
                replies.clear();
            }
            send(peer, replies, QUEUED_BYTES_MAX - queued.getOrDefault(peer, 0L));
        });
        peers.values().removeIf(ArrayDeque::isEmpty);
    }

    private void send(NodeId peer, ArrayDeque<Waiting> replies, long roomBytes) {
        long left = roomBytes;
        while (left > 0 && !replies.isEmpty()) {
            Waiting first = replies.getFirst();
            ByteBuffer frame = ByteBuffer.allocate(PeerCodec.encodedBytes(first.next));
            PeerCodec.encode(first.next, frame);
            left -= frame.position();
            if (!links.send(peer, FrameType.lane(first.next, Links.LANES), frame.flip())) {
                return;
            }
            if (first.rest.hasNext()) {
                first.next = first.rest.next();
            } else {
                bytes -= replies.removeFirst().bytes;
                sent++;
            }
        }
    }
}
