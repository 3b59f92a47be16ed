package dev.quorate.app;

import dev.quorate.app.cluster.DevProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Existing Redis clients on one cluster. They take turns, because each kills and restarts a node.
@Execution(ExecutionMode.SAME_THREAD)
@Tag("full")
class ClientLibrariesIT {
    static DevProcess dev;

    @TempDir private static Path home;

    @BeforeAll
    static void startCluster() throws IOException {
        dev = Clusters.start(home);
    }

    @AfterAll
    static void stopCluster() {
        dev.close();
    }

    @Nested
    class Clients extends RedisClientCases {}

    @Nested
    class Spring extends SpringCases {}

    @Nested
    class Redisson extends RedissonCases {}

    @Nested
    class JavaScript extends JavaScriptCases {}
}
