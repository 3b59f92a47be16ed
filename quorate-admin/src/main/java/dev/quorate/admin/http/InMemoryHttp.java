package dev.quorate.admin.http;

import dev.quorate.admin.http.SecurityDocument.Problem;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.concurrency.limits.FixedLimit;
import io.helidon.common.context.Context;
import io.helidon.common.socket.PeerInfo;
import io.helidon.http.Status;
import io.helidon.http.encoding.ContentEncodingContext;
import io.helidon.http.media.MediaContext;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.ListenerConfig;
import io.helidon.webserver.ListenerContext;
import io.helidon.webserver.Router;
import io.helidon.webserver.http.DirectHandlers;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.HttpService;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.security.cert.Certificate;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Gives requests to the routes without a socket, and without a role check. Thread-safe.
final class InMemoryHttp {
    private static final Pattern CONTENT_TYPE = Pattern.compile("(?im)^content-type: *(.*)$");

    private final Router router;
    private final ListenerContext listener;
    private final Http1ConnectionSelector protocol =
            Http1ConnectionSelector.builder().config(Http1Config.create()).build();

    /// A request to the admin interface.
    ///
    /// @param target path and query, URL-encoded
    /// @param hasActionHeader whether it has [AdminRoutes#ACTION_HEADER]
    record HttpCall(String method, String target, boolean hasActionHeader, String body) {
        static HttpCall get(String target) {
            return new HttpCall("GET", target, false, "");
        }
    }

    /// The reply to an [HttpCall].
    record HttpAnswer(int status, String contentType, String body) {
        static HttpAnswer problem(Status status, String sentence) {
            return new HttpAnswer(
                    status.code(), "application/json", ReportJson.write(new Problem(sentence)));
        }
    }

    /// @param routes must send each reply whole, not as a stream
    InMemoryHttp(HttpService routes, ExecutorService threads) {
        router = Router.builder().addRouting(HttpRouting.builder().register(routes)).build();
        listener =
                new MemoryListener(
                        Context.create(),
                        MediaContext.create(),
                        ContentEncodingContext.create(),
                        DirectHandlers.create(),
                        ListenerConfig.create(),
                        threads);
    }

    /// Runs the route on the calling thread.
    HttpAnswer execute(HttpCall call) throws InterruptedException {
        String head =
                String.join(
                        "\r\n",
                        call.method() + " " + call.target() + " HTTP/1.1",
                        "Host: localhost",
                        "Connection: close",
                        "Content-Length: " + call.body().getBytes(StandardCharsets.UTF_8).length);
        String action = call.hasActionHeader() ? "\r\n" + AdminRoutes.ACTION_HEADER + ": 1" : "";
        var input = new ArrayDeque<byte[]>();
        input.add((head + action + "\r\n\r\n" + call.body()).getBytes(StandardCharsets.UTF_8));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try {
            protocol.connection(
                            new MemoryConnection(
                                    listener,
                                    listener.executor(),
                                    new MemoryWriter(output),
                                    DataReader.create(input::poll),
                                    router))
                    .handle(FixedLimit.create());
        } catch (CloseConnectionException ended) {
            // the usual end: no further request follows
            if (output.size() == 0) {
                throw ended;
            }
        }
        String[] reply = output.toString(StandardCharsets.UTF_8).split("\r\n\r\n", 2);
        Matcher type = CONTENT_TYPE.matcher(reply[0]);
        return new HttpAnswer(
                Integer.parseInt(reply[0].split(" ", 3)[1]),
                type.find() ? type.group(1) : "text/plain",
                reply[1]);
    }

    private record MemoryListener(
            Context context,
            MediaContext mediaContext,
            ContentEncodingContext contentEncodingContext,
            DirectHandlers directHandlers,
            ListenerConfig config,
            ExecutorService executor)
            implements ListenerContext {}

    private record MemoryPeer(
            SocketAddress address,
            String host,
            int port,
            Optional<Principal> tlsPrincipal,
            Optional<Certificate[]> tlsCertificates)
            implements PeerInfo {}

    private record MemoryConnection(
            ListenerContext listenerContext,
            ExecutorService executor,
            DataWriter dataWriter,
            DataReader dataReader,
            Router router)
            implements ConnectionContext {
        @Override
        public PeerInfo remotePeer() {
            return new MemoryPeer(
                    InetSocketAddress.createUnresolved("link", 0),
                    "link",
                    0,
                    Optional.empty(),
                    Optional.empty());
        }

        @Override
        public PeerInfo localPeer() {
            return remotePeer();
        }

        @Override
        public boolean isSecure() {
            return false;
        }

        @Override
        public String socketId() {
            return "link";
        }

        @Override
        public String childSocketId() {
            return "link";
        }
    }

    private record MemoryWriter(ByteArrayOutputStream output) implements DataWriter {
        @Override
        public void write(BufferData... buffers) {
            writeNow(buffers);
        }

        @Override
        public void write(BufferData buffer) {
            writeNow(buffer);
        }

        @Override
        public void writeNow(BufferData... buffers) {
            for (BufferData buffer : buffers) {
                writeNow(buffer);
            }
        }

        @Override
        public void writeNow(BufferData buffer) {
            output.writeBytes(buffer.readBytes());
        }
    }
}
