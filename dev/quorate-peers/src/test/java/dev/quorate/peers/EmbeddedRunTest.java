package dev.quorate.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("full")
class EmbeddedRunTest {
    @TempDir Path directory;

    @Test
    void quorateAcknowledgesWrites() throws Exception {
        everySystemAcknowledgesWrites(EmbeddedRun.Kind.QUORATE);
    }

    /// Without etcd, which is a program of its own.
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ETCD")
    void everySystemAcknowledgesWrites(EmbeddedRun.Kind kind) throws Exception {
        int groups = 2;
        try (PeerSystem system = kind.start(new Setup(directory, groups))) {
            List<CompletableFuture<String>> writes = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                CompletableFuture<String> write = new CompletableFuture<>();
                writes.add(write);
                (system instanceof Bank
                                ? List.of(PeerLoad.values()).get(i % PeerLoad.values().length)
                                : PeerLoad.WRITE)
                        .start(
                                system,
                                i % groups,
                                new byte[128],
                                error -> write.complete(String.valueOf(error)));
            }
            for (CompletableFuture<String> write : writes) {
                assertThat(write.get(1, TimeUnit.MINUTES)).isEqualTo("null");
            }
        }
    }
}
