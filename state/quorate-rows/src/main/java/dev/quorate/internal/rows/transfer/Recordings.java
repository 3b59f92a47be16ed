package dev.quorate.internal.rows.transfer;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.backup.ArchiveHeartbeat;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.rows.keyspace.ObservedRows;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Begins and ends the recording of a group's changes for the archive; there is one at most, which
/// the log begins. One lane owns it.
public final class Recordings {

    /// How long replicas record while no node sends ticks.
    private static final long UNARCHIVED_MICROS = TimeUnit.HOURS.toMicros(1);

    /// A longer step of the clock counts as this, so that the time without power ends no recording.
    private static final long STEP_MICROS_MAX = TimeUnit.MINUTES.toMicros(1);

    /// For all recordings of a node whose engine has no disk.
    private static final long MEMORY_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    /// Recordings take this part of the free disk space at most, so that they never stop writers.
    private static final int DISK_DIVISOR = 10;

    private final EngineReference shared;
    private final Engine engine;
    private final GroupId group;
    private final OwnershipHistory ownership = new OwnershipHistory();

    /// Null unless the log has begun one.
    private @Nullable LogRecording ofLog;

    private ArchiveHeartbeat heartbeat = ArchiveHeartbeat.NONE;
    private long lastMicros;
    private long idleMicros;

    /// @param engine the group's view of the engine, with its unwritten rows
    public Recordings(EngineReference shared, Engine engine, GroupId group) {
        this.shared = shared;
        this.engine = engine;
        this.group = group;
    }

    /// Begins with a stored state, and continues the recording that was stored with it.
    public void open(ObservedRows keys) {
        ownership.load(keys);
        LogRecording stored =
                LogRecording.resume(
                        new StoredRecording(engine, group), shared.recordedBytes(), keys);
        if (stored == null) {
            removeRows();
        } else {
            ofLog = stored;
            observe(stored.changes(), keys);
        }
    }

    /// Whether the group has ever received a vShard. If not, a recording that begins with the first
    /// move has all of the group's changes.
    public OwnershipHistory ownership() {
        return ownership;
    }

    /// What receives the group's changes; null if there is no recording.
    public @Nullable ChangeRecording changes() {
        return ofLog == null ? null : ofLog.changes();
    }

    /// Whether the log has begun a recording.
    public boolean isArchived() {
        return ofLog != null;
    }

    /// An entry was applied and written.
    ///
    /// @param tick the entry's command, if it is one
    /// @param isArrival whether the entry brings a vShard from a group that records
    public void applied(@Nullable ArchiveTick tick, boolean isArrival, ObservedRows keys) {
        if (tick != null && tick.bytesMax() <= 0) {
            end(keys);
        } else if (tick != null) {
            ofLog(keys).tick(tick.archivedMicros(), Math.min(tick.bytesMax(), roomBytes()));
            if (tick.kind() == ArchiveTick.Kind.MARKED) {
                ofLog(keys).mark(tick.detail(), keys);
            }
            heartbeat = heartbeat.after(tick, keys.status().stampMicros());
            idleMicros = 0;
        } else if (isArrival && ofLog == null) {
            ofLog(keys).tick(0, roomBytes());
        }
        if (ofLog != null) {
            ofLog.applied(keys);
        }
    }

    private long roomBytes() {
        OptionalLong free = shared.engine().freeBytes();
        return free.isEmpty()
                ? MEMORY_BYTES_MAX
                : (free.getAsLong() + shared.recordedBytes().get()) / DISK_DIVISOR;
    }

    private LogRecording ofLog(ObservedRows keys) {
        LogRecording open = ofLog;
        if (open == null) {
            StoredRecording.remove(engine, group);
            open =
                    LogRecording.begin(
                            new StoredRecording(engine, group),
                            shared.recordedBytes(),
                            keys,
                            ownership.mayHaveOwned());
            ofLog = open;
            observe(open.changes(), keys);
        }
        return open;
    }

    private void observe(ChangeRecording recording, ObservedRows keys) {
        keys.observe(recording);
        idleMicros = 0;
    }

    /// Whether it keeps changes that are as old as this log time.
    public boolean hasChangesUpTo(long micros) {
        return ofLog != null && ofLog.hasChangesUpTo(micros);
    }

    /// Whether so many changes wait in memory that [#write] should follow.
    public boolean isWriteDue() {
        return ofLog != null && ofLog.changes().bytes() >= StoredRecording.CHUNK_BYTES;
    }

    /// Writes the applied entries together with their recorded changes.
    public void write(ObservedRows keys) {
        if (ofLog == null) {
            keys.writeWith(new WriteSet());
        } else {
            ofLog.write(keys);
        }
    }

    /// Reads the changes of the log's recording, or the heartbeat.
    public Bytes answer(RecordedQuery query, ObservedRows keys) {
        if (query.isOfHeartbeat()) {
            return heartbeat.encode();
        }
        return (ofLog == null ? RecordedQuery.Page.NONE : ofLog.read(query, keys)).encode();
    }

    /// Ends a recording that the archive has not used for a while.
    public void endIfIdle(ObservedRows keys, long nowMicros) {
        if (ofLog != null) {
            idleMicros += Math.clamp(nowMicros - lastMicros, 0, STEP_MICROS_MAX);
            lastMicros = Math.max(lastMicros, nowMicros);
            if (idleMicros > UNARCHIVED_MICROS) {
                end(keys);
            }
        }
    }

    /// Ends the recording, and removes its rows.
    public void end(ObservedRows keys) {
        boolean isStored = ofLog != null;
        release(keys);
        if (isStored) {
            removeRows();
        }
    }

    private void removeRows() {
        try {
            StoredRecording.remove(engine, group);
        } catch (StorageFull _) {
            // they end with an earlier entry, so the next start or recording removes them
        }
    }

    /// Stops recording; the stored rows remain for the next process.
    public void release(ObservedRows keys) {
        if (ofLog != null) {
            keys.ignore(ofLog.changes());
            ofLog.release();
        }
        ofLog = null;
    }
}
