package dev.quorate.internal.node.snapshot;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.core.NodeEffect.FetchSnapshot;
import dev.quorate.internal.storage.snapshot.IncomingSnapshot;
import dev.quorate.internal.storage.snapshot.SnapshotStore;
import dev.quorate.internal.types.Backoff;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches one snapshot on its own thread: stages its bytes, resumes after interrupted attempts,
/// and verifies the digest.
///
/// The leader states the snapshot's position, size and digest (rule R4). The bytes may come from
/// any member with the same snapshot: if the leader is busy or unreachable, the others are tried.
final class SnapshotFetch {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);
    private static final int ATTEMPTS_MAX = 5;
    private static final long PAUSE_NANOS = 100_000_000;

    /// A round of attempts that takes this long and brings no byte ends the fetch.
    private static final long SILENT_NANOS = 3_000_000_000L;

    private final SnapshotStore store;
    private final SnapshotTransfer transfer;
    private final Semaphore room;
    private final FetchSnapshot wanted;
    private final List<NodeId> sources;
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private long receivedBytes;

    /// @param room limits how many snapshots are fetched at once
    /// @param sources nodes to try, in this order; the leader is among them
    SnapshotFetch(
            SnapshotStore store,
            SnapshotTransfer transfer,
            Semaphore room,
            FetchSnapshot wanted,
            List<NodeId> sources) {
        this.store = store;
        this.transfer = transfer;
        this.room = room;
        this.wanted = wanted;
        this.sources = List.copyOf(sources);
    }

    /// Nodes that may have the snapshot: the leader that offers it, then the other members of the
    /// group.
    ///
    /// @param self this node, which is excluded
    static List<NodeId> sources(FetchSnapshot wanted, NodeId self) {
        LinkedHashSet<NodeId> all = new LinkedHashSet<>(List.of(wanted.from()));
        wanted.meta().configuration().everyone().forEach(member -> all.add(member.node()));
        all.remove(self);
        return List.copyOf(all);
    }

    /// Result of one attempt.
    ///
    /// @param retry null if the snapshot is complete
    private record Attempt(@Nullable Retry retry, String why) {
        static final Attempt COMPLETE = new Attempt(null, "");
    }

    /// Receives the result once, unless the fetch was cancelled before.
    interface Listener {
        /// The snapshot is complete and durable.
        void fetched();

        /// All attempts have failed.
        void failed(String why);
    }

    /// Cancels the fetch. Does not block.
    void cancel() {
        cancelled.complete(null);
    }

    /// Runs the fetch; returns when it has ended.
    void run(Listener listener) {
        String why;
        try {
            why = fetch();
        } catch (RuntimeException failure) {
            why = failure.toString();
        }
        if (cancelled.isDone()) {
            return;
        }
        if (why.isEmpty()) {
            listener.fetched();
        } else {
            listener.failed(why);
        }
    }

    /// @return why it failed; empty if the snapshot is complete
    private String fetch() {
        String why = "the fetch was cancelled";
        Backoff backoff = new Backoff(PAUSE_NANOS, PAUSE_NANOS << ATTEMPTS_MAX);
        for (int attempt = 0; attempt < ATTEMPTS_MAX && !cancelled.isDone(); attempt++) {
            long beganNanos = System.nanoTime();
            long before = receivedBytes;
            for (NodeId source : sources) {
                if (cancelled.isDone() || store.holds(wanted.group(), wanted.meta())) {
                    break;
                }
                Attempt result = attempt(source);
                if (result.retry() == null) {
                    return "";
                }
                if (source.equals(wanted.from())) {
                    // other nodes may have the snapshot, but only the leader decides whether it is
                    // still needed
                    why = result.why();
                    if (result.retry() == Retry.NEVER) {
                        return why;
                    }
                }
            }
            if (store.holds(wanted.group(), wanted.meta())) {
                return "";
            }
            boolean isSilent =
                    receivedBytes == before && System.nanoTime() - beganNanos >= SILENT_NANOS;
            if (isSilent) {
                return why; // the cause is reported now, and the leader offers the snapshot again
            }
            pause(backoff.nextNanos(beganNanos));
        }
        return why;
    }

    private Attempt attempt(NodeId source) {
        room.acquireUninterruptibly();
        try {
            return stageFrom(source);
        } finally {
            room.release();
        }
    }

    private void pause(long nanos) {
        Thread self = Thread.currentThread();
        var _ = cancelled.whenComplete((_, _) -> LockSupport.unpark(self));
        if (!cancelled.isDone()) {
            LockSupport.parkNanos(this, nanos);
        }
    }

    private Attempt stageFrom(NodeId source) {
        GroupId group = wanted.group();
        try (IncomingSnapshot staged = store.stage(group, wanted.meta())) {
            if (!staged.isComplete()) {
                long offset = staged.offset();
                Attempt result = transfer(source, staged);
                receivedBytes += staged.offset() - offset;
                if (result.retry() != null) {
                    return result;
                }
            }
            if (!staged.isComplete()) {
                return new Attempt(
                        Retry.LATER, "the transfer ended early, at byte " + staged.offset());
            }
            staged.finish();
            return Attempt.COMPLETE;
        }
    }

    private Attempt transfer(NodeId source, IncomingSnapshot staged) {
        Arrival arrival = new Arrival(staged);
        LOG.info(
                "Fetching snapshot {} of {} from {}, starting at byte {} of {}",
                wanted.meta().position(),
                wanted.group(),
                source,
                staged.offset(),
                wanted.meta().sizeBytes());
        SnapshotTransfer.Running running =
                transfer.fetch(
                        source,
                        SnapshotRequest.of(wanted.group(), wanted.meta()).encode(),
                        staged.offset(),
                        arrival);
        var _ = cancelled.whenComplete((_, _) -> running.cancel());
        return arrival.result.join();
    }

    /// Writes the bytes of one attempt to the staged snapshot.
    private static final class Arrival implements SnapshotTransfer.Sink {
        private final IncomingSnapshot staged;
        private final CompletableFuture<Attempt> result = new CompletableFuture<>();
        private final AtomicReference<String> refused = new AtomicReference<>("");
        private byte[] bytes = new byte[0];

        Arrival(IncomingSnapshot staged) {
            this.staged = staged;
        }

        @Override
        public void chunk(long offset, ByteBuffer chunk) throws IOException {
            if (offset != staged.offset()) {
                throw refuse("received byte " + offset + ", expected byte " + staged.offset());
            }
            int length = chunk.remaining();
            if (bytes.length < length) {
                bytes = new byte[length];
            }
            chunk.get(bytes, 0, length);
            try {
                staged.write(bytes, 0, length);
            } catch (RuntimeException failure) {
                throw refuse(String.valueOf(failure.getMessage()));
            }
        }

        private IOException refuse(String why) {
            refused.set(why);
            return new IOException(why);
        }

        @Override
        public void done() {
            result.complete(Attempt.COMPLETE);
        }

        @Override
        public void failed(Retry retry, String why) {
            String own = refused.get();
            result.complete(new Attempt(retry, own.isEmpty() ? why : own));
        }
    }
}
