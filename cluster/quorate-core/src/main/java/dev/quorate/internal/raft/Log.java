package dev.quorate.internal.raft;

import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.types.LogPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A replica's log: the start of every term, and the latest entries in memory.
///
/// The entries in memory are always a suffix of the log; older ones are on disk.
///
/// By default, applied entries stay in memory up to 1 MiB per group, and all logs of a node up to a
/// sixteenth of the heap.
final class Log {
    private LogPosition compacted;
    private final ArrayList<TermStart> terms;

    /// The last of `terms`; null until it is needed after a change.
    private @Nullable TermStart newest;

    private long lastIndex;
    private long lastStampMicros;

    private Entry[] ring = new Entry[16];
    private long[] endBytes = new long[16];
    private int head;
    private int cached;
    private long startBytes;

    /// The last of `endBytes`, or `startBytes`; read much more often than the array.
    private long lastBytes;

    Log(Restored restored) {
        compacted = restored.compacted();
        terms = new ArrayList<>(restored.terms());
        lastIndex = restored.lastIndex();
        lastStampMicros = restored.lastStampMicros();
    }

    long lastIndex() {
        return lastIndex;
    }

    LogPosition last() {
        return new LogPosition(lastTerm(), lastIndex);
    }

    long lastTerm() {
        return lastIndex == compacted.index() ? compacted.term() : lastStart().term();
    }

    private TermStart lastStart() {
        if (newest == null) {
            newest = terms.getLast();
        }
        return newest;
    }

    long lastStampMicros() {
        return lastStampMicros;
    }

    /// Log time of an entry; negative if the entry is not in memory.
    long stampMicrosAt(long index) {
        if (index == lastIndex) {
            return lastStampMicros;
        }
        return index < cachedFrom() || index > lastIndex
                ? -1
                : at((int) (index - cachedFrom())).stampMicros();
    }

    LogPosition compacted() {
        return compacted;
    }

    /// The first index in memory; one past the end if none is.
    long cachedFrom() {
        return lastIndex - cached + 1;
    }

    /// Size of the entries after `index` that are in memory, in bytes.
    long bytesAfter(long index) {
        if (cached == 0 || index >= lastIndex) {
            return 0;
        }

        return index < cachedFrom()
                ? lastBytes - startBytes
                : lastBytes - endBytes[slot(Math.toIntExact(index - cachedFrom()))];
    }

    /// The term at `index`, which must not be before the compacted position or past the end.
    long termAt(long index) {
        if (index == compacted.index()) {
            return compacted.term();
        }
        return index <= lastIndex && newest != null && index >= newest.index()
                ? newest.term()
                : terms.get(termSlot(index)).term();
    }

    /// The first index of the term that the entry at `index` belongs to.
    long termStartAt(long index) {
        if (index == compacted.index()) {
            return index;
        }
        return terms.get(termSlot(index)).index();
    }

    /// Whether the log has an entry with this index and term.
    boolean contains(LogPosition position) {
        return position.index() >= compacted.index()
                && position.index() <= lastIndex
                && termAt(position.index()) == position.term();
    }

    /// Whether the entry equals the one that the log has at the same position. Only entries in
    /// memory are compared; leaders resend only recent ones.
    boolean mayHold(Entry entry) {
        return entry.index() < cachedFrom()
                || entry.equals(at(Math.toIntExact(entry.index() - cachedFrom())));
    }

    /// The last index, at most `index`, whose term is at most `term`. Leader and follower both use
    /// this search to find where their logs diverge (§5.3).
    long lastNotAfterTerm(long index, long term) {
        long found = Math.min(index, lastIndex);
        while (found > compacted.index() && termAt(found) > term) {
            found = termStartAt(found) - 1;
        }
        return Math.max(found, compacted.index());
    }

    void append(Entry entry) {
        if (entry.index() != lastIndex + 1 || entry.term() < lastTerm()) {
            throw new InvariantBroken(entry.position() + " cannot follow " + last());
        }
        if (entry.term() > lastTerm() || (newest == null && terms.isEmpty())) {
            newest = null;
            terms.add(new TermStart(entry.term(), entry.index()));
        }
        if (cached == ring.length) {
            grow();
        }
        lastBytes += entry.sizeBytes();
        ring[slot(cached)] = entry;
        endBytes[slot(cached)] = lastBytes;
        cached++;
        lastIndex = entry.index();
        lastStampMicros = entry.stampMicros();
    }

    /// Removes all entries from `index` on; the caller appends others there at once.
    void truncateFrom(long index) {
        newest = null;
        while (cached > 0 && lastIndex >= index) {
            dropSlot(slot(cached - 1));
            cached--;
            lastIndex--;
        }
        lastBytes = cached == 0 ? startBytes : endBytes[slot(cached - 1)];
        lastIndex = Math.min(lastIndex, index - 1);
        while (!terms.isEmpty() && terms.getLast().index() > lastIndex) {
            terms.removeLast();
        }
    }

    /// Whether an entry in memory after `index` has a stamp beyond `limitMicros` that comes from a
    /// clock, not from incrementing the previous stamp.
    boolean isStampedBeyond(long limitMicros, long index) {
        int first = Math.clamp(index + 1 - cachedFrom(), 0, cached);
        for (int i = first; i < cached; i++) {
            long stamp = at(i).stampMicros();
            if (stamp > limitMicros && (i == 0 || stamp != at(i - 1).stampMicros() + 1)) {
                return true;
            }
        }
        return false;
    }

    /// The entries from `from`, which must be in memory, to `upTo`: at least one, and at most
    /// `bytesMax`.
    List<Entry> slice(long from, long upTo, int bytesMax) {
        int first = Math.toIntExact(from - cachedFrom());
        int limit = Math.toIntExact(upTo - cachedFrom());
        long bytes = 0;
        int end = first;
        do {
            bytes += at(end).sizeBytes();
            end++;
        } while (end <= limit && bytes + at(end).sizeBytes() <= bytesMax);
        Entry[] slice = new Entry[end - first];
        for (int i = first; i < end; i++) {
            slice[i - first] = at(i);
        }
        return Arrays.asList(slice);
    }

    /// Removes entries up to `upTo` from memory, oldest first, until the rest is at most
    /// `bytesMax`.
    void evict(long upTo, long bytesMax) {
        while (cached > 0 && bytesAfter(0) > bytesMax && cachedFrom() <= upTo) {
            startBytes = endBytes[head];
            dropSlot(head);
            head = (head + 1) & (ring.length - 1);
            cached--;
        }
    }

    /// Removes all entries up to and including `index` from the log.
    void compact(long index) {
        long term = termAt(index);
        evict(index, 0);
        newest = null;
        compacted = new LogPosition(term, index);
        while (terms.size() > 1 && terms.get(1).index() <= index + 1) {
            terms.removeFirst();
        }
        if (index == lastIndex) {
            terms.clear();
        } else if (terms.getFirst().index() <= index) {
            terms.set(0, new TermStart(terms.getFirst().term(), index + 1));
        }
    }

    /// Replaces the log by an empty one that begins after a snapshot.
    void reset(LogPosition position, long stampMicros) {
        newest = null;
        while (cached > 0) {
            dropSlot(slot(cached - 1));
            cached--;
        }
        lastBytes = startBytes;
        compacted = position;
        terms.clear();
        lastIndex = position.index();
        lastStampMicros = stampMicros;
    }

    private int termSlot(long index) {
        if (index <= compacted.index() || index > lastIndex) {
            throw new InvariantBroken(
                    "entry " + index + " is not in the log from " + compacted + " to " + lastIndex);
        }
        int slot = terms.size() - 1;
        while (terms.get(slot).index() > index) {
            slot--;
        }
        return slot;
    }

    private Entry at(int position) {
        return ring[slot(position)];
    }

    private int slot(int position) {
        return (head + position) & (ring.length - 1);
    }

    @SuppressWarnings("NullAway") // slots outside the window are never read
    private void dropSlot(int slot) {
        ring[slot] = null;
    }

    private void grow() {
        Entry[] larger = new Entry[ring.length * 2];
        long[] largerBytes = new long[ring.length * 2];
        for (int i = 0; i < cached; i++) {
            larger[i] = at(i);
            largerBytes[i] = endBytes[slot(i)];
        }
        ring = larger;
        endBytes = largerBytes;
        head = 0;
    }
}
