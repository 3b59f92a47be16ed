package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.bench.load.ApplicationLoad;
import dev.quorate.bench.load.BenchProcess;
import dev.quorate.bench.load.LoadResult;
import dev.quorate.bench.load.LoadedSystem;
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

/// One build of Quorate with the application of a benchmark: three nodes and a client. They end
/// with their input, and so with this process.
final class ApplicationProcesses<L extends Enum<L> & ApplicationLoad> implements LoadedSystem<L> {
    private final QuorateBuild build;
    private final Path log;
    private final List<Process> processes = new ArrayList<>();

    private ApplicationProcesses(QuorateBuild build, Path log) {
        this.build = build;
        this.log = log;
    }

    /// The main classes of an application.
    ///
    /// @param options precede the addresses in the arguments of the client
    record Application(Class<?> node, Class<?> client, List<String> options) {}

    static <L extends Enum<L> & ApplicationLoad> ApplicationProcesses<L> start(
            QuorateBuild build, Application application, Path directory, boolean isSpread)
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
        ApplicationProcesses<L> cluster =
                new ApplicationProcesses<>(build, directory.resolve("log"));
        try {
            for (int i = 0; i < links.size(); i++) {
                List<String> own =
                        List.of(
                                directory.resolve("node-" + (i + 1)).toString(),
                                secret.toString(),
                                links.get(i),
                                listeners.get(i));
                cluster.run(
                        application.node(),
                        Stream.of(own, links, groups).flatMap(List::stream).toList());
            }
            for (Process node : cluster.processes) {
                var _ = cluster.awaitLine(node, BenchProcess.SERVING);
            }
            cluster.run(
                    application.client(),
                    Stream.concat(application.options().stream(), listeners.stream()).toList());
            return cluster;
        } catch (IOException | RuntimeException failure) {
            cluster.close();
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

    /// Passes a line to the client, and returns its reply.
    String ask(String line) throws IOException {
        Process client = processes.getLast();
        client.outputWriter().write(line + "\n");
        client.outputWriter().flush();
        return awaitLine(client, BenchProcess.REPLY);
    }

    @Override
    public LoadResult measure(L load, Duration turn) throws IOException {
        return LoadResult.parse(ask(load + " " + turn.toMillis()));
    }

    /// Its data is not needed any more, so nothing is handed over.
    @Override
    public void close() {
        processes.reversed().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
