package dev.quorate.app;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Redis clients for Node.js work without changes, also while a node is killed and started again.
/// The scripts and the versions of the clients are in `src/test/resources/node`.
abstract class JavaScriptCases {
    @Test
    void clientsWorkWhileANodeIsKilledAndComesBack(@TempDir Path directory) throws Exception {
        Path packages = NodePackages.installed();
        DevProcess dev = ClientLibrariesIT.emptyCluster();
        List<ClientScript> scripts = new ArrayList<>();
        try (RepeatedWork none = new RepeatedWork()) {
            for (String name : List.of("bullmq", "ioredis", "node-redis")) {
                List<String> command = new ArrayList<>(List.of("node", name + ".mjs"));
                for (ReadyFile.Node node : dev.ready().nodes()) {
                    command.add(node.redis().substring(node.redis().lastIndexOf(':') + 1));
                }
                Path errors = directory.resolve(name + ".err");
                scripts.add(new ClientScript(packages, errors, command));
                scripts.getLast().awaitRunning();
            }
            none.continueWithout(dev.ready().nodes().getLast(), scripts);
        } finally {
            scripts.forEach(ClientScript::close);
        }
    }
}
