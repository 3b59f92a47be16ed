package dev.quorate.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Measures the resources that processes and their children use during a time.
final class UsageMeter {
    private static final ProcessUsage NONE = new ProcessUsage(0, 0, 0, 0);

    private final List<Long> pids;
    private final boolean byThread;
    private ThreadTimes threadTimes = ThreadTimes.NONE;
    private ProcessUsage begun = NONE;
    private ProcessUsage ended = NONE;

    UsageMeter(List<Long> pids) {
        this(pids, false);
    }

    private UsageMeter(List<Long> pids, boolean byThread) {
        this.byThread = byThread;
        this.pids =
                pids.stream()
                        .flatMap(pid ->
                                Stream.concat(
                                        Stream.of(pid),
                                        ProcessHandle.of(pid).stream()
                                                .flatMap(ProcessHandle::descendants)
                                                .map(ProcessHandle::pid)))
                        .toList();
    }

    /// A meter that also reads [#threadTimes], which delays the load by some milliseconds.
    static UsageMeter byThread(List<Long> pids) {
        return new UsageMeter(pids, true);
    }

    /// The load begins.
    void begin() {
        threadTimes = readThreads();
        begun = usage();
    }

    /// The load ends.
    void end() {
        ended = usage();
        threadTimes = readThreads().since(threadTimes);
    }

    /// CPU time of all processes during the load.
    double cpuMicros() {
        return ended.cpuMicros() - begun.cpuMicros();
    }

    long rssMib() {
        return ended.rssBytes() >> 20;
    }

    long peakRssMib() {
        return ended.peakRssBytes() >> 20;
    }

    int threads() {
        return ended.threads();
    }

    /// CPU time of each thread during the load.
    ThreadTimes threadTimes() {
        return threadTimes;
    }

    private ThreadTimes readThreads() {
        try {
            return byThread ? ThreadTimes.read(pids) : ThreadTimes.NONE;
        } catch (IOException e) {
            throw new UncheckedIOException("a node ended during the benchmark", e);
        }
    }

    private ProcessUsage usage() {
        try {
            return ProcessUsage.of(pids);
        } catch (IOException e) {
            throw new UncheckedIOException("a node ended during the benchmark", e);
        }
    }

    static void pause(Duration duration) {
        try {
            new CountDownLatch(1).await(duration.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
