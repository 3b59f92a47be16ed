package dev.quorate.tables.series;

import dev.quorate.internal.tables.RetentionSettings;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.node.coordination.Candidate;
import dev.quorate.tables.Row;
import dev.quorate.tables.store.TableClient;
import dev.quorate.tables.store.WriteFailed;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes old points of a [TimeSeries]. Its cutoff is a setting of the cluster that only rises,
/// and queries obey it at once. Keep one open on several nodes: an elected one repeats the deletion
/// until every vShard has confirmed it.
public final class Retention implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final String TIME = "time";

    private final Quorate node;
    private final TimeSeries series;
    private final TableClient client;
    private final String deletedSetting;
    private final Thread thread;

    /// Starts to stand for the election.
    public Retention(Quorate node, TimeSeries series) {
        this.node = node;
        this.series = series;
        client = new TableClient(node);
        deletedSetting = new RetentionSettings(series.table().name()).deleted();
        thread = Thread.ofVirtual().name("quorate-retention").start(this::run);
    }

    /// Raises the cutoff. Points before it are hidden when this returns, and deleted soon after;
    /// from then on, such points are refused.
    public void dropBefore(long time) {
        raise(series.cutoffSetting(), time);
    }

    /// The time before which every vShard has deleted its points.
    public long deletedBefore() {
        return valueOf(deletedSetting);
    }

    /// Refuses new points before a time, passes the stored ones to a sink, and drops them once that
    /// has returned. After an exception nothing is dropped, and a retry passes all of them again.
    ///
    /// @param sink must read the whole stream, and make it durable
    public void archiveBefore(long time, Consumer<Stream<Row>> sink) {
        client.refuseBelow(series.table(), TIME, time);
        AtomicBoolean isRead = new AtomicBoolean();
        try (Stream<Row> points =
                series.points(node.queries(), Long.MIN_VALUE, time).stream(node.queries())) {
            sink.accept(
                    Stream.concat(points, Stream.of(isRead).mapMulti((read, _) -> read.set(true))));
        }
        if (!isRead.get()) {
            throw new IllegalStateException("the sink has not read all points, so none is dropped");
        }
        dropBefore(time);
    }

    private long valueOf(String setting) {
        return TimeSeries.parseCutoff(node.settings().get(setting));
    }

    private void raise(String setting, long time) {
        String before;
        do {
            before = node.settings().get(setting);
        } while (TimeSeries.parseCutoff(before) < time
                && !node.settings().replace(setting, before, Long.toString(time)));
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted() && !node.ended().isDone()) {
            try (Candidate candidate = node.coordination().campaign(deletedSetting, "")) {
                while (!candidate.lost().isDone() && !Thread.currentThread().isInterrupted()) {
                    long cutoff = valueOf(series.cutoffSetting());
                    if (candidate.isLeader() && cutoff > deletedBefore()) {
                        client.deleteBelow(series.table(), TIME, cutoff);
                        raise(deletedSetting, cutoff);
                    }
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            } catch (RejectedException | UnknownException | WriteFailed failure) {
                LOG.info(
                        "Retention of table {} is repeated: {}",
                        series.table().name(),
                        failure.getMessage());
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /// Leaves the deletion to other nodes.
    @Override
    public void close() {
        thread.interrupt();
    }
}
