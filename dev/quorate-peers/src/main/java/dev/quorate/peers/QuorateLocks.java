package dev.quorate.peers;

import dev.quorate.client.QuorateClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.ObjectMapper;

/// `quorate dev` with its defaults, and `quorate-client`.
final class QuorateLocks implements LockService {
    private final Process dev;
    private final List<String> addresses = new ArrayList<>();
    private final List<QuorateClient> clients = new ArrayList<>();

    QuorateLocks(Path directory) throws IOException {
        Path ready = Files.createDirectories(directory).resolve("ready.json");
        ProcessBuilder command =
                new ProcessBuilder(System.getProperty("quorate.command", "quorate"), "dev");
        command.command()
                .addAll(List.of("--dir", directory.toString(), "--ready-file", ready.toString()));
        command.command().addAll(List.of("--redis-port", "0", "--admin-port", "0"));
        command.environment().put("QUORATE_BUILD", "never");
        Path output = directory.resolve("dev.out");
        dev = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        Setup.await("starting Quorate", () -> Files.exists(ready) || !dev.isAlive());
        if (!dev.isAlive()) {
            throw new IOException("quorate dev has ended: " + Files.readString(output));
        }
        new ObjectMapper()
                .readTree(ready.toFile())
                .get("nodes")
                .forEach(node -> addresses.add(node.get("redis").asString()));
    }

    @Override
    public Holder connect() {
        QuorateClient client =
                QuorateClient.builder(addresses.get(clients.size() % addresses.size())).connect();
        clients.add(client);
        return client::lock;
    }

    @Override
    public void close() {
        clients.forEach(QuorateClient::close);
        Setup.stop(List.of(dev));
    }
}
