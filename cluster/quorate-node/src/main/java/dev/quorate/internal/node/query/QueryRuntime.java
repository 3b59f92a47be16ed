package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.wire.FrameType;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The threads, files and links of the queries of a real node. Threads start with the first query.
public final class QueryRuntime implements QueryPorts.Peers, AutoCloseable {
    /// The journal needs spare segments, and the state machines room to flush.
    private static final int RESERVED_SEGMENTS = 4;

    private final Links links;
    private final QueryThreads threads;
    private final QueryPorts ports;
    private final ThreadPoolExecutor lane =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name("quorate-queries").daemon().factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    /// Deletes the spill files of earlier starts.
    public QueryRuntime(QuorateConfig config, Path spills, Links links) {
        this.links = links;
        QuorateConfig.QuerySettings settings = config.queries();
        threads = new QueryThreads(settings.threads());
        ports =
                new QueryPorts(
                        QueryLimits.of(
                                settings.runningMax(),
                                settings.memoryBytes(),
                                settings.spillBytes()),
                        lane,
                        threads,
                        settings.threads(),
                        threads,
                        new SpillDirectory(
                                spills, (long) RESERVED_SEGMENTS * config.journal().segmentBytes()),
                        this,
                        new ConcurrentHashMap<>());
    }

    /// The ports for a [QueryHost].
    public QueryPorts ports() {
        return ports;
    }

    @Override
    public Outcome.@Nullable Rejected refusal(NodeId peer) {
        return links.isLinked(peer)
                ? null
                : QueryFailure.lost("there is no link to " + peer).outcome();
    }

    @Override
    public void send(NodeId to, PeerMessage.QueryFrame message) {
        if (refusal(to) == null) {
            ByteBuffer frame = ByteBuffer.allocate(PeerCodec.encodedBytes(message));
            PeerCodec.encode(message, frame);
            var _ = links.send(to, FrameType.lane(message, Links.LANES), frame.flip());
        }
    }

    /// Waits for the work that [QueryHost#stop] has cancelled, so that no thread reads a machine
    /// that closes.
    @Override
    public void close() {
        try {
            CountDownLatch cancelled = new CountDownLatch(1);
            lane.execute(cancelled::countDown);
            cancelled.await();
            threads.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        lane.close();
    }
}
