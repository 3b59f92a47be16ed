package dev.quorate.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Resources used by several processes, from `/proc`.
///
/// @param cpuMicros CPU time of all processes since their start, in microseconds
/// @param rssBytes resident memory of the largest process
/// @param peakRssBytes the most resident memory that one of them has had
/// @param threads threads of the process with the most
record ProcessUsage(long cpuMicros, long rssBytes, long peakRssBytes, int threads) {
    /// A clock tick is 10 ms on every Linux that runs Java.
    private static final long MICROS_PER_TICK = 10_000;

    private static final int UTIME = 11;
    private static final int STIME = 12;

    /// Reads the usage of the processes.
    static ProcessUsage of(List<Long> pids) throws IOException {
        long cpuMicros = 0;
        long rssBytes = 0;
        long peakRssBytes = 0;
        int threads = 0;
        for (long pid : pids) {
            Path proc = Path.of("/proc", Long.toString(pid));
            String stat = Files.readString(proc.resolve("stat"));
            // the process name may contain any character, but it ends with the last parenthesis
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            cpuMicros +=
                    (Long.parseLong(fields[UTIME]) + Long.parseLong(fields[STIME]))
                            * MICROS_PER_TICK;
            for (String line : Files.readAllLines(proc.resolve("status"))) {
                if (line.startsWith("VmRSS:")) {
                    rssBytes = Math.max(rssBytes, number(line) * 1024);
                } else if (line.startsWith("VmHWM:")) {
                    peakRssBytes = Math.max(peakRssBytes, number(line) * 1024);
                } else if (line.startsWith("Threads:")) {
                    threads = Math.max(threads, (int) number(line));
                }
            }
        }
        return new ProcessUsage(cpuMicros, rssBytes, peakRssBytes, threads);
    }

    private static long number(String line) {
        return Long.parseLong(line.replaceAll("\\D", ""));
    }
}
