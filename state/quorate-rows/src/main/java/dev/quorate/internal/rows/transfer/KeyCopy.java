package dev.quorate.internal.rows.transfer;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.ShardedStateMachine.Copy;
import dev.quorate.api.ShardedStateMachine.Piece;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.ObservedRows;
import dev.quorate.internal.rows.keyspace.RowObserver;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.service.KeyHistory;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Copies the rows of a vShard to another group: first all in order, then those that were written
/// meanwhile. One lane owns it.
public final class KeyCopy implements Copy, RowObserver {
    private static final int ROWS_MAX = 10_000;

    /// In place of the name of a row: the value has changes for watches.
    private static final Bytes CHANGES = Bytes.EMPTY;

    /// Like [#CHANGES], for the watches of entities.
    private static final Bytes ENTITY_EVENTS = Bytes.wrap(new byte[] {-1});

    /// At the start of a piece, in the form of a removed row without a name: the target must record
    /// changes for the archive.
    private static final Bytes ARCHIVED = new BytesWriter().bytes(Bytes.EMPTY).u8(0).finish();

    /// Memory for the names of changed rows; beyond it they are sent first, and writers are paused.
    private static final long CHANGED_BYTES_MAX = 8 << 20;

    /// Memory of a changed row beside its name.
    private static final int ROW_BYTES = 96;

    /// Pieces in a row that may fail to shrink the changes by a tenth before the copy is behind.
    private static final int SLOW_PIECES_MAX = 16;

    private final VShardId vshard;
    private final Engine engine;
    private final Rows rows;
    private final ObservedRows keys;
    private final @Nullable KeyChanges history;
    private final BooleanSupplier isArchived;
    private boolean hasToldOfArchive;
    private KeyHistory.@Nullable Export export;
    private KeyHistory.@Nullable Export entityExport;
    private final Set<Bytes> changed = new LinkedHashSet<>();

    // the kind of rows that is being read, and the first row that was not; all were read at the end
    private int kind;
    private Bytes next;

    private long changedBytes;
    private long goalBytes = Long.MAX_VALUE;
    private int slowPieces;

    /// @param history null for rows that no caller can watch
    public KeyCopy(
            VShardId vshard,
            Engine engine,
            Rows rows,
            ObservedRows keys,
            @Nullable KeyChanges history,
            BooleanSupplier isArchived) {
        this.isArchived = isArchived;
        this.history = history;
        this.vshard = vshard;
        this.engine = engine;
        this.rows = rows;
        this.keys = keys;
        next = start(0);
        keys.observe(this);
    }

    @Override
    public void belongsTo(ShardedStateMachine.Move move) {
        if (history != null) {
            export = history.export(vshard, move);
            entityExport = history.exportEntities(vshard, move);
        }
    }

    private Bytes start(int ofKind) {
        return rows.shardFrom(Rows.SHARD_KINDS.get(ofKind), vshard.value());
    }

    @Override
    public void changed(Bytes row, Optional<Bytes> value) {
        // a row that was not read yet will be read with its new value
        if (Rows.shardOf(row) == vshard.value()
                && (isRead() || Bytes.compareUnsigned(row, next) < 0)
                && changed.add(row)) {
            changedBytes += ROW_BYTES + row.length();
        }
    }

    @Override
    public boolean isBehind() {
        return changedBytes > CHANGED_BYTES_MAX || slowPieces >= SLOW_PIECES_MAX;
    }

    private boolean isRead() {
        return kind == Rows.SHARD_KINDS.size();
    }

    @Override
    public Piece next(int bytesMax) {
        BytesWriter out = new BytesWriter();
        if (!hasToldOfArchive && isArchived.getAsBoolean()) {
            hasToldOfArchive = true;
            out.raw(ARCHIVED.toByteArray(), ARCHIVED.length());
        }
        while (!isRead() && changedBytes <= CHANGED_BYTES_MAX / 2 && read(bytesMax, out)) {
            kind++;
            next = isRead() ? Bytes.EMPTY : start(kind);
        }
        List<Bytes> sent = new ArrayList<>();
        for (Bytes row : changed) {
            if (out.length() >= bytesMax) {
                break;
            }
            Bytes value = engine.get(row);
            out.bytes(Rows.suffix(row)).u8(value == null ? 0 : 1);
            if (value != null) {
                out.bytes(value);
            }
            sent.add(row);
            changedBytes -= ROW_BYTES + row.length();
        }
        sent.forEach(changed::remove);
        if (changed.isEmpty() || (!isRead() && changedBytes <= CHANGED_BYTES_MAX / 2)) {
            goalBytes = Long.MAX_VALUE;
            slowPieces = 0;
        } else if (changedBytes <= goalBytes && slowPieces < SLOW_PIECES_MAX) {
            goalBytes = changedBytes * 9 / 10;
            slowPieces = 0;
        } else {
            slowPieces++;
        }
        boolean isLast = isRead() && changed.isEmpty();
        Bytes part = export == null ? Bytes.EMPTY : export.next(isLast);
        if (!part.isEmpty()) {
            out.bytes(CHANGES).u8(1).bytes(part);
        }
        Bytes events = entityExport == null ? Bytes.EMPTY : entityExport.next(isLast);
        if (!events.isEmpty()) {
            out.bytes(ENTITY_EVENTS).u8(1).bytes(events);
        }
        return new Piece(out.finish(), isLast);
    }

    /// Reads rows of one kind.
    ///
    /// @return whether that were all
    private boolean read(int bytesMax, BytesWriter out) {
        if (out.length() >= bytesMax) {
            return false;
        }
        List<Bytes> seen = new ArrayList<>();
        boolean[] isFull = {false};
        engine.scan(
                next,
                rows.shardFrom(Rows.SHARD_KINDS.get(kind), vshard.value() + 1),
                (row, value) -> {
                    out.bytes(Rows.suffix(row)).u8(1).bytes(value);
                    seen.add(row);
                    isFull[0] = out.length() >= bytesMax || seen.size() >= ROWS_MAX;
                    return !isFull[0];
                });
        if (!seen.isEmpty()) {
            byte[] last = seen.getLast().toByteArray();
            next = Bytes.wrap(Arrays.copyOf(last, last.length + 1));
        }
        if (Rows.SHARD_KINDS.get(kind) == Rows.REMAINS && !changed.isEmpty()) {
            // the target may sweep a mark before its changed elements arrive: send it again after
            // them
            seen.forEach(mark -> changed(mark, Optional.empty()));
        }
        return !isFull[0];
    }

    /// Stores the rows of a piece.
    static void load(Bytes piece, ShardRows.Target into) {
        BytesReader in = new BytesReader(piece);
        while (in.hasMore()) {
            Bytes suffix = in.bytes();
            Bytes value = in.u8() == 0 ? null : in.bytes();
            if (suffix.equals(CHANGES) && value != null) {
                Objects.requireNonNull(into.history()).receive(value);
            } else if (suffix.equals(ENTITY_EVENTS) && value != null) {
                Objects.requireNonNull(into.history()).receiveEntities(value);
            } else if (suffix.isEmpty()) {
                into.arrivesArchived();
            } else {
                into.load(suffix, value);
            }
        }
    }

    @Override
    public void close() {
        keys.ignore(this);
    }
}
