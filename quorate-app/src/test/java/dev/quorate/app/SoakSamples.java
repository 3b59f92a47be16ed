package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Samples the soak's throughput and latency, and the resources of its nodes.
final class SoakSamples {
    /// The node that is never restarted, so that its leaks add up.
    static final int WITNESS = 5;

    static final Duration PERIOD = Duration.ofSeconds(10);

    /// Shorter runs end while caches still fill: that of index blocks takes 20 minutes.
    private static final Duration STEADY_RUN = Duration.ofHours(1);

    private static final double CACHE_MIB_MAX = SoakNode.HEAP_MIB / 6.0;

    private static final Pattern USED_HEAP = Pattern.compile("Total +\\d+ +(\\d+)");
    private static final String HEAP = "live heap without the row cache, MiB";
    private static final String CACHE = "row cache, MiB";
    private static final String RSS = "RSS, MiB";
    private static final String THREADS = "threads";
    private static final String FILES = "open files";

    private final List<SoakNode> nodes;
    private final SoakCalls calls;
    private final LongSupplier redisWrites;
    private final Path directory;
    private final SoakChart chart = new SoakChart();
    private final long beganNanos = System.nanoTime();
    private double lastSeconds;
    private long lastWrites;

    SoakSamples(List<SoakNode> nodes, SoakCalls calls, LongSupplier redisWrites, Path directory) {
        this.nodes = nodes;
        this.calls = calls;
        this.redisWrites = redisWrites;
        this.directory = directory;
        lastWrites = redisWrites.getAsLong();
    }

    void sample() throws IOException {
        double seconds = seconds();
        List<Long> nanos = calls.takeLatencyNanos();
        long writes = redisWrites.getAsLong();
        double span = Math.max(1, seconds - lastSeconds);
        chart.add("per second", "calls", seconds, nanos.size() / span);
        chart.add("per second", "Redis writes", seconds, (double) (writes - lastWrites) / span);
        lastSeconds = seconds;
        lastWrites = writes;
        if (!nanos.isEmpty()) {
            chart.add(
                    "median latency, ms (up to 1,000)",
                    "calls",
                    seconds,
                    Math.min(1_000, nanos.get(nanos.size() / 2) / 1e6));
            chart.add(
                    "p99 latency with retries, s",
                    "calls",
                    seconds,
                    nanos.get(nanos.size() * 99 / 100) / 1e9);
        }
        for (SoakNode node : nodes) {
            node.process()
                    .ifPresent(process ->
                            sample(node, Path.of("/proc", Long.toString(process.pid())), seconds));
        }
        Files.writeString(directory.resolve("soak.svg"), chart.svg());
    }

    private void sample(SoakNode node, Path process, double seconds) {
        try (Stream<Path> threads = Files.list(process.resolve("task"));
                Stream<Path> files = Files.list(process.resolve("fd"))) {
            chart.add(
                    RSS,
                    node.toString(),
                    seconds,
                    Long.parseLong(Files.readString(process.resolve("statm")).split(" ", -1)[1])
                            / 256.0);
            chart.add(THREADS, node.toString(), seconds, (double) threads.count());
            chart.add(FILES, node.toString(), seconds, (double) files.count());
            if (!Files.exists(node.disk.resolve("filler"))) {
                chart.add(
                        "disk, MiB",
                        node.toString(),
                        seconds,
                        SoakNode.DISK_MIB - node.disk.toFile().getFreeSpace() / 1048576.0);
            }
        } catch (IOException | UncheckedIOException _) {
            // a fault has just ended the process
        }
    }

    /// Collects the witness's garbage, and keeps the histogram of what is left, which would name a
    /// leak.
    void sampleHeap() throws IOException, InterruptedException {
        SoakNode witness = nodes.get(WITNESS - 1);
        Path histogram = witness.file("heap-" + Math.round(seconds()));
        new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(witness.process().orElseThrow().pid()),
                        "GC.class_histogram")
                .redirectErrorStream(true)
                .redirectOutput(histogram.toFile())
                .start()
                .waitFor();
        // a paused process may not answer
        Matcher total = USED_HEAP.matcher(Files.readString(histogram));
        if (total.find()) {
            double cache = witness.rowCacheBytes() / 1048576.0;
            double heap = Long.parseLong(total.group(1)) / 1048576.0;
            chart.add(CACHE, witness.toString(), seconds(), cache);
            chart.add(HEAP, witness.toString(), seconds(), heap - cache);
        }
    }

    /// Compares the last quarter of the run with the second, between which a steady leak doubles.
    /// The row cache fills with the data for most of an hour, so it is compared with its limit.
    void requireNoGrowth() {
        if (lastSeconds < STEADY_RUN.toSeconds()) {
            return;
        }
        for (String resource : List.of(HEAP, CACHE, RSS, THREADS, FILES)) {
            List<Double> all = chart.values(resource, "node " + WITNESS);
            double early = median(all.subList(all.size() / 4, all.size() / 2));
            double late = median(all.subList(3 * all.size() / 4, all.size()));
            SoakRun.print("%s: %.0f, then %.0f".formatted(resource, early, late));
            assertThat(late)
                    .as(resource)
                    .isLessThan(resource.equals(CACHE) ? CACHE_MIB_MAX : 1.4 * early);
        }
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private double seconds() {
        return (System.nanoTime() - beganNanos) / 1e9;
    }
}
