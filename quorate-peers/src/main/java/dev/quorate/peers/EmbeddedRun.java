package dev.quorate.peers;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/// Runs one system in this process and measures writes, for `quorate bench --embedded`, which reads
/// the output: `ready`, then for each load `begin` and `end WRITES/S P50 P99 P99.9 WRITES ERRORS`,
/// latencies in microseconds. Then the system stays idle until the standard input ends.
public final class EmbeddedRun {
    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final PrintWriter OUTPUT =
            new PrintWriter(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);

    /// The systems, by name.
    enum Kind {
        QUORATE,
        YARDSTICK,
        JRAFT,
        RATIS,
        AERON,
        ETCD,
        SERVICES,
        IGNITE;

        /// Starts the system and waits until every group has a leader.
        PeerSystem start(Setup setup) throws IOException {
            return switch (this) {
                case QUORATE -> QuorateSystem.start(setup);
                case YARDSTICK -> Yardstick.start(setup);
                case JRAFT -> JraftSystem.start(setup);
                case RATIS -> RatisSystem.start(setup);
                case AERON -> AeronSystem.start(setup);
                case SERVICES -> new ServiceBank(setup);
                case IGNITE -> new IgniteSystem(setup);
                case ETCD -> EtcdSystem.start(setup);
            };
        }

        /// Whether the system has one group only.
        boolean hasOneGroup() {
            return this == AERON || this == ETCD;
        }
    }

    private EmbeddedRun() {}

    /// Arguments: system, directory, number of groups, bytes of a payload, seconds of the first
    /// warm-up, seconds of each measurement, and with commas the numbers of requests in progress
    /// and the [PeerLoad]s.
    public static void main(String[] args) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(EmbeddedRun::killChildren));
        int groups = Integer.parseInt(args[2]);
        List<PeerLoad> kinds = Stream.of(args[7].split(",", -1)).map(PeerLoad::named).toList();
        int payloadBytes = Integer.parseInt(args[3]);
        Duration measured = Duration.ofSeconds(Long.parseLong(args[5]));
        List<Integer> loads = Stream.of(args[6].split(",", -1)).map(Integer::valueOf).toList();
        PeerSystem system =
                Kind.valueOf(args[0].toUpperCase(Locale.ROOT))
                        .start(new Setup(Path.of(args[1]), groups));
        say("ready");
        int most = loads.stream().mapToInt(Integer::intValue).max().orElse(1);
        new ClosedLoop(system, kinds.getFirst(), groups, most, payloadBytes)
                .run(Duration.ofSeconds(Long.parseLong(args[4])), Duration.ZERO, () -> {});
        for (PeerLoad kind : kinds) {
            for (int outstanding : loads) {
                ClosedLoop.Result result =
                        new ClosedLoop(system, kind, groups, outstanding, payloadBytes)
                                .run(WARM_UP, measured, () -> say("begin"));
                say(line(result));
            }
        }
        while (System.in.read() >= 0) {
            // idle until the other process has measured it
        }
        // some systems take minutes to close many groups
        killChildren();
        Runtime.getRuntime().halt(0);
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
