package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a group needs to check effects: its marker (rule E1), and for each slot the revision of its
/// entities (rule E2). An effect's revision is a log time; any other write takes the negated time
/// of its entry (rule E3). Not thread-safe.
public final class SlotRevisions {
    private final Keyspace keys;
    private final Rows rows;
    private final RowSource stored;

    // one row holds the slots of a vShard, so that a batch of writes changes few rows
    private final Map<Integer, long[]> byVShard = new HashMap<>();
    private final Set<Integer> unwritten = new LinkedHashSet<>();
    private long markerIndex;
    private boolean hasHistory;
    private boolean hasParts;

    SlotRevisions(Keyspace keys, Rows rows, RowSource stored) {
        this.keys = keys;
        this.rows = rows;
        this.stored = stored;
        Bytes marker = stored.get(rows.marker());
        if (marker != null) {
            BytesReader in = new BytesReader(marker);
            markerIndex = in.i64();
            hasHistory = in.u8() != 0;
            hasParts = stored.get(rows.part(0)) != null;
        }
    }

    /// Whether the group applies effects.
    public boolean isMarked() {
        return markerIndex > 0;
    }

    /// The index of the marker; 0 before it.
    public long markerIndex() {
        return markerIndex;
    }

    /// Whether commands were applied before the marker.
    public boolean hasHistory() {
        return isMarked() ? hasHistory : keys.status().stampMicros() > 0;
    }

    /// Applies a marker; only the first one counts.
    public void mark(long index) {
        if (!isMarked()) {
            hasHistory = hasHistory();
            markerIndex = index;
            keys.setRow(
                    rows.marker(), new BytesWriter().i64(index).u8(hasHistory ? 1 : 0).finish());
        }
    }

    /// The revision of a slot; 0 if it was not written since the marker.
    public long of(int slot) {
        return revisionsOf(slot / KeySlot.PER_VSHARD)[slot % KeySlot.PER_VSHARD];
    }

    /// Replaces the revision of a slot.
    public void set(int slot, long revision) {
        int vshard = slot / KeySlot.PER_VSHARD;
        revisionsOf(vshard)[slot % KeySlot.PER_VSHARD] = revision;
        unwritten.add(vshard);
    }

    /// The entry with this log time has changed an entity.
    void changed(int slot, long entryMicros) {
        if (isMarked()) {
            set(slot, -entryMicros);
        }
    }

    private long[] revisionsOf(int vshard) {
        long[] revisions = byVShard.get(vshard);
        if (revisions == null) {
            revisions = new long[KeySlot.PER_VSHARD];
            Bytes row = stored.get(rows.revisions(vshard));
            if (row != null) {
                row.asBuffer().asLongBuffer().get(revisions);
            }
            byVShard.put(vshard, revisions);
        }
        return revisions;
    }

    /// Keeps a part of a large effect, unless the part before it is missing (rule E11).
    public void keepPart(long revision, int number, Bytes content) {
        if (number == 0) {
            dropParts();
        }
        if (number == 0 || part(revision, number - 1) != null) {
            keys.change(rows.part(number), new BytesWriter().i64(revision).bytes(content).finish());
            hasParts = true;
        }
    }

    /// A kept part of an effect; null if there is none.
    public @Nullable Bytes part(long revision, int number) {
        Bytes row = stored.get(rows.part(number));
        if (row == null) {
            return null;
        }
        BytesReader in = new BytesReader(row);
        return in.i64() == revision ? in.bytes() : null;
    }

    /// Removes all parts. They directly precede their effect, so any effect ends them.
    public void dropParts() {
        for (int number = 0; hasParts && stored.get(rows.part(number)) != null; number++) {
            keys.setRow(rows.part(number), null);
        }
        hasParts = false;
    }

    /// Adds the changed revisions to a write.
    void write(WriteSet pending) {
        for (int vshard : unwritten) {
            ByteBuffer row = ByteBuffer.allocate(KeySlot.PER_VSHARD * Long.BYTES);
            row.asLongBuffer().put(revisionsOf(vshard));
            pending.put(rows.revisions(vshard), Bytes.wrap(row.array()));
        }
        unwritten.clear();
    }
}
