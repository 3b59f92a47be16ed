package acme;

import acme.api.Amount;
import dev.quorate.admin.NodeAdmin;
import dev.quorate.admin.NodeMetrics;
import dev.quorate.node.Founders;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// An application on the module path: two nodes with links, a service, the admin interface and
/// metrics.
public final class Shop implements ServiceState<Shop.Order, Void, Integer, List<Shop.Order>> {
    private static final Service<Order, Void, Integer> SERVICE = Json.service("shop", Shop::new);

    private final List<Order> orders = new ArrayList<>();

    record Order(String item, Amount amount) {}

    @Override
    public Integer apply(ServiceCommand<Order> command) {
        orders.add(command.command());
        return orders.size();
    }

    @Override
    public Integer query(String key, Void unused) {
        return orders.size();
    }

    @Override
    public List<Order> save() {
        return orders;
    }

    @Override
    public void load(List<Order> saved) {
        orders.addAll(saved);
    }

    /// Arguments: a directory and two ports.
    public static void main(String[] args) throws Exception {
        Path one = Path.of(args[0], "1");
        Path two = Path.of(args[0], "2");
        Map<String, String> settings = Map.of("journal.segment", "16MiB");
        Founders.prepare(
                new Founders.Plan(
                        List.of(
                                new Founders.Founder(one, "127.0.0.1:" + args[1], "", "", settings),
                                new Founders.Founder(
                                        two, "127.0.0.1:" + args[2], "", "", settings)),
                        1,
                        2,
                        Path.of(args[0], "ca")));
        try (Quorate first = Quorate.start(QuorateConfig.load(one), Services.of(SERVICE));
                Quorate second = Quorate.start(QuorateConfig.load(two), Services.of(SERVICE));
                NodeAdmin admin =
                        NodeAdmin.start(
                                first,
                                one,
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                NodeMetrics metrics = new NodeMetrics(first, one);
                HttpClient http = HttpClient.newHttpClient()) {
            first.awaitReady(Duration.ofMinutes(1));
            second.awaitReady(Duration.ofMinutes(1));
            first.service(SERVICE).write("k", new Order("many packets".repeat(10_000), new Amount(2)));
            IO.println("orders " + second.service(SERVICE).read("k"));
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            metrics.bindTo(registry);
            IO.println("link " + registry.get("quorate.link.up").gauge().value());
            for (String path :
                    List.of(
                            "/",
                            "/health",
                            "/metrics",
                            "/v1/status",
                            "/v1/backups",
                            "/v1/groups",
                            "/v1/security")) {
                IO.println(
                        "HTTP "
                                + http.send(
                                                HttpRequest.newBuilder(
                                                                URI.create(admin.url() + path))
                                                        .build(),
                                                HttpResponse.BodyHandlers.ofString())
                                        .statusCode()
                                + " "
                                + path);
            }
            Module module = Quorate.class.getModule();
            IO.println(module + " " + module.getDescriptor().rawVersion().orElseThrow());
        }
    }
}
