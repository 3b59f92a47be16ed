package dev.quorate.examples;

import dev.quorate.client.QuorateClient;
import dev.quorate.entities.Entities;
import dev.quorate.examples.Counter.Add;
import dev.quorate.listener.QuorateListener;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import java.nio.file.Path;

/// One of three nodes with the [Counter], which serves clients. Its arguments are those of
/// [ExampleNode]; the line `stop` ends it in order.
final class ServedCounter {
    private ServedCounter() {}

    /// The address of a node's listener, three ports above that of its links.
    static String address(int firstPort, int number) {
        return "127.0.0.1:" + (firstPort + 2 + number);
    }

    /// A client of these nodes.
    static long visit(String... addresses) {
        try (QuorateClient client = QuorateClient.builder(addresses).connect()) {
            return client.entity("counter", "visits").ask(new Add(1));
        }
    }

    public static void main(String[] args) throws Exception {
        if (args[1].equals("prepare")) {
            ExampleNode.run(args, Entities.of(Counter.COUNTER), _ -> _ -> "");
            return;
        }
        Path directory = Path.of(args[0], "node-" + args[1]);
        int links =
                Integer.parseInt(
                        QuorateConfig.load(directory).links().listen().replaceAll(".*:", ""));
        try (Quorate node =
                        Quorate.builder(directory)
                                .setting("redis.listen", address(links, 1))
                                .machines(Entities.of(Counter.COUNTER))
                                .start();
                QuorateListener _ = QuorateListener.start(node)) {
            System.out.println("ready");
            var _ = IO.readln();
            node.drain();
        }
        System.out.println("stopped");
    }
}
