package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/// A system that `dev.quorate.peers.EmbeddedRun` starts and loads, in a process of its own.
///
/// @param kind the system's name there
/// @param build whose libraries it uses
/// @param isStore whether it is measured like the servers of the Redis protocol: under a
///   [RequestMix], and without the CPU time of the load
/// @param hosts of the members that are processes of their own
record EmbeddedProcess(
        String system, String kind, QuorateBuild build, boolean isStore, List<BenchHost> hosts)
        implements Subject {
    /// Until the JIT compiler has compiled the frequent code.
    private static final Duration WARM_UP = Duration.ofSeconds(30);

    /// Requests of a workload that the process is given, and repeats.
    private static final int TRACE_REQUESTS = 1 << 20;

    static EmbeddedProcess of(QuorateBuild build) throws IOException {
        build.peers(); // fails if it is not built
        return new EmbeddedProcess(build.system(), "quorate", build, false, BenchHost.LOOPBACK);
    }

    static EmbeddedProcess peer(String system) {
        return new EmbeddedProcess(system, system, QuorateBuild.CURRENT, false, BenchHost.LOOPBACK);
    }

    static EmbeddedProcess etcdServers(List<BenchHost> hosts) {
        return new EmbeddedProcess("etcd", "etcd", QuorateBuild.CURRENT, true, hosts);
    }

    @Override
    public Optional<Program> needs() {
        return kind.equals("etcd") ? Optional.of(Program.ETCD) : Optional.empty();
    }

    @Override
    public boolean hasOneGroup() {
        return kind.equals("etcd");
    }

    @Override
    public Optional<Duration> warmUp(Optional<Duration> asked) {
        // of etcd, only the client has a JIT compiler
        return Optional.of(asked.orElse(WARM_UP).dividedBy(kind.equals("etcd") ? 4 : 1));
    }

    @Override
    public Running start(Path home, int groups, DataSet data) throws IOException {
        Process process =
                new ProcessBuilder(command(home, groups, data))
                        .redirectError(home.resolve("errors").toFile())
                        .start();
        Child child = new Child(process, home, data);
        try {
            child.await("ready");
        } catch (IOException | CommandFailure e) {
            child.stop();
            throw e;
        }
        List<Long> pids =
                isStore
                        ? process.children().map(ProcessHandle::pid).toList()
                        : List.of(process.pid());
        return new Running(pids, BenchHost.MEMBERS, List.of(child), child::stop);
    }

    private List<String> command(Path home, int groups, DataSet data) throws IOException {
        List<String> command = QuorateBuild.environment();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.add("-Xmx8g");
        command.add("-cp");
        command.add(
                String.join(
                        File.pathSeparator,
                        copyAdapter(home).toString(),
                        QuorateBuild.CURRENT.peers().resolve("classes").toString(),
                        build.peers().resolve("lib") + "/*"));
        command.add("dev.quorate.peers.EmbeddedRun");
        command.add(kind);
        command.add(home.toString());
        command.add(Integer.toString(groups));
        command.add(Integer.toString(data.valueBytes()));
        hosts.forEach(
                host -> command.add(host.address() + " " + String.join(" ", host.launcher())));
        return command;
    }

    /// Every build runs under the load loop of this one, but with its own `QuorateSystem`, the only
    /// class that calls its libraries.
    ///
    /// @return an entry for the class path
    private Path copyAdapter(Path home) throws IOException {
        String names = "dev/quorate/peers";
        Path classes = home.resolve("classes");
        Path copies = Files.createDirectories(classes.resolve(names));
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(
                        build.peers().resolve("classes").resolve(names), "QuorateSystem*.class")) {
            for (Path file : files) {
                Files.copy(file, copies.resolve(file.getFileName()));
            }
        }
        return classes;
    }

    /// The running process, which takes one command per line.
    private final class Child implements LoadTarget {
        private final Process process;
        private final Path home;
        private final DataSet data;
        private final BufferedReader output;

        Child(Process process, Path home, DataSet data) {
            this.process = process;
            this.home = home;
            this.data = data;
            output = process.inputReader(StandardCharsets.UTF_8);
        }

        @Override
        public String system() {
            return system;
        }

        @Override
        public boolean supports(Load load) {
            return load.isOwnLoop() && !load.isBatch();
        }

        @Override
        public Sample fill(UsageMeter meter, IntConsumer progress) throws IOException {
            return ask("fill " + data.keys(), meter);
        }

        @Override
        public Sample run(Load load, Duration settle, Duration measured, UsageMeter meter)
                throws IOException {
            return ask(
                    "%s %d %d %d %s"
                            .formatted(
                                    isStore ? "replay" : "run",
                                    load.outstanding(),
                                    settle.toMillis(),
                                    measured.toMillis(),
                                    isStore
                                            ? trace(RequestMix.named(load.operation()))
                                            : load.operation()),
                    meter);
        }

        /// Writes a file of requests: for each a letter for its access, and its key.
        ///
        /// @return the name of the file
        private String trace(RequestMix mix) throws IOException {
            String name = mix.label() + ".trace";
            if (Files.notExists(home.resolve(name))) {
                SplittableRandom random = new SplittableRandom(0);
                try (DataOutputStream out =
                        new DataOutputStream(
                                new BufferedOutputStream(
                                        Files.newOutputStream(home.resolve(name))))) {
                    for (int i = 0; i < TRACE_REQUESTS; i++) {
                        out.writeByte(
                                switch (mix.nextAccess(random)) {
                                    case READ -> 'r';
                                    case WRITE -> 'w';
                                    case READ_THEN_WRITE -> 'm';
                                });
                        out.writeInt(mix.nextKey(data, random));
                    }
                }
            }
            return name;
        }

        private Sample ask(String command, UsageMeter meter) throws IOException {
            BufferedWriter input = process.outputWriter(StandardCharsets.UTF_8);
            input.write(command + "\n");
            input.flush();
            await("begin");
            meter.begin();
            String[] figures = await("end").split(" ", -1);
            meter.end();
            return new Sample(
                    Double.parseDouble(figures[1]),
                    Double.parseDouble(figures[2]),
                    Double.parseDouble(figures[3]),
                    Double.parseDouble(figures[4]),
                    Long.parseLong(figures[5]),
                    Long.parseLong(figures[6]),
                    "");
        }

        /// Reads up to the line that begins with a word.
        String await(String word) throws IOException {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.equals(word) || line.startsWith(word + " ")) {
                    return line;
                }
            }
            throw new CommandFailure(
                    system + " ended early: " + Files.readString(home.resolve("errors")));
        }

        void stop() throws IOException {
            process.getOutputStream().close(); // ends it
            process.onExit().join();
            output.close();
        }
    }
}
