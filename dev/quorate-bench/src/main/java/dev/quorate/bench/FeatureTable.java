package dev.quorate.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Times features, each beside its floor: the least that its commits, round trips and bytes take on
/// this machine.
final class FeatureTable {
    private static final int DISK_BYTES = 64 << 20;

    private final WriteFloor floor;
    private final double bytesPerUs;
    private final Duration turn;
    private final Map<String, Row> rows = new LinkedHashMap<>();

    /// One use of a feature.
    interface Use {
        void run() throws Exception;
    }

    private record Row(String feature, String through, String input, double us, double floorUs) {}

    /// @param turn for how long a feature is repeated
    FeatureTable(Path directory, Duration turn) throws IOException {
        this.turn = turn;
        floor = WriteFloor.measure(directory);
        long startNanos = System.nanoTime();
        try (FileChannel file =
                FileChannel.open(
                        directory.resolve("floor"),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE)) {
            file.write(ByteBuffer.allocate(DISK_BYTES));
            file.force(true);
        }
        bytesPerUs = DISK_BYTES / usSince(startNanos);
    }

    static double usSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e3;
    }

    /// The floor of work that waits for so many commits and further round trips, and that writes or
    /// copies so many bytes.
    double floorUs(int commits, int roundTrips, long bytes) {
        return commits * floor.us()
                + roundTrips * floor.roundTripUs()
                + (double) bytes / bytesPerUs;
    }

    /// Repeats a use for a turn. The median replaces that of an earlier round.
    void repeat(String feature, String through, String input, double floorUs, Use use)
            throws Exception {
        List<Double> times = new ArrayList<>();
        long endNanos = System.nanoTime() + turn.toNanos();
        do {
            times.add(usOf(use));
        } while (System.nanoTime() - endNanos < 0);
        times.sort(null);
        add(new Row(feature, through, input, times.get(times.size() / 2), floorUs));
    }

    /// Times a use that cannot be repeated.
    void once(String feature, String through, String input, double floorUs, Use use)
            throws Exception {
        add(new Row(feature, through, input, usOf(use), floorUs));
    }

    static double usOf(Use use) throws Exception {
        long startNanos = System.nanoTime();
        use.run();
        return usSince(startNanos);
    }

    private void add(Row row) {
        rows.put(row.feature() + row.through() + row.input(), row);
    }

    /// Prints all rows, the widest gap first.
    void print(PrintWriter out) {
        out.printf(
                Locale.ROOT,
                "%-26s %-13s %-16s %10s %10s %7s%n",
                "feature",
                "through",
                "input",
                "ms",
                "floor",
                "ratio");
        rows.values().stream()
                .sorted(Comparator.comparingDouble(row -> row.floorUs() / row.us()))
                .forEach(row ->
                        out.printf(
                                Locale.ROOT,
                                "%-26s %-13s %-16s %10.2f %10.2f %7.1f%n",
                                row.feature(),
                                row.through(),
                                row.input(),
                                row.us() / 1e3,
                                row.floorUs() / 1e3,
                                row.us() / row.floorUs()));
        out.flush();
    }
}
