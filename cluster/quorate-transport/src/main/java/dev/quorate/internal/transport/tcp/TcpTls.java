package dev.quorate.internal.transport.tcp;

import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.link.LinkContext;
import dev.quorate.internal.transport.tls.OwnKey;
import dev.quorate.types.NodeId;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/// Mutual TLS 1.3 for TCP, by the JDK's implementation, with the same certificate checks as QUIC.
/// Each connection has a new context, so that no session is resumed, which would skip the trust
/// manager.
final class TcpTls {
    private static final String VERSION = "TLSv1.3";

    private TcpTls() {}

    /// Creates the engine of one accepted connection. A client certificate is required.
    static SSLEngine server(LinkContext context, ByteBufAllocator allocator) {
        NodeIdentity now = context.identity().now();
        return engine(
                SslContextBuilder.forServer(new OwnKey(now))
                        .trustManager(context.trust())
                        .clientAuth(ClientAuth.REQUIRE),
                allocator);
    }

    /// Creates the engine of one dialled connection.
    static SSLEngine client(
            LinkContext context, NodeId peer, NodeIdentity now, ByteBufAllocator allocator) {
        return engine(
                SslContextBuilder.forClient()
                        .keyManager(new OwnKey(now))
                        .trustManager(context.trust().expecting(peer))
                        // peers are identified by their keys, not by host names
                        .endpointIdentificationAlgorithm(null),
                allocator);
    }

    private static SSLEngine engine(SslContextBuilder builder, ByteBufAllocator allocator) {
        try {
            return builder.sslProvider(SslProvider.JDK)
                    .protocols(VERSION)
                    .build()
                    .newEngine(allocator);
        } catch (SSLException e) {
            throw new IllegalStateException("this JDK does not offer TLS 1.3: " + e, e);
        }
    }
}
