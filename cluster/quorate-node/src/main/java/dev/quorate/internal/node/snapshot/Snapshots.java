package dev.quorate.internal.node.snapshot;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.internal.core.NodeEffect.FetchSnapshot;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.lane.Completions;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.storage.snapshot.OutgoingSnapshot;
import dev.quorate.internal.storage.snapshot.SnapshotReader;
import dev.quorate.internal.storage.snapshot.SnapshotStore;
import dev.quorate.internal.storage.snapshot.SnapshotUnavailable;
import dev.quorate.internal.transport.link.Background;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshots of a node: writes those of its own state machines, serves them to peers, and
/// fetches snapshots from peers. Runs a limited number of each at once, on its own threads, so that
/// neither the reactor nor a lane waits.
///
/// Thread-safe.
public final class Snapshots implements SnapshotExchange, SnapshotTransfer.Server, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);
    private static final int TAKEN_AT_ONCE = 2;
    private static final int FETCHED_AT_ONCE = 2;

    private final NodeId self;
    private final SnapshotStore store;
    private final SnapshotTransfer transfer;
    private final Completions completions;
    private final ExecutorService taking =
            Executors.newFixedThreadPool(TAKEN_AT_ONCE, Background.threads("quorate-snapshot"));
    private final Semaphore fetching = new Semaphore(FETCHED_AT_ONCE);
    private final GroupTasks tasks = new GroupTasks("quorate-snapshot-");
    private final Map<GroupId, SnapshotFetch> fetches = new HashMap<>();
    private volatile boolean closed;

    private Snapshots(
            NodeId self, SnapshotStore store, SnapshotTransfer transfer, Completions completions) {
        this.self = self;
        this.store = store;
        this.transfer = transfer;
        this.completions = completions;
    }

    /// Creates the service and starts to serve peers.
    public static Snapshots start(
            NodeId self, SnapshotStore store, SnapshotTransfer transfer, Completions completions) {
        Snapshots snapshots = new Snapshots(self, store, transfer, completions);
        transfer.serve(snapshots);
        return snapshots;
    }

    // ---- taken here ----------------------------------------------------------------------------

    @Override
    public void take(GroupId group, LogPosition position, long stampMicros, Checkpoint checkpoint) {
        Runnable work = () -> taken(group, position, stampMicros, checkpoint);
        tasks.add(group, () -> CompletableFuture.runAsync(work, taking).join());
    }

    private void taken(
            GroupId group, LogPosition position, long stampMicros, Checkpoint checkpoint) {
        try (checkpoint) {
            completions.post(write(group, position, stampMicros, checkpoint));
        } catch (RuntimeException | Error failure) {
            LOG.warn("Snapshot of {} failed", group, failure);
            completions.post(new NodeInput.SnapshotFailed(group, null, failure.toString()));
        }
    }

    private NodeInput write(
            GroupId group, LogPosition position, long stampMicros, Checkpoint checkpoint) {
        try (OutgoingSnapshot out = store.create(group)) {
            checkpoint.writeTo((bytes, from, length) -> {
                if (closed) {
                    throw new IllegalStateException("the node is stopping");
                }
                out.write(bytes, from, length);
            });
            OutgoingSnapshot.Taken taken = out.finish();
            return new NodeInput.SnapshotTaken(
                    group, position, stampMicros, taken.sizeBytes(), taken.sha256());
        }
    }

    /// Deletes the snapshot taken of a group. Does not block.
    public void release(GroupId group) {
        tasks.add(group, () -> store.release(group));
    }

    @Override
    public SnapshotTransfer.Source open(NodeId peer, Bytes request, long offset)
            throws SnapshotTransfer.NotServed {
        try {
            SnapshotRequest wanted = SnapshotRequest.decode(request);
            return new Serving(store.open(wanted.group(), wanted.sha256(), offset));
        } catch (SnapshotUnavailable | IllegalArgumentException none) {
            throw new SnapshotTransfer.NotServed(String.valueOf(none.getMessage()));
        }
    }

    /// Reads a snapshot for a peer.
    private static final class Serving implements SnapshotTransfer.Source {
        private final SnapshotReader reader;
        private final byte[] piece = new byte[16 << 10];

        Serving(SnapshotReader reader) {
            this.reader = reader;
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            try {
                int read = reader.read(piece, 0, Math.min(piece.length, into.remaining()));
                if (read > 0) {
                    into.put(piece, 0, read);
                }
                return read;
            } catch (SnapshotUnavailable gone) {
                throw new IOException(gone);
            }
        }

        @Override
        public void close() {
            // the reader has no resources to release
        }
    }

    // ---- fetched from others -------------------------------------------------------------------

    /// Fetches a snapshot; cancels the group's current fetch. Does not block.
    public void fetch(FetchSnapshot wanted) {
        SnapshotFetch next =
                new SnapshotFetch(
                        store, transfer, fetching, wanted, SnapshotFetch.sources(wanted, self));
        cancel(wanted.group(), next);
        tasks.add(
                wanted.group(),
                () -> {
                    next.run(new Fetched(wanted));
                    synchronized (fetches) {
                        fetches.remove(wanted.group(), next);
                    }
                });
    }

    /// Cancels the group's fetch and deletes what was fetched. Does not block.
    public void dropFetched(GroupId group) {
        cancel(group, null);
        tasks.add(group, () -> store.drop(group));
    }

    private void cancel(GroupId group, @Nullable SnapshotFetch instead) {
        SnapshotFetch running;
        synchronized (fetches) {
            running = instead == null ? fetches.remove(group) : fetches.put(group, instead);
        }
        if (running != null) {
            running.cancel();
        }
    }

    private final class Fetched implements SnapshotFetch.Listener {
        private final FetchSnapshot wanted;

        Fetched(FetchSnapshot wanted) {
            this.wanted = wanted;
        }

        @Override
        public void fetched() {
            completions.post(new NodeInput.SnapshotFetched(wanted.group(), wanted.meta()));
        }

        @Override
        public void failed(String why) {
            completions.post(
                    new NodeInput.SnapshotFailed(
                            wanted.group(), wanted.meta(), "from " + wanted.from() + ": " + why));
        }
    }

    @Override
    public Content fetched(GroupId group, SnapshotMeta meta) {
        SnapshotReader reader = store.reader(group, meta);
        return new Content() {
            @Override
            public int read(byte[] bytes, int offset, int length) {
                return reader.read(bytes, offset, length);
            }

            @Override
            public void close() {
                // the reader has no resources to release
            }
        };
    }

    /// Cancels all fetches, and returns when no task uses the store any more.
    @Override
    public void close() {
        closed = true;
        synchronized (fetches) {
            fetches.values().forEach(SnapshotFetch::cancel);
        }
        tasks.close();
        taking.close();
    }
}
