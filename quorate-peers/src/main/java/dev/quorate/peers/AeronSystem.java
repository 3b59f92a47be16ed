package dev.quorate.peers;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/// Aeron Cluster: one group, over UDP on loopback. The client shares memory with the leader.
final class AeronSystem implements PeerSystem {
    private static final int QUEUE = 1 << 14;
    private static final long KEEPALIVE_NANOS = 1_000_000_000;

    /// A member has the leader's role before its election is complete and it takes clients.
    private static final long CONNECT_NANOS = 50_000_000_000L;

    private static final String CLIENT = "aeron:ipc?term-length=4m";

    private final List<AeronMember> members = new ArrayList<>();
    private final ManyToOneConcurrentArrayQueue<Write> queue =
            new ManyToOneConcurrentArrayQueue<>(QUEUE);

    /// Sent and not yet answered; a session answers in the order of its messages.
    private final Deque<Write> sent = new ArrayDeque<>();

    private final Thread client = Thread.ofPlatform().daemon().unstarted(this::run);
    private volatile boolean closed;

    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    private record Write(byte[] payload, Consumer<@Nullable Throwable> done) {}

    private AeronSystem() {}

    static PeerSystem start(Setup setup) throws IOException {
        AeronSystem system = new AeronSystem();
        List<Integer> ports = Setup.freePorts(Setup.MEMBERS * AeronMember.PORTS);
        StringJoiner members = new StringJoiner("|");
        for (int id = 0; id < Setup.MEMBERS; id++) {
            StringJoiner member = new StringJoiner(",").add(Integer.toString(id));
            portsOf(id, ports).forEach(port -> member.add("127.0.0.1:" + port));
            members.add(member.toString());
        }
        for (int id = 0; id < Setup.MEMBERS; id++) {
            system.members.add(
                    new AeronMember(id, setup.member(id), members.toString(), portsOf(id, ports)));
        }
        Setup.await(
                "electing a leader", () -> system.members.stream().anyMatch(AeronMember::leads));
        system.client.start();
        return system;
    }

    private static List<Integer> portsOf(int member, List<Integer> ports) {
        return ports.subList(member * AeronMember.PORTS, (member + 1) * AeronMember.PORTS);
    }

    @Override
    public void write(int group, byte[] payload, Consumer<@Nullable Throwable> done) {
        if (closed || !queue.offer(new Write(payload, done))) {
            done.accept(new IOException("the session is closed, or its queue is full"));
        }
    }

    private void run() {
        AeronMember leader = members.stream().filter(AeronMember::leads).findFirst().orElseThrow();
        try (Aeron aeron =
                        Aeron.connect(
                                new Aeron.Context()
                                        .aeronDirectoryName(leader.buffers())
                                        .useConductorAgentInvoker(true));
                AeronCluster session =
                        AeronCluster.connect(
                                new AeronCluster.Context()
                                        .aeron(aeron)
                                        .ownsAeronClient(false)
                                        .messageTimeoutNs(CONNECT_NANOS)
                                        .egressListener(answers())
                                        .idleStrategy(AeronMember.idle())
                                        .ingressChannel(CLIENT)
                                        .egressChannel(CLIENT))) {
            exchange(aeron, session);
        } finally {
            closed = true;
            IOException ended = new IOException("the session has ended");
            sent.forEach(write -> write.done().accept(ended));
            queue.drain(write -> write.done().accept(ended));
        }
    }

    private EgressListener answers() {
        return (long _, long _, DirectBuffer _, int _, int _, Header _) ->
                sent.remove().done().accept(null);
    }

    private void exchange(Aeron aeron, AeronCluster session) {
        IdleStrategy idle = AeronMember.idle();
        BufferClaim claim = new BufferClaim();
        long keptAlive = System.nanoTime();
        while (!closed && !session.isClosed()) {
            int work = aeron.conductorAgentInvoker().invoke() + session.pollEgress();
            for (Write next = queue.peek(); next != null; next = queue.peek()) {
                if (session.tryClaim(next.payload().length, claim) <= 0) {
                    break;
                }
                claim.buffer()
                        .putBytes(
                                claim.offset() + AeronCluster.SESSION_HEADER_LENGTH,
                                next.payload());
                claim.commit();
                sent.add(next);
                queue.poll();
                work++;
            }
            if (System.nanoTime() - keptAlive > KEEPALIVE_NANOS) {
                keptAlive = System.nanoTime();
                session.sendKeepAlive();
            }
            idle.idle(work);
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        try {
            client.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        CloseHelper.quietCloseAll(members);
    }
}
