package dev.quorate.examples.manual;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.admin.NodeMetrics;
import dev.quorate.node.Quorate;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/// The examples of `docs/embedding.md` on the admin interface and metrics.
final class Operating {

    private Operating() {}

    static void serve(Quorate node, Path directory, MeterRegistry registry) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 8081);
        try (NodeAdmin _ = NodeAdmin.start(node, directory, address);
                NodeMetrics metrics = new NodeMetrics(node, directory)) {
            metrics.bindTo(registry);
            node.ended().join();
        }
    }
}
