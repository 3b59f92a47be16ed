package dev.quorate.examples;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Stands in for a payment provider on loopback, for the [Shop]. It declines the card `declined`.
/// Like a real one, it takes the id of a payment as its idempotency key.
public final class PaymentServer implements AutoCloseable {
    static final int PORT = 17_410;

    private static final int OK = 200;
    private static final int DECLINED = 402;

    /// The card of each payment, and the payments that were refunded.
    final Map<String, String> cards = new ConcurrentHashMap<>();

    final Set<String> refunds = ConcurrentHashMap.newKeySet();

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
            String payment = exchange.getRequestURI().getPath().substring(1);
            String card =
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            if (isDown) {
                return;
            }
            if (exchange.getRequestMethod().equals("DELETE")) {
                refunds.add(payment);
            } else if (!card.equals("declined")) {
                cards.putIfAbsent(payment, card);
            }
            exchange.sendResponseHeaders(card.equals("declined") ? DECLINED : OK, -1);
        }
    }

    static Shop.Payments client(int port) {
        return client("http://127.0.0.1:" + port);
    }

    static Shop.Payments client(String url) {
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return new Shop.Payments() {
            @Override
            public boolean charge(String payment, String card, long price)
                    throws IOException, InterruptedException {
                return send("PUT", payment + "?price=" + price, card) == OK;
            }

            @Override
            public void refund(String payment) throws IOException, InterruptedException {
                var _ = send("DELETE", payment, "");
            }

            private int send(String method, String path, String body)
                    throws IOException, InterruptedException {
                HttpRequest request =
                        HttpRequest.newBuilder(URI.create(url + "/" + path))
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .timeout(Duration.ofSeconds(10))
                                .build();
                int status =
                        http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
                if (status != OK && status != DECLINED) {
                    throw new IOException("the payment server replies " + status);
                }
                return status;
            }
        };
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
