package dev.quorate.internal.service;

import dev.quorate.api.NotYet;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The latest changes of a group's state, of limited size. State machines keep one so that clients
/// can watch them: a client asks for the changes after the last index that it has seen, and any
/// replica can answer.
///
/// Used by the thread that owns the state machine.
public final class ChangeHistory {
    /// Default for the size of all kept changes, in bytes.
    public static final int BYTES_MAX = 256 << 10;

    /// Size from which on a report includes no further entry.
    static final int REPORT_BYTES = 128 << 10;

    private int bytesMax;
    private final Consumer<Change> dropped;
    // the first `head` changes are dropped already
    private final ArrayList<Change> changes = new ArrayList<>();
    // the last change of each key; null until a client watches a single key, which most never do
    private @Nullable Map<Bytes, Long> lastIndexes;
    private int head;
    private int bytes;
    private long begins;

    /// Creates an empty history.
    ///
    /// @param begins it is complete after this index: the last one applied so far
    /// @param bytesMax size of the kept changes; the latest entry's are kept in any case
    public ChangeHistory(long begins, int bytesMax) {
        this(begins, bytesMax, _ -> {});
    }

    /// @param dropped receives each change that is not kept any more, in order
    public ChangeHistory(long begins, int bytesMax, Consumer<Change> dropped) {
        this.dropped = dropped;
        this.begins = begins;
        this.bytesMax = bytesMax;
    }

    /// Sets the size of the kept changes, from the next one on.
    void limit(int nextBytesMax) {
        bytesMax = nextBytesMax;
    }

    /// Adds a change; its index is not lower than that of the last one.
    public void add(Change change) {
        changes.add(change);
        if (lastIndexes != null) {
            lastIndexes.put(change.key(), change.index());
        }
        bytes += change.bytes();
        while (bytes > bytesMax && changes.get(head).index() < change.index()) {
            dropFirst();
        }
        compact();
    }

    /// Drops the changes from before a log time, as far as more than so many bytes are kept.
    ///
    /// @param indexMax later changes stay
    public void dropBefore(long stampMicros, long indexMax, int keptBytes) {
        while (bytes > keptBytes
                && changes.get(head).index() <= indexMax
                && changes.get(head).stampMicros() < stampMicros
                && changes.get(head).index() < changes.getLast().index()) {
            dropFirst();
        }
        compact();
    }

    /// Index of the last change; 0 if there was none since the history began.
    public long latest() {
        return changes.isEmpty() ? 0 : changes.getLast().index();
    }

    /// Removes some changes, as if they had never happened.
    void forget(Predicate<Change> isForgotten) {
        changes.subList(0, head).clear();
        head = 0;
        if (changes.removeIf(isForgotten)) {
            bytes = changes.stream().mapToInt(Change::bytes).sum();
            lastIndexes = null;
        }
    }

    private void compact() {
        if (head > changes.size() / 2) {
            changes.subList(0, head).clear();
            head = 0;
        }
    }

    /// Drops the changes of the oldest entry: all of them, since a report begins after an index.
    private void dropFirst() {
        begins = changes.get(head).index();
        while (head < changes.size() && changes.get(head).index() == begins) {
            Change gone = changes.get(head);
            bytes -= gone.bytes();
            dropped.accept(gone);
            if (lastIndexes != null) {
                lastIndexes.remove(gone.key(), gone.index());
            }
            head++;
        }
    }

    /// Reports what has changed after an index.
    ///
    /// @param after the last index that the client has seen
    /// @param key null for the changes of all keys
    /// @param applied the last index that the state machine has applied
    /// @throws NotYet if nothing has changed since, so that the query waits
    public ChangeReport after(long after, @Nullable Bytes key, long applied) {
        if (after < begins) {
            return new ChangeReport.Compacted(begins);
        }
        boolean isUnchanged =
                key == null
                        ? head == changes.size() || changes.getLast().index() <= after
                        : lastIndex(key) <= after;
        if (isUnchanged) {
            // a client that waits long must not fall behind the beginning of the history
            if (head < changes.size() && after < changes.get(middle()).index()) {
                return new ChangeReport.Changes(List.of(), Math.max(after, applied));
            }
            throw new NotYet();
        }
        return report(after, key, applied);
    }

    private ChangeReport report(long after, @Nullable Bytes key, long applied) {
        List<Change> found = new ArrayList<>();
        int size = 0;
        for (int i = firstAfter(after); i < changes.size(); i++) {
            Change change = changes.get(i);
            boolean isNextEntry = !found.isEmpty() && found.getLast().index() < change.index();
            if (size > REPORT_BYTES && isNextEntry) {
                return new ChangeReport.Changes(found, found.getLast().index());
            }
            if (key == null || key.equals(change.key())) {
                found.add(change);
                size += change.bytes();
            }
        }
        return new ChangeReport.Changes(found, Math.max(applied, changes.getLast().index()));
    }

    /// All changes after this index are kept.
    public long begins() {
        return begins;
    }

    /// A view of the kept changes after an index.
    List<Change> kept(long after) {
        return changes.subList(firstAfter(after), changes.size());
    }

    /// The kept changes of a key after an index.
    List<Change> kept(long after, Bytes key) {
        return lastIndex(key) <= after
                ? List.of()
                : kept(after).stream().filter(change -> change.key().equals(key)).toList();
    }

    /// Index of the last change of a key; 0 if none is kept.
    private long lastIndex(Bytes key) {
        if (lastIndexes == null) {
            lastIndexes = new HashMap<>();
            for (Change change : changes.subList(head, changes.size())) {
                lastIndexes.put(change.key(), change.index());
            }
        }
        return lastIndexes.getOrDefault(key, 0L);
    }

    private int middle() {
        return head + (changes.size() - head) / 2;
    }

    private int firstAfter(long index) {
        int low = head;
        int high = changes.size();
        while (low < high) {
            int between = (low + high) >>> 1;
            if (changes.get(between).index() <= index) {
                low = between + 1;
            } else {
                high = between;
            }
        }
        return low;
    }

    /// Appends the history to a saved state.
    public void save(BytesWriter out) {
        out.i64(begins);
        ChangeReport.write(changes.subList(head, changes.size()), out);
    }

    /// Restores what [#save] has written.
    public static ChangeHistory load(BytesReader in, int bytesMax) {
        ChangeHistory history = new ChangeHistory(in.i64(), bytesMax);
        ChangeReport.read(in).forEach(history::add);
        return history;
    }
}
