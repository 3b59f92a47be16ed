package dev.quorate.kv.transfer;

import dev.quorate.backup.ArchiveTick;
import dev.quorate.kv.engine.Engine;
import dev.quorate.kv.engine.EngineReference;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.kv.keyspace.Status;
import dev.quorate.read.ExportRequest;
import dev.quorate.read.HeldViews;
import dev.quorate.read.RecordedQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The export of a group's keys for a backup, and the recording of later changes; one recording and
/// a few exports at a time. One lane owns it.
public final class KeyExport implements AutoCloseable {
    /// Four exports are kept, so that backups on different nodes do not end each other.
    private static final HeldViews.Kind<Frozen> KIND =
            new HeldViews.Kind<>(Frozen.class, 4, ExportRequest.LEASE_NANOS);

    private static final long IDLE_MICROS = TimeUnit.MINUTES.toMicros(10);

    /// How long replicas record while no node writes the archive.
    private static final long UNARCHIVED_MICROS = TimeUnit.HOURS.toMicros(1);

    /// Memory for all recordings of this node, whatever the archiving node requests.
    private static final long RECORDED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private final EngineReference engineReference;
    private final Engine engine;

    private final OwnershipHistory ownership = new OwnershipHistory();
    private @Nullable ChangeRecording recording;
    private long recordingUsedMicros;

    /// The time of the last entry or query. It is the clock of `own`.
    private long lastMicros;

    /// Holds the exports unless the lane provides its registry, which it cannot through a wrapper
    /// of the machine.
    private final HeldViews own = new HeldViews(() -> lastMicros * 1_000);

    private HeldViews views = own;

    /// A kept state.
    private record Frozen(
            Status status, long keys, Engine.View view, EngineReference engineReference, Rows rows)
            implements HeldViews.View {
        @Override
        public void close() {
            view.close();
            engineReference.close();
        }
    }

    /// @param engine the group's view of the engine, with its unwritten rows
    public KeyExport(EngineReference engineReference, Engine engine) {
        this.engineReference = engineReference;
        this.engine = engine;
    }

    /// See [HeldViews.Holder].
    public void holdViewsIn(HeldViews ofLane) {
        views = ofLane;
    }

    /// Answers a request.
    ///
    /// @param nowMicros wall clock; a recording that is not read any more ends
    public Bytes answer(ExportRequest request, Rows rows, Keyspace keys, long nowMicros) {
        Status status = keys.status();
        return switch (request) {
            case ExportRequest.RecordChanges(long number, long bytesMax) -> {
                endRecording(keys);
                recording =
                        new ChangeRecording(
                                number,
                                Math.min(bytesMax, RECORDED_BYTES_MAX),
                                engineReference.recordedBytes(),
                                keys.kept().all());
                keys.observe(recording);
                recordingUsedMicros = nowMicros;
                yield recording.read(0, 0, keys).encode();
            }
            case ExportRequest.ReadChanges(long number, long from, int bytesMax) -> {
                ChangeRecording open = recording;
                if (open == null || open.number() != number) {
                    yield ExportRequest.Changes.UNKNOWN.encode();
                }
                recordingUsedMicros = nowMicros;
                yield open.read(from, bytesMax, keys).encode();
            }
            case ExportRequest.Open(long number) -> {
                Frozen open =
                        views.open(
                                KIND,
                                number,
                                () ->
                                        new Frozen(
                                                status,
                                                status.keys() + keys.entities().count(),
                                                engine.view(),
                                                engineReference.another(),
                                                rows));
                yield new ExportRequest.Opened(open.keys, open.status.stampMicros()).encode();
            }
            case ExportRequest.Read read -> {
                Frozen open = views.use(KIND, read.number());
                yield (open == null ? ExportRequest.Page.UNKNOWN : page(open, read)).encode();
            }
            case ExportRequest.End(long number) -> {
                views.release(KIND, number);
                if (recording != null && recording.number() == number) {
                    endRecording(keys);
                }
                yield Bytes.EMPTY;
            }
        };
    }

    /// Follows a command of the archive. All earlier changes must be written.
    public void tick(ArchiveTick tick, Keyspace keys) {
        if (tick.bytesMax() <= 0) {
            endRecording(keys);
            return;
        }
        record(tick.bytesMax(), keys).dropUntil(tick.archivedMicros());
        recordingUsedMicros = keys.status().stampMicros();
    }

    /// Begins to record, because a vShard arrives from a group that does.
    public void recordArrival(Keyspace keys) {
        record(RECORDED_BYTES_MAX, keys);
    }

    private ChangeRecording record(long bytesMax, Keyspace keys) {
        ChangeRecording open = recording;
        if (open == null || !open.isOfLog()) {
            endRecording(keys);
            open =
                    ChangeRecording.ofLog(
                            Math.min(bytesMax, RECORDED_BYTES_MAX),
                            engineReference.recordedBytes(),
                            keys,
                            ownership.mayHaveOwned());
            recording = open;
            keys.observe(open);
            recordingUsedMicros = keys.status().stampMicros();
        }
        return open;
    }

    /// Whether the group has ever received a vShard. If not, a recording that begins with the first
    /// move has all of the group's changes.
    public OwnershipHistory ownership() {
        return ownership;
    }

    /// Whether the log has begun a recording.
    public boolean isArchived() {
        return recording != null && recording.isOfLog();
    }

    /// Reads recorded changes.
    public RecordedQuery.Page answer(RecordedQuery query, Keyspace keys) {
        return recording != null && recording.isOfLog()
                ? recording.read(query, keys)
                : RecordedQuery.Page.NONE;
    }

    /// What records the group's changes; null if there is none.
    public @Nullable ChangeRecording recording() {
        return recording;
    }

    /// Ends the recording.
    public void endRecording(Keyspace keys) {
        if (recording != null) {
            keys.ignore(recording);
            recording.clear();
            recording = null;
        }
    }

    /// Ends a recording that has not been read for a while, to free its memory.
    public void endIfIdle(Keyspace keys, long nowMicros) {
        lastMicros = nowMicros;
        own.expire();
        if (recording != null
                && nowMicros - recordingUsedMicros
                        > (recording.isOfLog() ? UNARCHIVED_MICROS : IDLE_MICROS)) {
            endRecording(keys);
        }
    }

    private static ExportRequest.Page page(Frozen open, ExportRequest.Read read) {
        BytesWriter out = new BytesWriter();
        Bytes[] next = {read.from()};
        for (byte kind : Rows.SHARD_KINDS) {
            Bytes start = open.rows.shardFrom(kind, read.vshard().value());
            if (!next[0].isEmpty() && next[0].at(0) > Rows.suffix(start).at(0)) {
                continue; // these were read before
            }
            boolean isContinued = !next[0].isEmpty() && next[0].at(0) == Rows.suffix(start).at(0);
            next[0] = Bytes.EMPTY;
            open.view.scan(
                    isContinued ? open.rows.withSuffix(read.from()) : start,
                    open.rows.shardFrom(kind, read.vshard().value() + 1),
                    (row, value) -> {
                        Bytes suffix = Rows.suffix(row);
                        if (out.length() >= read.bytesMax()) {
                            next[0] = suffix;
                            return false;
                        }
                        out.bytes(suffix).u8(1).bytes(value);
                        return true;
                    });
            if (!next[0].isEmpty()) {
                break;
            }
        }
        return new ExportRequest.Page(true, next[0], out.finish());
    }

    @Override
    public void close() {
        views.release(KIND);
    }
}
