package dev.quorate.app;

import dev.quorate.app.cluster.DevProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.HostAndPort;

/// BullMQ adds, cleans, drains and obliterates 10,000 jobs on three nodes.
@Execution(ExecutionMode.SAME_THREAD)
@Tag("full")
@Tag("alone")
class BullMqBulkIT {
    @ParameterizedTest
    @ValueSource(strings = {"bull", "{bull}"})
    void handlesThousandsOfJobsAtOnce(String prefix, @TempDir Path directory) throws Exception {
        try (DevProcess dev = Clusters.start(directory)) {
            int port = HostAndPort.from(dev.ready().nodes().getFirst().plain()).getPort();
            List<String> command = List.of("node", "bullmq-bulk.mjs", "" + port, prefix);
            try (ClientScript script =
                    new ClientScript(
                            NodePackages.installed(), directory.resolve("bulk.err"), command)) {
                script.awaitEnd();
            }
        }
    }
}
