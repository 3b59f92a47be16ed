package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client of the latest release calls a node of the current build.
@Tag("full")
@Tag("always")
class ReleasedClientIT {
    private static final String CALLER =
            """
            import dev.quorate.client.QuorateClient;
            import dev.quorate.message.Read;
            import dev.quorate.message.Write;
            import java.time.Duration;

            record Add() implements Write<Long> {}

            record Count() implements Read<Long> {}

            void main(String[] seed) {
                try (var client = QuorateClient.builder(seed[0]).deadline(Duration.ofMinutes(1)).connect()) {
                    var counter = client.entity("counter", "k");
                    IO.println("added " + counter.ask(new Add()) + ", read " + counter.ask(new Count()));
                }
            }
            """;

    record Add() implements Write<Long> {}

    record Count() implements Read<Long> {}

    private static final Entity<Long> COUNTER =
            Entity.of("counter", 0L)
                    .onWrite(Add.class, (counter, _) -> counter.set(counter.get() + 1))
                    .onRead(Count.class, (counter, _) -> counter.get());

    @Test
    void itWritesAndReadsAnEntity(@TempDir Path directory) throws Exception {
        String classPath = ReleasedProgram.join(ReleasedProgram.latest().classPath());
        Path source = Files.writeString(directory.resolve("Caller.java"), CALLER);
        try (Quorate node = Quorate.startSingle(directory.resolve("node"), Entities.of(COUNTER));
                KvServer listener =
                        KvServer.start(node.internal(), ListenerOptions.at("127.0.0.1", 0))) {
            Process caller =
                    new ProcessBuilder(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
                                    "-cp",
                                    classPath,
                                    source.toString(),
                                    "127.0.0.1:" + listener.address().getPort())
                            .redirectErrorStream(true)
                            .start();

            assertThat(new String(caller.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("added 1, read 1");
            assertThat(caller.waitFor()).isZero();
        }
    }
}
