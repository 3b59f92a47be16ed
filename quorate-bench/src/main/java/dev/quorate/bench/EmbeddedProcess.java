package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.bench.BenchResults.Measurement;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A system whose three members and load share one process, which `dev.quorate.peers.EmbeddedRun`
/// runs.
final class EmbeddedProcess implements Subject {
    /// Systems with one group only.
    private static final List<String> ONE_GROUP = List.of("aeron", "etcd");

    private static final int MEMBERS = 3;

    private final String system;
    private final Duration warmUp;

    /// @param figures the words of the line that ended the load
    private record Result(String operation, int clients, List<String> figures, UsageMeter meter) {}

    EmbeddedProcess(String system) {
        this(system, LoadPlan.FIRST_WARM_UP);
    }

    EmbeddedProcess(String system, Duration warmUp) {
        this.warmUp = warmUp;
        this.system = system;
    }

    @Override
    public String system() {
        return system;
    }

    @Override
    public boolean hasOneGroup() {
        return ONE_GROUP.contains(system);
    }

    @Override
    public List<Measurement> measure(Path home, int groups, LoadPlan plan) throws IOException {
        long start = System.nanoTime();
        Files.createDirectories(home);
        Path errors = home.resolve("errors");
        Process process =
                new ProcessBuilder(command(home, groups, plan))
                        .redirectError(errors.toFile())
                        .start();
        try (BufferedReader output =
                new BufferedReader(
                        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            await("ready", output, errors);
            double startSeconds = (System.nanoTime() - start) / 1e9;
            List<Result> results = new ArrayList<>();
            for (String operation : plan.operations()) {
                for (int clients : plan.outstanding()) {
                    UsageMeter meter = new UsageMeter(List.of(process.pid()));
                    await("begin", output, errors);
                    meter.begin();
                    List<String> figures = List.of(await("end", output, errors).split(" ", -1));
                    meter.end();
                    results.add(new Result(operation, clients, figures, meter));
                }
            }
            double idle = results.getLast().meter().idleCpuPercent() / MEMBERS;
            return results.stream()
                    .map(result -> record(groups, plan, startSeconds, idle, result))
                    .toList();
        } finally {
            process.getOutputStream().close(); // ends it
            process.onExit().join();
        }
    }

    private Measurement record(
            int groups, LoadPlan plan, double startSeconds, double idle, Result result) {
        List<String> figures = result.figures();
        return new Measurement(
                system,
                groups,
                result.operation(),
                result.clients(),
                plan.valueBytes(),
                Double.parseDouble(figures.get(1)),
                Double.parseDouble(figures.get(2)),
                Double.parseDouble(figures.get(3)),
                Double.parseDouble(figures.get(4)),
                result.meter().cpuMicros() / Math.max(1, Long.parseLong(figures.get(5))),
                idle,
                result.meter().rssMib(),
                result.meter().threads(),
                Long.parseLong(figures.get(6)),
                startSeconds,
                Map.of());
    }

    /// Reads up to the line that begins with a word.
    private String await(String word, BufferedReader output, Path errors) throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.equals(word) || line.startsWith(word + " ")) {
                return line;
            }
        }
        throw new CommandFailure(system + " ended early: " + Files.readString(errors));
    }

    private List<String> command(Path home, int groups, LoadPlan plan) {
        // the `quorate` script says where it is
        Path module =
                Path.of(System.getProperty("quorate.command", "quorate"))
                        .toAbsolutePath()
                        .resolveSibling("quorate-peers")
                        .resolve("target");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.add("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
        command.add("-Xmx8g");
        command.add("-cp");
        command.add(module.resolve("classes") + ":" + module.resolve("lib") + "/*");
        command.add("dev.quorate.peers.EmbeddedRun");
        command.add(system);
        command.add(home.toString());
        command.add(Integer.toString(groups));
        command.add(Integer.toString(plan.valueBytes()));
        command.add(Long.toString(warmUp.toSeconds()));
        command.add(Integer.toString(plan.seconds()));
        command.add(String.join(",", plan.outstanding().stream().map(String::valueOf).toList()));
        command.add(String.join(",", plan.operations()));
        return command;
    }
}
