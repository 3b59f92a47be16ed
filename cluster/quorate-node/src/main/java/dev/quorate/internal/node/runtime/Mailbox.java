package dev.quorate.internal.node.runtime;

import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.lane.Completions;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/// The reactor's input queues, one per source so that none can fill another: results of lanes are
/// unbounded (the core's credits limit them, rule R10), excess messages from peers are dropped
/// (peers repeat them), and excess client requests are refused.
public final class Mailbox implements Completions {
    private static final int CHUNK = 1024;
    private static final int SMALL_BYTES = 16 << 10;

    private final MpscUnboundedAtomicArrayQueue<NodeInput> completions =
            new MpscUnboundedAtomicArrayQueue<>(CHUNK);
    private final MpscAtomicArrayQueue<FromPeer> peers;
    private final MpscAtomicArrayQueue<ClientRequest> clients;
    private final AtomicLong peerBytes = new AtomicLong();
    private final AtomicLong clientBytes = new AtomicLong();
    private final AtomicInteger missingWrites = new AtomicInteger();
    private final AtomicInteger missingReads = new AtomicInteger();
    private final Bounds bounds;
    private final Runnable wake;

    private record FromPeer(NodeInput.Received input, int bytes) {}

    /// Capacity of the queues.
    ///
    /// @param peerMessages messages from peers
    /// @param peerBytes the same in bytes
    /// @param requests client requests
    /// @param requestBytes the same in bytes
    public record Bounds(int peerMessages, long peerBytes, int requests, long requestBytes) {
        public static final Bounds DEFAULT = new Bounds(1 << 15, 64L << 20, 1 << 16, 128L << 20);
    }

    /// @param wake called after each input was queued
    public Mailbox(Bounds bounds, Runnable wake) {
        this.bounds = bounds;
        this.wake = wake;
        peers = new MpscAtomicArrayQueue<>(bounds.peerMessages());
        clients = new MpscAtomicArrayQueue<>(bounds.requests());
    }

    @Override
    public void post(NodeInput completion) {
        completions.offer(completion);
        wake.run();
    }

    /// Like [#post], but results of entries and queries may wait until [#announceResults].
    public void postResult(NodeInput completion) {
        if (completion instanceof NodeInput.Applied
                || completion instanceof NodeInput.Answered
                || completion instanceof NodeInput.Evaluated) {
            completions.offer(completion);
        } else {
            post(completion);
        }
    }

    /// Wakes the reactor if results wait. Any thread.
    public void announceResults() {
        if (!completions.isEmpty()) {
            wake.run();
        }
    }

    /// Queues a message from a peer.
    ///
    /// @param bytes encoded size of the message
    /// @return false if it was dropped
    public boolean offer(NodeInput.Received received, int bytes) {
        if (peerBytes.addAndGet(bytes) > bounds.peerBytes()
                || !peers.offer(new FromPeer(received, bytes))) {
            peerBytes.addAndGet(-bytes);
            return false;
        }
        wake.run();
        return true;
    }

    /// Queues a client request.
    ///
    /// @return false if the queue is full
    boolean offer(ClientRequest request) {
        int bytes = request.bytes();
        if (clientBytes.addAndGet(bytes) > bounds.requestBytes() || !clients.offer(request)) {
            clientBytes.addAndGet(-bytes);
            return false;
        }
        AtomicInteger missing =
                switch (request.input()) {
                    case NodeInput.Write _, NodeInput.SessionWrite _ -> missingWrites;
                    case NodeInput.Read read when read.level() instanceof ReadLevel.Linearizable ->
                            missingReads;
                    default -> null;
                };
        if (missing == null
                || bytes > SMALL_BYTES
                || missing.get() <= 1
                || missing.decrementAndGet() < 1) {
            wake.run();
        }
        return true;
    }

    /// From now on only the last of so many requests wakes the reactor; see
    /// [dev.quorate.internal.core.NodeCore#missingInBatch].
    void expect(int writes, int reads) {
        missingWrites.set(writes);
        missingReads.set(reads);
    }

    @Nullable NodeInput pollCompletion() {
        return completions.poll();
    }

    NodeInput.@Nullable Received pollPeer() {
        FromPeer next = peers.poll();
        if (next == null) {
            return null;
        }
        peerBytes.addAndGet(-next.bytes());
        return next.input();
    }

    @Nullable ClientRequest pollClient() {
        ClientRequest next = clients.poll();
        if (next != null) {
            clientBytes.addAndGet(-next.bytes());
        }
        return next;
    }

    boolean isEmpty() {
        return completions.isEmpty() && peers.isEmpty() && clients.isEmpty();
    }

    /// Wakes the reactor without an input.
    public void nudge() {
        wake.run();
    }
}
