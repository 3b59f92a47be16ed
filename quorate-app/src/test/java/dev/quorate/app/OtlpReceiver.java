package dev.quorate.app;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;

/// A collector of traces on loopback: OTLP over HTTP with Protocol Buffers, as far as tests need
/// it.
final class OtlpReceiver implements AutoCloseable {
    private static final int WIRE_FIXED64 = 1;
    private static final int WIRE_BYTES = 2;

    private final Queue<Span> spans = new ConcurrentLinkedQueue<>();
    private final HttpServer server;
    private volatile String token = "";

    /// A received span.
    ///
    /// @param parent id of the parent; empty for none
    record Span(
            String trace, String id, String parent, String name, long beganNanos, long endNanos) {}

    OtlpReceiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/traces", this::receive);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /// From now on, replies with 401 to requests without this bearer token.
    void require(String bearer) {
        token = bearer;
    }

    /// All spans so far.
    List<Span> spans() {
        return List.copyOf(spans);
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            ByteBuffer request = ByteBuffer.wrap(exchange.getRequestBody().readAllBytes());
            if (!token.isEmpty()
                    && !("Bearer " + token)
                            .equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            // ExportTraceServiceRequest → resource_spans → scope_spans → spans
            fields(
                    request,
                    only(
                            1,
                            perResource ->
                                    fields(
                                            perResource,
                                            only(
                                                    2,
                                                    perScope ->
                                                            fields(
                                                                    perScope,
                                                                    only(
                                                                            2,
                                                                            span ->
                                                                                    spans.add(
                                                                                            span(
                                                                                                    span))))))));
            exchange.sendResponseHeaders(200, -1);
        }
    }

    private static Span span(ByteBuffer message) {
        String[] texts = {"", "", "", "", "", ""};
        long[] times = new long[9];
        fields(
                message,
                (field, value) -> {
                    if (field == 5) {
                        texts[field] = StandardCharsets.UTF_8.decode(value).toString();
                    } else if (field < 5) {
                        byte[] id = new byte[value.remaining()];
                        value.get(id);
                        texts[field] = HexFormat.of().formatHex(id);
                    } else if (field == 7 || field == 8) {
                        times[field] = value.getLong();
                    }
                });
        return new Span(texts[1], texts[2], texts[4], texts[5], times[7], times[8]);
    }

    private interface Message {
        void read(ByteBuffer content);
    }

    private static BiConsumer<Integer, ByteBuffer> only(int wanted, Message message) {
        return (field, value) -> {
            if (field == wanted) {
                message.read(value);
            }
        };
    }

    /// Calls the consumer for each field of a message, except numbers of variable length.
    private static void fields(ByteBuffer message, BiConsumer<Integer, ByteBuffer> consumer) {
        while (message.hasRemaining()) {
            int key = (int) varint(message);
            int length =
                    switch (key & 7) {
                        case WIRE_FIXED64 -> Long.BYTES;
                        case WIRE_BYTES -> (int) varint(message);
                        case 5 -> Integer.BYTES;
                        default -> 0;
                    };
            if ((key & 7) == 0) {
                varint(message);
            } else {
                ByteBuffer value =
                        message.slice(message.position(), length).order(ByteOrder.LITTLE_ENDIAN);
                message.position(message.position() + length);
                consumer.accept(key >>> 3, value);
            }
        }
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
