package dev.quorate.peers;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ignite.client.IgniteClient;
import org.apache.ignite.table.KeyValueView;
import org.apache.ignite.tx.Transaction;
import org.apache.ignite.tx.TransactionException;
import org.jspecify.annotations.Nullable;

/// Apache Ignite 3: three processes from the jars in `$IGNITE_HOME/lib`, without encryption; three
/// copies of each partition, whose logs are fsynced.
final class IgniteSystem implements Bank {
    private static final List<String> OPENED =
            List.of(
                    "java.lang",
                    "java.lang.invoke",
                    "java.lang.reflect",
                    "java.io",
                    "java.nio",
                    "java.math",
                    "java.util",
                    "java.time",
                    "jdk.internal.misc",
                    "jdk.internal.access",
                    "sun.nio.ch");

    @SuppressWarnings("InlineFormatString") // a whole file
    private static final String CONFIG =
            """
            ignite.network { port: %d, listenAddresses: ["127.0.0.1"], nodeFinder.netClusterNodes: [%s] }
            ignite.clientConnector { port: %d, listenAddresses: ["127.0.0.1"] }
            ignite.rest.port: %d
            ignite.raft.fsync: true
            ignite.storage.profiles.default { engine: aipersist, sizeBytes: 536870912 }
            """;

    private final List<Process> processes = new ArrayList<>();
    private final IgniteClient client;
    private final KeyValueView<Integer, Long> accounts;

    IgniteSystem(Setup setup) throws IOException {
        String home = System.getenv("IGNITE_HOME");
        if (home == null) {
            throw new IOException(
                    "set IGNITE_HOME to the directory of Apache Ignite 3.1, which has its jars in"
                            + " lib/");
        }
        List<Integer> ports = Setup.freePorts(3 * Setup.MEMBERS);
        String members =
                ports.stream()
                        .limit(Setup.MEMBERS)
                        .map(port -> "\"127.0.0.1:" + port + "\"")
                        .collect(Collectors.joining(","));
        for (int member = 0; member < Setup.MEMBERS; member++) {
            processes.add(
                    launch(
                            home,
                            Files.createDirectories(setup.member(member)),
                            CONFIG.formatted(
                                    ports.get(member),
                                    members,
                                    ports.get(Setup.MEMBERS + member),
                                    ports.get(2 * Setup.MEMBERS + member))));
        }
        Setup.await(
                "founding the cluster",
                () ->
                        !rest(
                                        ports.getLast(),
                                        "init",
                                        "{\"clusterName\":\"bench\",\"metaStorageNodes\":[\"n0\",\"n1\",\"n2\"]}")
                                .startsWith("!"));
        for (int port : ports.subList(2 * Setup.MEMBERS, ports.size())) {
            Setup.await(
                    "joining",
                    () ->
                            rest(port, "topology/logical", "").split("\"name\"", -1).length
                                    > Setup.MEMBERS);
        }
        client =
                IgniteClient.builder()
                        .addresses(
                                ports.subList(Setup.MEMBERS, 2 * Setup.MEMBERS).stream()
                                        .map(port -> "127.0.0.1:" + port)
                                        .toArray(String[]::new))
                        .build();
        client.sql()
                .executeScript(
                        "CREATE ZONE bank (PARTITIONS %d, REPLICAS 3) STORAGE PROFILES ['default']; CREATE TABLE accounts (id INT PRIMARY KEY, balance BIGINT) ZONE bank"
                                .formatted(setup.groups()));
        accounts = client.tables().table("accounts").keyValueView(Integer.class, Long.class);
    }

    private static Process launch(String home, Path directory, String config) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx2g",
                                "-XX:MaxDirectMemorySize=4g",
                                "-Dmicronaut.server.host=127.0.0.1",
                                "-Dio.netty.tryReflectionSetAccessible=true"));
        OPENED.forEach(name -> command.add("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
        command.addAll(
                List.of("-cp", home + "/lib/*", "org.apache.ignite.internal.app.IgniteRunner"));
        command.addAll(
                List.of(
                        "--node-name",
                        directory.getFileName().toString(),
                        "--work-dir",
                        directory.toString()));
        command.addAll(
                List.of(
                        "--config-path",
                        Files.writeString(directory.resolve("ignite.conf"), config).toString()));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    /// The body of the reply; `!` if the request has failed.
    private String rest(int port, String path, String body) {
        if (!processes.stream().allMatch(Process::isAlive)) {
            throw new IllegalStateException("a process of Ignite has ended");
        }
        Setup.pause(Duration.ofSeconds(1));
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + port
                                                + "/management/v1/cluster/"
                                                + path))
                        .header("Content-Type", "application/json")
                        .timeout(Duration.ofMinutes(1))
                        .method(
                                body.isEmpty() ? "GET" : "POST",
                                HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .handle((reply, _) ->
                            reply != null && reply.statusCode() == 200 ? reply.body() : "!")
                    .join();
        }
    }

    @Override
    public void write(int group, byte[] payload, Consumer<@Nullable Throwable> done) {
        Bank.async(
                () -> accounts.put(null, ThreadLocalRandom.current().nextInt(ACCOUNTS), 0L), done);
    }

    @Override
    public void transfer(int from, int to) {
        while (true) {
            try {
                client.transactions()
                        .runInTransaction((Transaction tx) -> {
                            Map<Integer, Long> before = accounts.getAll(tx, List.of(from, to));
                            accounts.putAll(
                                    tx,
                                    Map.of(
                                            from,
                                            before.getOrDefault(from, 0L) - 1,
                                            to,
                                            before.getOrDefault(to, 0L) + 1));
                        });
                return;
            } catch (TransactionException _) {
                // a conflict
            }
        }
    }

    @Override
    public void close() {
        client.close();
        processes.forEach(Process::destroyForcibly);
    }
}
