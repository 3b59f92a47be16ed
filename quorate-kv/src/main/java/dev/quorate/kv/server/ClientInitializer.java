package dev.quorate.kv.server;

import dev.quorate.kv.client.ClientSession;
import dev.quorate.kv.client.LiveCounters;
import dev.quorate.kv.client.TlsFiles;
import dev.quorate.kv.client.Users;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.handler.CommandDispatcher;
import dev.quorate.kv.resp.Protocol;
import dev.quorate.kv.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets up the pipeline of an accepted client connection, or refuses the client if there are too
/// many.
// a refused client is disconnected whether or not the error could be sent
@SuppressWarnings("FutureReturnValueIgnored")
public final class ClientInitializer extends ChannelInitializer<SocketChannel> {
    private static final Logger LOG = LoggerFactory.getLogger(ClientInitializer.class);

    private final Supplier<CommandDispatcher> source;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /// @param source supplies the dispatcher; called for each new connection
    public ClientInitializer(Supplier<CommandDispatcher> source) {
        this.source = source;
    }

    @Override
    protected void initChannel(SocketChannel channel) {
        serve(channel, channel.remoteAddress(), channel.localAddress());
    }

    /// Serves the client of a channel, which need not be a socket.
    public void serve(Channel channel, InetSocketAddress remote, InetSocketAddress local) {
        CommandDispatcher dispatcher = source.get();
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
        ClientSession session =
                new ClientSession(
                        dispatcher.clients().nextId(),
                        dispatcher.role(),
                        dispatcher.clients().users(),
                        text(remote),
                        text(local),
                        System.nanoTime());
        if (isUnprotected(remote.getAddress(), session.user(), tls) && !hasWarned.getAndSet(true)) {
            LOG.warn(
                    "The Redis client {} of another host is connected without a password or"
                            + " certificate, as all clients of this port can be. Set a password"
                            + " with `ACL SETUSER default >PASSWORD`",
                    session.remote());
        }
        dispatcher.clients().add(session, channel);
        channel.pipeline().addLast(new Connection(dispatcher, session));
    }

    /// Whether a client is on another host, and needed neither a password nor a certificate.
    static boolean isUnprotected(InetAddress client, String user, @Nullable TlsFiles tls) {
        return !client.isLoopbackAddress()
                && !user.equals(Users.NONE)
                && (tls == null || !tls.needsClientCertificates());
    }

    private static String text(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }
}
