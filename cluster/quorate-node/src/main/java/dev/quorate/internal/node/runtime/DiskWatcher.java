package dev.quorate.internal.node.runtime;

import dev.quorate.api.ReserveUser;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.placement.DiskSpace;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that measures the file systems of a node for its [DiskMeter]. The one with the least
/// space, relative to its reserve, counts.
public final class DiskWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatcher.class);

    private final List<FileStore> stores = new ArrayList<>();
    private final LongUnaryOperator reserveOf;
    private final DiskMeter meter;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("quorate-disk").daemon().factory());
    private boolean wasFull;
    private boolean hasFailed;

    /// Starts the thread.
    ///
    /// @param directories those that do not exist are ignored
    /// @param reserveOf gives the reserve for the size of a file system
    public DiskWatcher(
            List<Path> directories,
            LongUnaryOperator reserveOf,
            ReserveUser machines,
            Consumer<NodeInput> core) {
        this.reserveOf = reserveOf;
        meter = new DiskMeter(machines, core);
        for (Path directory : directories) {
            try {
                if (Files.exists(directory)) {
                    stores.add(Files.getFileStore(directory));
                }
            } catch (IOException failure) {
                LOG.warn(
                        "No disk space is reserved for {}: its file system is unknown",
                        directory,
                        failure);
            }
        }
        var _ =
                thread.scheduleWithFixedDelay(
                        this::measure, 0, DiskMeter.INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// The same user, whose failures are reported. A command for which it fails is accepted.
    public static ReserveUser guarded(ReserveUser user, UserCode code) {
        return new ReserveUser() {
            @Override
            public boolean mayGrow(Bytes command) {
                String place = "mayGrow of the factory";
                return code.call(
                        place,
                        () -> user.mayGrow(command),
                        failure -> {
                            code.failed(place, failure);
                            return false;
                        });
            }

            @Override
            public void reclaimSpace(long freeBytes) {
                code.run("reclaimSpace of the factory", () -> user.reclaimSpace(freeBytes));
            }
        };
    }

    private void measure() {
        try {
            DiskSpace least = null;
            for (FileStore store : stores) {
                DiskSpace space =
                        new DiskSpace(
                                store.getUsableSpace(),
                                reserveOf.applyAsLong(store.getTotalSpace()));
                least = least == null || share(space) < share(least) ? space : least;
            }
            if (least != null) {
                log(least);
                meter.measured(least);
            }
            hasFailed = false;
        } catch (IOException failure) {
            if (!hasFailed) {
                LOG.warn("Free disk space cannot be read; the last measurement applies", failure);
            }
            hasFailed = true;
        }
    }

    private static double share(DiskSpace space) {
        return (space.freeBytes() + 1.0) / space.reserveBytes();
    }

    private void log(DiskSpace space) {
        if (!wasFull && space.isFull()) {
            wasFull = true;
            LOG.warn(
                    "Free disk space is below disk.reserve: {} of {} MiB. Delete data, enlarge the"
                            + " disk, or add nodes",
                    space.freeBytes() >> 20,
                    space.reserveBytes() >> 20);
        } else if (wasFull && space.isRelieved()) {
            wasFull = false;
            LOG.info(
                    "Free disk space is above disk.reserve again: {} MiB", space.freeBytes() >> 20);
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
