package dev.quorate.examples;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Stands in for a payment provider on loopback, for the [Shop]. It declines the card `declined`.
/// Like a real one, it takes the id of a payment as its idempotency key. It also receives the
/// shop's webhooks.
public final class PaymentServer implements AutoCloseable {
    static final int PORT = 17_410;

    private static final int OK = 200;
    private static final int DECLINED = 402;

    /// The card of each payment, and the payments that were refunded.
    final Map<String, String> cards = new ConcurrentHashMap<>();

    final Set<String> refunds = ConcurrentHashMap.newKeySet();

    /// The events of each order, as they have arrived.
    final Map<String, List<String>> events = new ConcurrentHashMap<>();

    /// Whether it fails all requests.
    volatile boolean isDown;

    private final HttpServer server;

    PaymentServer(int port) throws IOException {
        server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
        server.createContext("/", this::serve);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String id = exchange.getRequestURI().getPath().substring(1);
            String body =
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            if (isDown) {
                return;
            }
            if (exchange.getRequestMethod().equals("POST")) {
                events.computeIfAbsent(id, _ -> new CopyOnWriteArrayList<>()).add(body);
            } else if (exchange.getRequestMethod().equals("DELETE")) {
                refunds.add(id);
            } else if (!body.equals("declined")) {
                cards.putIfAbsent(id, body);
            }
            exchange.sendResponseHeaders(body.equals("declined") ? DECLINED : OK, -1);
        }
    }

    static Shop.Payments client(int port) {
        return client("http://127.0.0.1:" + port);
    }

    static Shop.Payments client(String url) {
        HttpClient http = newClient();
        return new Shop.Payments() {
            @Override
            public boolean charge(String payment, String card, long price)
                    throws IOException, InterruptedException {
                return send(http, "PUT", url + "/" + payment + "?price=" + price, card) == OK;
            }

            @Override
            public void refund(String payment) throws IOException, InterruptedException {
                var _ = send(http, "DELETE", url + "/" + payment, "");
            }
        };
    }

    static Shop.Webhooks webhooks(int port) {
        return webhooks("http://127.0.0.1:" + port);
    }

    static Shop.Webhooks webhooks(String url) {
        HttpClient http = newClient();
        return (order, event) -> {
            var _ =
                    send(
                            http,
                            "POST",
                            url + "/" + URLEncoder.encode(order, StandardCharsets.UTF_8),
                            event);
        };
    }

    private static HttpClient newClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    private static int send(HttpClient http, String method, String url, String body)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .timeout(Duration.ofSeconds(10))
                        .build();
        int status = http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        if (status != OK && status != DECLINED) {
            throw new IOException("the payment server replies " + status);
        }
        return status;
    }

    @Override
    public void close() {
        server.stop(0);
    }

    /// Serves until the process is stopped.
    public static void main(String[] args) throws IOException {
        System.out.println("listening on port " + new PaymentServer(PORT).port());
    }
}
