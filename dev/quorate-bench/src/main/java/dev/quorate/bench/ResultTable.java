package dev.quorate.bench;

import dev.quorate.bench.BenchResults.Measurement;

/// Measurements as lines of text.
final class ResultTable {
    private ResultTable() {}

    /// Whether a system is this build, on any port.
    static boolean isQuorate(String system) {
        return system.startsWith(QuorateBuild.CURRENT.system());
    }

    static String roundHeader() {
        return "system         groups generator       op          clients  requests/s   p50 us  "
                + " p99 us p99.9 us cpu us/op rss MiB errors";
    }

    /// What is known after one round.
    static String roundLine(Measurement result) {
        return "%-14s %6d %-15s %-11s %7s %11.0f %8.0f %8.0f %8.0f %9.1f %7d %6d"
                .formatted(
                        result.system(),
                        result.groups(),
                        result.generator(),
                        result.operation(),
                        result.load().clients(),
                        result.opsPerS(),
                        result.p50Us(),
                        result.p99Us(),
                        result.p999Us(),
                        result.cpuUsPerOp(),
                        result.rssMib(),
                        result.errors());
    }

    static String header() {
        return roundHeader() + " peak MiB idle % threads start s";
    }

    static String line(Measurement result) {
        return roundLine(result)
                + " %8d %6.2f %7d %7.1f"
                        .formatted(
                                result.peakRssMib(),
                                result.idleCpuPercent(),
                                result.threads(),
                                result.startSeconds());
    }

    static String overFloor(Measurement record, WriteFloor floor) {
        return "%s, %d groups: one write takes %.1f times as long as a force and a round trip"
                .formatted(record.system(), record.groups(), record.p50Us() / floor.us());
    }

    static String ratios(Measurement record) {
        StringBuilder line =
                new StringBuilder(
                        "%-13s %-15s %-6s %4d groups %6s clients:"
                                .formatted(
                                        record.system(),
                                        record.generator(),
                                        record.operation(),
                                        record.groups(),
                                        record.load().clients()));
        record.ratios().forEach((other, ratio) -> line.append("  %s %.2f".formatted(other, ratio)));
        return line.toString();
    }
}
