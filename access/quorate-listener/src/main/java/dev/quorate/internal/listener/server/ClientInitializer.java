package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.LiveCounters;
import dev.quorate.internal.listener.client.TlsFiles;
import dev.quorate.internal.listener.handler.RequestDispatcher;
import dev.quorate.internal.listener.resp.Protocol;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyWriter;
import dev.quorate.internal.node.ServedCluster;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Sets up the pipeline of an accepted client connection, or refuses the client if there are too
/// many.
// a refused client is disconnected whether or not the error could be sent
@SuppressWarnings("FutureReturnValueIgnored")
public final class ClientInitializer {
    private final RequestDispatcher dispatcher;
    private final CommandExecutor.Factory executors;

    /// Serves the clients of one listener.
    public ClientInitializer(RequestDispatcher dispatcher, CommandExecutor.Factory executors) {
        this.dispatcher = dispatcher;
        this.executors = executors;
    }

    /// Serves the clients of a listener without the store; see [RequestDispatcher].
    public static ClientInitializer withoutStore(
            ServedCluster cluster,
            ListenerOptions options,
            ClientRegistry clients,
            ListenerOptions.Listener listener) {
        return new ClientInitializer(
                new RequestDispatcher(cluster, options, clients, listener), CommandExecutor.NONE);
    }

    public RequestDispatcher dispatcher() {
        return dispatcher;
    }

    /// Serves the client of a channel, which need not be a socket.
    public void serve(Channel channel, InetSocketAddress remote, InetSocketAddress local) {
        LiveCounters liveCounters = dispatcher.liveCounters();
        TlsFiles tls = dispatcher.options().tls();
        if (tls != null) {
            channel.pipeline().addLast(tls.context().newHandler(channel.alloc()));
        }
        int connected = liveCounters.connections.incrementAndGet();
        channel.closeFuture().addListener(_ -> liveCounters.connections.decrementAndGet());
        if (connected > dispatcher.clients().connectionsMax()) {
            liveCounters.refused.increment();
            ByteBuf out = channel.alloc().buffer();
            Reply full = new Reply.Failure("ERR max number of clients reached");
            ReplyWriter.write(full, Protocol.RESP2, out);
            channel.writeAndFlush(out).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        liveCounters.accepted.increment();
        Duration idle = dispatcher.clients().idle();
        if (idle.isPositive()) {
            channel.pipeline()
                    .addLast(new IdleStateHandler(0, 0, idle.toMillis(), TimeUnit.MILLISECONDS));
        }
        ConnectionContext session = dispatcher.newSession(text(remote), text(local));
        if (dispatcher.options().refusesOtherHosts()
                && !isLocal(remote.getAddress(), local.getAddress())) {
            session.requireCredential();
        }
        dispatcher.clients().add(session, channel);
        channel.pipeline().addLast(new Connection(dispatcher, executors, session));
    }

    /// Whether a connection is from this host. The kernel gives such a client the address that it
    /// connects to. A loopback address that connects to another one belongs to a transparent proxy,
    /// such as the sidecar of a service mesh.
    private static boolean isLocal(InetAddress remote, InetAddress local) {
        return remote.equals(local) || (remote.isLoopbackAddress() && local.isLoopbackAddress());
    }

    private static String text(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }
}
