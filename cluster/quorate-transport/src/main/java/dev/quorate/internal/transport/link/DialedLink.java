package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.LinkStats;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.LinksOptions;
import dev.quorate.internal.transport.RelayStats;
import dev.quorate.internal.transport.failure.CloseReason;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.types.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Outgoing link to one peer: dials, reconnects and sends, until the peer is removed.
///
/// [#send] may be called from any thread; everything else runs on the dialling event loop.
final class DialedLink implements DialedConnection.Owner {
    /// Buffers taken from the queue in one turn of the event loop.
    private static final int TURN_ENTRIES_MAX = 1024;

    /// Queued buffers are copied together up to this size, because each write to QUIC produces
    /// separate packets and a system call.
    private static final int PACK_BYTES_MAX = 64 << 10;

    /// Delay before a replaced connection is closed, so that its last frames arrive.
    private static final long CLOSE_DELAY_MILLIS = 2_000;

    /// Time to wait for the name service if another address can be tried.
    private static final long NAMES_MILLIS = 1_000;

    /// Least time between two connections that are opened to see a peer's next key.
    private static final long REKEY_NANOS = 2_000_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private final LinkContext context;
    private final Dialler dialler;
    private final NodeId peer;
    private final LinkRoutes routes;
    private final Breaker breaker;
    private final SendQueue queue;
    private final AtomicBoolean drainAsked = new AtomicBoolean();
    private final List<List<SendQueue.Waiting>> turn = new ArrayList<>();
    private final LongAdder framesOut = new LongAdder();
    private final LongAdder framesRefused = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LongAdder dials = new LongAdder();
    private final LongAdder losses = new LongAdder();
    private final LongAdder framesRelayed = new LongAdder();
    private final LongAdder framesForwarded = new LongAdder();
    private final PeerAddresses addresses;
    private final Predicate<InetSocketAddress> isTaken;
    // connection with newer certificates or to another address; replaces `current` once it is up
    private @Nullable DialedConnection successor;
    // placeholder for `current` during a DNS lookup
    private @Nullable DialedConnection lookingUp;
    private @Nullable ScheduledFuture<?> redial;
    private boolean closed;
    private long rekeyAfterNanos = System.nanoTime();
    // written by the event loop only; read by any thread for statistics
    private volatile @Nullable DialedConnection current;
    private volatile boolean up;
    private volatile InetSocketAddress knownAddress;

    /// @param isTaken whether an address is known to belong to another peer
    DialedLink(
            LinkContext context,
            Dialler dialler,
            LinkRoutes routes,
            Breaker breaker,
            NodeId peer,
            InetSocketAddress address,
            Predicate<InetSocketAddress> isTaken) {
        this.context = context;
        this.dialler = dialler;
        this.routes = routes;
        this.knownAddress = address;
        this.breaker = breaker;
        this.peer = peer;
        this.addresses = new PeerAddresses(context.options().finding(), address);
        this.isTaken = isTaken;
        this.queue =
                new SendQueue(LinksOptions.URGENT_BYTES_MAX, context.options().queueBytesMax());
        for (int lane = 0; lane < Links.LANES; lane++) {
            turn.add(new ArrayList<>());
        }
    }

    /// Queues frames; see [Links#send].
    ///
    /// @param count number of frames in the buffer
    boolean send(int lane, ByteBuffer frames, int count) {
        if (!up || !queue.offer(lane, frames)) {
            framesRefused.add(count);
            return false;
        }
        framesOut.add(count);
        return askToDrain();
    }

    /// Queues a probe, or this node's frames for a peer that this link's peer relays to.
    boolean sendShared(int lane, ByteBuffer frames) {
        return up && queue.offer(lane, frames) && askToDrain();
    }

    /// Queues a frame of another node, unless that would crowd out this node's own.
    boolean forward(int lane, ByteBuffer frames) {
        boolean isQueued = !queue.isHalfFull(lane) && sendShared(lane, frames);
        if (isQueued) {
            framesForwarded.increment();
        }
        return isQueued;
    }

    /// Counts frames for the peer that were offered to the link of a relay.
    void countRelayed(int count, boolean isQueued) {
        if (isQueued) {
            framesOut.add(count);
            framesRelayed.add(count);
        } else {
            framesRefused.add(count);
        }
    }

    /// Closes the connection, so that the peer is dialled again. From any thread.
    void reconnect(String cause) {
        try {
            dialler.loop()
                    .execute(() -> {
                        DialedConnection connection = current;
                        if (connection != null && up) {
                            connection.close(RefusalCode.CLOSED, cause);
                        }
                    });
        } catch (RejectedExecutionException e) {
            LOG.debug("the link to {} was closed already", peer);
        }
    }

    /// The peer's address as it was last set. From any thread.
    InetSocketAddress knownAddress() {
        return knownAddress;
    }

    private boolean askToDrain() {
        if (drainAsked.compareAndSet(false, true)) {
            try {
                dialler.loop().execute(this::drain);
            } catch (RejectedExecutionException e) {
                // the links were closed in the meantime
                return false;
            }
        }
        return true;
    }

    /// From any thread.
    boolean isUp() {
        return up;
    }

    /// Address on which the peer serves bulk transfers, or null if unknown. From any thread.
    @Nullable InetSocketAddress bulkAddress() {
        DialedConnection connection = current;
        Hello answer = connection == null || !up ? null : connection.answer();
        return connection == null || answer == null || answer.bulkPort() == 0
                ? null
                : new InetSocketAddress(connection.address().getAddress(), answer.bulkPort());
    }

    /// Statistics of the link. From any thread.
    ///
    /// @param in counters of the traffic from the peer
    /// @param laneBytes of the link that carries the peer's frames
    LinkStats stats(ReceivedCounters in, List<Long> laneBytes) {
        DialedConnection connection = current;
        RelayStats.Detour detour = routes.detour(peer);
        return new LinkStats(
                peer,
                up || detour != null,
                switch (breaker.state()) {
                    case CLOSED -> LinkStats.Reach.REACHABLE;
                    case OPEN -> LinkStats.Reach.UNREACHABLE;
                    case PROBING -> LinkStats.Reach.PROBING;
                },
                connection == null ? 0 : connection.rttMicros(),
                bytesOut.sum(),
                framesOut.sum(),
                in.bytes(),
                in.frames(),
                laneBytes,
                framesRefused.sum(),
                dials.sum(),
                losses.sum());
    }

    RelayStats relayStats() {
        return new RelayStats(
                peer, routes.detour(peer), framesRelayed.sum(), framesForwarded.sum());
    }

    /// Bytes queued on each lane. From any thread.
    List<Long> laneBytes() {
        return queue.laneBytes();
    }

    /// Dials the peer, unless there is a connection or an attempt.
    void dial() {
        if (closed || current != null) {
            return;
        }
        if (redial != null) {
            redial.cancel(false);
            redial = null;
        }
        breaker.attempted();
        dials.increment();
        PeerAddresses.LookUp lookUp = addresses.lookUp();
        if (lookUp.mayBlock()) {
            lookUpInBackground(lookUp);
        } else {
            dialOneOf(lookUp.run());
        }
    }

    /// Updates the peer's address. A new address is dialled at once, unless the link already uses
    /// it.
    void address(InetSocketAddress known) {
        knownAddress = known;
        if (!addresses.moved(known)) {
            return;
        }
        breaker.resetFaults();
        if (known.equals(connectedAddress())) {
            return;
        }
        DialedConnection old = current;
        if (old != null) {
            old.close(RefusalCode.CLOSED, "the address of " + peer + " is now " + known);
        }
        dial();
    }

    /// Address that the link is connected to, or null while it is down. From any thread.
    @Nullable InetSocketAddress connectedAddress() {
        DialedConnection connection = current;
        return connection == null || !up ? null : connection.address();
    }

    /// The peer has connected to this node, so it is reachable. If it has restarted, the link to
    /// its previous process is replaced.
    void peerConnected(Hello hello, SocketAddress from) {
        if (from instanceof InetSocketAddress caller) {
            addresses.calledFrom(caller.getAddress());
        }
        DialedConnection old = current;
        if (old != null && old == lookingUp) {
            // the peer's address is known now: no need to wait for the name service
            lookedUp(old, addresses.lookUp().resolved());
            dialCaller();
            return;
        }
        Hello answer = old == null ? null : old.answer();
        if (old != null && answer != null && answer.bootEpoch() < hello.bootEpoch()) {
            breaker.resetFaults();
            old.close(RefusalCode.CLOSED, peer + " was restarted");
        } else if (old != null
                && old.showsOutgoingKey()
                && System.nanoTime() - rekeyAfterNanos >= 0) {
            // A peer dials again when it has switched its key. The pause keeps two peers that have
            // not from redialling each other.
            rekeyAfterNanos = System.nanoTime() + REKEY_NANOS;
            replace(old);
        }
        dial();
        dialCaller();
    }

    /// Dials the address from which the peer connected beside an attempt that may be waiting for an
    /// address where the peer is no longer: name services forget an old address late.
    private void dialCaller() {
        DialedConnection waiting = current;
        InetSocketAddress caller = addresses.caller();
        if (closed || up || waiting == null || waiting == lookingUp || successor != null) {
            return;
        }
        if (caller != null && !caller.equals(waiting.address())) {
            successor = new DialedConnection(context, dialler, peer, caller, this);
            successor.dial();
        }
    }

    /// Checks the peer's certificate against pins and roots again. If either certificate was
    /// replaced, a new connection is opened; the old one carries frames until the new one is up.
    void verifyAgain() {
        DialedConnection old = current;
        if (old != null && old.superseded()) {
            replace(old);
        }
    }

    private void replace(DialedConnection old) {
        if (closed || successor != null) {
            return;
        }
        DialedConnection next = new DialedConnection(context, dialler, peer, old.address(), this);
        successor = next;
        next.dial();
    }

    /// Closes the link permanently.
    void close(String cause) {
        closed = true;
        if (redial != null) {
            redial.cancel(false);
        }
        DialedConnection connection = current;
        if (connection != null) {
            connection.close(RefusalCode.CLOSED, cause);
        }
        if (successor != null) {
            successor.close(RefusalCode.CLOSED, cause);
        }
        queue.clear();
    }

    @Override
    public void up(DialedConnection connection) {
        breaker.succeeded();
        addresses.found(connection.address());
        if (connection == successor) {
            succeed(connection);
        } else if (!up) {
            giveUpSuccessor("the link to " + peer + " is up");
        }
        if (!up) {
            up = true;
            routes.linkUp(peer);
        }
    }

    @Override
    public void pinged(DialedConnection connection) {
        if (connection == current) {
            routes.pinged(peer);
        }
    }

    @Override
    public void echoed(DialedConnection connection) {
        if (connection == current) {
            routes.echoed(peer);
        }
    }

    private void giveUpSuccessor(String cause) {
        DialedConnection orphan = successor;
        successor = null;
        if (orphan != null) {
            orphan.close(RefusalCode.REPLACED, cause);
        }
    }

    private void succeed(DialedConnection next) {
        DialedConnection old = current;
        successor = null;
        current = next;
        if (old != null) {
            var _ =
                    dialler.loop()
                            .schedule(
                                    () ->
                                            old.close(
                                                    RefusalCode.REPLACED,
                                                    "a newer connection took over"),
                                    CLOSE_DELAY_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
        // the certificates may have been replaced again in the meantime
        verifyAgain();
    }

    @Override
    public void ended(DialedConnection connection, CloseReason how, String cause) {
        if (connection == successor) {
            // the next check of the certificates tries again
            successor = null;
            LOG.debug("replacing the connection to {} failed: {}", peer, cause);
            return;
        }
        if (connection != current) {
            return;
        }
        if (!up && successor != null) {
            LOG.debug("dialling {} failed, another address is tried: {}", peer, cause);
            current = successor;
            successor = null;
            return;
        }
        current = null;
        // a successor would replace a connection that is gone: start again
        giveUpSuccessor("the link to " + peer + " was lost");
        boolean wasUp = up;
        up = false;
        queue.clear();
        if (wasUp) {
            losses.increment();
            routes.linkDown(peer, cause);
        } else {
            LOG.debug("dialling {} failed: {}", peer, cause);
        }
        dialLater(how == CloseReason.FAULT ? breaker.faulted() : breaker.refused());
    }

    @Override
    public void writable() {
        if (!queue.isEmpty() && drainAsked.compareAndSet(false, true)) {
            drain();
        }
    }

    /// The peer may send nothing but its hello and echoes on this connection.
    @Override
    public void frame(ByteBuffer content) throws Refused {
        throw new Refused(RefusalCode.PROTOCOL_ERROR, peer + " sent an unexpected frame");
    }

    private void dialLater(long pauseNanos) {
        if (closed || redial != null || current != null) {
            return;
        }
        redial =
                dialler.loop()
                        .schedule(
                                () -> {
                                    redial = null;
                                    dial();
                                },
                                pauseNanos,
                                TimeUnit.NANOSECONDS);
    }

    /// Resolves the peer's name on a separate thread, because that blocks, and dials it. If the
    /// lookup is slow, addresses that need no lookup are tried first.
    private void lookUpInBackground(PeerAddresses.LookUp lookUp) {
        DialedConnection placeholder =
                new DialedConnection(context, dialler, peer, lookUp.known(), this);
        current = placeholder;
        lookingUp = placeholder;
        List<InetSocketAddress> resolved = lookUp.resolved();
        if (!resolved.isEmpty()) {
            var _ =
                    dialler.loop()
                            .schedule(
                                    () -> lookedUp(placeholder, resolved),
                                    NAMES_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
        Thread.ofVirtual()
                .start(() -> {
                    List<InetSocketAddress> found = lookUp.run();
                    try {
                        dialler.loop().execute(() -> lookedUp(placeholder, found));
                    } catch (RejectedExecutionException e) {
                        LOG.debug("lookup of {} ended after the links were closed", peer);
                    }
                });
    }

    private void lookedUp(DialedConnection placeholder, List<InetSocketAddress> found) {
        if (!closed && current == placeholder) {
            dialOneOf(found);
        }
    }

    private void dialOneOf(List<InetSocketAddress> found) {
        InetSocketAddress place = addresses.next(found, isTaken);
        InetSocketAddress known = addresses.known();
        DialedConnection next =
                new DialedConnection(context, dialler, peer, place == null ? known : place, this);
        current = next;
        if (place == null) {
            next.failed("cannot resolve " + known);
        } else {
            next.dial();
        }
    }

    private void drain() {
        drainAsked.set(false);
        DialedConnection connection = current;
        if (!up || connection == null) {
            queue.clear();
            return;
        }
        int taken = 0;
        int bytes = 0;
        // a carrier that is full calls `writable` when it has room again
        while (taken < TURN_ENTRIES_MAX && connection.writable()) {
            SendQueue.Waiting entry = queue.poll();
            if (entry == null) {
                break;
            }
            turn.get(entry.lane()).add(entry);
            taken++;
            bytes += entry.cost();
            if (bytes >= PACK_BYTES_MAX) {
                writeTurn(connection);
                bytes = 0;
            }
        }
        writeTurn(connection);
        // other tasks of this event loop run first
        if (taken == TURN_ENTRIES_MAX && drainAsked.compareAndSet(false, true)) {
            dialler.loop().execute(this::drain);
        }
    }

    private void writeTurn(DialedConnection connection) {
        for (int lane = 0; lane < Links.LANES; lane++) {
            write(connection, lane, turn.get(lane));
            turn.get(lane).clear();
        }
    }

    private void write(DialedConnection connection, int lane, List<SendQueue.Waiting> entries) {
        int from = 0;
        while (from < entries.size()) {
            int bytes = entries.get(from).frames().remaining();
            int to = from + 1;
            while (to < entries.size()
                    && bytes + entries.get(to).frames().remaining() <= PACK_BYTES_MAX) {
                bytes += entries.get(to).frames().remaining();
                to++;
            }
            write(connection, lane, entries.subList(from, to), bytes);
            from = to;
        }
    }

    private void write(
            DialedConnection connection, int lane, List<SendQueue.Waiting> entries, int bytes) {
        int cost = bytes + entries.size() * SendQueue.ENTRY_BYTES;
        bytesOut.add(bytes);
        ByteBuf packed;
        if (entries.size() == 1) {
            packed = Unpooled.wrappedBuffer(entries.getFirst().frames());
        } else {
            packed = ByteBufAllocator.DEFAULT.directBuffer(bytes);
            for (SendQueue.Waiting entry : entries) {
                packed.writeBytes(entry.frames());
            }
        }
        var _ =
                connection
                        .write(lane, packed)
                        .addListener(written -> {
                            queue.release(lane, cost);
                            if (!written.isSuccess()) {
                                connection.broken(
                                        "writing to " + peer + " failed: " + written.cause());
                            }
                        });
    }
}
