package dev.quorate.internal.admin.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection of the [AdminServer]. It executes one request at a time, and reads no further
/// ones meanwhile. Its fields belong to the event loop.
final class AdminConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    /// Time in which a client must send its next request completely.
    static final long IDLE_SECONDS = 60;

    /// Time in which a client must read a reply.
    private static final long REPLY_SECONDS = 300;

    private static final int PIPELINED_MAX = 128;
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US);
    private static final Logger LOG = LoggerFactory.getLogger(AdminConnection.class);

    private final HttpRules rules;
    private final AdminAccess access;
    private final Executor threads;

    /// The first one is running.
    private final Queue<QueuedRequest> requests = new ArrayDeque<>();

    private @Nullable Future<?> timeout;

    /// @param request null if it is malformed
    private record QueuedRequest(@Nullable ServerRequest request, boolean keepAlive) {}

    AdminConnection(HttpRules rules, AdminAccess access, Executor threads) {
        this.rules = rules;
        this.access = access;
        this.threads = threads;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        closeAfter(context, IDLE_SECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelTimeout();
    }

    /// Closes a connection whose client does not read the replies of the codec, such as status 413.
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (requests.isEmpty() && !context.channel().isWritable()) {
            var _ = context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // the message of a TLS error can contain the received bytes, and so a token
        LOG.debug(
                "Admin connection closed: {}: {}",
                context.channel().remoteAddress(),
                cause.getClass().getName());
        var _ = context.close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest message) {
        ServerRequest request = parse(message);
        requests.add(new QueuedRequest(request, request != null && HttpUtil.isKeepAlive(message)));
        if (requests.size() > PIPELINED_MAX) {
            var _ = context.close();
        } else if (requests.size() == 1) {
            startNext(context);
        }
    }

    private static @Nullable ServerRequest parse(FullHttpRequest message) {
        try {
            return message.decoderResult().isSuccess()
                    ? ServerRequest.of(
                            message.method().name(),
                            message.uri(),
                            message.headers(),
                            message.content().toString(StandardCharsets.UTF_8))
                    : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private void startNext(ChannelHandlerContext context) {
        QueuedRequest next = requests.peek();
        if (next == null) {
            closeAfter(context, IDLE_SECONDS);
            context.channel().config().setAutoRead(true);
            return;
        }
        cancelTimeout();
        context.channel().config().setAutoRead(false);
        var peer =
                new AdminAccess.HttpPeer(
                        context.channel().remoteAddress(),
                        context.channel().localAddress(),
                        subject(context));
        try {
            threads.execute(() -> execute(context, peer, next));
        } catch (RejectedExecutionException _) {
            var _ = context.close(); // the server stops
        }
    }

    private static @Nullable Principal subject(ChannelHandlerContext context) {
        SslHandler tls = context.pipeline().get(SslHandler.class);
        try {
            return tls == null ? null : tls.engine().getSession().getPeerPrincipal();
        } catch (SSLPeerUnverifiedException _) {
            return null;
        }
    }

    /// Runs on the thread of the request.
    private void execute(
            ChannelHandlerContext context, AdminAccess.HttpPeer peer, QueuedRequest queued) {
        ServerResponse response = new ServerResponse();
        try {
            ServerRequest request = queued.request();
            if (request == null) {
                response.problem(
                        HttpResponseStatus.BAD_REQUEST,
                        "The request is malformed, or its URL or headers are too long.");
            } else {
                access.handle(rules, peer, request, response);
            }
        } catch (RuntimeException | Error failure) {
            LOG.warn("Admin request failed: {}", queued.request(), failure);
        } finally {
            if (!response.isSent()) {
                response.status(HttpResponseStatus.INTERNAL_SERVER_ERROR);
            }
            try {
                context.executor().execute(() -> reply(context, response, queued.keepAlive()));
            } catch (RejectedExecutionException _) {
                // the server has stopped, and has closed the connection
            }
        }
    }

    /// The codec leaves out the body of a reply to `HEAD`.
    private void reply(ChannelHandlerContext context, ServerResponse response, boolean keepAlive) {
        FullHttpResponse message =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        response.status(),
                        Unpooled.wrappedBuffer(response.body()));
        message.headers()
                .set(response.headers())
                .set("Date", DATE.format(ZonedDateTime.now(ZoneOffset.UTC)))
                .set("Connection", keepAlive ? "keep-alive" : "close")
                .setInt("Content-Length", response.body().length);
        closeAfter(context, REPLY_SECONDS);
        var _ =
                context.writeAndFlush(message)
                        .addListener(written -> {
                            if (written.isSuccess() && keepAlive) {
                                requests.remove();
                                startNext(context);
                            } else {
                                var _ = context.close();
                            }
                        });
    }

    private void closeAfter(ChannelHandlerContext context, long seconds) {
        cancelTimeout();
        if (context.channel().isActive()) {
            timeout =
                    context.executor()
                            .schedule(
                                    () -> {
                                        var _ = context.close();
                                    },
                                    seconds,
                                    TimeUnit.SECONDS);
        }
    }

    private void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}
