package dev.quorate.kv.transfer;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.backup.ExportRequest;
import dev.quorate.backup.RowChange;
import dev.quorate.kv.keyspace.RowObserver;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.shard.ShardRow;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The rows that a group has written lately, for an archive, until it has stored them. One lane
/// owns it.
///
/// A vShard is recorded only by the group that owns it: its removal after a hand-over and its
/// arrival change no key.
public final class ChangeRecording implements RowObserver {
    /// Memory of a recorded row beside its bytes.
    private static final int ROW_BYTES = 128;

    private final long number;
    private final long bytesMax;
    private final AtomicLong total;
    private final ArrayDeque<RowChange> rows = new ArrayDeque<>();

    /// vShards of other groups, as far as they have or had rows here.
    private final Set<Integer> elsewhere = new TreeSet<>();

    private boolean hasReceived;
    private long first;
    private long bytes;
    private long stampMicros;

    /// Log time of the first entry for which there was no room: nothing is recorded from it on.
    private long missedMicros = Long.MAX_VALUE;

    /// @param bytesMax memory of all recordings; this one ends if it would need more
    /// @param total memory that they have now
    /// @param kept results that the group keeps; those of moves say what it owns
    ChangeRecording(long number, long bytesMax, AtomicLong total, List<Remembered> kept) {
        this.number = number;
        this.bytesMax = bytesMax;
        this.total = total;
        kept.forEach(result -> owner(result.name()));
    }

    long number() {
        return number;
    }

    /// The following rows are written by this command.
    public void next(Command command) {
        stampMicros = command.stampMicros();
        owner(command.rememberAs());
    }

    private void owner(@Nullable Bytes name) {
        if (name == null || !ShardRow.isOne(name)) {
            return;
        }
        ShardRow row = ShardRow.of(name);
        switch (row.state()) {
            case OWNED, FROZEN -> {
                elsewhere.remove(row.vshard().value());
                hasReceived = true;
            }
            case AWAY, RECEIVING -> elsewhere.add(row.vshard().value());
            case PAUSED, UNCHANGED -> {}
        }
    }

    @Override
    public void changed(Bytes row, Optional<Bytes> value) {
        int vshard = Rows.shardOf(row);
        if (vshard < 0 || missedMicros < Long.MAX_VALUE || elsewhere.contains(vshard)) {
            return;
        }
        RowChange change = new RowChange(stampMicros, Rows.suffix(row), value.orElse(null));
        rows.add(change);
        if (add(ROW_BYTES + change.bytes()) > bytesMax) {
            missedMicros = stampMicros;
            // the entry is missing as a whole, and those before it can still be archived
            while (!rows.isEmpty() && rows.getLast().micros() == stampMicros) {
                add(-ROW_BYTES - rows.removeLast().bytes());
            }
        }
    }

    private long add(long count) {
        bytes += count;
        return total.addAndGet(count);
    }

    /// Drops all rows.
    void clear() {
        rows.clear();
        add(-bytes);
    }

    /// Rows in the order in which they were written. Drops those before them: the archive has them.
    ///
    /// @param from number of the first row
    ExportRequest.Changes read(long from, int pageBytes) {
        if (from < first || from > first + rows.size()) {
            return ExportRequest.Changes.UNKNOWN;
        }
        while (first < from) {
            add(-ROW_BYTES - rows.remove().bytes());
            first++;
        }
        BytesWriter out = new BytesWriter();
        long next = from;
        for (RowChange change : rows) {
            if (out.length() >= pageBytes) {
                break;
            }
            change.write(out);
            next++;
        }
        return new ExportRequest.Changes(
                true, hasReceived, missedMicros, next, first + rows.size(), out.finish());
    }
}
