package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Servers of Redis or Valkey, which fsync their logs before each reply.
record RedisProcesses(
        String system, Program program, Replication replication, List<BenchHost> hosts)
        implements Subject {
    private static final int POLLS_MAX = 600;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Pattern VERSION = Pattern.compile(" v=(\\d+)\\.(\\d+)");

    enum Replication {
        NONE,
        /// Two replicas in a chain. A reply promises nothing about them.
        CHAIN,
        /// Two replicas of the primary. A write counts when the primary and one of them have
        /// fsynced it. Unlike a consensus protocol, this does not make a failover safe.
        ///
        /// When all clients wait, as a single one does, the next report of an fsync can take up to
        /// a second.
        WAITAOF
    }

    static RedisProcesses alone(List<BenchHost> hosts) {
        return new RedisProcesses("redis", Program.REDIS_SERVER, Replication.NONE, hosts);
    }

    static RedisProcesses chained(List<BenchHost> hosts) {
        return new RedisProcesses("redis-chain", Program.REDIS_SERVER, Replication.CHAIN, hosts);
    }

    /// Valkey, or else a Redis that has `WAITAOF`.
    static RedisProcesses waitingForAof(List<BenchHost> hosts) throws IOException {
        boolean usesRedis =
                !Program.VALKEY_SERVER.isInstalled()
                        && Program.REDIS_SERVER.isInstalled()
                        && hasWaitAof(Program.REDIS_SERVER.version());
        return usesRedis
                ? new RedisProcesses(
                        "redis-waitaof", Program.REDIS_SERVER, Replication.WAITAOF, hosts)
                : new RedisProcesses(
                        "valkey-waitaof", Program.VALKEY_SERVER, Replication.WAITAOF, hosts);
    }

    /// The command came with 7.2.
    static boolean hasWaitAof(String versionLine) {
        Matcher version = VERSION.matcher(versionLine);
        return version.find()
                && Integer.parseInt(version.group(1)) * 100 + Integer.parseInt(version.group(2))
                        >= 702;
    }

    @Override
    public Optional<Program> needs() {
        return Optional.of(program);
    }

    @Override
    public boolean hasOneGroup() {
        return true;
    }

    @Override
    public Optional<Duration> warmUp(Optional<Duration> asked) {
        return Optional.of(Duration.ZERO); // no JIT compiler
    }

    @Override
    public Running start(Path home, int groups, DataSet data) throws IOException {
        FreePorts ports = new FreePorts(new Random());
        List<Process> processes = new ArrayList<>();
        List<Integer> started = new ArrayList<>();
        try {
            for (int server = 0; server < (replication == Replication.NONE ? 1 : 3); server++) {
                int port = ports.any();
                Path directory = Files.createDirectories(home.resolve("redis-" + server));
                processes.add(start(directory, port, started));
                started.add(port);
                awaitReady(processes.getLast(), hosts.get(server).at(port), server > 0, directory);
            }
        } catch (IOException | CommandFailure e) {
            stop(processes);
            throw e;
        }
        List<String> primary = List.of(hosts.getFirst().at(started.getFirst()));
        ProcessLoad.Port kind =
                replication == Replication.WAITAOF
                        ? ProcessLoad.Port.WAITAOF
                        : ProcessLoad.Port.PLAIN;
        return new Running(
                processes.stream().map(Process::pid).toList(),
                processes.size(),
                List.of(new ProcessLoad(system, primary, data, kind)),
                () -> stop(processes));
    }

    private Process start(Path directory, int port, List<Integer> before) throws IOException {
        BenchHost host = hosts.get(before.size());
        List<String> command =
                new ArrayList<>(List.of(program.command(), "--bind", host.address()));
        command.addAll(List.of("--protected-mode", "no")); // only the benchmark reaches the address
        command.addAll(List.of("--port", Integer.toString(port), "--dir", directory.toString()));
        command.addAll(List.of("--appendonly", "yes", "--appendfsync", "always", "--save", ""));
        command.addAll(List.of("--repl-diskless-sync-delay", "0"));
        if (!before.isEmpty()) {
            int primary = replication == Replication.CHAIN ? before.size() - 1 : 0;
            command.addAll(
                    List.of("--replicaof", hosts.get(primary).address(), "" + before.get(primary)));
        }
        return new ProcessBuilder(host.command(command))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    private void awaitReady(Process process, String address, boolean isReplica, Path directory)
            throws IOException {
        List<String> expected =
                List.of(
                        "process_id:" + process.pid(),
                        isReplica ? "master_link_status:up" : "role:master",
                        "aof_rewrite_in_progress:0");
        for (int poll = 0; poll < POLLS_MAX && process.isAlive(); poll++) {
            try {
                String reply = RespRequest.send(address, "INFO").text();
                if (reply.lines().toList().containsAll(expected)) {
                    return;
                }
            } catch (IOException e) {
                // it is starting
            }
            UsageMeter.pause(POLL);
        }
        throw new CommandFailure(
                program.command()
                        + " did not start: "
                        + Files.readString(directory.resolve("output")));
    }

    private static void stop(List<Process> processes) {
        // a primary that is asked to stop waits for its replicas
        for (Process process : processes.reversed()) {
            process.destroy();
            process.onExit().join();
        }
    }
}
