package dev.quorate.internal.admin.doctor;

import dev.quorate.internal.admin.doctor.Examination.DiskResult;
import dev.quorate.internal.admin.files.FileErrors;
import dev.quorate.internal.node.directory.NodeDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Measures the fsync latency of a directory as the journal meets it: small writes into allocated
/// space. A disk that hangs holds one thread, however often it is probed. Thread-safe.
final class DiskProbe {
    private static final int WRITES = 20;
    private static final int WRITE_BYTES = 4_096;
    private static final Duration ENOUGH = Duration.ofSeconds(1);
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private final Path directory;
    private @Nullable CompletableFuture<DiskResult> latest;

    DiskProbe(Path directory) {
        this.directory = directory;
    }

    /// Starts a measurement, unless one is running. The result comes within five seconds.
    synchronized CompletableFuture<DiskResult> start() {
        if (latest == null || latest.isDone()) {
            latest =
                    CompletableFuture.supplyAsync(
                            this::measure,
                            task ->
                                    Thread.ofPlatform()
                                            .daemon()
                                            .name("quorate-disk-probe")
                                            .start(task));
        }
        return latest.copy()
                .completeOnTimeout(
                        new DiskResult(
                                -1,
                                -1,
                                -1,
                                "a write with fsync has not ended in %d s"
                                        .formatted(DEADLINE.toSeconds())),
                        DEADLINE.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    private DiskResult measure() {
        long freeBytes = -1;
        try {
            freeBytes =
                    Files.getFileStore(new NodeDirectory(directory).fullestVolume())
                            .getUsableSpace();
            List<Long> micros = write(Files.createTempFile(directory, "doctor-", ".tmp"));
            return new DiskResult(
                    PathProbes.median(micros), Collections.max(micros), freeBytes, "");
        } catch (IOException failure) {
            String sentence =
                    Objects.requireNonNullElse(FileErrors.sentence(failure), failure.toString());
            return new DiskResult(-1, -1, freeBytes, sentence.replaceFirst("\\.$", ""));
        }
    }

    private static List<Long> write(Path scratch) throws IOException {
        // on Unix, the name is removed at once, so a crash leaves no file
        try (FileChannel file =
                FileChannel.open(
                        scratch, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            file.write(ByteBuffer.allocate(WRITES * WRITE_BYTES));
            file.force(true);
            List<Long> micros = new ArrayList<>();
            long endNanos = System.nanoTime() + ENOUGH.toNanos();
            do {
                long begin = System.nanoTime();
                file.write(
                        ByteBuffer.allocate(WRITE_BYTES).putLong(0, begin),
                        (long) micros.size() * WRITE_BYTES);
                file.force(false);
                micros.add((System.nanoTime() - begin) / 1_000);
            } while (micros.size() < WRITES && System.nanoTime() - endNanos < 0);
            return micros;
        }
    }
}
