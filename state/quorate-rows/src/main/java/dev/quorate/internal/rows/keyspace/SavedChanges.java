package dev.quorate.internal.rows.keyspace;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineFailure;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;

/// Keeps a replica's [KeyChanges] over an orderly restart, so that watches continue. After a crash
/// the replay of the log brings them back, but an orderly stop leaves nothing to replay.
///
/// The row is local to the replica, and counts only for the generation and the index that it names.
public final class SavedChanges {
    /// The last number among the group's local rows.
    private static final long ROW = -1;

    private static final int FORMAT = 1;

    private SavedChanges() {}

    /// Stores the changes if any watch has asked for them. The end of the engine makes that
    /// durable.
    public static void save(Engine engine, GroupId group, Keyspace keys, KeyChanges changes) {
        if (!engine.persistent() || !changes.isWatched() || keys.isPartlyWritten()) {
            return;
        }
        try {
            long generation = new Generations(engine, group).current().generation();
            BytesWriter out =
                    new BytesWriter().u8(FORMAT).i64(generation).i64(keys.status().index());
            changes.write(out);
            WriteSet row = new WriteSet();
            row.after(keys.lastWrite());
            row.put(Rows.marks(group, ROW), out.finish());
            long _ = engine.write(row);
            engine.writeOut();
        } catch (StorageFull | GoneBack | EngineFailure _) {
            // the watches then continue on another replica, or end as compacted
        }
    }

    /// Removes the stored changes.
    public static void remove(Engine engine, GroupId group) {
        WriteSet row = new WriteSet();
        row.remove(Rows.marks(group, ROW));
        long _ = engine.write(row);
    }

    /// Continues the stored changes, if they end at the applied index.
    public static void load(Engine engine, GroupId group, long appliedIndex, KeyChanges changes) {
        Bytes row = engine.persistent() ? engine.get(Rows.marks(group, ROW)) : null;
        BytesReader in = row == null ? null : new BytesReader(row);
        if (in != null
                && in.u8() == FORMAT
                && in.i64() == new Generations(engine, group).current().generation()
                && in.i64() == appliedIndex) {
            changes.read(in);
        }
    }
}
