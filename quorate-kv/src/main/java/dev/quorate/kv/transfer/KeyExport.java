package dev.quorate.kv.transfer;

import dev.quorate.backup.ArchiveTick;
import dev.quorate.backup.ExportRequest;
import dev.quorate.backup.RecordedQuery;
import dev.quorate.kv.engine.Engine;
import dev.quorate.kv.engine.EngineReference;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.kv.keyspace.Status;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The export of a group's keys for a backup, and the recording of later changes; one recording and
/// a few exports at a time. One lane owns it.
public final class KeyExport implements AutoCloseable {
    /// Exports that are kept, so that backups on different nodes do not end each other.
    private static final int EXPORTS_MAX = 4;

    private static final long IDLE_MICROS = TimeUnit.MINUTES.toMicros(10);

    /// How long replicas record while no node writes the archive.
    private static final long UNARCHIVED_MICROS = TimeUnit.HOURS.toMicros(1);

    /// Memory for all recordings of this node, whatever the archiving node requests.
    private static final long RECORDED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private final EngineReference engineReference;
    private final Engine engine;
    private final LinkedHashMap<Long, Frozen> exports = new LinkedHashMap<>();
    private final OwnershipHistory ownership = new OwnershipHistory();
    private @Nullable ChangeRecording recording;
    private long recordingUsedMicros;

    /// A kept state.
    private static final class Frozen implements AutoCloseable {
        private final Status status;
        private final EngineReference engineReference;
        private final Engine.View view;
        private final Rows rows;
        private long usedMicros;

        Frozen(Status status, EngineReference engineReference, Engine.View view, Rows rows) {
            this.status = status;
            this.engineReference = engineReference;
            this.view = view;
            this.rows = rows;
        }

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

    /// Answers a request.
    ///
    /// @param nowMicros wall clock; an export that is not read any more ends
    public Bytes answer(ExportRequest request, Rows rows, Keyspace keys, long nowMicros) {
        Status status = keys.status();
        Bytes answer =
                switch (request) {
                    case ExportRequest.RecordChanges(long number, long bytesMax) -> {
                        endRecording(keys);
                        recording =
                                new ChangeRecording(
                                        number,
                                        Math.min(bytesMax, RECORDED_BYTES_MAX),
                                        engineReference.recordedBytes(),
                                        keys.remembered());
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
                        // a request that was sent twice must not replace the state by a later one
                        Frozen open = exports.get(number);
                        if (open == null) {
                            Engine.View view = engine.view();
                            open = new Frozen(status, engineReference.another(), view, rows);
                            exports.put(number, open);
                        }
                        if (exports.size() > EXPORTS_MAX) {
                            exports.pollFirstEntry().getValue().close();
                        }
                        yield new ExportRequest.Opened(
                                        open.status.keys(), open.status.stampMicros())
                                .encode();
                    }
                    case ExportRequest.Read read -> {
                        Frozen open = exports.get(read.number());
                        yield (open == null ? ExportRequest.Page.UNKNOWN : page(open, read))
                                .encode();
                    }
                    case ExportRequest.End(long number) -> {
                        Frozen ended = exports.remove(number);
                        if (ended != null) {
                            ended.close();
                        }
                        if (recording != null && recording.number() == number) {
                            endRecording(keys);
                        }
                        yield Bytes.EMPTY;
                    }
                };
        Frozen frozen = exports.get(request.number());
        if (frozen != null) {
            frozen.usedMicros = nowMicros;
        }
        return answer;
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

    /// What tells a new recording whether it lacks earlier changes.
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

    /// Ends an export that has not been read for a while: it keeps old data on disk, and a
    /// recording keeps memory.
    public void endIfIdle(Keyspace keys, long nowMicros) {
        if (recording != null
                && nowMicros - recordingUsedMicros
                        > (recording.isOfLog() ? UNARCHIVED_MICROS : IDLE_MICROS)) {
            endRecording(keys);
        }
        for (Iterator<Frozen> all = exports.values().iterator(); all.hasNext(); ) {
            Frozen frozen = all.next();
            if (nowMicros - frozen.usedMicros > IDLE_MICROS) {
                frozen.close();
                all.remove();
            }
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
        exports.values().forEach(Frozen::close);
        exports.clear();
    }
}
