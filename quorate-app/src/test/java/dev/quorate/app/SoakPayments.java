package dev.quorate.app;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executors;

/// The soak's payment provider, which also receives the webhooks. While it is down it still books
/// requests, but sends no reply.
final class SoakPayments implements AutoCloseable {
    private static final int PORT = 8000;
    static final String URL = "http://" + MachineNetwork.OPERATOR + ":" + PORT;

    /// The card of each payment.
    final Map<String, String> cards = new ConcurrentHashMap<>();

    final Set<String> refunds = ConcurrentHashMap.newKeySet();
    volatile boolean isDown;
    private final Map<String, Set<String>> events = new ConcurrentHashMap<>();
    private final HttpServer server;

    SoakPayments() throws IOException {
        server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.ofLiteral(MachineNetwork.OPERATOR), PORT),
                        1_000,
                        "/",
                        this::book);
        // a paused node may have sent half of a request
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }

    private void book(HttpExchange request) throws IOException {
        try (request) {
            String id = request.getRequestURI().getPath().substring(1);
            int status = 200;
            switch (new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)) {
                case String event when request.getRequestMethod().equals("POST") ->
                        events.computeIfAbsent(id, _ -> new CopyOnWriteArraySet<>()).add(event);
                case "" -> refunds.add(id);
                case "declined" -> status = 402;
                case String card ->
                        cards.merge(
                                id, card, (first, _) -> first.equals(card) ? card : "two cards");
            }
            if (!isDown) {
                request.sendResponseHeaders(status, -1);
            }
        }
    }

    /// The webhooks of an entity, in the order of their first arrival. A late attempt may repeat
    /// one at any time.
    List<String> eventsOf(String key) {
        return List.copyOf(events.getOrDefault(key, Set.of()));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
