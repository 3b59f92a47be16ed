package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.bench.bank.BankClient;
import dev.quorate.bench.bank.BankLoad;
import dev.quorate.bench.bank.BankNode;
import dev.quorate.bench.bank.BankSystem;
import dev.quorate.bench.bank.BankSystem.Turn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/// The bank on one build of Quorate: three [BankNode]s and a [BankClient]. They end with their
/// input, and so with this process.
final class QuorateBank implements BankSystem {
    private final QuorateBuild build;
    private final Path log;
    private final List<Process> processes = new ArrayList<>();

    private QuorateBank(QuorateBuild build, Path log) {
        this.build = build;
        this.log = log;
    }

    static QuorateBank start(QuorateBuild build, Path directory, boolean isSpread)
            throws IOException {
        Files.createDirectories(directory);
        Path secret =
                Files.createFile(
                        directory.resolve("secret"),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
        Files.writeString(secret, UUID.randomUUID().toString() + UUID.randomUUID());
        FreePorts ports = new FreePorts(new Random());
        List<String> links = Stream.generate(() -> "127.0.0.1:" + ports.any()).limit(3).toList();
        List<String> listeners =
                Stream.generate(() -> "127.0.0.1:" + ports.any()).limit(3).toList();
        List<String> groups = isSpread ? List.of("16") : List.of();
        QuorateBank bank = new QuorateBank(build, directory.resolve("log"));
        try {
            for (int i = 0; i < links.size(); i++) {
                List<String> own =
                        List.of(
                                directory.resolve("node-" + (i + 1)).toString(),
                                secret.toString(),
                                links.get(i),
                                listeners.get(i));
                bank.run(
                        BankNode.class,
                        Stream.of(own, links, groups).flatMap(List::stream).toList());
            }
            for (Process node : bank.processes) {
                var _ = bank.awaitLine(node, BankNode.SERVING);
            }
            bank.run(BankClient.class, listeners);
            return bank;
        } catch (IOException | RuntimeException failure) {
            bank.close();
            throw failure;
        }
    }

    private void run(Class<?> main, List<String> arguments) throws IOException {
        processes.add(
                new ProcessBuilder(build.java(main, arguments))
                        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start());
    }

    /// The rest of the next line of output with this beginning.
    private String awaitLine(Process process, String start) throws IOException {
        for (String line = process.inputReader().readLine();
                line != null;
                line = process.inputReader().readLine()) {
            if (line.startsWith(start)) {
                return line.substring(start.length());
            }
        }
        List<String> lines = Files.readAllLines(log);
        throw new CommandFailure(
                "A process of %s has ended:%n%s"
                        .formatted(
                                build.system(),
                                String.join(
                                        "\n",
                                        lines.subList(
                                                Math.max(0, lines.size() - 40), lines.size()))));
    }

    private String ask(String line) throws IOException {
        Process client = processes.getLast();
        client.outputWriter().write(line + "\n");
        client.outputWriter().flush();
        return awaitLine(client, BankClient.REPLY);
    }

    @Override
    public Turn measure(BankLoad load, Duration turn) throws IOException {
        return Turn.parse(ask(load + " " + turn.toMillis()));
    }

    @Override
    public String check() throws IOException {
        return ask(BankClient.CHECK);
    }

    /// Its data is not needed any more, so nothing is handed over.
    @Override
    public void close() {
        processes.reversed().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
