package dev.quorate.peers;

import com.google.common.base.Throwables;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/// Runs one system in this process for `quorate bench`. Prints `ready`, and then obeys one command
/// per line of the standard input until that ends. In between the system is idle.
///
/// ```
/// run    CLIENTS SETTLE_MS MEASURED_MS LOAD    a PeerLoad
/// replay CLIENTS SETTLE_MS MEASURED_MS FILE    etcd: a TraceReplay of a file in the directory
/// fill   KEYS                                  etcd: writes the keys
/// ```
///
/// Each prints `begin` and `end REQUESTS/S P50 P99 P99.9 REQUESTS ERRORS`, latencies in
/// microseconds.
public final class EmbeddedRun {
    private static final PrintWriter OUTPUT =
            new PrintWriter(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);

    /// The systems, by name.
    enum Kind {
        QUORATE,
        YARDSTICK,
        ETCD,
        SERVICES;

        /// Starts the system and waits until every group has a leader.
        PeerSystem start(Setup setup) throws IOException {
            return switch (this) {
                case QUORATE -> QuorateSystem.start(setup);
                case YARDSTICK -> Yardstick.start(setup);
                case SERVICES -> new ServiceBank(setup);
                case ETCD -> EtcdSystem.start(setup);
            };
        }
    }

    private EmbeddedRun() {}

    /// Arguments: system, directory, number of groups, bytes of a payload, and a [Setup.Host] for
    /// each member.
    public static void main(String[] args) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(EmbeddedRun::killChildren));
        Setup setup =
                new Setup(
                        Path.of(args[1]),
                        Integer.parseInt(args[2]),
                        Stream.of(args).skip(4).map(Setup.Host::parse).toList());
        int status = 1;
        try {
            PeerSystem system = Kind.valueOf(args[0].toUpperCase(Locale.ROOT)).start(setup);
            say("ready");
            BufferedReader input =
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                say(obey(line.split(" ", -1), system, setup, Integer.parseInt(args[3])));
            }
            status = 0;
        } catch (IOException | RuntimeException | LinkageError failure) {
            // the threads of the system would keep the process alive
            new PrintWriter(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8)
                    .println(Throwables.getStackTraceAsString(failure));
        }
        // the data is temporary, so there is no orderly shutdown
        killChildren();
        Runtime.getRuntime().halt(status);
    }

    private static String obey(String[] words, PeerSystem system, Setup setup, int payloadBytes)
            throws IOException, InterruptedException {
        int count = Integer.parseInt(words[1]);
        if (words[0].equals("fill")) {
            say("begin");
            long start = System.nanoTime();
            ((EtcdSystem) system).fill(count, payloadBytes);
            return "end %s 0 0 0 %d 0".formatted(count * 1e9 / (System.nanoTime() - start), count);
        }
        ClosedLoop.Requests requests;
        if (words[0].equals("replay")) {
            requests = new TraceReplay((EtcdSystem) system, setup.directory().resolve(words[4]));
        } else {
            PeerLoad load = PeerLoad.named(words[4]);
            requests = (group, payload, done) -> load.start(system, group, payload, done);
        }
        return line(
                new ClosedLoop(requests, setup.groups(), count, payloadBytes)
                        .run(
                                Duration.ofMillis(Long.parseLong(words[2])),
                                Duration.ofMillis(Long.parseLong(words[3])),
                                () -> say("begin")));
    }

    private static void killChildren() {
        ProcessHandle.current()
                .children()
                .filter(ProcessHandle::destroyForcibly)
                .toList()
                .forEach(child -> child.onExit().join());
    }

    private static String line(ClosedLoop.Result result) {
        Histogram latency = result.latency();
        return "end %.1f %.1f %.1f %.1f %d %d"
                .formatted(
                        latency.getTotalCount() / result.seconds(),
                        latency.getValueAtPercentile(50) / 1e3,
                        latency.getValueAtPercentile(99) / 1e3,
                        latency.getValueAtPercentile(99.9) / 1e3,
                        latency.getTotalCount(),
                        result.errors());
    }

    private static void say(String line) {
        OUTPUT.println(line);
    }
}
