package dev.quorate.internal.sim.invariant;

import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.sim.world.SimTrace;
import java.util.Arrays;
import java.util.List;

/// The log of a replica as the simulator expects it: term and content hash of every entry from
/// index 1, never compacted.
public final class LogModel {
    private long[] terms = new long[64];
    private long[] hashes = new long[64];
    private int count;

    public long lastIndex() {
        return count;
    }

    /// The term of an entry; 0 if there is none at the index.
    public long termAt(long index) {
        return index < 1 || index > count ? 0 : terms[(int) index - 1];
    }

    long hashAt(long index) {
        return index < 1 || index > count ? 0 : hashes[(int) index - 1];
    }

    public boolean holds(long index, long term) {
        return index >= 1 && index <= count && terms[(int) index - 1] == term;
    }

    /// Replaces all entries from the first new index on.
    ///
    /// @throws IllegalArgumentException if the new entries leave a gap
    void replace(List<Entry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        truncate(entries.getFirst().index() - 1);
        for (Entry entry : entries) {
            if (entry.index() != count + 1) {
                throw new IllegalArgumentException(
                        "entry " + entry.index() + " after " + count + " entries");
            }
            add(entry.term(), SimTrace.hashOf(entry));
        }
    }

    /// Last index up to which both logs are equal. By log matching, equal terms at an index are
    /// enough.
    long commonWith(LogModel other) {
        long index = Math.min(count, other.count);
        while (index > 0 && termAt(index) != other.termAt(index)) {
            index--;
        }
        return index;
    }

    void add(long term, long hash) {
        if (count == terms.length) {
            terms = Arrays.copyOf(terms, count * 2);
            hashes = Arrays.copyOf(hashes, count * 2);
        }
        terms[count] = term;
        hashes[count] = hash;
        count++;
    }

    void truncate(long lastIndex) {
        if (lastIndex < count) {
            count = (int) lastIndex;
        }
    }

    void copyFrom(LogModel other) {
        terms = other.terms.clone();
        hashes = other.hashes.clone();
        count = other.count;
    }
}
