package dev.quorate.bench;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.listener.QuorateListener;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.node.QuorateBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/// One node of [FeatureBench], with the default settings, a listener and an admin interface.
record FeatureNode(Quorate node, Path directory, QuorateListener listener, NodeAdmin admin)
        implements AutoCloseable {
    static final String SERVING = "serving";

    /// Counts the tasks and messages that have run in this process.
    static final Semaphore ARRIVALS = new Semaphore(0);

    record Put(String text) implements Write<Integer> {}

    record Get() implements Read<String> {}

    record Start(int tasks) implements Write<Integer> {}

    record Send(int messages) implements Write<Integer> {}

    record Arrive() implements Write<Integer> {}

    record Errand() {}

    static final Entity<String> NOTE =
            Entity.of("note", "")
                    .onWrite(Put.class, (note, put) -> note.set(put.text()).length())
                    .onRead(Get.class, (note, _) -> note.get())
                    .onWrite(
                            Start.class,
                            (note, start) -> {
                                IntStream.range(0, start.tasks())
                                        .forEach(_ -> note.start(new Errand()));
                                return 0;
                            })
                    .onWrite(
                            Send.class,
                            (note, send) -> {
                                IntStream.range(0, send.messages())
                                        .forEach(i ->
                                                note.send(
                                                        "note", "target" + i % 100, new Arrive()));
                                return 0;
                            })
                    .onWrite(
                            Arrive.class,
                            (_, _) -> {
                                ARRIVALS.release();
                                return 0;
                            });

    /// Returns when the node serves.
    ///
    /// @param builder for this directory
    static FeatureNode start(QuorateBuilder builder, Path directory) {
        Quorate node =
                builder.setting("redis.listen", "127.0.0.1:" + new FreePorts(new Random()).any())
                        .machines(Entities.of(NOTE))
                        .start();
        node.register(
                Tasks.of()
                        .on(
                                Errand.class,
                                (_, _) -> {
                                    ARRIVALS.release();
                                    return null;
                                }));
        try {
            return new FeatureNode(
                    node,
                    directory,
                    QuorateListener.start(node),
                    NodeAdmin.start(
                            node,
                            directory,
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Runs a cluster of one node in the given directory, until the input ends.
    static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        try (var _ = start(Quorate.builder(directory), directory)) {
            IO.println(SERVING);
            var _ = System.in.readAllBytes();
        }
    }

    String address() {
        return "127.0.0.1:" + listener.address().getPort();
    }

    @Override
    public void close() {
        admin.close();
        listener.close();
        node.close();
    }
}
