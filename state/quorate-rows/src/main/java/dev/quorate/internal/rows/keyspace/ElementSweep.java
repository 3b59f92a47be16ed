package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Removes the elements of removed collections, some in each entry: there may be very many. A row
/// marks each range that remains. The methods add their changes to the unwritten ones, `pending`.
final class ElementSweep {
    /// Largest total size of the values that one [#run] reads.
    private static final long BYTES_MAX = 8L << 20;

    private final Engine engine;
    private final Rows rows;

    /// Whether elements may remain.
    private boolean hasRemains;

    /// The mark whose sweep has stopped half-way, and its last removed row. A scan from its start
    /// would pass all removed rows again.
    private Bytes sweptMark = Bytes.EMPTY;

    private Bytes sweptRow = Bytes.EMPTY;

    /// Whether the last entry has loaded or removed elements. The next one then looks for remains,
    /// and so must a reopened machine: a tick of cluster version 3 depends on [#hasRemains].
    private boolean isSweepDue;

    ElementSweep(Engine engine, Rows rows) {
        this.engine = engine;
        this.rows = rows;
    }

    /// Reads the state from the engine.
    ///
    /// @param appliedMicros log time of the last written entry
    void load(long appliedMicros) {
        sweptMark = Bytes.EMPTY;
        isSweepDue = Objects.equals(timestamp(appliedMicros), engine.get(rows.sweepDue()));
        hasRemains = isSweepDue || !marks(1).isEmpty();
    }

    private static Bytes timestamp(long micros) {
        return new BytesWriter().i64(micros).finish();
    }

    boolean hasRemains() {
        return hasRemains;
    }

    /// An entry is rolled back.
    void rollBack(boolean hadRemains) {
        hasRemains = hadRemains;
    }

    void beginEntry(WriteSet pending) {
        if (isSweepDue) {
            isSweepDue = false;
            pending.remove(rows.sweepDue());
        }
    }

    /// A mark was stored or removed.
    void marked() {
        hasRemains = true;
    }

    /// A move has stored or removed a row, which may be a mark or lie in a swept range.
    void moved(long entryMicros, WriteSet pending) {
        sweptMark = Bytes.EMPTY;
        hasRemains = true; // perhaps: the next sweep finds out
        if (!isSweepDue) {
            isSweepDue = true;
            pending.put(rows.sweepDue(), timestamp(entryMicros));
        }
    }

    /// Removes at most `max` elements. It reads only rows that were written.
    void run(int max, WriteSet pending) {
        List<Bytes> marks = marks(max + 1);
        int left = max;
        long[] leftBytes = {BYTES_MAX};
        int done = 0;
        while (done < marks.size() && done < max && left > 0 && leftBytes[0] > 0) {
            Bytes mark = marks.get(done);
            int limit = left;
            List<Bytes> elements = new ArrayList<>();
            engine.scan(
                    mark.equals(sweptMark) ? sweptRow : rows.remainsStart(mark),
                    rows.remainsStop(mark),
                    (row, value) -> {
                        elements.add(row);
                        leftBytes[0] -= value.length();
                        return elements.size() < limit && leftBytes[0] > 0;
                    });
            elements.forEach(pending::remove);
            left -= elements.size();
            if (left > 0 && leftBytes[0] > 0) {
                pending.remove(mark);
                done++;
            } else {
                sweptMark = mark;
                sweptRow = elements.getLast();
            }
        }
        hasRemains = done < marks.size();
    }

    private List<Bytes> marks(int max) {
        List<Bytes> marks = new ArrayList<>();
        engine.scan(
                rows.remainsFrom(),
                rows.remainsEnd(),
                (row, _) -> {
                    marks.add(row);
                    return marks.size() < max;
                });
        return marks;
    }
}
