package dev.quorate.examples.manual;

import dev.quorate.metadata.CatalogChange;
import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import dev.quorate.node.QuorateBuilder;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.coordination.ReplicaChecks;
import dev.quorate.node.coordination.Subscription;
import dev.quorate.service.Services;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/// The examples of `docs/embedding.md` on founding a cluster and following its changes.
final class ClusterExamples {
    private ClusterExamples() {}

    static void form(Consumer<Quorate> serve) {
        QuorateBuilder builder =
                Quorate.builder(Path.of("/data"))
                        .cluster("orders")
                        .secret(Path.of("/run/secrets/orders"))
                        .founders("orders-0.orders", "orders-1.orders", "orders-2.orders")
                        .machines(Services.of(Stock.SERVICE));
        try (Quorate node = builder.start()) {
            serve.accept(node);
        }
    }

    static void found() throws IOException {
        List<Founders.Founder> founders = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            Path directory = Path.of("node-" + i);
            String links = "10.0.0." + i + ":7400";
            founders.add(
                    new Founders.Founder(
                            directory, links, /* redis= */ "", "127.0.0.1:8081", Map.of()));
        }
        Founders.prepare(
                new Founders.Plan(
                        founders, /* groups= */ 16, /* replicationFactor= */ 3, Path.of("ca")));
    }

    static void run(Path directory, Consumer<Quorate> serve) {
        QuorateConfig config = QuorateConfig.load(directory);
        try (Quorate node = Quorate.start(config, Services.of(Stock.SERVICE))) {
            if (node.awaitReady(Duration.ofMinutes(2))) {
                serve.accept(node);
            }
        }
    }

    static Subscription followSchema(
            Quorate node,
            long storedIndex,
            byte[] ddl,
            Consumer<CatalogChange> applyDdl,
            Consumer<byte[]> loadSchema) {
        node.catalog().propose(ddl);
        Catalog.Listener schema =
                new Catalog.Listener() {
                    @Override
                    public void changed(CatalogChange change) {
                        applyDdl.accept(change);
                    }

                    @Override
                    public void replaced(long index, byte[] checkpoint) {
                        loadSchema.accept(checkpoint);
                    }
                };
        return node.catalog().listen(storedIndex, schema);
    }

    static long nextOrder(Quorate node) {
        return node.sequences().next("orders");
    }

    static Subscription followSetting(Quorate node, Consumer<String> setLevel) {
        node.settings().set("log.level", "debug");
        return node.settings().listen("log.level", (_, after) -> setLevel.accept(after));
    }

    static Subscription followNodes(Quorate node, IntConsumer resizePool) {
        return node.topology().listen((_, nodes) -> resizePool.accept(nodes.size()));
    }

    static void check(Quorate node, Consumer<GroupId> alert) throws InterruptedException {
        ReplicaChecks checks = node.checks();
        if (checks.await(checks.requestAll(), Duration.ofHours(1))) {
            checks.mismatches().keySet().forEach(alert);
        }
    }
}
